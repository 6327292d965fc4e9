//! The one way into a table that a person brings: bytes become rows of cells as the person sees them, each with the line it
//! begins on. All importers of tables build on it; it knows nothing of what the columns mean, only asks whether a row names
//! them.
//!
//! | what a file may have | what becomes of it |
//! |---|---|
//! | UTF-8 or UTF-16, commas, semicolons or tabs, `sep=`, any line ends | read |
//! | a title above the columns' names | passed over |
//! | in a workbook: hidden sheets, sheets without the columns | passed over |
//! | two sheets with the columns; hidden rows; struck cells; text that was lost when it was saved | refused, with what to do |

mod batches;
mod drawings;
mod lost;
mod number_format;
mod signs;
mod text;
mod width;
mod workbook;

use std::{collections::BTreeMap, sync::Arc};

use qti::archive::{Archive, ArchiveError, ArchiveLimits};

use crate::{
    digits,
    fault::{ImportErrors, Problem},
};
pub(crate) use batches::Batches;
pub(crate) use lost::{date_instead, has_lost_letters, is_shortened_number, legacy_font, short_date_instead};
pub(crate) use text::{decoded, has_columns, read as read_text};
pub(crate) use workbook::read as read_workbook;

/// The greatest file that is imported.
pub const IMPORT_BYTES_MAX: usize = 32 * 1024 * 1024;

/// Characters of one cell, whatever it means; each importer has smaller bounds for its own columns.
const CELL_CHARS_MAX: usize = 20_000;

/// Cells of one row: a paper in nine languages with 26 options each has 273, one in 16 with 14 options 284.
pub(crate) const ROW_CELLS_MAX: usize = 300;

/// Rows that may stand above the columns' names.
const TITLE_ROWS_MAX: usize = 10;

/// What people write instead of what stands in the cell above.
const DITTO: [&str; 13] = [
    "\"",
    "\"\"",
    "''",
    "〃",
    "”",
    ",,",
    "--do--",
    "-do-",
    "ditto",
    "same",
    "as above",
    "वरीलप्रमाणे",
    "तदेव",
];

/// Compound files: what Excel 97 saved, and workbooks with a password.
pub(crate) const COMPOUND: [u8; 8] = [0xd0, 0xcf, 0x11, 0xe0, 0xa1, 0xb1, 0x1a, 0xe1];

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Row {
    /// The line it begins on, from 1.
    pub(crate) line: u64,
    /// Its cells, trimmed, lines within them ended by `\n`.
    pub(crate) cells: Vec<String>,
    /// Cells with formatting within them, as HTML, by their place.
    pub(crate) formatted: BTreeMap<usize, String>,
    /// Numbers without what their format adds (`1,250` is 1250), by their place.
    pub(crate) numbers: BTreeMap<usize, String>,
    /// Year, month and day of a workbook's dates, by their place, even where their format cannot be shown.
    pub(crate) dates: Vec<(usize, (u16, u8, u8))>,
    /// What is wrong with single cells, by their place. They count where their column is read.
    pub(crate) faults: Vec<(usize, Problem)>,
    /// Whether a person does not see it.
    pub(crate) is_hidden: bool,
    /// Pictures that lie on it.
    pub(crate) laid: Vec<AnchoredPicture>,
    /// What lies on it and is no picture, or not a whole one. It counts where questions are read.
    pub(crate) drawn: Vec<Problem>,
}

/// A picture that lies on a cell.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct AnchoredPicture {
    /// The cell's place in its row.
    pub(crate) column: usize,
    /// A name of its own in the file.
    pub(crate) name: String,
    /// What it shows, for those who do not see it.
    pub(crate) words: String,
    pub(crate) content: Arc<[u8]>,
}

/// Whether a row names the columns that an importer looks for.
pub(crate) type IsHeader<'a> = &'a dyn Fn(&Row) -> bool;

impl Row {
    /// A cell; empty where the row is shorter than the header, as spreadsheets write it.
    pub(crate) fn cell(&self, index: usize) -> &str {
        self.cells.get(index).map_or("", String::as_str)
    }

    /// Whether it is a sum below the table.
    pub(crate) fn is_total(&self) -> bool {
        self.cells.iter().any(|cell| {
            let lower = cell.to_lowercase();
            let first = lower.split([' ', ':']).next().unwrap_or_default();
            matches!(first, "total" | "grand" | "एकूण" | "कुल")
        })
    }

    /// The pictures that lie on a cell.
    pub(crate) fn laid_on(&self, column: usize) -> impl Iterator<Item = &AnchoredPicture> {
        self.laid.iter().filter(move |laid| laid.column == column)
    }

    /// The pictures of the first of these cells on which some lie.
    pub(crate) fn laid_first(&self, columns: [Option<usize>; 2]) -> Vec<&AnchoredPicture> {
        let mut laid = columns
            .into_iter()
            .flatten()
            .map(|column| self.laid_on(column).collect());
        laid.find(|laid: &Vec<&AnchoredPicture>| !laid.is_empty())
            .unwrap_or_default()
    }

    /// A cell of a column that holds numbers, in ASCII digits.
    pub(crate) fn number(&self, index: usize) -> String {
        let number = self.numbers.get(&index);
        digits::plain(number.map_or_else(|| self.cell(index), String::as_str))
    }

    /// Whether the row can be taken as it was read; else says why not. A cell counts where its column is read: where it has a
    /// name.
    pub(crate) fn check<'a>(
        &self,
        errors: &mut ImportErrors,
        name_at: impl Fn(usize) -> Option<&'a str>,
    ) -> bool {
        let before = errors.count();
        if self.is_hidden {
            errors.add(self.line, "", &Problem::HiddenRow);
        }
        for (place, problem) in &self.faults {
            if let Some(name) = name_at(*place) {
                errors.add(self.line, name, problem);
            }
        }
        errors.count() == before
    }

    /// A cell that counts things, also as `25.0` or `1,200`. `1.000` and `1,20` are ambiguous, and so no counts.
    pub(crate) fn count(&self, index: usize) -> Option<u64> {
        let number = self.number(index);
        let whole = number
            .strip_suffix(".0")
            .or(number.strip_suffix(".00"))
            .unwrap_or(&number);
        let is_grouped = whole.rsplit_once(',').is_none_or(|(start, end)| {
            end.len() == 3
                && !start.starts_with('0')
                && start.split(',').all(|group| (1..=3).contains(&group.len()))
        });
        whole.replace(',', "").parse().ok().filter(|_| is_grouped)
    }

    fn is_blank(&self) -> bool {
        self.cells.iter().all(String::is_empty) && self.faults.is_empty() && self.laid.is_empty()
    }
}

/// A file's rows that could be read, blank ones left out, and what could not be read.
#[derive(Debug, Default)]
pub(crate) struct Table {
    /// The sheet's name, in a workbook.
    pub(crate) sheet: Option<String>,
    pub(crate) rows: Vec<Row>,
    /// Columns that a person does not see, by their places.
    pub(crate) hidden_columns: Vec<usize>,
    /// The cells above the columns' names.
    pub(crate) titles: Vec<String>,
    /// The line and the places of each cell that is merged over several columns.
    pub(crate) spans: Vec<(u64, std::ops::Range<usize>)>,
    /// What lies on the sheet without a cell. It counts where questions are read.
    unplaced: Vec<Problem>,
    pub(crate) errors: ImportErrors,
}

/// What a row of a long workbook takes unpacked: of nine columns some 900 bytes.
const ROW_BYTES: usize = 1_400;

/// What a workbook may unpack to, however long its table may be.
const UNPACKED_BYTES_MAX: usize = 256 << 20;

/// Reads a whole file. Fails only when no row of it can be trusted. The first row is the one that names the columns, where
/// there is one.
pub(crate) fn read(bytes: &[u8], rows_max: usize, is_header: IsHeader<'_>) -> Result<Table, ImportErrors> {
    let refused = |problem: &Problem| ImportErrors::only(0, problem);
    if bytes.starts_with(&COMPOUND) {
        return Err(refused(&compound(bytes)));
    }
    if !Archive::is_one(bytes) {
        return read_text(bytes, rows_max, is_header);
    }
    read_workbook(open(bytes, rows_max)?, rows_max, is_header)
}

/// As [`read`], but gives every sheet that has the columns, and the names of the other sheets that have rows.
pub(crate) fn read_sheets(
    bytes: &[u8],
    rows_max: usize,
    is_header: IsHeader<'_>,
) -> Result<(Vec<Table>, Vec<String>), ImportErrors> {
    if Archive::is_one(bytes) {
        return workbook::read_sheets(open(bytes, rows_max)?, rows_max, is_header);
    }
    Ok((vec![read(bytes, rows_max, is_header)?], Vec::new()))
}

/// Opens a workbook, or another archive that a table may come in. Only a workbook may be long.
pub(crate) fn open(bytes: &[u8], rows_max: usize) -> Result<Archive, ImportErrors> {
    let is_workbook = Archive::lists(bytes, workbook::WORKBOOK);
    let mut limits = ArchiveLimits::default();
    if is_workbook {
        limits.bytes = (rows_max * ROW_BYTES).clamp(limits.bytes, UNPACKED_BYTES_MAX);
    }
    Archive::open(bytes, limits).map_err(|error| {
        let problem = match error {
            ArchiveError::TooLarge { max } if is_workbook => Problem::LongWorkbook(max >> 20),
            other => Problem::Archive(other),
        };
        ImportErrors::only(0, &problem)
    })
}

/// What a compound file is: its streams' names are UTF-16.
pub(crate) fn compound(bytes: &[u8]) -> Problem {
    let name: Vec<u8> = "EncryptedPackage"
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    if bytes.windows(name.len()).any(|window| window == name) {
        Problem::Password
    } else {
        Problem::OldWorkbook(".xls")
    }
}

impl Table {
    /// The first row; an error where a line before it could not be read, for that was meant to be the first.
    pub(crate) fn first(&self) -> Result<(&Row, &[Row]), ImportErrors> {
        let unread = self.errors.errors.first().map(|error| error.line);
        match self.rows.split_first() {
            Some((first, rest)) if unread.is_none_or(|unread| first.line < unread) => {
                let mut errors = ImportErrors::default();
                for (_, problem) in &first.faults {
                    errors.add(first.line, "", problem);
                }
                if errors.is_empty() {
                    Ok((first, rest))
                } else {
                    Err(errors)
                }
            }
            Some(_) | None => Err(self.errors.clone()),
        }
    }

    /// Pads the header to `width` cells as far as any row is that wide, so that `#6` can name a last column without a header.
    pub(crate) fn pad_header(&mut self, width: usize) {
        let widest = self.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        if let Some(header) = self.rows.first_mut() {
            header
                .cells
                .resize(header.cells.len().max(width.min(widest)), String::new());
        }
    }

    /// Where a row stands in a workbook, as [`crate::RowError::place`] says it.
    pub(crate) fn place_of(&self, row: &Row) -> String {
        let place = self
            .sheet
            .as_ref()
            .map(|sheet| format!("Sheet \"{sheet}\", row {}", row.line));
        place.unwrap_or_default()
    }

    /// Refuses a sheet on which something lies that may belong to any row.
    pub(crate) fn check_unplaced(&self) -> Result<(), ImportErrors> {
        let Some(problem) = self.unplaced.first() else {
            return Ok(());
        };
        let mut errors = ImportErrors::only(0, problem);
        for error in &mut errors.errors {
            error.place = format!("Sheet \"{}\"", self.sheet.as_deref().unwrap_or_default());
        }
        Err(errors)
    }

    /// Finds what was typed in these columns for a font that shows other letters; they are in one language.
    pub(crate) fn check_fonts(&mut self, columns: &[usize]) {
        let cells = (0..self.rows.len()).flat_map(|row| columns.iter().map(move |column| (row, *column)));
        let texts = cells.clone().map(|(row, column)| self.rows[row].cell(column));
        let found = legacy_font(texts);
        let cells: Vec<(usize, usize)> = cells.filter(|_| !found.is_empty()).collect();
        for (row, column) in found.into_iter().map(|place| cells[place]) {
            let font = "a font such as Kruti Dev".to_owned();
            self.rows[row].faults.push((column, Problem::LegacyFont(font)));
        }
    }

    /// Gives each cell of these columns that only says `as above` what stands there.
    pub(crate) fn repeat(&mut self, columns: &[usize]) {
        for place in 1..self.rows.len() {
            let (above, below) = self.rows.split_at_mut(place);
            let (Some(above), Some(row)) = (above.last(), below.first_mut()) else {
                return;
            };
            for column in columns {
                let cell = row.cell(*column).to_lowercase();
                if !DITTO.contains(&cell.as_str())
                    && !DITTO.contains(&cell.trim_matches(['-', '–', '—', ' ']))
                {
                    continue;
                }
                above.cell(*column).clone_into(&mut row.cells[*column]);
                let formatted = above.formatted.get(column).cloned();
                row.formatted.extend(formatted.map(|html| (*column, html)));
                let number = above.numbers.get(column).cloned();
                row.numbers.extend(number.map(|number| (*column, number)));
                row.laid
                    .extend(above.laid_on(*column).cloned().collect::<Vec<AnchoredPicture>>());
            }
        }
    }

    /// Tells of each error where it stands, as the person's own program names it. `place_of` knows the columns by their names.
    pub(crate) fn place(&self, errors: &mut ImportErrors, place_of: impl Fn(&str) -> Option<usize>) {
        let Some(sheet) = &self.sheet else { return };
        for error in &mut errors.errors {
            let column = place_of(&error.column).map(column_letters);
            error.place = match column {
                Some(column) => format!("Sheet \"{sheet}\", {column}{}", error.line),
                None => format!("Sheet \"{sheet}\", row {}", error.line),
            };
        }
    }

    /// Keeps a row unless it is blank.
    fn keep(&mut self, row: Option<Row>) {
        if let Some(mut row) = row.filter(|row| !row.is_blank()) {
            row.cells.shrink_to_fit();
            self.rows.push(row);
        }
    }

    /// Leaves out what stands above the columns' names. Whether they were found.
    fn begin_with(&mut self, is_header: IsHeader<'_>) -> bool {
        let found = self.rows.iter().take(TITLE_ROWS_MAX).position(is_header);
        self.titles = self
            .rows
            .drain(..found.unwrap_or(0))
            .flat_map(|row| row.cells)
            .collect();
        // Long tables have the names of their columns again on each page.
        if let (Some(header), true) = (self.rows.first().map(|row| row.cells.clone()), found.is_some()) {
            let mut place = 0;
            self.rows.retain(|row| {
                place += 1;
                place == 1 || row.cells != header
            });
        }
        found.is_some()
    }

    /// Refuses more rows than these; the message speaks of those that are taken, with one for the columns' names.
    fn check_length(&self, held_max: usize, rows_max: usize) -> Result<(), ImportErrors> {
        if self.rows.len() > held_max {
            return Err(ImportErrors::only(0, &Problem::TooManyRows(rows_max - 1)));
        }
        Ok(())
    }

    fn not_empty(self) -> Result<Self, ImportErrors> {
        if self.rows.is_empty() && self.errors.is_empty() {
            return Err(ImportErrors::only(1, &Problem::Empty));
        }
        Ok(self)
    }
}

/// A column as spreadsheets name it: A, B, …, AA.
pub(crate) fn column_letters(column: usize) -> String {
    let mut letters = Vec::new();
    let mut rest = column + 1;
    while rest > 0 {
        letters.push(char::from(b'A' + ((rest - 1) % 26) as u8));
        rest = (rest - 1) / 26;
    }
    letters.iter().rev().collect()
}

/// A cell's text as it is kept: trimmed, with plain line ends, without signs that nobody sees, not too long, not lost.
fn bounded_text(text: &str) -> Result<String, Problem> {
    let text = text.trim_matches(|c: char| c.is_whitespace() || is_invisible(c));
    // A cell can be as long as the file, so it is measured before it is copied. CRLF counts as one character.
    let has_returns = text.contains('\r');
    let crlf_count = if has_returns {
        text.matches("\r\n").count()
    } else {
        0
    };
    let held = text.chars().count() - crlf_count;
    if held > CELL_CHARS_MAX {
        return Err(Problem::TooLong {
            held,
            max: CELL_CHARS_MAX,
        });
    }
    let text = if has_returns {
        text.replace("\r\n", "\n").replace('\r', "\n")
    } else {
        text.to_owned()
    };
    if let Some(control) = text.chars().find(|c| c.is_control() && !matches!(c, '\n' | '\t')) {
        return Err(Problem::ControlCharacter(u32::from(control)));
    }
    lost::check(&text)?;
    Ok(text)
}

/// Marks of direction and blanks without width, as phones put them around numbers. Joiners within a word have a meaning.
fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

#[cfg(test)]
mod tests;
