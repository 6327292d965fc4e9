//! A plain table as a workbook for Excel or LibreOffice: names, roll numbers and scripts are text there, and come back as they were.

use import::spreadsheet;
use rust_xlsxwriter::{Format, Workbook};

use crate::Error;

/// A longer text is cut on the screen, so that the next columns stay in sight.
const COLUMN_CHARS_MAX: usize = 50;

/// A table under its header line. The columns called `numbers` hold numbers, and all others text.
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

/// A workbook that is being filled, row by row; what waits lies on the disk.
pub(crate) struct Sheet {
    workbook: Workbook,
    text: Format,
    rows: u32,
    /// For each column whether it holds numbers.
    numbers: Vec<bool>,
}

impl Sheet {
    /// Begins with the header line. Each name comes with whether its column holds numbers.
    pub(crate) fn new<'a>(names: impl Iterator<Item = (&'a str, bool)>) -> Result<Self, Error> {
        let (names, numbers): (Vec<&str>, Vec<bool>) = names.unzip();
        let (mut workbook, text) = (Workbook::new(), Format::new().set_num_format("@"));
        let page = workbook.add_worksheet_with_constant_memory()?;
        // Also what somebody types below the last row stays as it is typed.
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

    /// Adds a row, whose cells are as CSV files for people have them.
    pub(crate) fn add<'a>(&mut self, cells: impl IntoIterator<Item = &'a str>) -> Result<(), Error> {
        let row = self.rows;
        let failed = |error| Error::Row(row + 1, error);
        let sheet = self.workbook.worksheet_from_index(0).map_err(failed)?;
        for (column, cell) in (0..).zip(cells) {
            let cell = spreadsheet::read(cell);
            let is_number = self.numbers.get(usize::from(column)) == Some(&true);
            match cell.parse::<f64>() {
                // Of more digits a workbook keeps fifteen.
                Ok(number) if is_number && cell.len() <= 15 => sheet.write_number(row, column, number),
                _ if is_number && cell.is_empty() => continue,
                _ => sheet.write_string_with_format(row, column, cell, &self.text),
            }
            .map_err(failed)?;
        }
        self.rows += 1;
        Ok(())
    }

    /// For the layout, and for further sheets. The rows are in the first one.
    pub(crate) fn workbook(&mut self) -> &mut Workbook {
        &mut self.workbook
    }

    pub(crate) fn finish(mut self) -> Result<Vec<u8>, Error> {
        Ok(self.workbook.save_to_buffer()?)
    }
}
