//! Builds a paper from all questions in a folder that have a given tag, in whichever files they are. This is how a
//! paper is taken from a bank of files. `parikshactl paper collect` calls it.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use papers::plural;
use protocol::ids::ItemNo;
use qti::archive::{Archive, ArchiveLimits};

use super::{
    document_set::DocumentSet,
    format::{Format, Recognised, recognise},
    report::{drafts_of, has_tags},
};
use crate::{
    beside::{self, held_beside},
    check::{self, Severity, alike},
    csv,
    draft::{Draft, DraftOption, Interaction, Passage, Passages, item_of},
    drafts::{Drafts, Reason, refused_file},
    fault::{ERRORS_MAX, ImportErrors, Problem, RowError},
    options::Options,
    question::questions::{PartlyImported, Questions},
    text::order::is_about_questions,
};

/// Which questions to collect, and the new paper's title and language.
pub struct TagOptions<'a> {
    /// A question is taken if it has any of these tags. Case and surrounding spaces are ignored.
    pub tags: &'a [String],
    /// The language to assume for files that do not state one.
    pub language: &'a str,
    /// The paper's title.
    pub title: &'a str,
}

/// Collects the tagged questions from a [packed](crate::folder::packed) folder. Errors are reported by file and line.
pub fn paper(folder: &[u8], options: &TagOptions<'_>) -> Result<PartlyImported, ImportErrors> {
    paper_with_options(folder, options, &Options::default())
}

/// Like [`paper`], but with import options in `reading`.
pub fn paper_with_options(
    folder: &[u8],
    options: &TagOptions<'_>,
    reading: &Options,
) -> Result<PartlyImported, ImportErrors> {
    let archive = Archive::open(folder, ArchiveLimits::default())
        .map_err(|error| ImportErrors::only(0, &Problem::Archive(error)))?;
    let mut selection = Selection::default();
    for (path, content) in archive.files() {
        let format = match recognise(path, content) {
            Recognised::Questions(Format::Qti12) => {
                selection.report(path, refused_file(&Reason::NoTags).into(), Severity::Warns);
                continue;
            }
            Recognised::Questions(format) => format,
            Recognised::Unknown(why) => {
                selection.report(path, RowError::whole(0, why), Severity::Warns);
                continue;
            }
            Recognised::Other(_) => continue,
        };
        let document = tagged_document(path, content, format.refined(content), options, reading);
        let mut read =
            match document.map_or_else(|| drafts_of(format, content, options.language, reading), Ok) {
                Ok(read) => read,
                Err(refusal) => {
                    // An unreadable file may contain tagged questions, so it blocks the import, unless its format has
                    // no tags.
                    let severity = if has_tags(format) {
                        Severity::Blocks
                    } else {
                        Severity::Warns
                    };
                    selection.report(path, RowError::from(refusal), severity);
                    continue;
                }
            };
        let folder = path
            .rsplit_once('/')
            .map_or(String::new(), |(folder, _)| format!("{folder}/"));
        beside::attach(&mut read.drafts, &|name| {
            held_beside(&archive, &folder, name).map(<[u8]>::to_vec)
        });
        let is_table = matches!(format, Format::Csv | Format::Xlsx);
        if is_table && read.drafts.iter().any(|draft| has_tag(draft, options.tags)) {
            for (section, names) in csv::section_names_in(content, options.language, &reading.columns) {
                selection
                    .questions
                    .section_names
                    .entry(section)
                    .or_default()
                    .extend(names);
            }
        }
        selection.take(path, read, options.tags);
    }
    selection.into_paper(options)
}

/// Returns the questions of a Word or text paper, if any of them is under a heading that matches one of the tags.
fn tagged_document(
    path: &str,
    content: &[u8],
    format: Format,
    options: &TagOptions<'_>,
    reading: &Options,
) -> Option<Drafts> {
    let set = format
        .is_document()
        .then(|| DocumentSet::single(path, content, format))?;
    set.tagged_drafts(options.language, reading)
        .filter(|read| read.drafts.iter().any(|draft| has_tag(draft, options.tags)))
}

/// Returns whether a question has one of `tags`, or is in a section or category with such a name.
fn has_tag(draft: &Draft, tags: &[String]) -> bool {
    let tags: Vec<String> = tags.iter().map(|tag| alike(tag)).collect();
    let levels = draft
        .category
        .as_deref()
        .map_or_default(crate::question::tags::levels);
    draft
        .tags
        .iter()
        .chain(&draft.category)
        .chain(&levels)
        .any(|tag| tags.contains(&alike(tag)))
}

#[derive(Default)]
struct Selection {
    questions: Questions,
    count: u16,
    /// The languages of the first question, and its location.
    languages: Option<(BTreeSet<String>, String)>,
    /// Each collected question with the location of its first occurrence, keyed by [`said`].
    taken: BTreeMap<String, (Draft, String)>,
    /// For each normalised section name, its first spelling and where that occurs.
    sections: BTreeMap<String, (String, String)>,
}

impl Selection {
    fn take(&mut self, path: &str, read: Drafts, tags: &[String]) {
        // Check all questions of the file, not only the tagged ones, because some mistakes show only in comparison.
        let findings = check::by_draft(&read.drafts, check::Pictures::Shared);
        // The tags of a refused question are unknown, so it might have been wanted.
        for refusal in read.refused {
            self.report(path, RowError::from(refusal), Severity::Blocks);
        }
        for (draft, findings) in read
            .drafts
            .into_iter()
            .zip(findings)
            .filter(|(draft, _)| has_tag(draft, tags))
        {
            let is_blocked = findings
                .iter()
                .any(|finding| finding.severity == Severity::Blocks);
            for finding in findings {
                let severity = finding.severity;
                self.report(path, finding.into(), severity);
            }
            if !is_blocked {
                self.take_one(path, draft);
            }
        }
    }

    fn take_one(&mut self, path: &str, draft: Draft) {
        let (line, place) = (draft.line, format!("{path}, line {}", draft.line));
        if let Err(why) = self.check_languages(&draft, &place) {
            return self.report(path, RowError::whole(line, why), Severity::Blocks);
        }
        let said = said(&draft);
        if let Some((earlier, where_earlier)) = self.taken.get(&said) {
            let is_same = asks_the_same(earlier, &draft);
            let why = if is_same {
                format!("the same question stands in {where_earlier} already; it is taken once")
            } else {
                format!(
                    "the same text stands in {where_earlier} with another key, marks or picture; check that both are meant"
                )
            };
            self.report(path, RowError::whole(line, why), Severity::Warns);
            if is_same {
                return;
            }
        }
        for why in self.doubts(&draft, &place) {
            self.report(path, RowError::whole(line, why), Severity::Warns);
        }
        let before = self.questions.errors.errors.len();
        let warned = self.questions.warnings.errors.len();
        self.count = self.count.saturating_add(1);
        self.questions.take(&draft, ItemNo(self.count), Vec::new());
        let warnings = self.questions.warnings.errors.iter_mut().skip(warned);
        for error in self
            .questions
            .errors
            .errors
            .iter_mut()
            .skip(before)
            .chain(warnings)
        {
            (error.line, error.place) = (0, place.clone());
        }
        self.taken.entry(said).or_insert((draft, place));
    }

    /// Checks that `draft` has the same languages as the first question.
    fn check_languages(&mut self, draft: &Draft, place: &str) -> Result<(), String> {
        let languages: BTreeSet<String> = draft.stem.keys().cloned().collect();
        let listed = |languages: &BTreeSet<String>| languages.iter().cloned().collect::<Vec<_>>().join(", ");
        let (first, where_first) = self
            .languages
            .get_or_insert_with(|| (languages.clone(), place.to_owned()));
        if *first == languages {
            return Ok(());
        }
        Err(format!(
            "the question is in {}, but the one in {where_first} is in {}; all questions of a paper have the same languages",
            listed(&languages),
            listed(first)
        ))
    }

    /// Returns warnings about what a question loses by being taken out of its original paper.
    fn doubts(&mut self, draft: &Draft, place: &str) -> Vec<String> {
        let mut doubts = Vec::new();
        if draft.stem.values().any(|text| is_about_questions(&text.text())) {
            doubts.push("speaks of other questions, and may stand beside others now; write it so that it stands alone".into());
        }
        let section = draft.category.clone().unwrap_or_default();
        if let Some(minimum) = draft.minimum {
            doubts.push(format!(
                "the section `{section}` asked for at least {}; in the new paper it asks for none, because it has other questions",
                plural::counted(minimum, "mark", "marks")
            ));
        }
        let first = self.sections.entry(alike(&section));
        let (written, where_written) = first.or_insert_with(|| (section.clone(), place.to_owned()));
        if *written != section {
            doubts.push(format!(
                "the section `{section}` is written `{written}` in {where_written}, and so there are two; copy the name from there"
            ));
        }
        doubts
    }

    fn report(&mut self, path: &str, mut error: RowError, severity: Severity) {
        let reported = match severity {
            Severity::Blocks => &mut self.questions.errors,
            Severity::Warns => &mut self.questions.warnings,
        };
        error.place = match std::mem::take(&mut error.line) {
            0 => path.to_owned(),
            line => format!("{path}, line {line}"),
        };
        if reported.errors.len() < ERRORS_MAX {
            reported.errors.push(error);
        } else {
            reported.more += 1;
        }
    }

    fn into_paper(self, options: &TagOptions<'_>) -> Result<PartlyImported, ImportErrors> {
        if self.count == 0 && self.questions.errors.is_empty() {
            let tags: Vec<String> = options.tags.iter().map(|tag| format!("`{tag}`")).collect();
            let why = format!("no question has the tag {}", tags.join(" or "));
            return Err(ImportErrors::only(0, &Problem::Message(why)));
        }
        let (languages, _) = self.languages.unwrap_or_default();
        let mut languages: Vec<String> = languages.into_iter().collect();
        // Make the requested language the paper's main language, if the paper has it.
        languages.sort_by_key(|language| language != options.language);
        self.questions
            .into_paper(options.title, languages, &BTreeMap::new())
    }
}

/// Returns all texts of a question, sorted so that their order does not matter.
fn said(draft: &Draft) -> String {
    let texts = draft
        .shown()
        .into_iter()
        .flat_map(|(_, texts)| texts.into_values());
    let mut said: Vec<String> = texts.map(|text| text.sense()).collect();
    said.sort();
    said.join("\n")
}

/// Returns whether two questions with the same texts also have the same key, marks and pictures.
fn asks_the_same(one: &Draft, other: &Draft) -> bool {
    let pictures = |draft: &Draft| -> BTreeSet<Arc<[u8]>> {
        let contents = draft.files.iter().map(|file| Arc::clone(&file.content));
        contents.collect()
    };
    let sense = |texts: &Passages| -> Vec<String> { texts.values().map(Passage::sense).collect() };
    let key = |draft: &Draft| item_of(draft, ItemNo(1)).ok().map(|(_, key)| key);
    let is_key_same = match (&one.interaction, &other.interaction) {
        // The options may be in a different order.
        (Interaction::Choice(first), Interaction::Choice(second))
        | (Interaction::Choices(first, _), Interaction::Choices(second, _)) => first.iter().all(|option| {
            let is_it = |same: &DraftOption| {
                same.fraction == option.fraction && sense(&same.text) == sense(&option.text)
            };
            second.iter().any(is_it)
        }),
        _ => key(one) == key(other),
    };
    is_key_same
        && (one.marks, one.penalty) == (other.marks, other.penalty)
        && pictures(one) == pictures(other)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::packed;

    fn collected(files: &[(&str, &str)], tags: &[&str]) -> Result<PartlyImported, ImportErrors> {
        let files = files
            .iter()
            .map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec()));
        let tags: Vec<String> = tags.iter().map(|tag| (*tag).to_owned()).collect();
        let options = TagOptions {
            tags: &tags,
            language: "en",
            title: "T",
        };
        paper(&packed(&files.collect()).unwrap(), &options)
    }

    const TABLE: &str =
        "key,tags,stem,a,b\nA,Rivers; Maps,Which river?,Tapi,Mula\nB,towns,Which town?,Pune,Nashik\n";
    const GIFT: &str =
        "// [tag:rivers] [marks:4]\nWhy do rivers bend? {}\n\n// [tag:rivers]\nWhich river? {=Tapi ~Mula}\n";

    #[test]
    fn a_section_keeps_its_translation_though_it_stands_in_a_row_that_is_not_taken() {
        let table = "section,section_mr,kind,key,tags,stem,stem_mr\nS,गणित,number,1,,One?,एक?\nS,,number,2,x,Two?,दोन?\n";
        let taken = collected(&[("a.csv", table)], &["x"]).unwrap();
        assert_eq!(taken.imported.paper.section_names("S")["mr"], "गणित");
    }

    #[test]
    fn questions_with_a_tag_are_taken_from_every_file_once() {
        let taken = collected(&[("a/bank.csv", TABLE), ("b.gift", GIFT)], &["rivers"]).unwrap();
        let items = &taken.imported.paper.items;
        let stems: Vec<(&str, &str)> = items
            .iter()
            .map(|item| (item.stem["en"].as_str(), item.marks.as_str()))
            .collect();
        assert_eq!(stems, [("Which river?", "1"), ("Why do rivers bend?", "4")]);
        assert!(taken.errors.is_empty());
        let [twice] = &taken.imported.warnings[..] else {
            panic!("{:?}", taken.imported.warnings);
        };
        assert_eq!(twice.place, "b.gift, line 5");
        assert!(
            twice.problem.contains("a/bank.csv, line 2 already"),
            "{}",
            twice.problem
        );
        let both = collected(&[("bank.csv", TABLE)], &["RIVERS", "towns"]).unwrap();
        assert_eq!(
            (both.imported.paper.items.len(), both.errors.is_empty()),
            (2, true)
        );
    }

    #[test]
    fn what_cannot_stand_in_one_paper_is_told_by_file_and_line() {
        let marathi = "key,tags,stem,a,b,stem_mr,a_mr,b_mr\nA,rivers,Which?,x,y,कोणती?,क,ख\n";
        let taken = collected(&[("a.csv", TABLE), ("b.csv", marathi)], &["rivers"]).unwrap();
        assert_eq!(taken.imported.paper.items.len(), 1);
        let errors = taken.errors.to_string();
        assert!(
            errors.contains("b.csv, line 2") && errors.contains("en, mr"),
            "{errors}"
        );
        let none = collected(&[("a.csv", TABLE)], &["hills"])
            .unwrap_err()
            .to_string();
        assert!(none.contains("no question has the tag `hills`"), "{none}");
    }

    #[test]
    fn nothing_is_lost_without_a_word() {
        let table = "section,minimum,key,tags,stem,a,b\n\
                     S,2,A,x,Which river?,Tapi,Mula\n\
                     S,,A,x,What is twice the answer to the previous question?,1,2\n\
                     S,,Q,x,Broken?,1,2\n";
        let other = "section,key,tags,stem,a,b\ns,B,X,Which river?,Tapi,Mula\n";
        let taken = collected(
            &[("a.csv", table), ("b.csv", other), ("c.xlsx", "no workbook")],
            &["x "],
        )
        .unwrap();
        assert_eq!(taken.imported.paper.items.len(), 3);
        assert!(
            taken.errors.to_string().starts_with("a.csv, line 4"),
            "{}",
            taken.errors
        );
        let reported: Vec<String> = taken.imported.warnings.iter().map(ToString::to_string).collect();
        for part in [
            "a.csv, line 2: the section `S` asked for at least 2 marks",
            "a.csv, line 3: speaks of other questions",
            "b.csv, line 2: the same text stands in a.csv, line 2 with another key",
            "b.csv, line 2: the section `s` is written `S` in a.csv, line 2",
            "c.xlsx: the name ends in .xlsx but the file is none",
        ] {
            assert!(
                reported.iter().any(|reported| reported.contains(part)),
                "{part}\n{reported:#?}"
            );
        }
    }
}
