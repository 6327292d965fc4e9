//! Reads the CSV of `ExportExamResults`. Columns count by their places, because a section may have any name.

use csv::StringRecord;
use ops_api::operations::results::{FIRST_COLUMNS, LAST_COLUMNS};

use crate::Error;

/// The fixed columns that hold numbers. Every section's does too.
const NUMBERS: [&str; 8] = [
    "number",
    "total",
    "max",
    "needed",
    "rank",
    "raw_total",
    "raw_max",
    "percentile",
];

/// The header line, which has the columns that this version knows.
pub(super) struct Columns(StringRecord);

/// Every row is as long as the header, or an error.
pub(super) fn read(csv: &[u8]) -> Result<(Columns, impl Iterator<Item = csv::Result<StringRecord>>), Error> {
    if !csv.ends_with(b"\n") {
        return Err(Error::Truncated);
    }
    let mut reader = csv::Reader::from_reader(csv);
    let header = reader.headers()?.clone();
    let names: Vec<_> = header.iter().collect();
    if !names
        .strip_prefix(&FIRST_COLUMNS)
        .is_some_and(|rest| rest.ends_with(&LAST_COLUMNS))
    {
        return Err(Error::UnknownColumns("results"));
    }
    Ok((Columns(header), reader.into_records()))
}

impl Columns {
    /// Each name, with whether its column holds numbers.
    pub(super) fn all(&self) -> impl Iterator<Item = (&str, bool)> {
        let sections = FIRST_COLUMNS.len()..self.0.len() - LAST_COLUMNS.len();
        let names = self.0.iter().enumerate();
        names.map(move |(place, name)| (name, sections.contains(&place) || NUMBERS.contains(&name)))
    }

    /// Of one of the fixed columns.
    pub(super) fn place(&self, name: &str) -> usize {
        let last = (self.0.len() - LAST_COLUMNS.len()..).zip(LAST_COLUMNS);
        let found = (0..).zip(FIRST_COLUMNS).chain(last).find(|(_, own)| *own == name);
        found.expect("only the names of fixed columns are asked for").0
    }
}
