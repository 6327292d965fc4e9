//! Reads a long text file in batches of rows, so that memory use does not grow with its number of cells.

use super::{
    IsHeader, Table,
    text::{self, Rows},
};
use crate::fault::{ImportErrors, Problem};

/// The minimum number of rows on a printed page. A printed list repeats its header on each page, so this limits the
/// number of repetitions.
const PAGE_ROWS_MIN: usize = 10;

/// The unread remainder of a file.
pub(crate) struct Batches<'a> {
    rows: Rows<'a>,
    /// The cells of the header row. Empty if there is none.
    header: Vec<String>,
    rows_max: usize,
    rows_read: usize,
    headers_read: usize,
}

impl<'a> Batches<'a> {
    pub(crate) const ROWS: usize = 10_000;

    /// Reads the first batch of a decoded text, starting at its header. `rows_max` does not count the header.
    pub(crate) fn first(
        text: &'a [u8],
        rows_max: usize,
        is_header: IsHeader<'_>,
    ) -> Result<(Table, Self), ImportErrors> {
        let mut batches = Self {
            rows: text::rows(text, is_header)?,
            header: Vec::new(),
            rows_max,
            rows_read: 0,
            headers_read: 0,
        };
        let (mut table, mut errors) = (Table::default(), ImportErrors::default());
        batches.fill(&mut table, &mut errors)?;
        table.errors = errors;
        if table.begin_with(is_header) {
            batches.header.clone_from(&table.rows[0].cells);
        }
        batches.count(&table)?;
        Ok((table.not_empty()?, batches))
    }

    /// Replaces the rows of `table` with the next batch, and returns whether there was one. The previous last row is
    /// kept in the header's position, so that ditto marks can refer to it.
    pub(crate) fn advance(
        &mut self,
        table: &mut Table,
        errors: &mut ImportErrors,
    ) -> Result<bool, ImportErrors> {
        table.rows.drain(..table.rows.len().saturating_sub(1));
        self.fill(table, errors)?;
        self.count(table)?;
        Ok(table.rows.len() > 1)
    }

    fn fill(&mut self, table: &mut Table, errors: &mut ImportErrors) -> Result<(), ImportErrors> {
        while table.rows.len() <= Self::ROWS
            && let Some(row) = self.rows.next()
        {
            match row {
                Ok(row) if row.cells == self.header => {
                    self.headers_read += 1;
                    if self.headers_read > self.rows_max / PAGE_ROWS_MIN {
                        return Err(ImportErrors::only(row.line, &Problem::RepeatedHeader));
                    }
                }
                Ok(row) => table.keep(Some(row)),
                Err((line, problem)) => errors.add(line, "", &problem),
            }
        }
        Ok(())
    }

    fn count(&mut self, table: &Table) -> Result<(), ImportErrors> {
        self.rows_read += table.rows.len().saturating_sub(1);
        if self.rows_read > self.rows_max {
            return Err(ImportErrors::only(0, &Problem::TooManyRows(self.rows_max)));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bound_counts_neither_the_title_nor_headers() {
        let rows = Batches::ROWS + 1;
        let read = |end: &str| {
            let text = format!("title\nn\n{}{end}", "1\n".repeat(rows));
            let (mut table, mut rest) =
                Batches::first(text.as_bytes(), rows, &|row| row.cell(0) == "n").unwrap();
            rest.advance(&mut table, &mut ImportErrors::default())
                .map_err(|errors| errors.errors[0].problem.clone())
        };
        assert_eq!(read("n\n"), Ok(true));
        assert_eq!(read("1\n"), Err(Problem::TooManyRows(rows).to_string()));
        assert_eq!(
            read(&"n\n".repeat(rows)),
            Err(Problem::RepeatedHeader.to_string())
        );
    }
}
