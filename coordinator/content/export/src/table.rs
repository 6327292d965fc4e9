//! One table of an export: the centre's CSV becomes a file in CSV, Excel or Parquet, with its entry for the manifest.

mod parquet;
mod rows;

use std::io::Write;

use ops_api::tables::{Column, Table};

use self::{parquet::ParquetWriter, rows::Rows};
use crate::{
    Error,
    manifest::{FileEntry, HashingWriter},
    sheet::Sheet,
};

/// The file format of an exported table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// The centre's CSV, byte for byte.
    Csv,
    /// A workbook in which names and roll numbers are stored as text, not converted to numbers.
    Xlsx,
    /// Typed columns, compressed.
    Parquet,
}

/// Writes a table while its CSV arrives, and checks its header line.
///
/// It is not generic over the output writer, so that its loops are compiled in this crate and not in the command-line
/// program, which is optimised for size.
pub struct TableWriter<'t> {
    rows: Rows<'t>,
    sink: Sink<HashingWriter<&'t mut (dyn Write + Send)>>,
}

enum Sink<W: Write + Send> {
    Csv(W),
    Xlsx(Box<Sheet>, W),
    Parquet(Box<ParquetWriter<W>>),
}

impl<'t> TableWriter<'t> {
    /// Creates a writer. `file` is complete only after [`Self::finish`].
    pub fn new(table: &'t Table, format: Format, file: &'t mut (dyn Write + Send)) -> Result<Self, Error> {
        let file = HashingWriter::new(file);
        let columns = table
            .columns
            .iter()
            .map(|(name, kind)| (*name, *kind != Column::Text));
        let sink = match format {
            Format::Csv => Sink::Csv(file),
            Format::Xlsx => Sink::Xlsx(Box::new(Sheet::new(columns)?), file),
            Format::Parquet => Sink::Parquet(Box::new(ParquetWriter::new(table, file)?)),
        };
        let rows = Rows::new(table);
        Ok(Self { rows, sink })
    }

    /// Consumes the next chunk of CSV, which may end in the middle of a row.
    pub fn write(&mut self, chunk: &[u8]) -> Result<(), Error> {
        match &mut self.sink {
            Sink::Csv(file) => {
                self.rows.check(chunk)?;
                Ok(file.write_all(chunk)?)
            }
            Sink::Xlsx(sheet, _) => self.rows.take(chunk, |row| sheet.add(row)),
            Sink::Parquet(parquet) => self.rows.take(chunk, |row| parquet.add(row)),
        }
    }

    /// Completes the file, and returns its manifest entry under `name`.
    pub fn finish(self, name: String) -> Result<FileEntry, Error> {
        let file = match self.sink {
            Sink::Csv(file) => file,
            Sink::Xlsx(sheet, mut file) => {
                file.write_all(&sheet.finish()?)?;
                file
            }
            Sink::Parquet(parquet) => parquet.finish()?,
        };
        Ok(file.finish(name, self.rows.finish()?)?)
    }
}
