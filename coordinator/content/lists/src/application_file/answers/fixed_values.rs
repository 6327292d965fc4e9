//! Resolves the values of categories, genders, disabilities, needs, sittings and other yes/no columns. Questions about
//! them are optional ("doubts"): without an answer, a category or gender is imported as it is spelt, and any other
//! unknown value is an error in its rows.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet, HashMap},
};

use exams::{Topic, fold};
use import::lists::{applications::is_nothing, values};
use ops_api::prepare::exams::ExamRow;

use super::{Glossary, Question};
use crate::application_file::suggest;

/// The maximum number of optional questions that are raised at once. A column with more unresolved distinct values than
/// this is not checked for variant spellings.
const DOUBTS_MAX: usize = 100;

/// The centre's limit on the length of a category or gender.
const WORD_BYTES_MAX: usize = 64;

/// One distinct value of a column: its spelling and line in the first row that has it, and its number of rows.
struct Tally<'a> {
    value: &'a str,
    line: u64,
    rows: usize,
}

/// Returns the topic of a column in which an unknown value is an error. `None` for any other column.
pub(super) fn topic_of(column: &str) -> Option<Topic> {
    match column {
        "disability" => Some(Topic::Disability),
        "needs" => Some(Topic::Needs),
        "sitting" => Some(Topic::Sitting),
        "accessible" | "scribe" | "letters" | "contrast" | "reader" => Some(Topic::YesNo),
        _ => None,
    }
}

/// Returns the labels (or else the numbers) of the sittings that a list may name: all but reserve, resit and cancelled
/// sittings.
pub(super) fn sittings(exam: &ExamRow) -> BTreeSet<String> {
    let planned = exam
        .sittings
        .iter()
        .filter(|row| row.reserve_of.is_none() && row.resit_of.is_none() && !row.cancelled);
    planned
        .map(|row| {
            if row.label.is_empty() {
                row.id.to_string()
            } else {
                row.label.clone()
            }
        })
        .collect()
}

impl Glossary<'_> {
    /// Resolves a value that the importer does not recognise, or else records an optional question about it. See
    /// [`values::Explain`].
    pub(crate) fn explain(&mut self, column: &'static str, value: &str, line: u64) -> Option<String> {
        let topic = topic_of(column)?;
        let means = self.word(topic, "", value, |means| values::is_known(column, means));
        if means.is_none() {
            self.doubt(Question::new(topic, value, line, self.known, &[]), 1);
        }
        means
    }

    /// Resolves `value` to a sitting's number or title. Returns `None` if it needs no translation, or if it is unknown.
    /// An unknown value is recorded as an optional question.
    pub(crate) fn sitting(&mut self, value: &str, exam: &ExamRow, line: u64) -> Option<String> {
        let is_sitting = |text: &str| {
            let mut names = exam.sittings.iter().flat_map(|row| [&row.title, &row.label]);
            text.parse::<u32>().is_ok() || names.any(|name| fold(name) == fold(text))
        };
        if value.is_empty() || is_sitting(value) || exam.sittings.is_empty() {
            return None;
        }
        let means = self.word(Topic::Sitting, &exam.name, value, is_sitting);
        if means.is_none() {
            self.doubt(Question::new(Topic::Sitting, value, line, self.known, &[exam]), 1);
        }
        means
    }

    /// Maps the folded values of a category or gender column to the spellings that the board chose in its answers.
    /// `cells` yields each cell with its line. Records an optional question for each remaining value that looks like a
    /// variant spelling. Values are compared within this file and with the board's remembered answers, but not with
    /// earlier registrations.
    pub(crate) fn spellings<'c>(
        &mut self,
        topic: Topic,
        cells: impl Iterator<Item = (&'c str, u64)>,
    ) -> HashMap<String, String> {
        let mut open: BTreeMap<String, Tally<'_>> = BTreeMap::new();
        for (value, line) in cells.filter(|(value, _)| !value.is_empty()) {
            open.entry(fold(value))
                .or_insert(Tally { value, line, rows: 0 })
                .rows += 1;
        }
        let mut meant = HashMap::new();
        for (key, one) in &open {
            let means = self.word(topic, "", one.value, |means| means.len() <= WORD_BYTES_MAX);
            meant.extend(means.map(|means| (key.clone(), means)));
        }
        let said = self
            .known
            .meanings
            .iter()
            .chain(self.learnt.values())
            .filter(|one| one.topic == topic && !one.means.is_empty());
        let agreed: BTreeMap<String, String> =
            said.map(|one| (fold(&one.means), one.means.clone())).collect();
        open.retain(|key, _| !meant.contains_key(key) && !agreed.contains_key(key));
        if open.len() <= DOUBTS_MAX {
            self.doubt_spellings(
                topic,
                open.into_values().collect(),
                agreed.into_values().collect(),
            );
        }
        meant
    }

    /// Returns the optional questions recorded so far, sorted by topic and line.
    pub(crate) fn doubts(&self) -> Vec<Question> {
        let mut all: Vec<Question> = self.doubts.values().cloned().collect();
        all.sort_by_key(|question| (question.topic, question.line));
        all
    }

    /// Records an optional question for each value in `open` that looks like a variant spelling of another. `choices`
    /// starts as the spellings that the board has agreed to. Each new group of similar values adds one: the plainest,
    /// or on a tie the most frequent.
    fn doubt_spellings(&mut self, topic: Topic, mut open: Vec<Tally<'_>>, mut choices: Vec<String>) {
        open.sort_by_key(|one| {
            (
                !one.value.is_ascii(),
                fold(one.value) != suggest::plain_spelling(one.value),
                Reverse(one.rows),
            )
        });
        let mut doubted = Vec::new();
        for one in open {
            let plain = suggest::plain_spelling(one.value);
            let like = choices
                .iter()
                .find(|other| suggest::plain_spelling(other) == plain)
                .cloned();
            let has_other_script = !plain.is_ascii() && choices.iter().any(|other| other.is_ascii());
            if like.is_some() || has_other_script {
                doubted.push((one, like));
            } else {
                choices.push(one.value.to_owned());
            }
        }
        for (one, suggestion) in doubted {
            let choices = choices.iter().cloned().chain([one.value.to_owned()]).collect();
            self.doubt(
                Question {
                    choices,
                    suggestion,
                    ..Question::new(topic, one.value, one.line, self.known, &[])
                },
                one.rows,
            );
        }
    }

    /// Returns the answered or remembered meaning of `value`, if `fits` accepts it. For a category, gender or sitting,
    /// "none" yields an empty string.
    fn word(&mut self, topic: Topic, exam: &str, value: &str, fits: impl Fn(&str) -> bool) -> Option<String> {
        let read = |means: &str| match topic {
            Topic::Category | Topic::Gender | Topic::Sitting if is_nothing(means) => Ok(String::new()),
            _ if fits(means) => Ok(means.to_owned()),
            _ => Err(format!("that is not known as {}", super::column(topic))),
        };
        if let Some(means) = self.answered(topic, exam, value, read) {
            self.learn(topic, exam, value, &means);
            return Some(means);
        }
        read(self.recall(topic, exam, value)?).ok()
    }

    fn doubt(&mut self, question: Question, rows: usize) {
        let key = (question.topic, question.exam.clone(), fold(&question.value));
        if self.doubts.len() < DOUBTS_MAX || self.doubts.contains_key(&key) {
            self.doubts.entry(key).or_insert(question).rows += rows;
        }
    }
}
