//! Answers that take their time: none is made on the runtime's own threads, and long ones are sent while they are made. An
//! error on the way breaks such an answer off, so that it is never taken for whole.

use std::iter;

use axum::{
    body::Body,
    http::header,
    response::{IntoResponse, Response},
};
use import::spreadsheet;

use super::problem::Problem;
use crate::blocking_stream::{ChunkError, blocking_stream};

/// What tables are sent as.
const CSV: &str = "text/csv; charset=utf-8";

/// Rows of a table, as many as are read at once.
pub(super) type Rows = Result<Vec<Vec<String>>, ChunkError>;

/// Does what may take a while.
pub(super) async fn work<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Problem> {
    tokio::task::spawn_blocking(work).await.map_err(Problem::fault)
}

/// A list in pieces of so many.
pub(super) fn split<T>(list: Vec<T>, at_once: usize) -> impl Iterator<Item = Vec<T>> {
    let mut rest = list.into_iter();
    iter::from_fn(move || {
        let some: Vec<T> = rest.by_ref().take(at_once).collect();
        (!some.is_empty()).then_some(some)
    })
}

/// An answer of all these pieces.
pub(super) fn answer(
    kind: &'static str,
    parts: impl Iterator<Item = Result<Vec<u8>, ChunkError>> + Send + 'static,
) -> Response {
    let body = Body::from_stream(blocking_stream(parts));
    ([(header::CONTENT_TYPE, kind)], body).into_response()
}

/// A table as CSV, under its header line.
pub(super) fn table(header: Vec<u8>, rows: impl Iterator<Item = Rows> + Send + 'static) -> Response {
    let rows = rows.map(|rows| Ok(spreadsheet::rows(rows?)?));
    answer(CSV, iter::once(Ok(header)).chain(rows))
}
