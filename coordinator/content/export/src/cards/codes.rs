//! Merges the access codes of several codes files. A candidate number may appear in several files, and only the centre
//! knows which of its codes works.

use std::collections::BTreeMap;

use import::{
    mapping::ColumnMapping,
    roster::{self, Place, RosterRow},
    spreadsheet, survey,
};
use ops_api::{DistrictRow, InputError};
use protocol::{
    ids::{CandidateId, DistrictId},
    roster::normal_access_code,
};

/// The columns that an import may write to a codes file, apart from those in [`PLACE`].
const WRITTEN: [&str; 11] = [
    "number",
    "access_code",
    "application",
    "name",
    "roll",
    "district",
    "batch",
    "extra_minutes_per_hour",
    "needs",
    "medium",
    "electives",
];

/// The columns of a [`Place`], each with the maximum number of characters that a roster allows.
const PLACE: [(&str, usize); 4] = [("slot", 40), ("centre", 200), ("hall", 40), ("seat", 40)];

/// The data in codes files that the centre cannot supply: access codes and places (slot, venue, hall and seat). Uses
/// about 70 bytes of memory per line, and more for a line with a place.
#[derive(Default)]
pub struct Codes {
    /// Sorted by candidate number. Among lines with the same number, the most recently added file comes first.
    lines: Vec<CodeLine>,
}

pub(super) struct CodeLine {
    number: CandidateId,
    /// The normalised access code.
    pub(super) code: Option<Box<str>>,
    pub(super) place: Option<Box<Place>>,
}

impl CodeLine {
    fn new(number: CandidateId, code: Option<String>, place: Place) -> Self {
        Self {
            number,
            code: code.map(String::into_boxed_str),
            place: (place != Place::default()).then(|| Box::new(place)),
        }
    }
}

impl Codes {
    /// Adds the codes file of an exam or of a roster, as CSV or workbook. On error, nothing is added. This may take
    /// seconds.
    pub fn add(
        &mut self,
        bytes: &[u8],
        districts: &[DistrictRow],
        mapping: &ColumnMapping,
    ) -> Result<(), Vec<InputError>> {
        let plain = mapping.is_empty().then(|| as_written(bytes)).flatten();
        let mut lines = plain.map_or_else(|| as_roster(bytes, districts, mapping), Ok)?;
        lines.append(&mut self.lines);
        lines.sort_by_key(|line| line.number);
        self.lines = lines;
        Ok(())
    }

    /// Returns the number of distinct candidate numbers in the files.
    pub fn people(&self) -> usize {
        self.lines.chunk_by(|one, next| one.number == next.number).count()
    }

    pub(super) fn of(&self, number: CandidateId) -> &[CodeLine] {
        let from = &self.lines[self.lines.partition_point(|line| line.number < number)..];
        &from[..from.partition_point(|line| line.number == number)]
    }
}

/// Parses a CSV file in exactly the form that an import writes, line by line, because full roster rows would take ten
/// times the memory. Returns `None` for any other file.
fn as_written(bytes: &[u8]) -> Option<Vec<CodeLine>> {
    let mut reader = csv::Reader::from_reader(bytes);
    let header = reader.headers().ok()?.clone();
    let column = |name: &str| header.iter().position(|cell| cell == name);
    let known = WRITTEN.into_iter().chain(PLACE.map(|(name, _)| name));
    if known.filter_map(column).count() != header.len() {
        return None;
    }
    let (number, code) = (column("number")?, column("access_code")?);
    let place = PLACE.map(|(name, chars_max)| (column(name), chars_max));
    let line = |record: csv::StringRecord| {
        let [slot, centre, hall, seat] = place.map(|(column, chars_max)| {
            let cell = column
                .and_then(|column| record.get(column))
                .map_or("", spreadsheet::read)
                .trim();
            (cell.chars().count() <= chars_max && !cell.contains(char::is_control)).then(|| cell.to_owned())
        });
        let place = Place {
            slot: slot?,
            centre: centre?,
            hall: hall?,
            seat: seat?,
        };
        let code = match record.get(code)? {
            "" => None,
            code => Some(normal_access_code(code)?),
        };
        Some(CodeLine::new(
            CandidateId(record.get(number)?.parse().ok()?),
            code,
            place,
        ))
    };
    reader.into_records().map(|record| line(record.ok()?)).collect()
}

/// Parses the file with the general roster reader, which accepts every roster format and reports errors for the user.
fn as_roster(
    bytes: &[u8],
    districts: &[DistrictRow],
    mapping: &ColumnMapping,
) -> Result<Vec<CodeLine>, Vec<InputError>> {
    let names = districts
        .iter()
        .flat_map(|row| row.names().map(|name| (name.clone(), DistrictId(row.id))));
    let names: BTreeMap<_, _> = names.collect();
    // Names and districts come from the centre, so the file needs none.
    let anybody = |number| Some(RosterRow::new(0, number, String::new(), DistrictId(0)));
    let read = |mapping: &ColumnMapping| roster::read_mapped(bytes, &names, &anybody, "", mapping);
    let mut file = read(mapping);
    let has_applications = || {
        let columns = survey::roster(bytes, mapping).unwrap_or_default();
        columns
            .iter()
            .any(|column| column.header.trim().eq_ignore_ascii_case("application"))
    };
    if !file.errors.is_empty() && has_applications() {
        // An exam's codes file has an `application` column, which a roster lacks, so retry without that column.
        file = read(
            &"application=skip"
                .parse()
                .into_iter()
                .chain([mapping.clone()])
                .collect(),
        );
    }
    if !file.errors.is_empty() {
        return Err(file.errors.into_iter().map(InputError::from).collect());
    }
    Ok(file
        .rows
        .into_iter()
        .map(|row| CodeLine::new(row.number, row.access_code, row.place))
        .collect())
}
