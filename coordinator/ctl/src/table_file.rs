//! Tables from the centre as workbooks, for people who open them in Excel or LibreOffice: names, roll numbers and scripts are text
//! there, and come back as they were. Whoever names a file that ends in `.xlsx` gets one.

use std::path::Path;

use csv::StringRecord;
use export::whole_rows::WholeRows;
use import::spreadsheet;
use ops_api::tables::{Column, Table};
use reqwest::Response;
use rust_xlsxwriter::{Format, Workbook, XlsxError};
use store::whole_file;

use super::{client, failure::Failure};

/// Whether somebody wants a workbook.
pub(crate) fn is_wanted(path: &Path) -> bool {
    path.extension()
        .is_some_and(|ending| ending.eq_ignore_ascii_case("xlsx"))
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
    /// With these columns.
    pub(crate) fn new<'a>(names: impl Iterator<Item = (&'a str, bool)>) -> Result<Self, Failure> {
        let (names, numbers): (Vec<&str>, Vec<bool>) = names.unzip();
        let (mut workbook, text) = (Workbook::new(), Format::new().set_num_format("@"));
        let failed = |error: XlsxError| Failure::Other(format!("the workbook cannot be made: {error}"));
        let page = workbook.add_worksheet_with_constant_memory().map_err(failed)?;
        // Also what somebody types below the last row stays as it is typed.
        for (column, _) in (0..).zip(&numbers).filter(|(_, is_number)| !**is_number) {
            page.set_column_format(column, &text).map_err(failed)?;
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

    /// With the columns of a table of the centre.
    pub(crate) fn of(table: &Table) -> Result<Self, Failure> {
        Self::new(
            table
                .columns
                .iter()
                .map(|(name, column)| (*name, *column != Column::Text)),
        )
    }

    /// Adds a row, whose cells are as CSV files for people have them.
    pub(crate) fn add<'a>(&mut self, cells: impl IntoIterator<Item = &'a str>) -> Result<(), Failure> {
        let row = self.rows;
        let failed = |error: XlsxError| {
            Failure::Other(format!(
                "row {} cannot stand in a workbook ({error}); write a .csv file",
                row + 1
            ))
        };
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

    /// The file's bytes.
    pub(crate) fn finish(mut self) -> Result<Vec<u8>, Failure> {
        let made = self.workbook.save_to_buffer();
        made.map_err(|error| Failure::Other(format!("the workbook cannot be made: {error}")))
    }
}

/// Writes a long answer in CSV into a new workbook.
pub(crate) async fn save(response: &mut Response, path: &Path) -> Result<(), Failure> {
    let begin = |names: &StringRecord| Sheet::new(names.iter().map(|name| (name, is_number(name))));
    let sheet = fill(response, path, begin, |sheet, record| sheet.add(record)).await?;
    create(path, &sheet.finish()?)
}

/// Reads a long answer in CSV: `begin` makes a sheet from its header line, and `add` gets each further row.
pub(crate) async fn fill<S>(
    response: &mut Response,
    path: &Path,
    begin: impl Fn(&StringRecord) -> Result<S, Failure>,
    add: impl Fn(&mut S, &StringRecord) -> Result<(), Failure>,
) -> Result<S, Failure> {
    let mut rows = WholeRows::default();
    let mut sheet: Option<S> = None;
    while let Some(piece) = client::piece(response).await? {
        let whole = rows.take(&piece).map_err(|error| Failure::file(path, &error))?;
        let mut csv = csv::ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .from_reader(whole.as_slice());
        for record in csv.records() {
            let record = record.map_err(|error| Failure::Other(error.to_string()))?;
            match &mut sheet {
                Some(sheet) => add(sheet, &record)?,
                None => sheet = Some(begin(&record)?),
            }
        }
    }
    let sheet = sheet.filter(|_| rows.are_over());
    sheet.ok_or_else(|| Failure::Other("the table broke off; export it again".to_owned()))
}

/// Whether a column is one of numbers.
fn is_number(name: &str) -> bool {
    let described = ops_api::tables::EXPORTED
        .iter()
        .chain([&ops_api::tables::NORMALISED]);
    let mut columns = described.flat_map(|table| table.columns);
    columns.any(|(known, column)| *known == name && *column != Column::Text)
}

/// Writes a file that is not there yet: a workbook may hold what somebody typed into it.
pub(crate) fn create(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    whole_file::create(path, bytes).map_err(|error| match error.kind() {
        std::io::ErrorKind::AlreadyExists => Failure::Usage(format!(
            "{} exists, and a workbook is not written over; name another file",
            path.display()
        )),
        _ => Failure::file(path, &error),
    })
}

#[cfg(test)]
mod tests {
    use import::{marks, roster};
    use protocol::ids::DistrictId;

    use super::*;

    #[test]
    fn names_rolls_and_scripts_come_back_as_they_were() {
        let columns = ["sitting", "item", "max", "script", "marks", "response"];
        let mut sheet = Sheet::new(columns.into_iter().map(|name| (name, is_number(name)))).unwrap();
        for script in ["00000000000000000456", "1234567890123e45", "1234567890123456"] {
            sheet.add(["1", "4", "5", script, "3.5", "'=1+1"]).unwrap();
        }
        let read = marks::read(&sheet.finish().unwrap()).unwrap();
        let scripts: Vec<&str> = read.iter().map(|one| one.script.as_str()).collect();
        assert_eq!(
            scripts,
            ["00000000000000000456", "1234567890123e45", "1234567890123456"]
        );
        assert!(read.iter().all(|one| one.marks == "3.5" && one.sitting == "1"));
        let columns = ["number", "name", "roll", "district", "seat"];
        let mut sheet = Sheet::new(columns.into_iter().map(|name| (name, name == "number"))).unwrap();
        sheet.add(["270001", "आशा", "MAR-1", "'=Pune", "2-1"]).unwrap();
        let districts = [("=Pune".to_owned(), DistrictId(1))].into();
        let (rows, errors) = roster::candidates(&sheet.finish().unwrap(), &districts);
        assert!(errors.is_empty(), "{errors:?}");
        assert_eq!(
            (rows[0].roll.as_str(), rows[0].place.seat.as_str()),
            ("MAR-1", "2-1")
        );
    }
}
