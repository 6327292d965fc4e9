//! Counts how many of a file's questions were taken. One question may have several errors, and some errors are about no
//! question, so the number of errors does not tell.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    bank::Part,
    fault::{ImportErrors, RowError},
    review::{Review, Status},
};

/// How many questions of a file are in its paper, and how many are not.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tally {
    /// The number of questions in all parts.
    pub taken: usize,
    /// The number of questions that were refused, or that the setter left out.
    pub left_out: usize,
    /// Whether the list of faults was cut short, so that more questions may be left out.
    pub may_be_more: bool,
    /// Whether the file has no error, and none of its questions was left out.
    pub is_whole_file: bool,
}

impl Tally {
    /// Counts the result of [`crate::bank::read`]. A paper in Word or plain text needs its `review`.
    pub fn new(parts: &[Part], errors: &ImportErrors, review: Option<&Review>) -> Self {
        let (left_out, may_be_more) = match review {
            Some(review) => {
                let is_out = |status| matches!(status, Status::Refused | Status::LeftOut);
                let out = review.doubts.iter().filter(|doubt| is_out(doubt.status));
                // A review that is cut short lists refusals first.
                let are_all_out = out.clone().count() == review.doubts.len();
                (
                    out.filter(|doubt| doubt.line.is_some()).count(),
                    review.more > 0 && are_all_out,
                )
            }
            None => (refused_questions(&errors.errors), errors.more > 0),
        };
        Self {
            taken: parts.iter().map(|part| part.imported.paper.items.len()).sum(),
            left_out,
            may_be_more,
            is_whole_file: left_out == 0 && errors.is_empty(),
        }
    }

    /// Returns the number of questions that were found in the file.
    pub fn total(self) -> usize {
        self.taken + self.left_out
    }
}

/// Counts one question for each line with errors, or as many as the line's errors name: XML may have no line breaks. In
/// a QTI package, each file is one question.
fn refused_questions(errors: &[RowError]) -> usize {
    let mut files = BTreeSet::new();
    let mut lines: BTreeMap<(&str, u64), BTreeSet<&str>> = BTreeMap::new();
    for error in errors {
        let subject = error.problem.split(": ").next().unwrap_or_default();
        let sheet = error.place.rsplit_once(", ").map_or("", |(sheet, _)| sheet);
        if subject.to_ascii_lowercase().ends_with(".xml") {
            files.insert(subject);
        } else if error.line > 0 {
            let names = lines.entry((sheet, error.line)).or_default();
            names.extend(subject.starts_with("question `").then_some(subject));
        }
    }
    files.len() + lines.values().map(|names| names.len().max(1)).sum::<usize>()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Options, bank, decisions::Decisions, paper::Source, review::review};

    fn tally(name: &str, text: &str) -> (usize, usize, bool) {
        let source = Source {
            name,
            bytes: text.as_bytes(),
            format: None,
            language: "en",
            title: "T",
        };
        let (options, decisions) = (Options::default(), Decisions::default());
        let read = bank::read(source, &options, &decisions).unwrap();
        let review = review(source, &options, &decisions);
        let tally = Tally::new(&read.parts, &read.errors, review.as_ref());
        (tally.taken, tally.total(), tally.is_whole_file)
    }

    #[test]
    fn a_question_counts_once_however_many_errors_it_has() {
        let good = "stem,a,b,key,marks\nWhich?,Tapi,Mula,B,1\n";
        assert_eq!(tally("a.csv", good), (1, 1, true));
        let table = format!("{good}And?,Tapi,Mula,Z,many\nOr?,Tapi,Mula,,1");
        assert_eq!(tally("a.csv", &table), (1, 3, false));
        let gift = "Which? {=Tapi ~Mula}\n\nAnd? {~Tapi ~Mula}\n\nOr? {=Tapi ~Mula";
        assert_eq!(tally("a.gift", gift), (1, 3, false));
        let typed = "1. Which?\n(a) Tapi\n(b) Mula\nAns: b\n2. And?\n(a) Pune\n(b) Wai\n";
        assert_eq!(tally("a.txt", typed), (1, 2, false));
    }
}
