//! What people call the columns of their tables: `Q. No`, `Correct Answer`, `Candidate No.`, `उत्तर`. Importers ask by their own
//! names for the columns.

use std::collections::BTreeMap;

use super::table::Row;
use crate::fault::{ImportErrors, Problem, excerpt};

/// An importer's name for a column, and what people call it, as [`compared`] has it.
pub(crate) type Usual = (&'static str, &'static [&'static str]);

/// A name without capitals, full stops and other signs.
pub(crate) fn compared(name: &str) -> String {
    let signs = |letter: char| letter.is_whitespace() || letter.is_ascii_punctuation();
    let words = name.split(signs).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join(" ").to_lowercase()
}

/// The importer's own name, or the one that is usually meant; also with a remark behind it: `Marks (each)`.
pub(crate) fn own_name(name: &str, known: &[Usual]) -> Option<&'static str> {
    let without_remark = || name.split_once('(').and_then(|(name, _)| usual_name(name, known));
    usual_name(name, known).or_else(without_remark)
}

/// The same without regard for remarks.
pub(crate) fn usual_name(name: &str, known: &[Usual]) -> Option<&'static str> {
    let lower = name.to_lowercase();
    let name = compared(name);
    let found = known.iter().find(|(own, _)| *own == lower).or_else(|| {
        known
            .iter()
            .find(|(own, usual)| *own == name || usual.contains(&name.as_str()))
    });
    found.map(|(own, _)| *own)
}

/// Whether a row names columns: most of its cells are names.
pub(crate) fn are_in(row: &Row, known: &[Usual]) -> bool {
    let filled = row.cells.iter().filter(|cell| !cell.is_empty());
    let named = filled
        .clone()
        .filter(|cell| own_name(cell, known).is_some())
        .count();
    named > 1 && named * 2 > filled.count()
}

/// Where each column stands, by its name here, and what is wrong with the row that names them.
pub(crate) fn columns(
    header: &Row,
    known: &[Usual],
    names: &'static str,
) -> (BTreeMap<&'static str, usize>, ImportErrors) {
    let mut columns = BTreeMap::new();
    let mut errors = ImportErrors::default();
    for (place, cell) in header
        .cells
        .iter()
        .enumerate()
        .filter(|(_, cell)| !cell.is_empty())
    {
        match own_name(cell, known) {
            Some(own) if columns.insert(own, place).is_some() => {
                errors.add(header.line, own, &Problem::ColumnTwice);
            }
            Some(_) => {}
            None => errors.add(header.line, "", &Problem::UnknownColumn(excerpt(cell), names)),
        }
    }
    (columns, errors)
}

/// The name of the column that stands there.
pub(crate) fn name_at(columns: &BTreeMap<&'static str, usize>, place: usize) -> Option<&'static str> {
    columns
        .iter()
        .find(|(_, column)| **column == place)
        .map(|(name, _)| *name)
}
