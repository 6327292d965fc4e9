//! Parses the CSV of `ExportExamResults`. Columns are identified by position, because a section may have any name, even
//! that of a fixed column.

use csv::StringRecord;
use ops_api::publish::results::{EXTENDED_COLUMNS, FIRST_COLUMNS, LAST_COLUMNS};

use crate::Error;

/// The fixed columns that contain numbers. All section columns contain numbers too.
const NUMBERS: [&str; 9] = [
    "awarded",
    "number",
    "total",
    "max",
    "needed",
    "rank",
    "raw_total",
    "raw_max",
    "percentile",
];

/// The parsed header line, checked to have the columns that this version knows.
pub(super) struct Columns {
    header: StringRecord,
    /// The fixed columns after the sections. A centre of version 0.5 does not send the extended columns.
    last: Vec<&'static str>,
}

/// Checks the header, and returns it with an iterator over the rows. A row of a different length from the header yields
/// an error.
pub(super) fn read(csv: &[u8]) -> Result<(Columns, impl Iterator<Item = csv::Result<StringRecord>>), Error> {
    if !csv.ends_with(b"\n") {
        return Err(Error::Truncated);
    }
    let mut reader = csv::Reader::from_reader(csv);
    let header = reader.headers()?.clone();
    let names: Vec<_> = header.iter().collect();
    let mut last = LAST_COLUMNS.to_vec();
    if names.ends_with(&EXTENDED_COLUMNS) {
        last.extend(EXTENDED_COLUMNS);
    }
    if !names
        .strip_prefix(&FIRST_COLUMNS)
        .is_some_and(|rest| rest.ends_with(&last))
    {
        return Err(Error::UnknownColumns("results"));
    }
    Ok((Columns { header, last }, reader.into_records()))
}

impl Columns {
    /// Returns each column's name, and whether the column contains numbers.
    pub(super) fn all(&self) -> impl Iterator<Item = (&str, bool)> {
        let sections = FIRST_COLUMNS.len()..self.header.len() - self.last.len();
        let names = self.header.iter().enumerate();
        names.map(move |(place, name)| (name, sections.contains(&place) || NUMBERS.contains(&name)))
    }

    /// Returns the index of the fixed column `name`.
    pub(super) fn place(&self, name: &str) -> Result<usize, Error> {
        let last = (self.header.len() - self.last.len()..).zip(self.last.iter().copied());
        let found = (0..).zip(FIRST_COLUMNS).chain(last).find(|(_, own)| *own == name);
        found
            .map(|(place, _)| place)
            .ok_or(Error::UnknownColumns("results"))
    }
}
