//! A summary of an imported paper, for the person who looks it over before it is published.

mod tally;

use std::collections::BTreeMap;

use papers::answer_key::{AnswerKey, words};
use protocol::paper::{Item, ItemKind, KindOf, PaperOrder};
use rust_decimal::Decimal;
use serde::Serialize;

pub use self::tally::Tally;
use crate::{csv::Imported, format::Format};

const FIRST_SHOWN: usize = 3;
const STEM_CHARS_SHOWN: usize = 60;

/// The main figures of a paper. It reveals the keys of the first questions.
#[derive(Debug, Serialize)]
pub struct Summary {
    title: String,
    format: &'static str,
    /// The number of questions.
    pub items: usize,
    /// The number of questions of each kind.
    pub kinds: BTreeMap<&'static str, usize>,
    /// The codes of the paper's languages, the main one first.
    pub languages: Vec<String>,
    /// The names of the paper's sections, in order.
    pub sections: Vec<String>,
    /// For each elective, the number of its questions and their total marks. The empty name is for the questions that
    /// everybody gets.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub electives: BTreeMap<String, (usize, String)>,
    /// The maximum marks of one candidate, as a decimal. Among electives that are alternatives, only the one with the
    /// most marks counts. Electives with the same prefix before a hyphen (`lang1-urdu`, `lang1-hindi`) are
    /// alternatives, and all remaining electives form one more such group.
    pub marks: String,
    /// The number of questions that people mark.
    pub marked_by_hand: usize,
    /// The number of distinct pictures.
    pub pictures: usize,
    /// What is shuffled for each candidate, in words. Empty if the questions keep their order.
    pub shuffled: &'static str,
    /// The first questions, each with its key.
    pub first: Vec<String>,
}

impl Summary {
    /// Summarises a paper that was imported as `title` from a file in `format`.
    pub fn of(imported: &Imported, title: &str, format: Format) -> Self {
        let mut kinds = BTreeMap::new();
        for item in &imported.paper.items {
            *kinds.entry(name_of(&item.kind)).or_default() += 1;
        }
        let mut sections: Vec<String> = Vec::new();
        for item in &imported.paper.items {
            if !item.section.is_empty() && !sections.contains(&item.section) {
                sections.push(item.section.clone());
            }
        }
        Self {
            title: title.to_owned(),
            format: format.name(),
            items: imported.paper.items.len(),
            kinds,
            languages: imported.paper.languages.clone(),
            sections,
            electives: electives(&imported.key),
            marks: marks_of_one(&imported.key),
            marked_by_hand: imported
                .paper
                .items
                .iter()
                .filter(|item| item.is_marked_by_hand)
                .count(),
            pictures: imported.paper.pictures.len(),
            shuffled: match imported.paper.order {
                PaperOrder::Shuffled => "questions",
                PaperOrder::Sections => "questions within their section",
                PaperOrder::Fixed => "",
            },
            first: first(imported),
        }
    }
}

fn electives(key: &AnswerKey) -> BTreeMap<String, (usize, String)> {
    let mut groups: BTreeMap<String, Vec<_>> = BTreeMap::new();
    for no in key.items.keys().filter(|_| !key.electives.is_empty()) {
        let name = key.electives.elective_of(*no).map(ToString::to_string);
        groups.entry(name.unwrap_or_default()).or_default().push(no);
    }
    groups
        .into_iter()
        .map(|(name, items)| (name, (items.len(), key.max_of(items).normalize().to_string())))
        .collect()
}

fn marks_of_one(key: &AnswerKey) -> String {
    let all = electives(key);
    if all.is_empty() {
        return key.max().normalize().to_string();
    }
    let prefix = |name: &str| name.split_once('-').map(|(prefix, _)| prefix.to_owned());
    let mut greatest: BTreeMap<(bool, Option<String>), Decimal> = BTreeMap::new();
    for (name, (_, marks)) in &all {
        let is_shared = all
            .keys()
            .any(|other| other != name && prefix(other) == prefix(name));
        let most = greatest
            .entry((name.is_empty(), prefix(name).filter(|_| is_shared)))
            .or_default();
        *most = marks.parse::<Decimal>().unwrap_or_default().max(*most);
    }
    greatest.values().sum::<Decimal>().normalize().to_string()
}

/// Formats the first questions so that their author can recognise them: number, start of the stem, and key.
fn first(imported: &Imported) -> Vec<String> {
    let Imported { paper, key, .. } = imported;
    let one = |item: &Item| {
        let stem = paper
            .languages
            .iter()
            .find_map(|language| item.stem.get(language));
        let stem = stem.map(|stem| stem.split_whitespace().collect::<Vec<_>>().join(" "));
        let stem: String = stem.unwrap_or_default().chars().take(STEM_CHARS_SHOWN).collect();
        let key = key
            .items
            .get(&item.no)
            .map(|key| words(item, key, &paper.languages));
        format!("{}. {stem} = {}", item.no, key.unwrap_or_default())
    };
    paper.items.iter().take(FIRST_SHOWN).map(one).collect()
}

fn name_of(kind: &ItemKind) -> &'static str {
    match kind {
        KindOf::Choice(_) => "choice",
        KindOf::Choices(_) | KindOf::Select(_) => "choices",
        KindOf::Number => "number",
        KindOf::Dropdown(_) => "dropdown",
        KindOf::Text(_) => "text",
        KindOf::Order(_) => "order",
        KindOf::Match(_) => "match",
        KindOf::Associate(_) => "associate",
        KindOf::Gaps(_) => "gaps",
        KindOf::Hottext(_) => "hottext",
        KindOf::Hotspot(_) => "hotspot",
        KindOf::Slider(_) => "slider",
        KindOf::Parts(_) => "parts",
    }
}
