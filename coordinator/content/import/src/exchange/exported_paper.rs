//! The format in which the centre exports a paper, for archiving, printing, or importing again next year. It contains
//! the questions with their pictures, and the answer key with all corrections that apply to every candidate. It is one
//! JSON object, whose first member is the format version.
//!
//! Anybody who has such a file may have edited it, so it is validated like any other import.

use papers::answer_key::AnswerKey;
use protocol::{
    ids::{PaperId, PaperRef, PaperVersion},
    limits::ITEMS_MAX,
    paper::{Flow, ItemKind, Node, Paper, Text},
};
use qti::html::{ELEMENTS, MATH_ELEMENTS};
use serde::{Deserialize, Serialize};

use crate::{
    check::{Finding, rules, sound},
    fault::{ImportErrors, Problem, RowError},
    question::questions::Imported,
};

/// The prefix of every exported paper, by which the format is recognised.
pub const BEGINNING: &str = "{\"pariksha_paper\":";

/// The newest format version. Only a paper with electives is written in it, because an older program would drop the
/// electives and give every candidate the same questions.
const VERSION: u16 = 2;

fn version_of(key: Option<&AnswerKey>) -> u16 {
    if key.is_some_and(|key| !key.electives.is_empty()) {
        VERSION
    } else {
        1
    }
}

/// The content of an exported paper file.
#[derive(Serialize, Deserialize)]
pub struct ExportedPaper {
    pariksha_paper: u16,
    /// The paper as candidates see it.
    pub paper: Paper,
    /// The answer key. `None` if the paper was exported before its last sitting was over.
    pub key: Option<AnswerKey>,
    /// The codes of the mediums that had key corrections of their own. `key` is the common key, and does not include
    /// those corrections.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub corrected_mediums: Vec<String>,
}

impl ExportedPaper {
    /// Stamps a paper and its key with the format version that this program writes.
    pub fn new(paper: Paper, key: Option<AnswerKey>) -> Self {
        Self {
            pariksha_paper: version_of(key.as_ref()),
            paper,
            key,
            corrected_mediums: Vec::new(),
        }
    }

    /// Parses an exported paper. Checks its version and its number of questions, and that it contains no markup element
    /// that an importer would not produce.
    pub fn read(bytes: &[u8]) -> Result<Self, ImportErrors> {
        let refused = |why: String| ImportErrors::only(0, &Problem::Message(why));
        let read: Self = serde_json::from_slice(bytes).map_err(|error| {
            refused(format!(
                "the exported paper is damaged ({error}); export it again"
            ))
        })?;
        if !(1..=VERSION).contains(&read.pariksha_paper) {
            return Err(refused(format!(
                "the exported paper has version {}, and this program reads version {VERSION}; use a newer one",
                read.pariksha_paper
            )));
        }
        if read.pariksha_paper != version_of(read.key.as_ref()) {
            return Err(refused(
                "the exported paper does not fit its version; export it again with a newer program".into(),
            ));
        }
        if read.paper.items.is_empty() || read.paper.items.len() > ITEMS_MAX {
            return Err(refused(format!("a paper has 1 to {ITEMS_MAX} questions")));
        }
        match foreign(&read.paper) {
            Some(tag) => Err(refused(format!(
                "the exported paper has the element `{tag}`, which no paper has; export it again"
            ))),
            None => Ok(read),
        }
    }
}

/// Imports an exported paper and its key under the new `title`. Fails if the export has no key.
pub(crate) fn paper(bytes: &[u8], title: &str) -> Result<Imported, ImportErrors> {
    let refused = |why: String| ImportErrors::only(0, &Problem::Message(why));
    let ExportedPaper { mut paper, key, .. } = ExportedPaper::read(bytes)?;
    let mut key = key.ok_or_else(|| {
        refused("the paper was exported before its last sitting was over, so without its answer key; export it again".into())
    })?;
    let unnumbered = PaperRef {
        paper: PaperId(0),
        version: PaperVersion(0),
    };
    (paper.paper, key.paper) = (unnumbered, unnumbered);
    let main = paper
        .languages
        .first()
        .cloned()
        .unwrap_or_else(|| "en".to_owned());
    paper.title = Text::from([(main, title.trim().to_owned())]);
    key.check(&paper.outline())
        .map_err(|error| refused(error.to_string()))?;
    let warnings = findings(&paper, &key).into_iter().map(RowError::from).collect();
    Ok(Imported { paper, key, warnings })
}

/// Returns warnings for the board to check before the paper is reused.
pub(crate) fn findings(paper: &Paper, key: &AnswerKey) -> Vec<Finding> {
    sound::in_paper(paper)
        .chain(rules::carried_over(paper, key))
        .collect()
}

/// Returns the tag of the first markup element in `paper` that no importer would produce.
fn foreign(paper: &Paper) -> Option<String> {
    let mut flows: Vec<&Flow> = paper.stimuli.iter().collect();
    for item in &paper.items {
        flows.push(&item.body);
        flows.extend(item.kind.options().iter().map(|option| &option.body));
        match &item.kind {
            ItemKind::Match(matched) => {
                let both = matched.rows.iter().chain(&matched.columns);
                flows.extend(both.map(|option| &option.body));
            }
            ItemKind::Parts(parts) => {
                let options = parts.iter().flat_map(|part| part.kind.options());
                flows.extend(options.map(|option| &option.body));
                flows.extend(parts.iter().map(|part| &part.body));
            }
            _ => {}
        }
    }
    flows
        .into_iter()
        .flat_map(Flow::values)
        .find_map(|nodes| foreign_in(nodes))
}

fn foreign_in(nodes: &[Node]) -> Option<String> {
    nodes.iter().find_map(|node| match node {
        Node::Element(element) => {
            let is_known =
                ELEMENTS.contains(&element.tag.as_str()) || MATH_ELEMENTS.contains(&element.tag.as_str());
            if is_known {
                foreign_in(&element.content)
            } else {
                Some(element.tag.chars().take(20).collect())
            }
        }
        Node::Hottext { content, .. } => foreign_in(content),
        Node::Text(_) | Node::Image(_) | Node::Part { .. } | Node::Gap { .. } => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        key_correction::tests::correct_paper,
        paper::{Source, read},
        template::TABLE,
    };

    fn import(bytes: &[u8], title: &str) -> Result<Imported, String> {
        let source = Source {
            name: "paper.csv",
            bytes,
            format: None,
            language: "en",
            title,
        };
        read(source).map_err(|errors| errors.to_string())
    }

    #[test]
    fn check_and_import_name_what_last_years_corrections_left_in_a_paper() {
        let table =
            "section,minimum,key,stem,a,b\nS,3,A,One?,p,q\nS,,A,Two?,p,q\nS,,A,Three?,p,q\nT,,A,Four?,p,q\n";
        let Imported { paper, key, .. } = import(table.as_bytes(), "T").unwrap();
        let warnings = |key: &AnswerKey| {
            let file = serde_json::to_vec(&ExportedPaper::new(paper.clone(), Some(key.clone()))).unwrap();
            let imported = import(&file, "T").unwrap().warnings;
            let checked = crate::report::report(crate::format::Format::Exported, &file, "en");
            assert!(checked.is_good());
            let checked: Vec<RowError> = checked.findings.into_iter().map(RowError::from).collect();
            assert_eq!(checked, imported);
            imported.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        let corrected = |csv: &str| correct_paper(&key, &paper, csv.as_bytes()).unwrap().key;
        assert_eq!(warnings(&corrected("item,key\n1,B\n")), [""; 0]);

        let mut last_year = corrected("item,dropped,bonus\n2,yes,\n3,,yes\n4,,yes\n");
        let named = warnings(&last_year);
        assert!(
            named[0].starts_with("question 2 is still marked `dropped`") && named[0].contains("--count-all")
        );
        assert!(
            named[1].starts_with("questions 3, 4 are still marked `bonus`"),
            "{named:?}"
        );
        assert!(named[2].contains("`S` asks for at least 3 marks"), "{named:?}");
        last_year.count_all();
        assert_eq!(last_year, key);

        let worth = warnings(&corrected("item,marks\n4,2\n"));
        assert!(
            worth[0].starts_with("question 4 shows candidates 1 mark, but a key correction made it worth 2")
        );
    }

    #[test]
    fn a_paper_comes_back_whole_and_a_changed_file_is_refused() {
        let imported = import(TABLE.as_bytes(), "T").unwrap();
        let Imported { paper, key, .. } = imported.clone();
        let file = |key| serde_json::to_vec(&ExportedPaper::new(paper.clone(), key)).unwrap();
        assert!(file(None).starts_with(BEGINNING.as_bytes()));
        assert!(import(&file(Some(key.clone())), "T").unwrap() == imported);
        assert!(
            import(&file(None), "T")
                .unwrap_err()
                .contains("without its answer key")
        );
        let text = String::from_utf8(file(Some(key))).unwrap();
        for (from, to, said) in [
            ("{\"pariksha_paper\":1", "{\"pariksha_paper\":3", "version 3"),
            ("{\"pariksha_paper\":1", "{\"pariksha_paper\":2", "does not fit"),
            ("\"no\":13", "\"no\":14", "item 13 stands in only one"),
            ("\"paper\"", "\"pape\"", "damaged"),
        ] {
            let changed = text.replacen(from, to, 1);
            assert_ne!(changed, text, "{from}");
            let message = import(changed.as_bytes(), "T").unwrap_err();
            assert!(message.contains(said), "{message}");
        }
    }
}
