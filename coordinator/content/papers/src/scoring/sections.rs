//! Computes section scores from an attempt's item scores alone, so that a stored score gives the same result as a fresh
//! one.

use std::collections::BTreeMap;

use protocol::ids::ItemNo;
use qti::marks::rounded;
use rust_decimal::Decimal;

use super::ItemScore;
use crate::answer_key::{AnswerKey, Section};

/// The score of one section.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SectionScore {
    /// The name by which keys and results refer to the section.
    pub name: String,
    /// The sum of the section's item marks, rounded once like the overall total.
    pub total: Decimal,
    /// The section's maximum marks.
    pub max: Decimal,
    /// The minimum marks that the section requires, if any.
    pub minimum: Option<Decimal>,
    /// Whether `total` is below `minimum`.
    pub is_below: bool,
}

/// Returns the section scores in the key's order. An elective section is omitted unless `items` has its questions.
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
