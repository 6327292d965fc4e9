//! Work that takes its time. None is done on the runtime's own threads, and long tables are made while they are sent.

use std::iter;

use import::spreadsheet;
use ops_api::{
    Download,
    download::{CSV, ChunkError},
};

use crate::ServiceError;

/// Rows of a table, as many as are read at once.
pub(crate) type Rows = Result<Vec<Vec<String>>, ChunkError>;

/// Does what may take a while.
pub async fn run<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, ServiceError> {
    daemon::blocking::spawn(work).await.map_err(ServiceError::fault)
}

/// A list in pieces of so many.
pub(crate) fn split<T>(list: Vec<T>, at_once: usize) -> impl Iterator<Item = Vec<T>> {
    let mut rest = list.into_iter();
    iter::from_fn(move || {
        let some: Vec<T> = rest.by_ref().take(at_once).collect();
        (!some.is_empty()).then_some(some)
    })
}

/// A table as CSV, under its header line.
pub(crate) fn table(header: Vec<u8>, rows: impl Iterator<Item = Rows> + Send + 'static) -> Download {
    csv(header, rows.map(|rows| Ok(spreadsheet::rows(rows?)?)))
}

/// Chunks of CSV under their header line.
pub(crate) fn csv(
    header: Vec<u8>,
    chunks: impl Iterator<Item = Result<Vec<u8>, ChunkError>> + Send + 'static,
) -> Download {
    Download::new(CSV, iter::once(Ok(header)).chain(chunks))
}
