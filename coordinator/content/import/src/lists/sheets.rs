//! Reads files that may be split over several sheets, such as one for each district: lists of applicants, and tables of
//! venues.

use protocol::wording::and_more;

use super::{LIST_ROWS_MAX, Source, WORKBOOK_ROWS_MAX, source::advise_csv};
use crate::{
    fault::{ERRORS_MAX, ImportErrors, Problem, RowError, excerpt},
    mapping::ColumnMapping,
    tables::{
        header,
        kind::{Kind, Layout},
        table::{self, Batches, IsHeader, Table},
    },
};

/// The tables of a file, each starting at its header.
pub(crate) struct Sheets<'a> {
    /// At least one table. For a text file, it has only the first batch of rows.
    pub(crate) tables: Vec<Table>,
    /// The remaining batches of a text file.
    pub(super) rest: Option<Batches<'a>>,
    /// The names of the sheets that have rows but lack the required columns.
    pub(super) others: Vec<String>,
}

impl Kind {
    pub(crate) fn open<'a>(
        &self,
        source: &'a Source<'_>,
        mapping: &ColumnMapping,
    ) -> Result<Sheets<'a>, ImportErrors> {
        let by_words = mapping.without_positions();
        let mut sheets = read(source, mapping, &|row| self.is_header(row, &by_words))?;
        let (first, _) = sheets.tables[0].first()?;
        if !header::is_wide(first) && self.header(first, &by_words).read().count() == 0 {
            drop(sheets);
            sheets = read(source, mapping, &header::is_wide)?;
        }
        let has_key = |table: &Table| {
            table
                .rows
                .first()
                .is_some_and(|row| self.has_key(&self.header(row, mapping)))
        };
        if sheets.tables.iter().any(has_key) {
            let others = sheets.tables.extract_if(.., |table| !has_key(table));
            sheets.others.extend(others.filter_map(|table| table.sheet));
        }
        Ok(sheets)
    }
}

impl From<Table> for Sheets<'_> {
    fn from(table: Table) -> Self {
        Self {
            tables: vec![table],
            rest: None,
            others: Vec::new(),
        }
    }
}

impl Sheets<'_> {
    /// Refuses a mapping that names a column which no sheet has. `flag` is the command-line option for the error
    /// message.
    pub(super) fn check_mapping(&self, mapping: &ColumnMapping, flag: &str) -> Result<(), ImportErrors> {
        let headers = self.tables.iter().filter_map(|table| table.rows.first());
        let unused = headers
            .map(|row| mapping.unused(&row.cells))
            .reduce(|mut all, own| {
                all.retain(|header| own.contains(header));
                all
            });
        unused.unwrap_or_default().first().map_or(Ok(()), |header| {
            let problem = format!(
                "{flag} names `{}`, and the file has no such column; copy its header",
                excerpt(header)
            );
            Err(ImportErrors::only(0, &Problem::Message(problem)))
        })
    }
}

pub(super) fn read<'a>(
    source: &'a Source<'_>,
    mapping: &ColumnMapping,
    is_header: IsHeader<'_>,
) -> Result<Sheets<'a>, ImportErrors> {
    let ((mut tables, others), rest) = match source {
        Source::Text(text) => {
            let (table, rest) = Batches::first(text, LIST_ROWS_MAX, is_header)?;
            ((vec![table], Vec::new()), Some(rest))
        }
        Source::Workbook(bytes) => (
            table::read_sheets(bytes, WORKBOOK_ROWS_MAX + 1, is_header).map_err(advise_csv)?,
            None,
        ),
    };
    for table in &mut tables {
        table.pad_header(mapping.last_position());
    }
    Ok(Sheets { tables, rest, others })
}

/// Calls `take` for each batch of a sheet's rows. `take` must skip the first row of every batch. Returns the sheet's
/// errors with their locations filled in.
pub(super) fn scan(
    mut table: Table,
    mut rest: Option<Batches<'_>>,
    layout: &Layout,
    mut take: impl FnMut(&mut Table, &mut ImportErrors),
) -> Result<ImportErrors, ImportErrors> {
    let mut errors = table.errors.clone();
    take(&mut table, &mut errors);
    while let Some(rest) = &mut rest
        && rest.advance(&mut table, &mut errors)?
    {
        take(&mut table, &mut errors);
    }
    table.place(&mut errors, |name| layout.place_of(name));
    Ok(errors)
}

/// Merges the errors of all sheets into one list, truncated to [`ERRORS_MAX`] and a line that counts the rest.
pub(super) fn joined(sheets: Vec<ImportErrors>) -> Vec<RowError> {
    let count: usize = sheets.iter().map(ImportErrors::count).sum();
    let sorted = sheets.into_iter().flat_map(|mut errors| {
        errors.sort();
        errors.errors
    });
    let mut all: Vec<RowError> = sorted.take(ERRORS_MAX).collect();
    if let Some(line) = all.last().map(|error| error.line).filter(|_| count > all.len()) {
        all.push(RowError::whole(
            line,
            format!("{} faults; mend these first", and_more(count - all.len())),
        ));
    }
    all
}
