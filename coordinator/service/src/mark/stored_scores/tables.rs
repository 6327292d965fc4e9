//! The tables of a sitting's export, as CSV, page by page.

use ops_api::{
    Download,
    mark::stored_scores::ExportTable,
    tables::{EVENTS, MARKS, RESPONSES, RESULTS},
};

use super::{events, responses, rows, set};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup::known_sitting, mark::marks};

/// The number of columns that each table had before more were added. Older clients refuse a table with more, so the
/// added columns are sent only on request.
const FIRST_COLUMNS: [(&str, usize); 3] = [(RESULTS.name, 19), (RESPONSES.name, 8), (MARKS.name, 6)];

/// A streaming filter that keeps only the first `columns` cells of each CSV row.
#[derive(Default)]
struct Narrowing {
    columns: usize,
    /// The zero-based index of the cell that the next byte belongs to.
    cell: usize,
    is_quoted: bool,
}

impl Handler for ExportTable {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (table, all_columns) = (self.table, self.all_columns);
        let sitting = known_sitting(&service, self.sitting)?;
        // Omit withdrawn marks if the last columns are dropped, because they would then look like marks that count.
        let withdrawn = if all_columns {
            marks::Withdrawn::Listed
        } else {
            marks::Withdrawn::LeftOut
        };
        let query = set::SetQuery {
            key_version: self.key_version,
            count_late: self.count_late,
        };
        let set = || set::chosen(&service, sitting, query);
        let download = match table.as_str() {
            name if name == RESULTS.name => rows::respond(service.clone(), set()?, rows::Format::Csv).await,
            name if name == RESPONSES.name => responses::csv(&service, set()?).await,
            name if name == EVENTS.name => blocking::run(move || events::csv(&service, sitting)).await?,
            name if name == MARKS.name => Ok(marks::history(service, sitting, withdrawn)),
            name => Err(ServiceError::not_found(format!(
                "there is no table {name}; there are results, responses, events and marks"
            ))),
        }?;
        let first = FIRST_COLUMNS.into_iter().find(|(name, _)| *name == table);
        let Some((_, columns)) = first.filter(|_| !all_columns) else {
            return Ok(download);
        };
        let mut narrowing = Narrowing {
            columns,
            ..Narrowing::default()
        };
        let chunks = download.chunks.map(move |chunk| Ok(narrowing.take(&chunk?)));
        Ok(Download {
            chunks: Box::new(chunks),
            ..download
        })
    }
}

impl Narrowing {
    fn take(&mut self, piece: &[u8]) -> Vec<u8> {
        let is_kept = |byte: &u8| {
            match byte {
                // An escaped quote (`""`) toggles twice, and so leaves the state unchanged.
                b'"' => self.is_quoted = !self.is_quoted,
                b',' if !self.is_quoted => self.cell += 1,
                b'\n' if !self.is_quoted => self.cell = 0,
                _ => {}
            }
            self.cell < self.columns
        };
        piece.iter().copied().filter(is_kept).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_cells_are_dropped_wherever_the_pieces_are_cut() {
        let csv = b"a,b,c\n\"1,\"\"\n\",2,\"x,\ny\"\n,,\n";
        for size in 1..=csv.len() {
            let mut narrowing = Narrowing {
                columns: 2,
                ..Narrowing::default()
            };
            let narrow: Vec<u8> = csv.chunks(size).flat_map(|piece| narrowing.take(piece)).collect();
            assert_eq!(narrow, b"a,b\n\"1,\"\"\n\",2\n,\n");
        }
    }
}
