//! A list that only names people: one column of a table, or numbers below each other. Other columns are never read.

use std::collections::BTreeSet;

use protocol::ids::CandidateId;

use super::people::{self, Person};
use crate::{fault::RowError, mapping::ColumnMapping};

/// Whom a file names. Somebody who stands in it twice counts once.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Numbers {
    /// By the numbers on their admit cards.
    pub candidates: BTreeSet<CandidateId>,
    /// Those whose row has only an application number, in capitals.
    pub applications: BTreeSet<String>,
}

/// Reads CSV or a workbook, whole or not at all.
pub fn read(bytes: &[u8]) -> Result<Numbers, Vec<RowError>> {
    people::ordered(bytes, &ColumnMapping::default()).map(|rows| Numbers::of(&rows))
}

impl Numbers {
    /// A row counts by its candidate number, or else by its application number.
    pub fn of(rows: &[Person]) -> Self {
        let others = rows.iter().filter(|row| row.number.is_none());
        Self {
            candidates: rows.iter().filter_map(|row| row.number).collect(),
            applications: others.map(|row| row.application.clone()).collect(),
        }
    }
}
