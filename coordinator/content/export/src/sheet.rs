//! Writes a plain table as a workbook for Excel or LibreOffice. Names, roll numbers and script identifiers are stored
//! as text, so they survive a round trip unchanged.

use import::spreadsheet;
use rust_xlsxwriter::{Format, Workbook};

use crate::Error;

/// The maximum column width in characters. Longer text is clipped on screen, so that the next columns stay visible.
const COLUMN_CHARS_MAX: usize = 50;

/// Returns a workbook with `header` and `rows`. The columns named in `numbers` are numeric, and all others are text.
pub fn table(
    header: &[&str],
    numbers: &[&str],
    rows: impl Iterator<Item = Vec<String>>,
) -> Result<Vec<u8>, Error> {
    let mut sheet = Sheet::new(header.iter().map(|name| (*name, numbers.contains(name))))?;
    let mut widths: Vec<usize> = header.iter().map(|name| name.len()).collect();
    for row in rows {
        for (width, cell) in widths.iter_mut().zip(&row) {
            *width = cell.chars().count().max(*width);
        }
        let cells: Vec<_> = row.iter().map(|cell| spreadsheet::written(cell)).collect();
        sheet.add(cells.iter().map(AsRef::as_ref))?;
    }
    let page = sheet.workbook.worksheet_from_index(0)?;
    page.set_freeze_panes(1, 0)?
        .set_repeat_rows(0, 0)?
        .set_landscape()
        .set_print_fit_to_pages(1, 0);
    for (column, width) in (0..).zip(widths) {
        page.set_column_width(column, width.min(COLUMN_CHARS_MAX) as f64 + 2.0)?;
    }
    sheet.finish()
}

/// A workbook that is written row by row. Finished rows are buffered on disk.
pub(crate) struct Sheet {
    workbook: Workbook,
    text: Format,
    rows: u32,
    /// For each column, whether it is numeric.
    numbers: Vec<bool>,
}

impl Sheet {
    /// Creates the sheet and writes its header line. `names` yields each column's name and whether it is numeric.
    pub(crate) fn new<'a>(names: impl Iterator<Item = (&'a str, bool)>) -> Result<Self, Error> {
        let (names, numbers): (Vec<&str>, Vec<bool>) = names.unzip();
        let (mut workbook, text) = (Workbook::new(), Format::new().set_num_format("@"));
        let page = workbook.add_worksheet_with_constant_memory()?;
        // Format whole columns as text, so that values typed below the last row are not converted either.
        for (column, _) in (0..).zip(&numbers).filter(|(_, is_number)| !**is_number) {
            page.set_column_format(column, &text)?;
        }
        let mut sheet = Self {
            workbook,
            text,
            rows: 0,
            numbers: vec![false; names.len()],
        };
        sheet.add(names)?;
        sheet.numbers = numbers;
        Ok(sheet)
    }

    /// Adds a row. Cells are expected in the escaped form of CSV exports, which `spreadsheet::read` undoes.
    pub(crate) fn add<'a>(&mut self, cells: impl IntoIterator<Item = &'a str>) -> Result<(), Error> {
        let row = self.rows;
        let failed = |error| Error::Row(row + 1, error);
        let sheet = self.workbook.worksheet_from_index(0).map_err(failed)?;
        for (column, cell) in (0..).zip(cells) {
            let cell = spreadsheet::read(cell);
            let is_number = self.numbers.get(usize::from(column)) == Some(&true);
            match cell.parse::<f64>() {
                // A workbook keeps only 15 digits of a number, so longer ones are written as text.
                Ok(number) if is_number && cell.len() <= 15 => sheet.write_number(row, column, number),
                _ if is_number && cell.is_empty() => continue,
                _ => sheet.write_string_with_format(row, column, cell, &self.text),
            }
            .map_err(failed)?;
        }
        self.rows += 1;
        Ok(())
    }

    /// Gives access to the workbook, to adjust the layout or add sheets. The rows are in the first sheet.
    pub(crate) fn workbook(&mut self) -> &mut Workbook {
        &mut self.workbook
    }

    pub(crate) fn finish(mut self) -> Result<Vec<u8>, Error> {
        Ok(self.workbook.save_to_buffer()?)
    }
}
