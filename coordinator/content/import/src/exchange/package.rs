//! Converts a QTI package or a single item into a paper and its answer key. [`paper`] imports all of it or nothing, and
//! [`paper_partly`] leaves out the items that cannot be delivered. The [`qti`] crate parses the package itself.

#[cfg(test)]
mod right_answer_tests;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use papers::{AnswerKey, ItemKey, Key, Marks, answer_key::FileLayout};
use qti::{Judged, Package, Refusals, assemble};

use crate::{
    check::sound,
    fault::RowError,
    question::questions::{Imported, sections_of},
};

/// The result of a partial import.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartlyImported {
    /// The paper and key of the items that can be delivered.
    pub imported: Imported,
    /// The items that were refused. Empty for a faultless package.
    pub refused: Refusals,
}

/// Imports a package whole, or not at all. `language` applies where the files name none. If `title` is empty, the QTI
/// test's own title is used.
pub fn paper(package: &Package, language: &str, title: &str) -> Result<Imported, Refusals> {
    let partly = paper_partly(package, language, title)?;
    if partly.refused.is_empty() {
        Ok(partly.imported)
    } else {
        Err(partly.refused)
    }
}

/// Imports the items that can be delivered, and lists the others. Fails if none can be delivered, or if the test as a
/// whole is invalid.
pub fn paper_partly(package: &Package, language: &str, title: &str) -> Result<PartlyImported, Refusals> {
    let assembled = assemble(package, language, title)?;
    let key = AnswerKey {
        paper: assembled.paper.paper,
        sections: sections_of(&assembled.paper.items, &BTreeMap::new()),
        items: assembled
            .judged
            .into_iter()
            .map(|(no, judged)| (no, item_key(judged)))
            .collect(),
        layout: Some(FileLayout::default()),
        electives: protocol::choices::ElectiveItems::default(),
    };
    let mut warnings: Vec<RowError> = assembled.warnings.into_iter().map(RowError::from).collect();
    warnings.extend(sound::in_paper(&assembled.paper).map(RowError::from));
    Ok(PartlyImported {
        imported: Imported {
            paper: assembled.paper,
            key,
            warnings,
        },
        refused: assembled.refused,
    })
}

/// Builds an item's key from its scoring rules. An item without rules is marked by hand.
fn item_key(judged: Judged) -> ItemKey {
    let key = judged.rules.map_or(Key::ByHand, Key::Program);
    ItemKey::new(key, judged.marks, Marks::ZERO)
}
