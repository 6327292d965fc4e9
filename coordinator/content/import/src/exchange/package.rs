//! A QTI package, or one item alone, becomes a paper and its answer key: whole ([`paper`]), or without the items that cannot be
//! delivered ([`paper_partly`]). What a package is made of is [`qti`]'s.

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

/// What could be imported, and what was not.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartlyImported {
    /// The items that can be delivered.
    pub imported: Imported,
    /// The others; none for a faultless package.
    pub refused: Refusals,
}

/// Imports a package whole, or not at all. The language is that of the files; the given one where they name none. Without a
/// title it has the test's.
pub fn paper(package: &Package, language: &str, title: &str) -> Result<Imported, Refusals> {
    let partly = paper_partly(package, language, title)?;
    if partly.refused.is_empty() {
        Ok(partly.imported)
    } else {
        Err(partly.refused)
    }
}

/// Imports the items that can be delivered and lists the others. Fails when there is none, or the test is wrong as a whole.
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

/// The key of an item that is judged so.
fn item_key(judged: Judged) -> ItemKey {
    let key = judged.rules.map_or(Key::ByHand, Key::Program);
    ItemKey::new(key, judged.marks, Marks::ZERO)
}
