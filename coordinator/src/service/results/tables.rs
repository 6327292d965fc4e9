//! The tables of a sitting's export, as CSV, page by page.

use axum::{
    body::Body,
    extract::{Path, State},
    response::Response,
};
use futures::TryStreamExt as _;
use ops_api::tables::{EVENTS, MARKS, RESPONSES, RESULTS};
use serde::Deserialize;

use super::{events, responses, rows, set};
use crate::service::{
    Api,
    extract::{Query, known_sitting},
    marks,
    problem::Problem,
};

/// How many columns these tables had in the versions whose `parikshactl` refuses a table with any further column.
const FIRST_COLUMNS: [(&str, usize); 3] = [(RESULTS.name, 19), (RESPONSES.name, 8), (MARKS.name, 6)];

#[derive(Debug, Deserialize)]
pub(in crate::service) struct ColumnsQuery {
    /// Whether the caller takes the columns after [`FIRST_COLUMNS`] too.
    #[serde(default)]
    all_columns: bool,
}

/// Drops the later cells of every row from CSV that comes in pieces.
#[derive(Default)]
struct Narrowing {
    columns: usize,
    /// The cell that the next byte belongs to, from 0.
    cell: usize,
    is_quoted: bool,
}

/// One table by its name.
pub(in crate::service) async fn table(
    State(api): State<Api>,
    Path((sitting, table)): Path<(String, String)>,
    Query(query): Query<set::SetQuery>,
    Query(ColumnsQuery { all_columns }): Query<ColumnsQuery>,
) -> Result<Response, Problem> {
    let sitting = known_sitting(&api, &sitting)?;
    // Without its last columns, a withdrawn mark would look like one that counts.
    let withdrawn = if all_columns {
        marks::Withdrawn::Listed
    } else {
        marks::Withdrawn::LeftOut
    };
    let set = || set::chosen(&api, sitting, query);
    let response = match table.as_str() {
        name if name == RESULTS.name => rows::respond(api.clone(), set()?, rows::Format::Csv).await,
        name if name == RESPONSES.name => responses::csv(&api, set()?).await,
        name if name == EVENTS.name => Ok(events::csv(&api, sitting)),
        name if name == MARKS.name => Ok(marks::history(api, sitting, withdrawn)),
        name => Err(Problem::not_found(format!(
            "there is no table {name}; there are results, responses, events and marks"
        ))),
    }?;
    let first = FIRST_COLUMNS.into_iter().find(|(name, _)| *name == table);
    let Some((_, columns)) = first.filter(|_| !all_columns) else {
        return Ok(response);
    };
    let mut narrowing = Narrowing {
        columns,
        ..Narrowing::default()
    };
    Ok(response.map(|body| {
        Body::from_stream(
            body.into_data_stream()
                .map_ok(move |piece| narrowing.take(&piece)),
        )
    }))
}

impl Narrowing {
    fn take(&mut self, piece: &[u8]) -> Vec<u8> {
        let is_kept = |byte: &u8| {
            match byte {
                // Two quotes within quotes leave the state as it was.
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
