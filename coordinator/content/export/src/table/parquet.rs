//! Writes a table as Parquet, buffering only one row group in memory at a time.

use std::{io::Write, sync::Arc};

use import::spreadsheet;
use ops_api::tables::{Column, Table};
use parquet::{
    basic::{Compression, LogicalType, Repetition, Type as Physical},
    column::writer::ColumnWriter,
    data_type::ByteArray,
    errors::ParquetError,
    file::{properties::WriterProperties, writer::SerializedFileWriter},
    schema::types::Type,
};

use crate::Error;

const GROUP_ROWS_MAX: usize = 65_536;
/// A row group is written once its cells add up to this many bytes.
const GROUP_BYTES_MAX: usize = 32 * 1024 * 1024;

/// The number of decimal digits that always fit into an `i64`.
const DIGITS_MAX: i32 = 18;

pub(super) struct ParquetWriter<W: Write + Send> {
    writer: SerializedFileWriter<W>,
    group: Vec<ColumnBuffer>,
    rows: usize,
    bytes: usize,
}

/// One column of the row group that is being buffered.
enum ColumnBuffer {
    Text(Vec<ByteArray>),
    /// The non-null values, a definition level for each row (1 if it has a value), and the number of decimal places.
    /// Decimals are stored as scaled integers.
    Numbers(Vec<i64>, Vec<i16>, u8),
}

impl<W: Write + Send> ParquetWriter<W> {
    pub(super) fn new(table: &Table, file: W) -> Result<Self, Error> {
        let schema = schema(table)?;
        let properties = WriterProperties::builder()
            .set_compression(Compression::SNAPPY)
            .set_created_by(format!("pariksha {}", env!("CARGO_PKG_VERSION")))
            .build();
        let writer = SerializedFileWriter::new(file, Arc::new(schema), Arc::new(properties));
        let empty = |(_, column): &(&str, Column)| match column {
            Column::Text => ColumnBuffer::Text(Vec::new()),
            Column::Whole => ColumnBuffer::Numbers(Vec::new(), Vec::new(), 0),
            Column::Decimal(places) => ColumnBuffer::Numbers(Vec::new(), Vec::new(), *places),
        };
        Ok(Self {
            writer: writer?,
            group: table.columns.iter().map(empty).collect(),
            rows: 0,
            bytes: 0,
        })
    }

    /// Adds a row, which must have one cell per column.
    pub(super) fn add(&mut self, row: &csv::StringRecord) -> Result<(), Error> {
        for (cell, column) in row.iter().zip(&mut self.group) {
            match column {
                // Strip the escaping that the CSV adds to make spreadsheets treat the cell as text.
                ColumnBuffer::Text(texts) => texts.push(ByteArray::from(spreadsheet::read(cell))),
                ColumnBuffer::Numbers(_, present, _) if cell.is_empty() => present.push(0),
                ColumnBuffer::Numbers(numbers, present, places) => {
                    let number = without_point(cell, *places);
                    numbers.push(number.ok_or_else(|| Error::NotANumber(cell.to_owned()))?);
                    present.push(1);
                }
            }
            self.bytes += cell.len();
        }
        self.rows += 1;
        if self.rows >= GROUP_ROWS_MAX || self.bytes >= GROUP_BYTES_MAX {
            self.write_group()?;
        }
        Ok(())
    }

    fn write_group(&mut self) -> Result<(), ParquetError> {
        let mut group = self.writer.next_row_group()?;
        let mut gathered = self.group.iter_mut();
        while let (Some(mut column), Some(of)) = (group.next_column()?, gathered.next()) {
            match (column.untyped(), of) {
                (ColumnWriter::ByteArrayColumnWriter(writer), ColumnBuffer::Text(texts)) => {
                    writer.write_batch(texts, None, None)?;
                    texts.clear();
                }
                (ColumnWriter::Int64ColumnWriter(writer), ColumnBuffer::Numbers(numbers, present, _)) => {
                    writer.write_batch(numbers, Some(present), None)?;
                    numbers.clear();
                    present.clear();
                }
                _ => return Err(ParquetError::General("a column is of another type".into())),
            }
            column.close()?;
        }
        group.close()?;
        (self.rows, self.bytes) = (0, 0);
        Ok(())
    }

    pub(super) fn finish(mut self) -> Result<W, Error> {
        if self.rows > 0 {
            self.write_group()?;
        }
        Ok(self.writer.into_inner()?)
    }
}

/// Parses a decimal as an integer scaled by 10^`places`: `2.5` with 4 places is 25000. Returns `None` if `cell` is not
/// a number or has more places.
fn without_point(cell: &str, places: u8) -> Option<i64> {
    let (whole, decimals) = cell.split_once('.').unwrap_or((cell, ""));
    let missing = usize::from(places).checked_sub(decimals.len())?;
    format!("{whole}{decimals}{}", "0".repeat(missing)).parse().ok()
}

fn schema(table: &Table) -> Result<Type, ParquetError> {
    let number =
        |name| Type::primitive_type_builder(name, Physical::INT64).with_repetition(Repetition::OPTIONAL);
    let field = |(name, column): &(&'static str, Column)| {
        let field = match column {
            Column::Text => Type::primitive_type_builder(name, Physical::BYTE_ARRAY)
                .with_logical_type(Some(LogicalType::String))
                .with_repetition(Repetition::REQUIRED),
            Column::Whole => number(name),
            Column::Decimal(places) => {
                let scale = i32::from(*places);
                let decimal = LogicalType::decimal(scale, DIGITS_MAX);
                number(name)
                    .with_logical_type(Some(decimal))
                    .with_precision(DIGITS_MAX)
                    .with_scale(scale)
            }
        };
        field.build().map(Arc::new)
    };
    let fields = table.columns.iter().map(field).collect::<Result<Vec<_>, _>>()?;
    Type::group_type_builder(table.name).with_fields(fields).build()
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use parquet::{
        file::reader::{FileReader as _, SerializedFileReader},
        record::Field,
    };

    use super::*;

    const TABLE: Table = Table {
        name: "t",
        columns: &[("a", Column::Whole), ("b", Column::Text)],
    };

    #[test]
    fn what_is_written_is_read_back_over_several_groups_with_nothing_as_nothing() {
        let mut file = Vec::new();
        let mut columns = ParquetWriter::new(&TABLE, &mut file).unwrap();
        let count = GROUP_ROWS_MAX + 10;
        for row in 0..count {
            let number = if row % 3 == 0 {
                String::new()
            } else {
                row.to_string()
            };
            let row = csv::StringRecord::from(vec![number, format!("उत्तर {row}")]);
            columns.add(&row).unwrap();
        }
        columns.finish().unwrap();
        let reader = SerializedFileReader::new(Bytes::from(file)).unwrap();
        assert_eq!(reader.metadata().num_row_groups(), 2);
        let rows = reader.get_row_iter(None).unwrap().map(Result::unwrap);
        let mut read = 0;
        for (row, fields) in rows.enumerate() {
            let cells: Vec<&Field> = fields.get_column_iter().map(|(_, field)| field).collect();
            let number = if row % 3 == 0 {
                Field::Null
            } else {
                Field::Long(row as i64)
            };
            assert_eq!(cells, [&number, &Field::Str(format!("उत्तर {row}"))]);
            read += 1;
        }
        assert_eq!(read, count);
    }

    #[test]
    fn totals_are_numbers() {
        let table = Table {
            name: "t",
            columns: &[("total", Column::Decimal(4))],
        };
        let mut file = Vec::new();
        let mut columns = ParquetWriter::new(&table, &mut file).unwrap();
        for total in ["12.5", "-0.25", ""] {
            columns.add(&csv::StringRecord::from(vec![total])).unwrap();
        }
        assert!(columns.add(&csv::StringRecord::from(vec!["0.12345"])).is_err());
        columns.finish().unwrap();
        let reader = SerializedFileReader::new(Bytes::from(file)).unwrap();
        let rows = reader.get_row_iter(None).unwrap().map(Result::unwrap);
        let shown: Vec<String> = rows.map(|row| row.to_string()).collect();
        assert_eq!(shown, ["{total: 12.5000}", "{total: -0.2500}", "{total: null}"]);
    }

    #[test]
    fn a_text_that_was_marked_for_spreadsheets_is_itself_again() {
        let mut file = Vec::new();
        let mut columns = ParquetWriter::new(&TABLE, &mut file).unwrap();
        columns.add(&csv::StringRecord::from(vec!["1", "'=1+1"])).unwrap();
        columns.finish().unwrap();
        let reader = SerializedFileReader::new(Bytes::from(file)).unwrap();
        let row = reader.get_row_iter(None).unwrap().next().unwrap().unwrap();
        let cells: Vec<&Field> = row.get_column_iter().map(|(_, field)| field).collect();
        assert_eq!(cells, [&Field::Long(1), &Field::Str("=1+1".into())]);
    }

    #[test]
    fn a_cell_that_is_no_number_in_a_column_of_numbers_is_refused() {
        let mut columns = ParquetWriter::new(&TABLE, Vec::new()).unwrap();
        assert!(columns.add(&csv::StringRecord::from(vec!["x", "y"])).is_err());
    }
}
