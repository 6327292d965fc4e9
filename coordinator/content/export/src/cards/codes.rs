//! Merges the access codes of several codes files. A candidate number may appear in several files, and only the centre
//! knows which of its codes works.

use import::{
    lists::applications::{self, Field},
    mapping::ColumnMapping,
};
use ops_api::InputError;
use protocol::{ids::CandidateId, roster::normal_access_code};

use crate::access_codes::COLUMNS;

/// The access codes of codes files, which the centre cannot supply. Uses about 60 bytes of memory per line.
#[derive(Default)]
pub struct Codes {
    /// Sorted by candidate number. Among lines with the same number, the most recently added file comes first.
    lines: Vec<CodeLine>,
}

pub(super) struct CodeLine {
    number: CandidateId,
    /// The normalised access code.
    pub(super) code: Option<Box<str>>,
}

impl Codes {
    /// Adds a codes file, as CSV or workbook. On error, nothing is added. This may take seconds.
    pub fn add(&mut self, bytes: &[u8], mapping: &ColumnMapping) -> Result<(), Vec<InputError>> {
        let plain = mapping.is_empty().then(|| as_written(bytes)).flatten();
        let mut lines = plain.map_or_else(|| as_applicants(bytes, mapping), Ok)?;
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

/// Parses a CSV file in exactly the form that an import writes, without checking or keeping its names. Returns `None`
/// for any other file.
fn as_written(bytes: &[u8]) -> Option<Vec<CodeLine>> {
    let mut reader = csv::Reader::from_reader(bytes);
    if !reader.headers().ok()?.iter().eq(COLUMNS) {
        return None;
    }
    let line = |record: csv::StringRecord| {
        let code = match record.iter().next_back()? {
            "" => None,
            code => Some(normal_access_code(code)?.into()),
        };
        let number = CandidateId(record.get(0)?.parse().ok()?);
        Some(CodeLine { number, code })
    };
    reader.into_records().map(|record| line(record.ok()?)).collect()
}

/// Parses the file as a list of applicants, which may have any format, and reports errors for the user.
fn as_applicants(bytes: &[u8], mapping: &ColumnMapping) -> Result<Vec<CodeLine>, Vec<InputError>> {
    let list = applications::read(bytes, mapping, &ColumnMapping::default());
    if !list.errors.is_empty() {
        return Err(list.errors.into_iter().map(InputError::from).collect());
    }
    let line = |row| {
        let filled = |field| list.cell(row, field).filter(|cell| !cell.is_empty());
        let Some(number) = filled(Field::Number).and_then(|cell| cell.parse().ok()) else {
            let problem = "the candidate number is missing; use the codes file that the import wrote";
            return Err(vec![list.error(row, "number", problem.to_owned()).into()]);
        };
        Ok(CodeLine {
            number: CandidateId(number),
            code: filled(Field::AccessCode).map(Into::into),
        })
    };
    list.rows.iter().map(line).collect()
}
