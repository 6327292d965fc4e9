//! CSV as a workbook, for people who open it in Excel or LibreOffice.

mod marker;
pub(crate) mod wrapping;

use csv::StringRecord;
use ops_api::{MarkedQuestion, tables::Column};

use self::marker::MarkerWorkbook;
use crate::{Error, csv_stream::CsvStream, sheet::Sheet};

#[derive(Debug)]
pub enum Layout {
    /// A plain table with the same cells as the CSV.
    Table,
    /// Scripts (candidates' written answers) for a marker to read and mark. The question, if given, is shown beside
    /// each.
    Marker(Option<MarkedQuestion>),
}

/// Converts CSV from the centre into a workbook, chunk by chunk.
pub struct Converter {
    layout: Layout,
    stream: CsvStream,
    /// `None` until the header line has come.
    sink: Option<Sink>,
}

enum Sink {
    Table(Box<Sheet>),
    Marker(Box<MarkerWorkbook>),
}

impl Converter {
    pub fn new(layout: Layout) -> Self {
        Self {
            layout,
            stream: CsvStream::default(),
            sink: None,
        }
    }

    /// Consumes the next chunk of CSV, which may end in the middle of a row.
    pub fn write(&mut self, chunk: &[u8]) -> Result<(), Error> {
        for record in records(&self.stream.take(chunk)?) {
            let record = record?;
            match (&mut self.sink, &self.layout) {
                (Some(Sink::Table(sheet)), _) => sheet.add(&record)?,
                (Some(Sink::Marker(workbook)), _) => workbook.add(&record)?,
                (None, Layout::Table) => {
                    let sheet = Sheet::new(record.iter().map(|name| (name, is_number(name))))?;
                    self.sink = Some(Sink::Table(Box::new(sheet)));
                }
                (None, Layout::Marker(question)) => {
                    let workbook = MarkerWorkbook::new(&record, question.clone())?;
                    self.sink = Some(Sink::Marker(Box::new(workbook)));
                }
            }
        }
        Ok(())
    }

    /// Returns the bytes of the `.xlsx` file, or an error if the CSV was truncated.
    pub fn finish(self) -> Result<Vec<u8>, Error> {
        match self.sink.filter(|_| self.stream.is_empty()) {
            Some(Sink::Table(sheet)) => sheet.finish(),
            Some(Sink::Marker(workbook)) => workbook.finish(),
            None => Err(Error::Truncated),
        }
    }
}

/// Converts a CSV template from [`import::template`] into a workbook. Every column is formatted as text, because
/// otherwise a typed `1/2` would become a date.
pub fn template(csv: &str) -> Result<Vec<u8>, Error> {
    let mut rows = records(csv.as_bytes());
    let header = rows.next().ok_or(Error::Truncated)??;
    let mut sheet = Sheet::new(header.iter().map(|name| (name, false)))?;
    rows.try_for_each(|row| sheet.add(&row?))?;
    sheet.finish()
}

fn records(csv: &[u8]) -> impl Iterator<Item = csv::Result<StringRecord>> {
    let mut reader = csv::ReaderBuilder::new();
    reader
        .has_headers(false)
        .flexible(true)
        .from_reader(csv)
        .into_records()
}

/// Returns whether an exported table has a numeric column called `name`.
fn is_number(name: &str) -> bool {
    let mut columns = ops_api::tables::EXPORTED.iter().flat_map(|table| table.columns);
    matches!(name, "sitting" | "rank" | "percentile")
        || columns.any(|(known, column)| *known == name && *column != Column::Text)
}

#[cfg(test)]
mod tests {
    use import::{
        lists::applications,
        mapping::ColumnMapping,
        marks,
        paper::{Source, read},
        template::TABLE,
    };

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
        sheet.add(["270001", "आशा", "MAR-1", "Pune", "2-1"]).unwrap();
        let none = ColumnMapping::default();
        let list = applications::read(&sheet.finish().unwrap(), &none, &none);
        assert_eq!(list.errors, []);
        assert!(list.rows[0].cells().eq(["270001", "आशा", "MAR-1", "Pune", "2-1"]));
    }

    #[test]
    fn the_template_is_imported_like_the_table() {
        let bytes = template(TABLE).unwrap();
        let source = |name, bytes| Source {
            name,
            bytes,
            format: None,
            language: "en",
            title: "T",
        };
        let table = ["\u{feff}", TABLE].concat().into_bytes();
        let table = read(source("t.csv", &table)).unwrap();
        assert_eq!(read(source("t.xlsx", &bytes)).unwrap(), table);
    }
}
