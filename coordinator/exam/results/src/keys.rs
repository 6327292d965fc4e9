//! The versions of an answer key in a publication, and the differences between two versions.
//!
//! A closing signs the hash of each key's JSON line. Every later version is listed with the questions and section
//! minimums that it changes.

use std::collections::{BTreeMap, BTreeSet};

use papers::{
    AnswerKey, ItemRule, Key, KeyRules, KeySet,
    answer_key::{ItemStatus, stored_json},
    plural,
};
use protocol::{hash::Hash, ids::ItemNo, time::Instant};
use serde::{Deserialize, Serialize};

use crate::Error;

/// One version of one paper's key.
#[derive(Debug, Clone, PartialEq)]
pub struct KeyVersion {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The key's version number at the centre, from 1.
    pub version: u16,
    /// When the key was imported, or its correction was approved.
    pub at: Instant,
    /// The exact text that is hashed: `{"salt":…,"key":…}`.
    pub line: String,
    pub set: KeySet,
}

impl KeyVersion {
    /// Returns whether a typed answer in any medium is compared by Unicode's case folding.
    pub(crate) fn names_folding(&self) -> bool {
        let keys = self.set.mediums.values().chain([&self.set.common]);
        let mut each = keys
            .flat_map(|key| key.items.values())
            .flat_map(|item| item.also.iter().chain([&item.key]));
        each.any(|key| matches!(key.itself(), Key::Texts(texts) if !texts.folding.is_lower()))
    }
}

/// One part in which a version of a key differs from the previous version.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KeyChange {
    pub place: KeyPart,
    /// The mediums to which the change applies. Empty for a change to the common key.
    pub mediums: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyPart {
    /// What is right for a question, what it is worth, or whether it counts.
    Item(ItemNo),
    /// The minimum marks of the section with this name.
    Minimum(String),
}

#[derive(Deserialize)]
struct Line {
    key: KeySet,
}

/// Builds the line to be hashed from `salt` and a key in its stored form. The stored JSON is never re-serialised, so
/// the line has the same hash in every later version of the program.
pub fn line(salt: Hash, stored: &[u8]) -> Result<String, Error> {
    let json = stored_json(stored).map_err(|error| Error(error.to_string()))?;
    Ok(format!(
        r#"{{"salt":"{salt}","key":{}}}"#,
        String::from_utf8_lossy(&json)
    ))
}

impl KeyVersion {
    pub fn new(version: u16, at: Instant, line: String) -> Result<Self, Error> {
        let Line { key: set } = serde_json::from_str(&line)
            .map_err(|error| Error(format!("an answer key cannot be read: {error}")))?;
        Ok(Self {
            paper: set.common.paper.to_string(),
            version,
            at,
            line,
            set,
        })
    }

    /// Returns the hash by which closings and manifests identify this key.
    pub fn hash(&self) -> Hash {
        Hash::sha256(self.line.as_bytes())
    }

    /// Compares version and content but not `at`, which is later if a restored centre has recovered a published key.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.version == other.version && self.set == other.set
    }
}

/// Pairs each key in `all` with the previous key of the same paper, as `(previous, key)`.
pub fn with_previous(all: &[KeyVersion]) -> impl Iterator<Item = (Option<&KeyVersion>, &KeyVersion)> {
    all.iter()
        .enumerate()
        .map(|(place, one)| (all[..place].iter().rfind(|other| other.paper == one.paper), one))
}

/// Lists the differences between two keys: first in the common key, and then in the mediums that do not just follow it.
/// A medium that is excluded from a common change is listed too.
pub fn changes(before: &KeySet, after: &KeySet) -> Vec<KeyChange> {
    let common = differing(before.common_rules(), after.common_rules());
    let mut by_medium = BTreeMap::<KeyPart, Vec<String>>::new();
    for medium in before
        .mediums
        .keys()
        .chain(after.mediums.keys())
        .collect::<BTreeSet<_>>()
    {
        let (old, new) = (before.rules_of(medium), after.rules_of(medium));
        let (own_before, own_after) = (
            differing(before.common_rules(), old),
            differing(after.common_rules(), new),
        );
        let changed = &differing(old, new) & &(&own_before | &own_after);
        for place in &changed | &(&own_after - &own_before) {
            by_medium.entry(place).or_default().push(medium.clone());
        }
    }
    let common = common.into_iter().map(|place| (place, Vec::new()));
    common
        .chain(by_medium)
        .map(|(place, mediums)| KeyChange { place, mediums })
        .collect()
}

/// Returns whether two keys are for the same questions, sections and electives, which no correction may change.
pub(crate) fn has_same_shape(one: &AnswerKey, other: &AnswerKey) -> bool {
    let sections = |key: &AnswerKey| -> Vec<_> {
        key.sections
            .iter()
            .map(|one| (one.name.clone(), one.items.clone()))
            .collect()
    };
    one.items.keys().eq(other.items.keys())
        && one.electives == other.electives
        && sections(one) == sections(other)
}

fn differing(one: KeyRules<'_>, other: KeyRules<'_>) -> BTreeSet<KeyPart> {
    let items = one.items().filter(|(no, rule)| other.item(*no) != Some(*rule));
    let sections = one
        .key
        .sections
        .iter()
        .filter(|section| !other.key.sections.contains(section));
    items
        .map(|(no, _)| KeyPart::Item(no))
        .chain(sections.map(|section| KeyPart::Minimum(section.name.clone())))
        .collect()
}

impl KeyPart {
    /// Describes this part of the key `rules` in English, for a reader who lacks the paper.
    pub fn words(&self, rules: KeyRules<'_>) -> String {
        match self {
            Self::Item(no) => rules.item(*no).map_or_default(item_words),
            Self::Minimum(name) => {
                let section = rules.key.sections.iter().find(|one| one.name == *name);
                section
                    .and_then(|one| one.minimum)
                    .map_or_else(|| "none".into(), |least| plural::counted(least, "mark", "marks"))
            }
        }
    }
}

impl std::fmt::Display for KeyPart {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Item(no) => write!(f, "question {no}"),
            Self::Minimum(section) => write!(f, "the minimum of section {section}"),
        }
    }
}

fn item_words(
    ItemRule {
        key: item,
        cancellation,
    }: ItemRule<'_>,
) -> String {
    let words = |key: &Key| match key.itself() {
        Key::Choice(option) => format!("option {option}"),
        Key::ByHand => "marked by hand".into(),
        Key::Program(_) => "the question's own QTI rules".into(),
        other => serde_json::to_string(other).unwrap_or_default(),
    };
    let accepted: Vec<_> = [&item.key].into_iter().chain(&item.also).map(words).collect();
    let penalty = Some(item.penalty).filter(|one| *one != papers::Marks::ZERO);
    let penalty = penalty.map_or_default(|one| format!(", penalty {one}"));
    match item.standing {
        ItemStatus::Dropped if cancellation.is_some() => {
            format!("spread over the rest of its section (worth {})", item.marks)
        }
        ItemStatus::Bonus if cancellation.is_some() => {
            format!("a bonus for those who attempted it (worth {})", item.marks)
        }
        ItemStatus::Dropped => "dropped".into(),
        ItemStatus::Bonus => format!("a bonus (worth {})", item.marks),
        ItemStatus::Counts => format!("{} (worth {}{penalty})", accepted.join(" or "), item.marks),
    }
}
