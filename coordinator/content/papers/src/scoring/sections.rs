//! What each section brought, from an attempt's items alone: the same from a fresh score as from a stored one.

use std::collections::BTreeMap;

use protocol::ids::ItemNo;
use qti::marks::rounded;
use rust_decimal::Decimal;

use super::ItemScore;
use crate::answer_key::{AnswerKey, Section};

/// What one section brought.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SectionScore {
    /// The name by which keys and results refer to the section.
    pub name: String,
    /// The sum of its items' marks, rounded once like the whole.
    pub total: Decimal,
    /// What a faultless attempt gets in it.
    pub max: Decimal,
    /// The least that it asks for.
    pub minimum: Option<Decimal>,
    /// Whether the total lies below that.
    pub is_below: bool,
}

/// The sections in the key's order. An elective section is left out unless `items` has its questions.
pub fn sections(key: &AnswerKey, items: &BTreeMap<ItemNo, ItemScore>) -> Vec<SectionScore> {
    let one = |section: &Section| {
        let scored = section.items.iter().filter_map(|no| items.get(no));
        let total = rounded(scored.map(|item| item.marks).sum());
        let max = key.max_of(&section.items);
        let minimum = section.minimum.map(crate::Marks::decimal);
        SectionScore {
            name: section.name.clone(),
            total,
            max,
            minimum,
            is_below: minimum.is_some_and(|minimum| total < minimum),
        }
    };
    let is_foreign = |no: &ItemNo| !items.contains_key(no) && key.electives.elective_of(*no).is_some();
    key.sections
        .iter()
        .filter(|section| !section.items.first().is_some_and(is_foreign))
        .map(one)
        .collect()
}
