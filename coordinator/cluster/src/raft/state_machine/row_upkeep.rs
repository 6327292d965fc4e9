//! Keeps starts short and safe: stores the directories that spare a start from reading the large tables, and does in
//! the background the check of all rows that a start then leaves out.

use anyhow::Result;

use super::Machine;
use crate::raft::state_disk::{StateDiskError, TableSums};

/// A table with fewer pages is read in a few milliseconds, and gets no directory.
const PAGES_MIN: usize = 8;
/// The chunks of rows that one step of a scrub reads, which is 8 MiB.
const CHUNKS_PER_STEP: usize = 64;

impl Machine {
    /// Stores the directory of each large table that has changed, but not since its checksum was as in `earlier`. Returns
    /// the checksums for the next call. Blocks.
    pub(in crate::raft) fn store_directories(&self, earlier: &TableSums) -> Result<TableSums> {
        let disk = self.state_disk();
        let sums = disk.table_sums()?;
        let large = self.read(|state| {
            state
                .page_counts()
                .filter(|(_, pages)| *pages >= PAGES_MIN)
                .collect::<Vec<_>>()
        });
        for (tag, _) in large {
            let is_due = |sum: &&_| earlier.get(&tag) == Some(*sum) && !disk.has_directory(tag, **sum);
            let Some(&sum) = sums.get(&tag).filter(is_due) else {
                continue;
            };
            // While the manifest is locked, the table in memory is the one on the disk, unless a write has failed.
            let manifest = self.manifest();
            if !self.failed().is_cancelled() && disk.table_sums()?.get(&tag) == Some(&sum) {
                let directory = self.read(|state| state.page_directory(tag))?;
                drop(manifest);
                disk.put_directory(tag, sum, &directory)?;
            }
        }
        Ok(sums)
    }

    /// Begins to compare all rows with their checksum. Each call of the result reads some, and returns whether more are
    /// left. If rows are lost or altered, the state machine stops, and the next start reads them all. Both block.
    pub(in crate::raft) fn scrub_rows(&self) -> Result<impl FnMut() -> bool + use<>, StateDiskError> {
        let (mut chunks, failure) = (self.open_snapshot()?.rows.chunks(), self.core.failure.clone());
        Ok(move || {
            (0..CHUNKS_PER_STEP).all(|_| match chunks.next() {
                Some(Ok(_)) => true,
                Some(Err(error @ StateDiskError::Damaged(_))) => {
                    failure.raise(&error);
                    false
                }
                Some(Err(_)) | None => false,
            })
        })
    }
}
