//! A list that only names people: one column of a table, or numbers below each other. Other columns are never read.

use std::collections::BTreeSet;

use protocol::ids::CandidateId;

use super::{KIND, columns};
use crate::{
    digits::digit,
    fault::{ImportErrors, Problem, RowError},
    mapping::ColumnMapping,
    roster::{
        Source,
        cells::{self, Faults},
        sheets,
    },
    tables::{
        header,
        table::{Batches, Row, Table},
    },
};

const NUMBER: &str = "number";
const APPLICATION: &str = "application";
const UNNAMED: &str =
    "no column is known; call one `number` or `application`, or write one candidate number on each line";
const BEYOND: &str = "the row has more cells than the header; write one candidate on each line, and put quotes around a cell with commas";

/// The second sheet of an exam's list of results. It has only counts.
const SUMMARY: &str = "Summary";

/// Whom a file names. Somebody who stands in it twice counts once.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Numbers {
    /// By the numbers on their admit cards.
    pub candidates: BTreeSet<CandidateId>,
    /// Those whose row has only an application number, in capitals.
    pub applications: BTreeSet<String>,
}

/// Where one sheet has its numbers.
#[derive(Clone, Copy)]
enum Layout {
    Columns {
        number: Option<usize>,
        application: Option<usize>,
    },
    /// No header, and a candidate number on each line.
    Bare,
}

/// Reads CSV or a workbook, whole or not at all.
pub fn read(bytes: &[u8]) -> Result<Numbers, Vec<RowError>> {
    let mut numbers = Numbers::default();
    let errors = sheets::joined(numbers.read(bytes).unwrap_or_else(|errors| vec![errors]));
    if !errors.is_empty() {
        return Err(errors);
    }
    if numbers == Numbers::default() {
        let problem = "the file names nobody; write the numbers below the header";
        return Err(vec![RowError::whole(0, problem.into())]);
    }
    Ok(numbers)
}

impl Numbers {
    fn read(&mut self, bytes: &[u8]) -> Result<Vec<ImportErrors>, ImportErrors> {
        let source = Source::new(bytes)?;
        let is_header = |row: &Row| !(places(row, NUMBER).is_empty() && places(row, APPLICATION).is_empty());
        let mut sheets = sheets::read(&source, &is_header)?;
        let tables = sheets.tables.into_iter();
        let others = sheets.others.iter().filter(|name| *name != SUMMARY);
        tables
            .map(|table| self.read_sheet(table, sheets.rest.take()))
            .chain(others.map(|name| Ok(unread(name))))
            .collect()
    }

    fn read_sheet(
        &mut self,
        mut table: Table,
        mut rest: Option<Batches<'_>>,
    ) -> Result<ImportErrors, ImportErrors> {
        let layout = Layout::of(table.first()?.0)?;
        let mut errors = table.errors.clone();
        if matches!(layout, Layout::Bare) {
            self.take(&table.rows[0], layout, &mut errors);
        }
        loop {
            for row in &table.rows[1..] {
                if matches!(layout, Layout::Columns { .. }) && row.goes_beyond(&table.rows[0]) {
                    errors.add(row.line, "", &Problem::Message(BEYOND.into()));
                } else {
                    self.take(row, layout, &mut errors);
                }
            }
            if !rest
                .as_mut()
                .map_or(Ok(false), |rest| rest.advance(&mut table, &mut errors))?
            {
                break;
            }
        }
        table.place(&mut errors, |_| None);
        Ok(errors)
    }

    fn take(&mut self, row: &Row, layout: Layout, errors: &mut ImportErrors) {
        let (number, application) = match layout {
            Layout::Columns { number, application } => (number, application),
            Layout::Bare if header::filled(row) > 1 => {
                errors.add(row.line, "", &Problem::Message(UNNAMED.into()));
                return;
            }
            Layout::Bare => (row.cells.iter().position(|cell| !cell.is_empty()), None),
        };
        let name_at = |place| {
            let all = [(number, NUMBER), (application, APPLICATION)];
            all.into_iter()
                .find(|(own, _)| *own == Some(place))
                .map(|(_, name)| name)
        };
        if !row.check(errors, name_at) {
            return;
        }
        let filled = |place: Option<usize>| place.filter(|place| !row.cell(*place).is_empty());
        let mut faults = Faults::new();
        match (filled(number), filled(application)) {
            (Some(place), _) => {
                self.candidates
                    .extend(cells::number(NUMBER, &row.number(place), &mut faults));
            }
            (None, Some(place)) => {
                self.applications
                    .insert(columns::application(row, place, &mut faults));
            }
            (None, None) => faults.push((
                "",
                Problem::EmptyCell("write the candidate number, or the application number"),
            )),
        }
        for (column, problem) in &faults {
            errors.add(row.line, column, problem);
        }
    }
}

impl Layout {
    fn of(first: &Row) -> Result<Self, ImportErrors> {
        let refused = |problem: &str| Err(ImportErrors::only(first.line, &Problem::Message(problem.into())));
        let (number, application) = (places(first, NUMBER), places(first, APPLICATION));
        let has_digit = first
            .cells
            .iter()
            .any(|cell| cell.starts_with(|letter| digit(letter).is_some()));
        match (number.len(), application.len()) {
            (0, 0) if has_digit && header::filled(first) == 1 => Ok(Self::Bare),
            (0, 0) => refused(UNNAMED),
            (..=1, ..=1) => Ok(Self::Columns {
                number: number.first().copied(),
                application: application.first().copied(),
            }),
            _ => refused("two columns have the same kind of number; remove one"),
        }
    }
}

/// A sheet without a known column may name people too.
fn unread(sheet: &str) -> ImportErrors {
    let problem = format!(
        "the sheet \"{sheet}\" has no known column; call one `number` or `application`, or delete the sheet"
    );
    ImportErrors::only(0, &Problem::Message(problem))
}

/// The columns that a list of applicants would read under this name.
fn places(row: &Row, wanted: &str) -> Vec<usize> {
    // Split at the wrong separator, a whole header is one cell, whose words may still fit a name.
    if header::filled(row) == 1 && row.cells.iter().any(|cell| cell.contains([';', '\t', '|'])) {
        return Vec::new();
    }
    let mapping = ColumnMapping::default();
    let header = KIND.header(row, &mapping);
    let named = header.read().filter(|(_, name)| *name == wanted);
    let mut found: Vec<_> = named.map(|(place, _)| place).collect();
    // A sitting's exports call the number so. Beside another number, such a column has names.
    if wanted == NUMBER
        && !header
            .read()
            .any(|(_, name)| name == NUMBER || name == APPLICATION)
    {
        found.extend(
            row.cells
                .iter()
                .position(|cell| cell.eq_ignore_ascii_case("candidate")),
        );
    }
    found
}
