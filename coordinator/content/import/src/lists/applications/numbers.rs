//! Reads a list that only identifies people: one column of a table, or one number on each line. Other columns are never
//! read.

use std::collections::BTreeSet;

use protocol::ids::CandidateId;

use super::people::{self, Person};
use crate::{fault::RowError, mapping::ColumnMapping};

/// The people that a file names. Somebody who occurs twice counts once.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Numbers {
    /// The candidate numbers, as on the admit cards.
    pub candidates: BTreeSet<CandidateId>,
    /// The application numbers, in upper case, of the rows that have no candidate number.
    pub applications: BTreeSet<String>,
}

/// Reads a list from CSV or a workbook, whole or not at all.
pub fn read(bytes: &[u8]) -> Result<Numbers, Vec<RowError>> {
    people::ordered(bytes, &ColumnMapping::default()).map(|rows| Numbers::of(&rows))
}

impl Numbers {
    /// Collects each row's candidate number, or else its application number.
    pub fn of(rows: &[Person]) -> Self {
        let others = rows.iter().filter(|row| row.number.is_none());
        Self {
            candidates: rows.iter().filter_map(|row| row.number).collect(),
            applications: others.map(|row| row.application.clone()).collect(),
        }
    }
}
