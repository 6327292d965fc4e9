//! Spreads the parsing and the scoring of many sheets over the machine's cores.

use std::{panic::resume_unwind, thread};

use crate::Error;

const THREADS_MAX: usize = 4;

/// The smallest chunk that gets a thread. Fewer sheets take less time than a thread needs to start and to prepare its
/// keys.
const SHEETS_PER_THREAD_MIN: usize = 1_000;

/// Runs `work` on consecutive chunks, and returns the outputs in that order. If several chunks fail, the first one's error is returned.
pub(crate) fn map_chunks<S: Sync, T: Send>(
    sheets: &[S],
    work: impl Fn(&[S]) -> Result<T, Error> + Sync,
) -> Result<Vec<T>, Error> {
    // Return before counting the cores: that reads files, and a portal calls this for each visitor's sheet.
    if sheets.len() <= SHEETS_PER_THREAD_MIN {
        return Ok(vec![work(sheets)?]);
    }
    let threads = thread::available_parallelism()
        .map_or(1, usize::from)
        .min(THREADS_MAX);
    let mut chunks = sheets.chunks(sheets.len().div_ceil(threads).max(SHEETS_PER_THREAD_MIN));
    let (own, work) = (chunks.next().unwrap_or_default(), &work);
    thread::scope(|scope| {
        let others: Vec<_> = chunks.map(|chunk| scope.spawn(move || work(chunk))).collect();
        let mut outputs = vec![work(own)?];
        for other in others {
            outputs.push(other.join().unwrap_or_else(|panic| resume_unwind(panic))?);
        }
        Ok(outputs)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chunks_cover_all_sheets_in_order_and_the_first_error_wins() {
        for count in [0, 1, 1_000, 1_001, 4_003] {
            let sheets: Vec<u32> = (0..count).collect();
            let chunks = map_chunks(&sheets, |chunk| Ok(chunk.to_vec())).unwrap();
            assert_eq!(chunks.concat(), sheets);
            let has_cores = thread::available_parallelism().unwrap().get() > 1;
            assert_eq!(chunks.len() > 1, has_cores && count > 1_000);
            let fail = |chunk: &[u32]| Err::<(), _>(Error(format!("{:?}", chunk.first())));
            assert_eq!(map_chunks(&sheets, fail).err(), fail(&sheets).err());
        }
    }
}
