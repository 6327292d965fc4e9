//! Tables that may have a sheet for each group: lists of applicants, and venues.

use std::sync::LazyLock;

use protocol::wording::and_more;

use super::{ROSTER_ROWS_MAX, Source, WORKBOOK_ROWS_MAX, headers::COUNTING, source::advise_csv};
use crate::{
    fault::{ERRORS_MAX, ImportErrors, Problem, RowError, excerpt},
    mapping::{ColumnMapping, SKIP},
    tables::{
        header::{self, Header},
        names::{Usual, usual_name},
        table::{self, Batches, COMPOUND, IsHeader, Row, Table},
        vocabulary::{Vocabulary, readings, words},
    },
};

/// How one kind of table names its columns.
pub(crate) struct Kind {
    /// Headers that count only as they are.
    pub(super) exact: &'static [Usual],
    pub(super) vocabulary: &'static LazyLock<Vocabulary>,
    /// A sheet without any of these columns is about something else.
    pub(super) keys: &'static [&'static str],
    /// The names that several columns may have.
    pub(crate) repeatable: &'static [&'static str],
}

/// The tables of a file, each from its header on.
pub(crate) struct Sheets<'a> {
    /// At least one. Of a text, its first rows.
    pub(crate) tables: Vec<Table>,
    /// The rest of a text.
    pub(super) rest: Option<Batches<'a>>,
    /// The names of the sheets that have rows but not the columns.
    pub(super) others: Vec<String>,
}

impl Kind {
    pub(crate) fn open<'a>(
        &self,
        source: &'a Source<'_>,
        mapping: &ColumnMapping,
    ) -> Result<Sheets<'a>, ImportErrors> {
        let by_words = mapping.without_positions();
        let mut sheets = read(source, &|row| self.is_header(row, &by_words))?;
        let (first, _) = sheets.tables[0].first()?;
        if !header::is_wide(first) && self.header(first, &by_words).read().count() == 0 {
            drop(sheets);
            sheets = read(source, &header::is_wide)?;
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

    pub(crate) fn header<'a>(&self, row: &'a Row, mapping: &'a ColumnMapping) -> Header<'a> {
        Header::new(row, mapping, |cell| {
            self.name_of(cell)
                .map(|name| if name == COUNTING { SKIP } else { name }.to_owned())
        })
    }

    /// Adds the headers that are skipped and worth a word.
    pub(super) fn note_skipped(&self, header: &Header<'_>, passed_over: &mut Vec<String>) {
        for cell in header
            .skipped()
            .filter(|cell| self.name_of(cell) != Some(COUNTING))
        {
            if !passed_over.contains(cell) {
                passed_over.push(cell.clone());
            }
        }
    }

    fn name_of(&self, cell: &str) -> Option<&'static str> {
        readings(cell)
            .find_map(|text| usual_name(text, self.exact).or_else(|| self.vocabulary.name_of(&words(text))))
    }

    fn has_key(&self, header: &Header<'_>) -> bool {
        header.read().any(|(_, name)| self.keys.contains(&name))
    }

    fn is_header(&self, row: &Row, mapping: &ColumnMapping) -> bool {
        let header = self.header(row, mapping);
        let named = header.read().count();
        named > 1 && (named * 2 > header::filled(row) || self.has_key(&header))
    }
}

impl Sheets<'_> {
    /// Refuses what was said about a column that no sheet has. `flag` says it on the command line.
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

pub(super) fn read<'a>(source: &'a Source<'_>, is_header: IsHeader<'_>) -> Result<Sheets<'a>, ImportErrors> {
    match source {
        Source::Text(text) => {
            let (table, rest) = Batches::first(text, ROSTER_ROWS_MAX, is_header)?;
            Ok(Sheets {
                tables: vec![table],
                rest: Some(rest),
                others: Vec::new(),
            })
        }
        Source::Workbook(bytes) if bytes.starts_with(&COMPOUND) => {
            Err(ImportErrors::only(0, &table::compound(bytes)))
        }
        Source::Workbook(bytes) => {
            let archive = table::open(bytes, WORKBOOK_ROWS_MAX + 1)?;
            let (tables, others) =
                table::read_sheets(archive, WORKBOOK_ROWS_MAX + 1, is_header).map_err(advise_csv)?;
            Ok(Sheets {
                tables,
                rest: None,
                others,
            })
        }
    }
}

/// The errors of all sheets as one bounded list.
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
