//! What an imported paper holds, for whoever looks it over before it is published.

use std::collections::BTreeMap;

use papers::answer_key::{AnswerKey, words};
use protocol::paper::{Item, ItemKind, KindOf, PaperOrder};
use rust_decimal::Decimal;
use serde::Serialize;

use crate::{csv::Imported, format::Format};

/// Questions that are shown.
const FIRST_SHOWN: usize = 3;
/// How many characters of each shown question's stem the summary has.
const STEM_CHARS_SHOWN: usize = 60;

/// A paper in a few figures. It holds the keys of the first questions.
#[derive(Debug, Serialize)]
pub struct Summary {
    title: String,
    format: &'static str,
    /// The number of questions.
    pub items: usize,
    /// How many there are of each kind.
    pub kinds: BTreeMap<&'static str, usize>,
    /// The codes of its languages, the main one first.
    pub languages: Vec<String>,
    /// The names of its sections, in order.
    pub sections: Vec<String>,
    /// How many questions each elective has, and their marks. The empty name stands for what everybody gets.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub electives: BTreeMap<String, (usize, String)>,
    /// The most that one candidate can get, decimal. Of electives that are alternatives, only the greatest counts: those that share what
    /// stands before a hyphen (`lang1-urdu`, `lang1-hindi`) are alternatives, and so are all the rest.
    pub marks: String,
    /// The number of questions that people mark.
    pub marked_by_hand: usize,
    /// The number of distinct pictures.
    pub pictures: usize,
    /// What candidates get in an order of their own; empty if nothing.
    pub shuffled: &'static str,
    /// The first questions, with what is right.
    pub first: Vec<String>,
}

impl Summary {
    /// Sums up a paper that was imported under this title from a file of this format.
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

/// The first questions as somebody who wrote them knows them, each with what is right.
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
