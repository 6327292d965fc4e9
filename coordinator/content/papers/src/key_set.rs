//! One version of a paper's answer key, with the corrections that apply to some mediums (exam languages) only. A
//! translation can spoil a question that is sound in the other languages.
//!
//! It is stored as an [`AnswerKey`] with the additional fields `mediums`, `spread` and `attempted`, so
//! [`AnswerKey::from_bytes`] can read its common key.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{ids::ItemNo, language::Language};
use serde::{Deserialize, Serialize};

use crate::{
    AnswerKey, Cancellations, ItemKey, KeyRules, Marks,
    answer_key::{self, AnswerKeyError},
};

/// The complete answer key for each medium of a paper.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Stored", into = "Stored")]
pub struct KeySet {
    /// The key for every medium that has no key of its own.
    pub common: AnswerKey,
    /// The mediums' own keys, by language code. Each has the same items, marks and sections as `common`.
    pub mediums: BTreeMap<String, AnswerKey>,
    /// The cancellations that refine the dropped and bonus questions of all these keys.
    pub cancellations: Cancellations,
}

#[derive(Serialize, Deserialize)]
struct Stored {
    // Not flattened: serde cannot read numbers as keys of a flattened map.
    paper: protocol::ids::PaperRef,
    items: BTreeMap<ItemNo, ItemKey>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    sections: Vec<answer_key::Section>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    layout: Option<answer_key::FileLayout>,
    #[serde(default, skip_serializing_if = "protocol::choices::ElectiveItems::is_empty")]
    electives: protocol::choices::ElectiveItems,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    mediums: BTreeMap<String, Overrides>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    spread: BTreeSet<ItemNo>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    attempted: BTreeSet<ItemNo>,
}

/// How one medium's key differs from the common one.
#[derive(Serialize, Deserialize)]
struct Overrides {
    items: BTreeMap<ItemNo, ItemKey>,
    /// The section minimums that differ, keyed by section name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    minimums: BTreeMap<String, Option<Marks>>,
}

/// Formats medium codes for a message, as in `Kannada, Urdu`. An unknown code is printed unchanged.
pub fn medium_names(codes: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let name = |code: &str| {
        Language::named(code)
            .map_or(code, |known| known.english_name)
            .to_owned()
    };
    let names: Vec<String> = codes.into_iter().map(|code| name(code.as_ref())).collect();
    names.join(", ")
}

impl KeySet {
    /// Reassigns all keys to `paper`, which must have the same questions.
    #[must_use]
    pub fn numbered(mut self, paper: protocol::ids::PaperRef) -> Self {
        for key in self.mediums.values_mut().chain([&mut self.common]) {
            key.paper = paper;
        }
        self
    }

    /// Returns the key that scores an answer sheet in `medium`.
    pub fn of_medium(&self, medium: &str) -> &AnswerKey {
        self.mediums.get(medium).unwrap_or(&self.common)
    }

    /// Returns the key and cancellations that score an answer sheet in `medium`.
    pub fn rules_of(&self, medium: &str) -> KeyRules<'_> {
        KeyRules {
            key: self.of_medium(medium),
            ..self.common_rules()
        }
    }

    /// Returns the key and cancellations for a medium that has no key of its own.
    pub fn common_rules(&self) -> KeyRules<'_> {
        KeyRules {
            key: &self.common,
            cancellations: &self.cancellations,
        }
    }

    /// Returns whether the common key alone scores every sheet: no medium differs, and there are no cancellations.
    pub fn is_plain(&self) -> bool {
        self.corrected_mediums().next().is_none() && self.cancellations.is_empty()
    }

    /// Returns the mediums whose key differs from the common key.
    pub fn corrected_mediums(&self) -> impl Iterator<Item = &str> {
        let differing = self.mediums.iter().filter(|(_, key)| **key != self.common);
        differing.map(|(medium, _)| medium.as_str())
    }

    /// Encodes the set in its stored form. If [`Self::is_plain`], it is encoded exactly like its common key.
    pub fn to_bytes(&self) -> Result<Vec<u8>, AnswerKeyError> {
        if self.is_plain() {
            return self.common.to_bytes();
        }
        answer_key::packed(&serde_json::to_vec(self)?)
    }

    /// Decodes a stored [`KeySet`] or [`AnswerKey`].
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, AnswerKeyError> {
        Ok(serde_json::from_slice(&answer_key::stored_json(bytes)?)?)
    }
}

impl From<AnswerKey> for KeySet {
    fn from(common: AnswerKey) -> Self {
        Self {
            common,
            mediums: BTreeMap::new(),
            cancellations: Cancellations::default(),
        }
    }
}

impl From<Stored> for KeySet {
    fn from(stored: Stored) -> Self {
        let common = AnswerKey {
            paper: stored.paper,
            items: stored.items,
            sections: stored.sections,
            layout: stored.layout,
            electives: stored.electives,
        };
        let whole = |(medium, Overrides { items, minimums })| {
            let mut key = common.clone();
            key.items.extend(items);
            for section in &mut key.sections {
                section.minimum = minimums.get(&section.name).copied().unwrap_or(section.minimum);
            }
            (medium, key)
        };
        let mediums = stored.mediums.into_iter().map(whole).collect();
        let cancellations = Cancellations {
            spread: stored.spread,
            attempted: stored.attempted,
        };
        Self {
            common,
            mediums,
            cancellations,
        }
    }
}

impl From<KeySet> for Stored {
    fn from(
        KeySet {
            common,
            mediums,
            cancellations,
        }: KeySet,
    ) -> Self {
        let overrides = |(medium, mut key): (String, AnswerKey)| {
            key.items.retain(|no, item| common.items.get(no) != Some(item));
            let sections = key
                .sections
                .into_iter()
                .filter(|one| !common.sections.contains(one));
            let overrides = Overrides {
                items: key.items,
                minimums: sections.map(|one| (one.name, one.minimum)).collect(),
            };
            (medium, overrides)
        };
        let differing = mediums.into_iter().filter(|(_, key)| *key != common);
        Self {
            mediums: differing.map(overrides).collect(),
            paper: common.paper,
            items: common.items,
            sections: common.sections,
            layout: common.layout,
            electives: common.electives,
            spread: cancellations.spread,
            attempted: cancellations.attempted,
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        choices::ElectiveItems,
        ids::{OptionId, PaperId, PaperRef, PaperVersion},
    };

    use super::*;
    use crate::{
        Key,
        answer_key::{ItemStatus, Section},
    };

    fn common() -> AnswerKey {
        let item = |no| {
            (
                ItemNo(no),
                ItemKey::new(Key::Choice(OptionId(1)), Marks::ONE, Marks::ZERO),
            )
        };
        AnswerKey {
            paper: PaperRef {
                paper: PaperId(7),
                version: PaperVersion(2),
            },
            items: [1, 2, 3].map(item).into(),
            sections: vec![Section {
                name: "A".into(),
                items: [ItemNo(1), ItemNo(2)].into(),
                minimum: Some(Marks::ONE),
            }],
            layout: None,
            electives: ElectiveItems::default(),
        }
    }

    #[test]
    fn a_set_is_read_back_and_an_answer_key_reads_its_common_key() {
        let (mut urdu, mut kannada) = (common(), common());
        urdu.items.get_mut(&ItemNo(2)).unwrap().standing = ItemStatus::Dropped;
        urdu.sections[0].minimum = None;
        kannada.items.get_mut(&ItemNo(3)).unwrap().also = vec![Key::Choice(OptionId(2))];
        let set = KeySet {
            common: common(),
            mediums: [("ur".into(), urdu.clone()), ("kn".into(), kannada)].into(),
            cancellations: Cancellations {
                spread: [ItemNo(2)].into(),
                ..Cancellations::default()
            },
        };
        let bytes = set.to_bytes().unwrap();
        assert_eq!(KeySet::from_bytes(&bytes).unwrap(), set);
        assert_eq!(AnswerKey::from_bytes(&bytes).unwrap(), common());
        assert_eq!((set.of_medium("ur"), set.of_medium("mr")), (&urdu, &common()));
        assert_eq!(medium_names(set.corrected_mediums()), "Kannada, Urdu");
    }

    #[test]
    fn a_set_without_differences_is_stored_as_its_common_key() {
        let set = KeySet {
            common: common(),
            mediums: [("ur".into(), common())].into(),
            cancellations: Cancellations::default(),
        };
        let bytes = set.to_bytes().unwrap();
        assert_eq!(bytes, common().to_bytes().unwrap());
        assert_eq!(KeySet::from_bytes(&bytes).unwrap(), KeySet::from(common()));
    }
}
