//! Parses the CSV of `ExportExamResults`. Columns are found by name, and any other column is text.

use std::{collections::BTreeMap, ops::Range};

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

/// The parsed header line, checked to have the columns that every version sends.
pub(super) struct Columns {
    header: StringRecord,
    /// The index of each known column. A centre of version 0.5 does not send the extended columns.
    places: BTreeMap<&'static str, usize>,
    sections: Range<usize>,
}

/// Checks the header, and returns it with an iterator over the rows. A row of a different length from the header yields
/// an error.
pub(super) fn read(csv: &[u8]) -> Result<(Columns, impl Iterator<Item = csv::Result<StringRecord>>), Error> {
    if !csv.ends_with(b"\n") {
        return Err(Error::Truncated);
    }
    let mut reader = csv::Reader::from_reader(csv);
    let columns = Columns::new(reader.headers()?.clone()).ok_or(Error::UnknownColumns("results"))?;
    Ok((columns, reader.into_records()))
}

impl Columns {
    /// A section may have any name, even that of a fixed column. So the columns before the sections are searched from
    /// the left, and the others from the right.
    fn new(header: StringRecord) -> Option<Self> {
        let names: Vec<_> = header.iter().collect();
        let from_left = |name: &str| names.iter().position(|own| *own == name);
        let from_right = |name: &str| names.iter().rposition(|own| *own == name);
        let (mut places, mut sections) = (BTreeMap::new(), 0..names.len());
        for name in FIRST_COLUMNS {
            let place = from_left(name)?;
            sections.start = sections.start.max(place + 1);
            places.insert(name, place);
        }
        for name in LAST_COLUMNS {
            let place = from_right(name)?;
            sections.end = sections.end.min(place);
            places.insert(name, place);
        }
        for name in EXTENDED_COLUMNS {
            let place = from_right(name).filter(|place| !sections.contains(place));
            places.extend(place.map(|place| (name, place)));
        }
        Some(Self {
            header,
            places,
            sections,
        })
    }

    /// Returns each column's name, and whether the column contains numbers.
    pub(super) fn all(&self) -> impl Iterator<Item = (&str, bool)> {
        let names = self.header.iter().enumerate();
        names.map(move |(place, name)| (name, self.sections.contains(&place) || NUMBERS.contains(&name)))
    }

    /// Returns the index of the fixed column `name`.
    pub(super) fn place(&self, name: &str) -> Result<usize, Error> {
        self.places
            .get(name)
            .copied()
            .ok_or(Error::UnknownColumns("results"))
    }
}
