//! Reads a workbook's sheets as rows. It reads cell by cell, because one cell in the far corner would otherwise create
//! a huge range of blanks.

use std::{
    collections::BTreeMap,
    io::Cursor,
    panic::{AssertUnwindSafe, catch_unwind},
};

use calamine::{DataRef, Dimensions, Reader, Sheet, SheetType, SheetVisible, Style, Xlsx, XlsxError};
use qti::archive::Archive;
use rust_decimal::Decimal;

use super::{
    AnchoredPicture, IsHeader, ROW_CELLS_MAX, Row, TITLE_ROWS_MAX, Table, bounded_text, column_letters,
    drawings::{self, Drawing, DrawingKind, Drawings},
    lost, number_format, signs,
};
use crate::fault::{ImportErrors, Problem};

/// The part whose presence makes an archive a workbook.
pub(super) const WORKBOOK: &str = "xl/workbook.xml";
const WORD: &str = "word/document.xml";
const OPEN_DOCUMENT: &str = "META-INF/manifest.xml";

/// The most decimal places that people type.
const TYPED_PLACES_MAX: u32 = 8;

/// The highest row index that a sheet may use. Blank rows count, because nobody creates that many on purpose.
const ROW_MAX: u32 = 1_000_000;

/// Reads the visible sheet that has the header, or else the first non-empty one. Fails if several have the header.
pub(crate) fn read(
    archive: Archive,
    rows_max: usize,
    is_header: IsHeader<'_>,
) -> Result<Table, ImportErrors> {
    checked(select_sheet(all(archive, rows_max, is_header)?)?, rows_max)
}

/// Reads every visible sheet that has the header, or else the first non-empty one. Also returns the names of the other
/// non-empty sheets.
pub(crate) fn read_sheets(
    archive: Archive,
    rows_max: usize,
    is_header: IsHeader<'_>,
) -> Result<(Vec<Table>, Vec<String>), ImportErrors> {
    let (found, others): (Vec<Found>, Vec<Found>) = all(archive, rows_max, is_header)?
        .into_iter()
        .partition(|found| found.1);
    // A sheet with a single row counts only if that looks like a record, and not like a note or a header.
    let filled = others.iter().filter(|(table, _)| match &table.rows[..] {
        [row] => {
            let cells = row.cells.iter().filter(|cell| !cell.is_empty()).count();
            !is_header(row) && (cells > 2 || (cells == 2 && row.cell(0).contains(char::is_numeric)))
        }
        rows => !rows.is_empty(),
    });
    let mut names: Vec<String> = filled.filter_map(|(table, _)| table.sheet.clone()).collect();
    if found.is_empty() {
        let table = checked(select_sheet(others)?, rows_max)?;
        names.retain(|name| Some(name) != table.sheet.as_ref());
        return Ok((vec![table], names));
    }
    if found.iter().map(|(table, _)| table.rows.len() - 1).sum::<usize>() >= rows_max {
        return Err(ImportErrors::only(0, &Problem::TooManyRows(rows_max - 1)));
    }
    let tables = found.into_iter().map(|(table, _)| checked(table, rows_max));
    Ok((tables.collect::<Result<_, _>>()?, names))
}

fn checked(table: Table, rows_max: usize) -> Result<Table, ImportErrors> {
    table.check_length(rows_max, rows_max)?;
    if table.errors.is_empty() {
        table.not_empty()
    } else {
        Err(table.errors)
    }
}

fn all(archive: Archive, rows_max: usize, is_header: IsHeader<'_>) -> Result<Vec<Found>, ImportErrors> {
    let refused = |problem: &Problem| ImportErrors::only(0, problem);
    if archive.get(WORKBOOK).is_none() {
        return Err(refused(&other(&archive)));
    }
    let drawn = drawings::read(&archive).map_err(|problem| refused(&problem))?;
    let is_merged = |part: &[u8]| std::str::from_utf8(part).is_ok_and(|part| part.contains("mergeCell "));
    let has_merged = archive.files().any(|(_, part)| is_merged(part));
    let bytes = archive
        .stored_with(signs::written)
        .map_err(|error| refused(&Problem::Archive(error)))?;
    // Catch panics, so that a damaged sheet cannot crash the caller.
    let read = catch_unwind(AssertUnwindSafe(|| {
        tables(bytes, has_merged, drawn, rows_max, is_header)
    }));
    match read {
        Ok(Ok(tables)) => tables,
        Ok(Err(error)) => Err(refused(&Problem::Sheet(error.to_string()))),
        Err(_) => Err(refused(&Problem::Sheet("its parts contradict each other".into()))),
    }
}

/// Returns the error for an archive that is not an Excel workbook.
fn other(archive: &Archive) -> Problem {
    let is_text = archive
        .get("mimetype")
        .is_some_and(|kind| kind.ends_with(b"opendocument.text"));
    if archive.get(WORD).is_some() || is_text {
        Problem::Word
    } else if archive.get(OPEN_DOCUMENT).is_some() && archive.get("content.xml").is_some() {
        Problem::OldWorkbook(".ods")
    } else {
        Problem::Sheet("it is a zip, but not of a spreadsheet".into())
    }
}

/// A sheet, and whether it has both the header and at least one row below it.
type Found = (Table, bool);

fn tables(
    bytes: Vec<u8>,
    has_merged: bool,
    mut drawn: BTreeMap<String, Drawings>,
    rows_max: usize,
    is_header: IsHeader<'_>,
) -> Result<Result<Vec<Found>, ImportErrors>, XlsxError> {
    let mut workbook: Xlsx<_> = Xlsx::new(Cursor::new(bytes))?;
    let is_seen =
        |sheet: &&Sheet| sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible;
    let names = workbook
        .sheets_metadata()
        .iter()
        .filter(is_seen)
        .map(|sheet| sheet.name.clone());
    let mut tables = Vec::new();
    for name in names.collect::<Vec<String>>() {
        let mut table = rows(&mut workbook, &name, rows_max)?;
        table.rows.shrink_to_fit();
        // Finding merged cells takes another pass through the sheet, so skip it if there are none.
        let merged = if has_merged {
            workbook.merge_cells_by_sheet_name(&name)?
        } else {
            Vec::new()
        };
        if let Err(problem) = table.fill(&merged) {
            return Ok(Err(ImportErrors::only(0, &problem)));
        }
        let header_rows = usize::from(table.begin_with(is_header));
        let has_columns = header_rows > 0 && table.rows.len() > 1;
        let drawings = drawn.remove(&name).unwrap_or_default();
        table.lay(drawings.on_cells, &merged, header_rows);
        table.unplaced = drawings.unplaced;
        tables.push((table, has_columns));
    }
    Ok(Ok(tables))
}

/// Returns the sheet with the header, or else the first non-empty sheet. Fails if several have the header.
fn select_sheet(mut tables: Vec<Found>) -> Result<Table, ImportErrors> {
    let mut found = (0..tables.len()).filter(|place| tables[*place].1);
    let (first, second) = (found.next(), found.next());
    let name = |place: usize| tables[place].0.sheet.clone().unwrap_or_default();
    if let (Some(first), Some(second)) = (first, second) {
        let problem = Problem::SeveralSheets(name(first), name(second));
        return Err(ImportErrors::only(0, &problem));
    }
    let filled = || {
        tables
            .iter()
            .position(|(table, _)| !table.rows.is_empty() || !table.errors.is_empty())
    };
    match first.or_else(filled) {
        Some(place) => Ok(tables.swap_remove(place).0),
        None => Err(ImportErrors::only(0, &Problem::Empty)),
    }
}

/// Reads a sheet's rows. A sheet with more than `rows_max` rows is only truncated here, because it may not be the sheet
/// that is imported.
fn rows(workbook: &mut Xlsx<Cursor<Vec<u8>>>, name: &str, rows_max: usize) -> Result<Table, XlsxError> {
    let mut cells = workbook.worksheet_cells_reader(name)?;
    let styles = cells.styles().to_vec();
    let mut table = Table {
        sheet: Some(name.to_owned()),
        // Untouched capacity takes no memory, whereas growing the vector would briefly store a long sheet's rows twice.
        rows: Vec::with_capacity(rows_max + TITLE_ROWS_MAX + 1),
        ..Table::default()
    };
    let mut row = Row::default();
    while let Some((cell, style)) = cells.next_cell_with_style_id()? {
        let (place, column) = cell.get_position();
        let line = u64::from(place) + 1;
        if row.line != line {
            let read = std::mem::replace(
                &mut row,
                Row {
                    line,
                    ..Row::default()
                },
            );
            table.keep(Some(read));
        }
        if place > ROW_MAX {
            table.errors.add(line, "", &Problem::TooManyRows(rows_max - 1));
        }
        if table.rows.len() > rows_max + TITLE_ROWS_MAX || place > ROW_MAX {
            return Ok(table);
        }
        if let DataRef::String(text) = cell.get_value() {
            table
                .hidden_columns
                .extend(signs::hidden_columns(text).unwrap_or_default());
        }
        row.take(column as usize, cell.get_value(), styles.get(style));
    }
    table.keep(Some(row));
    Ok(table)
}

impl Table {
    /// Attaches each object to its row. An object on a blank row becomes a fault of the row above, and objects on or
    /// above the header are ignored. A picture on a merged cell is attached to all its rows.
    fn lay(&mut self, drawn: Vec<Drawing>, merged: &[Dimensions], header_rows: usize) {
        let header = self.rows[..header_rows].first().map_or(0, |row| row.line);
        for (number, mut one) in (1..).zip(drawn) {
            // An object that begins in the header and extends below it belongs to the first question.
            if u64::from(one.row) + 1 == header && one.last_row > one.row {
                one.row += 1;
            }
            let line = u64::from(one.row) + 1;
            let place = self.rows.partition_point(|row| row.line <= line);
            if place <= header_rows {
                continue;
            }
            let cell = format!("{}{line}", column_letters(one.column));
            match one.what {
                DrawingKind::Picture { .. } | DrawingKind::Other(_) if self.rows[place - 1].line < line => {
                    self.rows[place - 1].drawn.push(Problem::PictureBelow(cell));
                }
                DrawingKind::Picture {
                    content,
                    words,
                    ending,
                } => {
                    let laid = AnchoredPicture {
                        column: one.column,
                        left: one.left,
                        name: format!("picture-{number}-on-{cell}.{ending}"),
                        words,
                        content,
                    };
                    let is_on = |cell: &&Dimensions| cell.contains(one.row, one.column as u32);
                    let last = merged
                        .iter()
                        .find(is_on)
                        .map_or(line, |cell| u64::from(cell.end.0) + 1);
                    let rows = self.rows[place - 1..].iter_mut();
                    rows.take_while(|row| row.line <= last)
                        .for_each(|row| row.laid.push(laid.clone()));
                }
                DrawingKind::Other(problem) => self.rows[place - 1].drawn.push(problem),
            }
        }
    }
}

impl Row {
    fn take(&mut self, column: usize, value: &DataRef<'_>, style: Option<&Style>) {
        if let DataRef::DateTime(date) = value {
            let (year, month, day, ..) = date.to_ymd_hms_milli();
            self.dates.push((column, (year, month, day)));
        }
        let read = match value {
            DataRef::SharedString(text) if signs::is_hidden_row_marker(text) => {
                self.is_hidden = true;
                return;
            }
            DataRef::String(text) if signs::is_hidden_row_marker(text) => {
                self.is_hidden = true;
                return;
            }
            DataRef::String(text) if signs::hidden_columns(text).is_some() => return,
            value => shown(value, style),
        };
        let shown = match read {
            Ok(shown) if shown.text.is_empty() => return,
            Ok(shown) => shown,
            Err(problem) => {
                self.faults.push((column, problem));
                return;
            }
        };
        if column >= ROW_CELLS_MAX {
            let (held, max) = (column + 1, ROW_CELLS_MAX);
            self.faults.push((column, Problem::RowTooWide { held, max }));
            return;
        }
        self.cells.resize(self.cells.len().max(column + 1), String::new());
        let rounded = shown
            .typed
            .map(|value| Problem::Rounded(shown.text.clone(), value.to_string()));
        self.faults.extend(rounded.map(|problem| (column, problem)));
        self.cells[column] = shown.text;
        self.indents.extend(shown.indent.map(|width| (column, width)));
        self.formatted.extend(shown.html.map(|html| (column, html)));
        self.numbers.extend(shown.number.map(|number| (column, number)));
    }
}

/// A cell as the spreadsheet displays it.
#[derive(Default)]
struct Shown {
    text: String,
    indent: Option<usize>,
    /// The cell's HTML, if it has formatting within its text.
    html: Option<String>,
    /// The number's value, if its format only groups digits, rounds or adds zeros.
    number: Option<String>,
    /// The number that somebody typed, if the format rounds it.
    typed: Option<Decimal>,
}

fn shown(value: &DataRef<'_>, style: Option<&Style>) -> Result<Shown, Problem> {
    let is_struck = style
        .and_then(|style| style.font.as_ref())
        .is_some_and(|font| font.strikethrough);
    if is_struck && !matches!(value, DataRef::Empty) {
        return Err(Problem::Struck);
    }
    let format = style.and_then(|style| style.number_format.as_ref());
    let code = format.map_or("General", |format| format.format_code.as_str());
    let text = match value {
        DataRef::Empty => String::new(),
        DataRef::Int(value) => return number(*value as f64, code),
        DataRef::Float(value) => return number(*value, code),
        DataRef::Bool(true) => "TRUE".to_owned(),
        DataRef::Bool(false) => "FALSE".to_owned(),
        DataRef::DateTime(value) => {
            let id = format.and_then(|format| format.format_id);
            number_format::date(value, code, id)?
        }
        DataRef::Error(error) => return Err(Problem::CellIsAnError(error.to_string())),
        DataRef::SharedString(text) => return text_of(text, style),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => {
            return text_of(text, style);
        }
    };
    Ok(Shown {
        text,
        ..Shown::default()
    })
}

fn number(value: f64, code: &str) -> Result<Shown, Problem> {
    // A constant such as 6.02E+23 has lost no digits if the cell shows all of them.
    if value.abs() >= number_format::TOO_LONG
        && let Ok(text) = number_format::rendered(value, code, &ssfmt::FormatOptions::default())
        && code.contains("E+")
        && text.parse() == Ok(value)
    {
        return Ok(Shown {
            text,
            ..Shown::default()
        });
    }
    let exact = number_format::exact(value)?;
    let text = number_format::number(exact, code)?;
    let is_plain = |letter: char| letter.is_ascii_digit() || matches!(letter, ',' | '.' | '-');
    let needs_value = text.chars().all(is_plain) && (code != "General" || exact.scale() > 0);
    // A number with more places was computed, and its author means what she sees.
    let is_typed = exact.scale() <= TYPED_PLACES_MAX;
    Ok(Shown {
        number: needs_value.then(|| exact.to_string()),
        typed: (is_typed && is_rounded(exact, &text)).then_some(exact),
        text,
        ..Shown::default()
    })
}

/// Returns whether `shown`, such as `₹ 13` or `13%`, lacks decimal places that `value` has.
fn is_rounded(value: Decimal, shown: &str) -> bool {
    let digits = shown
        .trim_matches(|sign: char| !sign.is_ascii_digit())
        .replace(',', "");
    let value = value.abs() * Decimal::from(if shown.contains('%') { 100 } else { 1 });
    let is_near = |shown: Decimal| shown != value && (shown - value).abs() < Decimal::new(1, shown.scale());
    digits.parse().is_ok_and(is_near)
}

fn text_of(text: &str, style: Option<&Style>) -> Result<Shown, Problem> {
    let font = style
        .and_then(|style| style.font.as_ref())
        .and_then(|font| font.name.as_ref());
    // In the font Symbol, `³` shows as ≥ and `´` as ×. Only `°` and `±` are unchanged.
    let is_latin =
        text.contains(|letter: char| letter.is_ascii_alphabetic() || matches!(letter, '¡'..='¯' | '²'..='ÿ'));
    if let Some(font) = font.filter(|font| is_latin && lost::is_legacy(font)) {
        return Err(Problem::LegacyFont(format!("the font {font}")));
    }
    let read = signs::read(text)?;
    Ok(Shown {
        text: bounded_text(&read.text)?,
        indent: crate::text::spaces::indent(&read.text),
        html: read.html,
        ..Shown::default()
    })
}

impl Table {
    /// Copies each vertically merged cell into all its rows, and records the horizontally merged cells in `spans`.
    fn fill(&mut self, merged: &[Dimensions]) -> Result<(), Problem> {
        let wide = merged.iter().filter(|cell| cell.start.1 < cell.end.1);
        self.spans = wide
            .map(|cell| {
                (
                    u64::from(cell.start.0) + 1,
                    cell.start.1 as usize..ROW_CELLS_MAX.min(cell.end.1 as usize + 1),
                )
            })
            .collect();
        let mut steps = 0;
        for cell in merged.iter().filter(|cell| cell.start.0 < cell.end.0) {
            let line = |row: u32| u64::from(row) + 1;
            let first = self.rows.partition_point(|row| row.line < line(cell.start.0));
            let end = self.rows.partition_point(|row| row.line <= line(cell.end.0));
            let column = cell.start.1 as usize;
            let text = match self.rows.get(first) {
                Some(row) if row.line == line(cell.start.0) => row.cell(column).to_owned(),
                _ => continue,
            };
            steps += end - first;
            // Bound the work. Merged cells overlap only in a crafted file.
            if steps > self.rows.len() * ROW_CELLS_MAX {
                return Err(Problem::Sheet("its merged cells lie on each other".into()));
            }
            for row in self.rows[first + 1..end].iter_mut().filter(|_| !text.is_empty()) {
                row.cells.resize(row.cells.len().max(column + 1), String::new());
                row.cells[column].clone_from(&text);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
