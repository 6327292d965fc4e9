//! Parses the rows of a table from CSV that arrives in arbitrary chunks.

use ops_api::tables::Table;

use crate::{Error, csv_stream::CsvStream};

/// An incremental parser that checks a table's header and counts its rows.
pub(super) struct Rows<'t> {
    table: &'t Table,
    stream: CsvStream,
    /// The number of cells in the header line. `None` until that line has arrived.
    columns: Option<usize>,
    count: u64,
}

impl<'t> Rows<'t> {
    pub(super) fn new(table: &'t Table) -> Self {
        Self {
            table,
            stream: CsvStream::default(),
            columns: None,
            count: 0,
        }
    }

    /// Consumes a chunk, and calls `give` with each data row that is now complete.
    pub(super) fn take(
        &mut self,
        piece: &[u8],
        mut give: impl FnMut(&csv::StringRecord) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let whole = self.stream.take(piece)?;
        let mut csv = csv::ReaderBuilder::new()
            .has_headers(false)
            .from_reader(whole.as_slice());
        let mut row = csv::StringRecord::new();
        while csv.read_record(&mut row)? {
            let Some(columns) = self.columns else {
                self.check_header(&row)?;
                continue;
            };
            if row.len() != columns {
                return Err(Error::DamagedRow);
            }
            self.count += 1;
            give(&row)?;
        }
        Ok(())
    }

    /// Consumes a chunk without parsing its cells: only counts the rows, and checks their number of cells and their
    /// encoding.
    pub(super) fn check(&mut self, piece: &[u8]) -> Result<(), Error> {
        let Some(columns) = self.columns else {
            return self.take(piece, |_| Ok(()));
        };
        let (mut rows, mut is_even) = (0, true);
        let whole = self.stream.take_counting(piece, |cells| {
            rows += 1;
            is_even &= cells == columns;
        })?;
        if !is_even || str::from_utf8(&whole).is_err() {
            return Err(Error::DamagedRow);
        }
        self.count += rows;
        Ok(())
    }

    fn check_header(&mut self, row: &csv::StringRecord) -> Result<(), Error> {
        if !row.iter().eq(self.table.columns.iter().map(|(name, _)| *name)) {
            return Err(Error::UnknownColumns(self.table.name));
        }
        self.columns = Some(row.len());
        Ok(())
    }

    /// Returns the number of data rows, or an error if the CSV was truncated.
    pub(super) fn finish(self) -> Result<u64, Error> {
        if self.columns.is_some() && self.stream.is_empty() {
            Ok(self.count)
        } else {
            Err(Error::Truncated)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ops_api::tables::Column;

    const TABLE: Table = Table {
        name: "t",
        columns: &[("a", Column::Whole), ("b", Column::Text)],
    };

    #[test]
    fn rows_are_the_same_wherever_the_pieces_are_cut() {
        let text = "a,b\n1,plain\n2,\"two\nlines, \"\"quoted\"\"\"\n3,\"\"\n".as_bytes();
        for size in 1..text.len() {
            let mut reader = Rows::new(&TABLE);
            let mut rows = Vec::new();
            for piece in text.chunks(size) {
                let give = |row: &csv::StringRecord| {
                    rows.push(row.iter().map(str::to_owned).collect::<Vec<_>>());
                    Ok(())
                };
                reader.take(piece, give).unwrap();
            }
            assert_eq!(reader.finish().unwrap(), 3, "cut by {size}");
            assert_eq!(rows, [["1", "plain"], ["2", "two\nlines, \"quoted\""], ["3", ""]]);
        }
    }

    #[test]
    fn rows_that_are_only_checked_are_counted_or_refused() {
        let count = |text: &[u8], size: usize| {
            let mut reader = Rows::new(&TABLE);
            text.chunks(size).try_for_each(|piece| reader.check(piece)).ok()?;
            reader.finish().ok()
        };
        for size in 1..20 {
            assert_eq!(count("a,b\n1,\"x,\ny\"\n2,क\n".as_bytes(), size), Some(2));
            assert_eq!(count(b"a\n1\n", size), None);
            assert_eq!(count(b"a,b\n1,2,3\n", size), None);
            assert_eq!(count(b"a,b\n1,\xff\n", size), None);
            assert_eq!(count(b"a,b\n1,2", size), None);
        }
    }

    #[test]
    fn a_table_that_broke_off_or_has_other_columns_is_refused() {
        let mut reader = Rows::new(&TABLE);
        reader.take(b"a,b\n1,\"half", |_| Ok(())).unwrap();
        assert!(reader.finish().is_err());
        assert!(Rows::new(&TABLE).finish().is_err(), "not even a header");
        assert!(Rows::new(&TABLE).take(b"a,c\n", |_| Ok(())).is_err());
    }
}
