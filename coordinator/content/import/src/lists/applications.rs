//! Reads an exam's list of applicants, as an application website exports it. Each cell is parsed as far as possible
//! without the centre's data. The caller resolves districts, subjects and values such as `Both` for the exam.

mod columns;
mod date;
mod headers;
pub mod numbers;
pub mod people;
mod statuses;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use protocol::{language::Language, needs::Needs};

pub(crate) use self::headers::KIND;
use self::{columns::Columns, date::DateOrder, statuses::Filter};
pub use self::{
    headers::{COLUMNS, MONTH_FIRST},
    statuses::Status,
};
use super::{
    Source,
    cells::Faults,
    needs, one_roster, sheets,
    values::{self, Explain},
    weak_codes,
};
use crate::{
    fault::{ImportErrors, Problem, RowError, lines_in_words},
    mapping::ColumnMapping,
    tables::{
        header::Header,
        names::compared,
        table::{Batches, Table},
        vocabulary::words,
    },
};

/// Separates the cells of an [`ApplicationRow`]. No cell contains a control character.
const SEPARATOR: char = '\u{1f}';

/// The result of reading a list of applicants.
#[derive(Debug, Default)]
pub struct Applications {
    /// The sheets that have the required columns. A text file counts as one sheet.
    pub sheets: Vec<Sheet>,
    /// The faultless rows, in the order of the file.
    pub rows: Vec<ApplicationRow>,
    /// The errors, sorted by sheet and line.
    pub errors: Vec<RowError>,
    /// The headers of the columns that were skipped because no exam needs them.
    pub passed_over: Vec<String>,
    /// The headers of the columns that are hidden in the workbook, but were read.
    pub hidden: Vec<String>,
    /// The names of the sheets that have rows but lack the required columns.
    pub other_sheets: Vec<String>,
    /// The skipped columns that contain values such as `Failed`, by header.
    pub statuses: BTreeMap<String, Status>,
    /// Warnings about columns and cells, in English.
    pub warnings: Vec<String>,
    /// The number of rows left out because they did not meet the `conditions` of [`read_with`].
    pub filtered: usize,
}

/// One table of a file.
#[derive(Debug)]
pub struct Sheet {
    /// The sheet's name. Empty for a text file.
    pub name: String,
    /// The columns that are read, in the order of the file. The parts of a person's name count as one column.
    pub columns: Vec<Column>,
}

/// A column that is read.
#[derive(Debug, Clone)]
pub struct Column {
    /// The column's header in the file.
    pub header: String,
    /// The meaning of the column's cells.
    pub field: Field,
    /// The exams to which the user limited the column. Empty if it applies to all.
    pub only: Vec<String>,
}

/// The meaning of a column, and the form in which [`ApplicationRow::cells`] returns its values. Any cell except the
/// name may be empty.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
    /// The application number, in upper case. Every row has this or a candidate number.
    Application,
    /// The candidate number, in ASCII digits.
    Number,
    /// The person's full name in one cell.
    Name,
    /// A roll number.
    Roll,
    /// One or more districts, as written.
    District,
    /// One or more districts as written, in one of the columns of preferred districts.
    Preference,
    /// The exams that the person applied for, as written.
    Exam,
    /// A batch, which may identify an exam.
    Batch,
    /// The medium as written. [`medium`] parses it.
    Medium,
    /// Electives as written. A sheet may have any number of such columns.
    Electives,
    /// The category, in the board's own words.
    Category,
    /// `yes` if the person has a disability, and otherwise empty.
    Disability,
    /// Extra time in thousandths of the duration.
    ExtraPermille,
    /// Accessibility needs, such as a scribe or high contrast. [`needs()`] parses them. A sheet may have several such
    /// columns.
    Needs,
    /// The gender, in the board's own words.
    Gender,
    /// The date of birth, normalised like `1980-01-31`.
    DateOfBirth,
    /// The mother's name, which the board prints on certificates.
    MothersName,
    /// The access code, normalised.
    AccessCode,
    /// A sitting's number or title.
    Sitting,
    /// The exam centre's name.
    Venue,
    /// The room in the exam centre.
    Hall,
    /// The seat's label in that hall.
    Seat,
}

/// One row of the list. Its cells share one allocation, so that a whole state's list fits into memory.
pub struct ApplicationRow {
    /// The line in the file, or the row in its sheet.
    pub line: u64,
    /// The index of the row's sheet in [`Applications::sheets`].
    pub sheet: usize,
    cells: Box<str>,
}

struct Reader<'a> {
    mapping: &'a ColumnMapping,
    only: &'a ColumnMapping,
    conditions: &'a [ColumnMapping],
    centre: one_roster::Centre<'a>,
    explain: Explain<'a>,
    list: Applications,
    /// The evidence on the date format of the sheet that is being read.
    dates: DateOrder,
}

/// Reads a list from CSV, a workbook or a OneRoster zip. `only` limits columns to exams, with lines such as `Subject=tet-2`. Two columns
/// that are limited to different exams may have the same meaning.
pub fn read(bytes: &[u8], mapping: &ColumnMapping, only: &ColumnMapping) -> Applications {
    read_with(
        bytes,
        mapping,
        only,
        &[],
        one_roster::Centre::default(),
        &mut |_, _, _| None,
    )
}

/// Like [`read`], but accepts only the rows that meet `conditions`. Each condition is a line `HEADER=VALUE`, and
/// several conditions on one column are alternatives.
pub fn read_with(
    bytes: &[u8],
    mapping: &ColumnMapping,
    only: &ColumnMapping,
    conditions: &[ColumnMapping],
    centre: one_roster::Centre<'_>,
    explain: Explain<'_>,
) -> Applications {
    let mut reader = Reader {
        mapping,
        only,
        conditions,
        centre,
        explain,
        list: Applications::default(),
        dates: DateOrder::default(),
    };
    let (mut list, errors) = match reader.read(bytes) {
        Ok(errors) => (reader.list, errors),
        Err(errors) => (Applications::default(), vec![errors]),
    };
    list.errors = sheets::joined(errors);
    list.statuses.retain(|_, status| !status.adverse.is_empty());
    list.warnings.extend(list.decimal_applications());
    list
}

/// Returns whether a cell says "none" in one of the usual ways, such as `NA` or a dash.
pub fn is_nothing(cell: &str) -> bool {
    needs::is_nothing(cell)
}

/// Returns the code of the language that a cell names, or an empty string if it is empty or says "none". Returns `None`
/// for other values, such as `Semi-English`: schools have mediums in which no paper is written.
pub fn medium(cell: &str) -> Option<String> {
    if is_nothing(cell) {
        return Some(String::new());
    }
    let words = compared(cell);
    let name = words.trim_end_matches("medium").trim_end_matches("माध्यम");
    // Only lower case counts as a language code, because `Eng` is an abbreviation of a name.
    let is_code = (2..=3).contains(&cell.len()) && cell.bytes().all(|byte| byte.is_ascii_lowercase());
    let known = Language::named(name).map(|language| language.code);
    known.or(is_code.then_some(cell)).map(str::to_owned)
}

/// Parses a cell of [`Field::Needs`].
pub fn needs(cell: &str) -> Needs {
    needs::listed(cell, 0, &mut Faults::new())
}

impl Applications {
    /// Returns the row's first cell of the kind `field`, or `None` if its sheet has no such column.
    pub fn cell<'a>(&self, row: &'a ApplicationRow, field: Field) -> Option<&'a str> {
        row.cells().nth(self.sheets.get(row.sheet)?.place_of(field)?)
    }

    /// Returns a warning in English if the access codes in the file repeat or are easy to guess.
    pub fn weak_codes(&self) -> Option<String> {
        weak_codes::warning(self.rows.iter().filter_map(|row| {
            let filled = |field| self.cell(row, field).filter(|cell| !cell.is_empty());
            let code = filled(Field::AccessCode)?;
            Some((
                row.line,
                filled(Field::Number).or_else(|| filled(Field::Application)),
                code,
            ))
        }))
    }

    /// Returns a warning about application numbers such as `8001.0`, which a program has probably written for `8001`.
    fn decimal_applications(&self) -> Option<String> {
        let is_decimal = |row: &&ApplicationRow| {
            let parts = self
                .cell(row, Field::Application)
                .and_then(|cell| cell.split_once('.'));
            matches!(parts, Some((whole, "0" | "00")) if whole.parse::<u64>().is_ok())
        };
        let lines: Vec<u64> = self.rows.iter().filter(is_decimal).map(|row| row.line).collect();
        (!lines.is_empty()).then(|| format!(
            "the application number ends in `.0` in {}, and is kept as written; if a program added that, remove it in the file",
            lines_in_words(&lines)
        ))
    }

    /// Creates an error for `row`. For a workbook, it also names the sheet.
    pub fn error(&self, row: &ApplicationRow, column: &str, problem: String) -> RowError {
        let sheet = self.sheets.get(row.sheet).filter(|sheet| !sheet.name.is_empty());
        let place = sheet.map(|sheet| format!("Sheet \"{}\", row {}", sheet.name, row.line));
        RowError {
            line: row.line,
            column: column.to_owned(),
            problem,
            place: place.unwrap_or_default(),
        }
    }
}

impl Reader<'_> {
    /// Reads all sheets, and returns the row errors of each. A fault in any header refuses the whole file.
    fn read(&mut self, bytes: &[u8]) -> Result<Vec<ImportErrors>, ImportErrors> {
        let source = Source::new(bytes)?;
        let mut sheets = match one_roster::open(bytes) {
            Some(export) => one_roster::applicants(&export, self.centre)?.into(),
            None => KIND.open(&source, self.mapping)?,
        };
        sheets.check_mapping(self.mapping, "--column")?;
        sheets.check_mapping(self.only, "--only")?;
        self.list.other_sheets = sheets.others;
        let tables = sheets.tables.into_iter();
        let errors: Vec<_> = tables
            .map(|table| self.read_sheet(table, sheets.rest.take()))
            .collect::<Result<_, _>>()?;
        if self.list.rows.is_empty() && errors.iter().all(ImportErrors::is_empty) {
            let problem = match self.list.filtered {
                0 => Problem::Empty,
                _ => Problem::Message(
                    "no row has the values that were asked for; copy them from the file".into(),
                ),
            };
            return Err(ImportErrors::only(1, &problem));
        }
        Ok(errors)
    }

    fn read_sheet(&mut self, table: Table, rest: Option<Batches<'_>>) -> Result<ImportErrors, ImportErrors> {
        let mut header = KIND.header(table.first()?.0, self.mapping);
        let placed = |mut errors| {
            table.place(&mut errors, |_| None);
            errors
        };
        let filter = Filter::new(&mut header, self.conditions).map_err(placed)?;
        let columns = Columns::of_header(&header, self.only).map_err(placed)?;
        KIND.note_skipped(&header, &mut self.list.passed_over);
        if columns.layout.place_of("disability").is_none() {
            self.doubt_skipped_disability(&header);
        }
        let hidden = table
            .hidden_columns
            .iter()
            .filter(|place| columns.layout.name_at(**place).is_some());
        self.list
            .hidden
            .extend(hidden.map(|place| header.row.cell(*place).to_owned()));
        let day_first = columns
            .layout
            .place_of("date_of_birth")
            .map(|place| header.quoted(place));
        let name = table.sheet.clone().unwrap_or_default();
        let mut errors = sheets::scan(table, rest, &columns.layout, |table, errors| {
            self.take_rows(table, &columns, &filter, errors);
        })?;
        self.list.sheets.push(Sheet {
            name,
            columns: columns.into_read(),
        });
        self.doubt_dates(day_first, &mut errors);
        Ok(errors)
    }

    /// Warns about a skipped column such as `Type of Disability`, unless the user asked to skip it.
    fn doubt_skipped_disability(&mut self, header: &Header<'_>) {
        let is_disability = |word: &String| KIND.read_as(word).as_deref() == Some("disability");
        for (place, cell) in header.row.cells.iter().enumerate() {
            if header.skipped().any(|own| own == cell) && words(cell).iter().any(is_disability) {
                self.list.passed_over.retain(|own| own != cell);
                self.list.warnings.push(format!(
                    "`{cell}` is not read, so it gives nobody extra time; if it says who has a disability, add --column \"{}=disability\"",
                    header.quoted(place)
                ));
            }
        }
        self.list.warnings.dedup();
    }

    /// Refuses the ambiguous dates of the sheet just read, if its other dates have the month first. Otherwise warns if
    /// a spreadsheet program seems to have swapped days and months. `header` is the header of the date column, if that
    /// was read day first.
    fn doubt_dates(&mut self, header: Option<String>, errors: &mut ImportErrors) {
        let dates = std::mem::take(&mut self.dates);
        let Some(header) = header.filter(|_| dates.shows_month_first()) else {
            self.list.warnings.extend(dates.was_swapped_on_opening().then(|| format!(
                "the spreadsheet program may have swapped day and month of birth in {}, because it left every date after the 12th as text; \
                 compare one with its application, or import the site's own export",
                lines_in_words(&dates.ambiguous)
            )));
            return;
        };
        let problem = format!(
            "line {} has the month before the day, so this date is in doubt; write the day first everywhere, or read the month first \
             with --column \"{header}={MONTH_FIRST}\"",
            dates.month_first[0]
        );
        for error in &mut errors.errors {
            if error.column == "date_of_birth" && dates.month_first.binary_search(&error.line).is_ok() {
                error.problem.clone_from(&problem);
            }
        }
        let sheet = self.list.sheets.len() - 1;
        let is_doubted =
            |row: &mut ApplicationRow| row.sheet == sheet && dates.ambiguous.binary_search(&row.line).is_ok();
        for row in self.list.rows.extract_if(.., is_doubted).collect::<Vec<_>>() {
            errors
                .errors
                .push(self.list.error(&row, "date_of_birth", problem.clone()));
        }
    }

    /// Reads all rows of `table` except the first.
    fn take_rows(
        &mut self,
        table: &mut Table,
        columns: &Columns,
        filter: &Filter,
        errors: &mut ImportErrors,
    ) {
        columns.prepare(table);
        let born = columns.layout.places(&["date_of_birth", MONTH_FIRST]);
        let last = table.rows.iter().rposition(|row| columns.names_somebody(row));
        for (place, row) in table.rows.iter_mut().enumerate().skip(1) {
            if let Some(born) = born.first() {
                self.dates.add(row, *born);
            }
            // Do not filter out a row that is too wide, because its cells may have shifted. It is refused below.
            if !filter.takes(row) && columns.layout.overflow(row).is_none() {
                self.list.filtered += 1;
                continue;
            }
            if !row.check(errors, |place| columns.layout.name_at(place)) {
                continue;
            }
            if columns.names_somebody(row) {
                values::translate(row, &columns.layout, self.explain);
            }
            let mut faults = Faults::new();
            let cells = columns.cells(row, &mut faults);
            // Skip signatures and totals below the last person.
            if Some(place) > last && matches!(faults[..], [(_, Problem::BelowTheTable)]) {
                continue;
            }
            for (column, problem) in &faults {
                errors.add(row.line, column, problem);
            }
            if faults.is_empty() {
                filter.watch(row, &mut self.list.statuses);
                self.list.rows.push(ApplicationRow {
                    line: row.line,
                    sheet: self.list.sheets.len(),
                    cells: cells.join(SEPARATOR.encode_utf8(&mut [0; 4])).into(),
                });
            }
        }
    }
}

impl Sheet {
    /// Returns the index in [`Self::columns`] of the first column of the kind `field`.
    pub fn place_of(&self, field: Field) -> Option<usize> {
        self.columns.iter().position(|column| column.field == field)
    }

    /// Returns whether the sheet has exactly the columns of the access codes file that an import writes.
    pub fn is_codes(&self) -> bool {
        let fields = self.columns.iter().map(|column| column.field);
        fields.eq([Field::Number, Field::Application, Field::Name, Field::AccessCode])
    }
}

impl ApplicationRow {
    /// Returns one cell for each of the [`Sheet::columns`] of the row's sheet.
    pub fn cells(&self) -> impl Iterator<Item = &str> {
        self.cells.split(SEPARATOR)
    }
}

impl std::fmt::Debug for ApplicationRow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "ApplicationRow(line {}, not shown)", self.line)
    }
}
