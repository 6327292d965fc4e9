//! The single entry point for reading an imported table. It turns bytes into rows of cells as the user sees them, each
//! with the line on which it begins. All table importers build on it. It knows nothing about the meaning of columns,
//! and only asks its caller whether a row is the header.
//!
//! | what a file may have | what happens |
//! |---|---|
//! | any encoding, commas, semicolons or tabs, `sep=`, any line ends | read |
//! | a title above the header | skipped |
//! | in a workbook: hidden sheets, sheets without the columns | skipped |
//! | two sheets with the columns; hidden rows; struck cells; text that was lost when it was saved | refused, with advice |

mod batches;
mod drawings;
mod number_format;
mod signs;
mod text;
mod width;
mod workbook;

use std::{collections::BTreeMap, sync::Arc};

use qti::{
    archive::{Archive, ArchiveError, ArchiveLimits},
    number::DecimalSign,
};

use crate::text::lost;
pub(crate) use crate::text::lost::{
    accidental_date, has_lost_letters, has_lost_sign, is_shortened_number, legacy_font,
};
use crate::{
    digits,
    fault::{ImportErrors, Problem},
};
pub(crate) use batches::Batches;
pub(crate) use signs::{lowered, raised};
pub(crate) use text::{decoded, has_columns, read as read_text};
pub(crate) use workbook::read as read_workbook;

/// The maximum size of an imported file.
pub const IMPORT_BYTES_MAX: usize = 32 * 1024 * 1024;

/// The maximum length of any cell. Each importer has smaller limits for its own columns.
pub(crate) const CELL_CHARS_MAX: usize = 20_000;

/// The maximum number of cells in one row. A paper in nine languages with 26 options each needs 273, and one in 16
/// languages with 14 options needs 284.
pub(crate) const ROW_CELLS_MAX: usize = 300;

const TITLE_ROWS_MAX: usize = 10;

/// The ditto marks with which people repeat the cell above.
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

/// The signature of a compound file, which is the format of Office 97 files and of password-protected ones.
pub(crate) const COMPOUND: [u8; 8] = [0xd0, 0xcf, 0x11, 0xe0, 0xa1, 0xb1, 0x1a, 0xe1];

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Row {
    /// The line on which the row begins, from 1.
    pub(crate) line: u64,
    /// The row's cells, trimmed, and with line ends normalised to `\n`.
    pub(crate) cells: Vec<String>,
    /// The number of spaces that were trimmed off the start of a cell, by column index. A line of a program needs them.
    pub(crate) indents: BTreeMap<usize, usize>,
    /// The HTML of the cells that have formatting within their text, by column index.
    pub(crate) formatted: BTreeMap<usize, String>,
    /// The values of a workbook's numbers that are formatted or have decimal places, by column index.
    pub(crate) numbers: BTreeMap<usize, String>,
    /// The column index, year, month and day of each workbook date, even if its format cannot be rendered.
    pub(crate) dates: Vec<(usize, (u16, u8, u8))>,
    /// The faults of single cells, with their column indices. A fault counts only if its column is read.
    pub(crate) faults: Vec<(usize, Problem)>,
    pub(crate) is_hidden: bool,
    /// The pictures anchored to the row.
    pub(crate) laid: Vec<AnchoredPicture>,
    /// The faults of the row's drawn objects that are not usable pictures, such as text boxes. They count only in
    /// tables of questions.
    pub(crate) drawn: Vec<Problem>,
    /// In a workbook of corrections, why the row is still refused.
    pub(crate) problem: String,
    /// In a workbook of corrections, the cell with the row's tags of other kinds.
    pub(crate) filed: String,
}

/// A picture that is anchored to a cell.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct AnchoredPicture {
    pub(crate) column: usize,
    /// The distance from the cell's left edge, in the drawing's units.
    pub(crate) left: u32,
    /// A generated name that is unique within the sheet.
    pub(crate) name: String,
    /// The alternative text, for candidates who cannot see the picture.
    pub(crate) words: String,
    pub(crate) content: Arc<[u8]>,
}

pub(crate) type IsHeader<'a> = &'a dyn Fn(&Row) -> bool;

impl Row {
    /// Returns the cell at `index`. It is empty beyond the end of the row, because spreadsheets omit trailing empty
    /// cells.
    pub(crate) fn cell(&self, index: usize) -> &str {
        self.cells.get(index).map_or("", String::as_str)
    }

    /// Returns whether any cell begins with a word such as `Total`.
    pub(crate) fn is_total(&self) -> bool {
        self.cells.iter().any(|cell| {
            let lower = cell.to_lowercase();
            let first = lower.split([' ', ':']).next().unwrap_or_default();
            matches!(first, "total" | "grand" | "एकूण" | "कुल")
        })
    }

    pub(crate) fn pictures_on(&self, column: usize) -> impl Iterator<Item = &AnchoredPicture> {
        self.laid.iter().filter(move |laid| laid.column == column)
    }

    /// Returns the pictures of the first of `columns` that has any.
    pub(crate) fn first_pictures(&self, columns: [Option<usize>; 2]) -> Vec<&AnchoredPicture> {
        let mut laid = columns
            .into_iter()
            .flatten()
            .map(|column| self.pictures_on(column).collect());
        laid.find(|laid: &Vec<&AnchoredPicture>| !laid.is_empty())
            .unwrap_or_default()
    }

    /// Returns a numeric cell in ASCII digits, without a workbook's formatting.
    pub(crate) fn number(&self, index: usize) -> String {
        let number = self.numbers.get(&index);
        digits::plain(number.map_or_else(|| self.cell(index), String::as_str))
    }

    /// Returns whether the row is usable, and otherwise adds the reasons to `errors`. A cell's fault counts only if
    /// `name_at` returns a name for its column.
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

    /// Parses a cell as a count, also accepting `25.0` and `1,200`. `1.000` and `1,20` are ambiguous, and give `None`.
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

/// A table's readable, non-blank rows, and the errors of the unreadable ones.
#[derive(Debug, Default)]
pub(crate) struct Table {
    /// The sheet's name. `None` for a text file.
    pub(crate) sheet: Option<String>,
    pub(crate) rows: Vec<Row>,
    /// The indices of the columns that are hidden in the workbook.
    pub(crate) hidden_columns: Vec<usize>,
    /// The cells of the rows above the header.
    pub(crate) titles: Vec<String>,
    /// The line and the column range of each cell that is merged across several columns.
    pub(crate) spans: Vec<(u64, std::ops::Range<usize>)>,
    /// The faults of objects on the sheet that are anchored to no cell. They count only in tables of questions.
    unplaced: Vec<Problem>,
    /// The decimal sign that a text file's separator suggests. Spreadsheets write semicolons where it is a comma.
    pub(crate) decimal_sign: Option<DecimalSign>,
    /// Whether the file is text in a code page, in which spreadsheets write `?` for each sign that it lacks.
    pub(crate) may_have_lost_signs: bool,
    /// Whether this is a workbook of corrections, whose sheet's name says nothing about its questions.
    pub(crate) is_for_corrections: bool,
    /// In a workbook of corrections, the paper's opening instructions by language.
    pub(crate) instructions: BTreeMap<String, String>,
    pub(crate) errors: ImportErrors,
}

/// The unpacked size allowed for each row of a long workbook. A row of nine columns takes about 900 bytes.
const ROW_BYTES: usize = 1_400;

/// The maximum unpacked size of a workbook, however many rows are allowed.
const UNPACKED_BYTES_MAX: usize = 256 << 20;

/// Reads a whole file. Faults of single rows are recorded in the table, and `Err` means that no row can be trusted. The
/// first row of the result is the header, if there is one.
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

/// Like [`read`], but returns every sheet that has the header, and the names of the other non-empty sheets. If none
/// has the header, one sheet is chosen. A sheet with only a one-row note counts as empty.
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

pub(crate) fn is_workbook(bytes: &[u8]) -> bool {
    Archive::lists(bytes, workbook::WORKBOOK)
}

/// Opens a workbook, or another archive that may contain a table. Only a workbook's size limit grows with `rows_max`.
pub(crate) fn open(bytes: &[u8], rows_max: usize) -> Result<Archive, ImportErrors> {
    let is_workbook = is_workbook(bytes);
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

/// Returns the error for a compound file: it is either encrypted or an old workbook. The names of its streams are in
/// UTF-16.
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
    /// Returns the first row and the rest. Fails if that row has a fault, or if an unreadable line precedes it, because
    /// that line may be the real header.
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

    /// Pads the header to `width` cells, or to the widest row if that is shorter, so that a mapping such as `#6=name`
    /// can name a last column that has no header.
    pub(crate) fn pad_header(&mut self, width: usize) {
        let widest = self.rows.iter().map(|row| row.cells.len()).max().unwrap_or(0);
        if let Some(header) = self.rows.first_mut() {
            header
                .cells
                .resize(header.cells.len().max(width.min(widest)), String::new());
        }
    }

    /// Returns a row's location in a workbook, in the form of [`crate::RowError::place`]. Empty for a text file.
    pub(crate) fn place_of(&self, row: &Row) -> String {
        let place = self
            .sheet
            .as_ref()
            .map(|sheet| format!("Sheet \"{sheet}\", row {}", row.line));
        place.unwrap_or_default()
    }

    /// Refuses a sheet with an object that is anchored to no cell, because it could belong to any row.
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

    /// Adds a fault to the cells in `columns` that seem to be typed for a legacy font, which draws Latin codes as an
    /// Indian script. The columns must all be in one language.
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

    /// Replaces each ditto mark in `columns` with the content of the cell above.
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
                row.laid.extend(
                    above
                        .pictures_on(*column)
                        .cloned()
                        .collect::<Vec<AnchoredPicture>>(),
                );
            }
        }
    }

    /// For a workbook, sets each error's location as the user's program shows it, such as `D7`. `place_of` maps a
    /// column's name to its index.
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

    fn keep(&mut self, row: Option<Row>) {
        if let Some(mut row) = row.filter(|row| !row.is_blank()) {
            row.cells.shrink_to_fit();
            self.rows.push(row);
        }
    }

    /// Moves the rows above the header into `titles`, and removes repetitions of the header. Returns whether a header
    /// was found.
    fn begin_with(&mut self, is_header: IsHeader<'_>) -> bool {
        let found = self.rows.iter().take(TITLE_ROWS_MAX).position(is_header);
        self.titles = self
            .rows
            .drain(..found.unwrap_or(0))
            .flat_map(|row| row.cells)
            .collect();
        // Long tables repeat their header on each printed page.
        if let (Some(header), true) = (self.rows.first().map(|row| row.cells.clone()), found.is_some()) {
            let mut place = 0;
            self.rows.retain(|row| {
                place += 1;
                place == 1 || row.cells != header
            });
        }
        found.is_some()
    }

    /// Fails if the table has more than `held_max` rows. The message quotes `rows_max` less one, for the header.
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

/// Returns a column's name as spreadsheets show it: A, B, …, AA.
pub(crate) fn column_letters(column: usize) -> String {
    let mut letters = Vec::new();
    let mut rest = column + 1;
    while rest > 0 {
        letters.push(char::from(b'A' + ((rest - 1) % 26) as u8));
        rest = (rest - 1) / 26;
    }
    letters.iter().rev().collect()
}

/// Normalises a cell's text: trims white space and invisible marks, and converts line ends. Fails if it is too long,
/// has control characters, or was damaged on saving.
fn bounded_text(text: &str) -> Result<String, Problem> {
    let is_blank = |c: char| c.is_whitespace() || is_invisible(c);
    let bare = text.trim_matches(is_blank);
    // The first line of an indented text, such as a pattern of stars, keeps its own indentation.
    let text = if bare.contains("\n ") || bare.contains("\n\u{a0}") {
        text.trim_end_matches(is_blank).trim_start_matches(['\r', '\n'])
    } else {
        bare
    };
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

/// Returns whether `letter` is a direction mark or a zero-width space, which phones put around numbers. Joiners are not
/// included, because they have a meaning within words.
fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

#[cfg(test)]
mod tests;
