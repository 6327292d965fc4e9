//! The rows of a table in CSV that comes in pieces, cut anywhere.

use std::io;

use ops_api::tables::Table;

use crate::whole_rows::WholeRows;

/// The rows of a table so far.
pub struct Cells<'t> {
    table: &'t Table,
    rest: WholeRows,
    has_header: bool,
    rows: u64,
}

impl<'t> Cells<'t> {
    pub fn new(table: &'t Table) -> Self {
        Self {
            table,
            rest: WholeRows::default(),
            has_header: false,
            rows: 0,
        }
    }

    /// Takes a piece; gives each row that is whole now.
    pub fn take(
        &mut self,
        piece: &[u8],
        mut give: impl FnMut(&csv::StringRecord) -> io::Result<()>,
    ) -> io::Result<()> {
        let whole = self.rest.take(piece)?;
        let mut csv = csv::ReaderBuilder::new()
            .has_headers(false)
            .from_reader(whole.as_slice());
        for row in csv.records() {
            let mut row = row.map_err(io::Error::other)?;
            if self.has_header {
                self.rows += 1;
                while row.len() < self.table.columns.len() {
                    row.push_field("");
                }
                give(&row)?;
            } else {
                self.check_header(&row)?;
            }
        }
        Ok(())
    }

    /// A centre of an earlier version lacks the last columns; they stay empty.
    fn check_header(&mut self, row: &csv::StringRecord) -> io::Result<()> {
        let expected = self.table.columns.iter().map(|(name, _)| *name);
        if !row.iter().eq(expected.take(row.len())) {
            return Err(io::Error::other(format!(
                "the centre's table {} has other columns than this program knows; use the centre's version of it",
                self.table.name
            )));
        }
        self.has_header = true;
        Ok(())
    }

    /// How many rows there were.
    pub fn finish(self) -> io::Result<u64> {
        if self.has_header && self.rest.are_over() {
            Ok(self.rows)
        } else {
            Err(io::Error::other("the table broke off; export it again"))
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
            let mut cells = Cells::new(&TABLE);
            let mut rows = Vec::new();
            for piece in text.chunks(size) {
                let give = |row: &csv::StringRecord| {
                    rows.push(row.iter().map(str::to_owned).collect::<Vec<_>>());
                    Ok(())
                };
                cells.take(piece, give).unwrap();
            }
            assert_eq!(cells.finish().unwrap(), 3, "cut by {size}");
            assert_eq!(rows, [["1", "plain"], ["2", "two\nlines, \"quoted\""], ["3", ""]]);
        }
    }

    #[test]
    fn columns_that_an_earlier_centre_lacks_are_empty() {
        let mut rows = Vec::new();
        let give = |row: &csv::StringRecord| {
            rows.push(row.clone());
            Ok(())
        };
        Cells::new(&TABLE).take(b"a\n1\n", give).unwrap();
        assert_eq!(rows, [vec!["1", ""]]);
    }

    #[test]
    fn a_table_that_broke_off_or_has_other_columns_is_refused() {
        let mut cells = Cells::new(&TABLE);
        cells.take(b"a,b\n1,\"half", |_| Ok(())).unwrap();
        assert!(cells.finish().is_err());
        assert!(Cells::new(&TABLE).finish().is_err(), "not even a header");
        assert!(Cells::new(&TABLE).take(b"a,c\n", |_| Ok(())).is_err());
    }
}
