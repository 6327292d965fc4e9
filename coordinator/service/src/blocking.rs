//! Runs slow work off the async runtime's threads, and streams long CSV tables as they are produced.

use std::{iter, panic::resume_unwind, thread};

use import::spreadsheet;
use ops_api::{
    Download,
    download::{CSV, ChunkError},
};

use crate::ServiceError;

/// One batch of a table's rows, or the error that ends the download.
pub(crate) type Rows = Result<Vec<Vec<String>>, ChunkError>;

/// Runs `work` on a thread that may block.
pub async fn run<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, ServiceError> {
    daemon::blocking::spawn(work).await.map_err(ServiceError::fault)
}

/// Runs `work` on each item, on several threads, and yields the outcomes in the items' order. Only a few outcomes are in
/// memory at a time. Blocks the thread.
pub(crate) fn map_in_parallel<T: Sync, R: Send>(
    items: &[T],
    work: impl Fn(&T) -> R + Sync,
) -> impl Iterator<Item = R> {
    const THREADS_MAX: usize = 4;
    const ITEMS_PER_THREAD: usize = 16;
    // Counting the cores reads files.
    let cores = (items.len() > ITEMS_PER_THREAD).then(thread::available_parallelism);
    let threads = cores.and_then(Result::ok).map_or(1, usize::from).min(THREADS_MAX);
    items.chunks(threads * ITEMS_PER_THREAD).flat_map(move |some| {
        let map = |share: &[T]| share.iter().map(&work).collect::<Vec<_>>();
        let mut shares = some.chunks(ITEMS_PER_THREAD);
        let own = shares.next().unwrap_or_default();
        thread::scope(|scope| {
            let others: Vec<_> = shares.map(|share| scope.spawn(move || map(share))).collect();
            let mut all = map(own);
            for other in others {
                all.extend(other.join().unwrap_or_else(|panic| resume_unwind(panic)));
            }
            all
        })
    })
}

pub(crate) fn split<T>(list: Vec<T>, at_once: usize) -> impl Iterator<Item = Vec<T>> {
    let mut rest = list.into_iter();
    iter::from_fn(move || {
        let some: Vec<T> = rest.by_ref().take(at_once).collect();
        (!some.is_empty()).then_some(some)
    })
}

/// Streams `rows` as a CSV download that starts with the encoded `header` line.
pub(crate) fn table(header: Vec<u8>, rows: impl Iterator<Item = Rows> + Send + 'static) -> Download {
    csv(header, rows.map(|rows| Ok(spreadsheet::rows(rows?)?)))
}

/// Streams chunks of already encoded CSV as a download that starts with the `header` line.
pub(crate) fn csv(
    header: Vec<u8>,
    chunks: impl Iterator<Item = Result<Vec<u8>, ChunkError>> + Send + 'static,
) -> Download {
    Download::new(CSV, iter::once(Ok(header)).chain(chunks))
}
