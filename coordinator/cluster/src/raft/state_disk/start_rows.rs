//! Reads the rows that a start needs: all but the scores, and but the tables that have a current
//! [directory](super::directories). The checksums of what is read and of what is left out must add up to the manifest's.

use std::{
    panic::resume_unwind,
    sync::mpsc::{SyncSender, sync_channel},
    thread,
};

use super::{
    Manifest, StateDisk, StateDiskError, StoredRow,
    directories::{Directory, TableSums},
    rows::Kind,
    sets::Sums,
};
use crate::raft::checksum::Checksum;

/// A second thread reads the rows and hands them over in chunks of this size. It reads at most `CHUNKS_AHEAD_MAX`
/// chunks ahead.
const CHUNK_BYTES: usize = 64 * 1024;
const CHUNKS_AHEAD_MAX: usize = 16;

type Rows<'a> = &'a mut dyn Iterator<Item = StoredRow>;

impl StateDisk {
    /// Passes the current directories and all other tables' rows except scores to `read`. If that does not add up, it
    /// calls `read` again without directories. Returns its result, and the checksums of the sets of scores.
    pub(in crate::raft) fn start_rows<T>(
        &self,
        manifest: &Manifest,
        read: impl Fn(&[Directory], Rows<'_>) -> Result<T, StateDiskError>,
    ) -> Result<(T, Sums), StateDiskError> {
        let total =
            |tables: &TableSums, sets: &Sums| tables.values().chain(sets.values()).copied().sum::<Checksum>();
        let (mut sets, (directories, used)) = (self.sums(&[])?, self.current_directories()?);
        if !directories.is_empty() {
            match self.scan(manifest, used.clone(), |rows| read(&directories, rows)) {
                Ok((result, tables)) if total(&tables, &sets) == manifest.checksum => {
                    self.correct_table_sums(&tables)?;
                    self.set_directories(used);
                    return Ok((result, sets));
                }
                Ok(_) | Err(StateDiskError::Damaged(_)) => {
                    tracing::info!("all rows are read, to index them anew");
                }
                Err(error) => return Err(error),
            }
        }
        let (result, tables) = self.scan(manifest, TableSums::new(), |rows| read(&[], rows))?;
        if total(&tables, &sets) != manifest.checksum {
            sets = self.recompute_set_checksums(manifest.generation)?;
        }
        self.check(total(&tables, &sets), manifest.checksum)?;
        self.correct_table_sums(&tables)?;
        self.set_directories(TableSums::new());
        Ok((result, sets))
    }

    /// Passes the rows of all tables but those in `sums` to `read`. Returns its result, and `sums` with the checksums of
    /// those rows added.
    fn scan<T>(
        &self,
        manifest: &Manifest,
        mut sums: TableSums,
        read: impl FnOnce(Rows<'_>) -> Result<T, StateDiskError>,
    ) -> Result<(T, TableSums), StateDiskError> {
        let (skipped, (sender, chunks)) = (
            sums.keys().copied().collect::<Vec<_>>(),
            sync_channel(CHUNKS_AHEAD_MAX),
        );
        let (result, sent) = thread::scope(|scope| {
            let scan = scope.spawn(move || self.send_rows(manifest.generation, &skipped, &sender));
            let add = |(key, value): &StoredRow| {
                sums.entry(key.first().copied().unwrap_or_default())
                    .or_default()
                    .add(key, value);
            };
            // The receiver is dropped with this statement, which ends the scan if `read` has given up.
            let result = read(&mut chunks.into_iter().flatten().inspect(add));
            (result, scan.join().unwrap_or_else(|panic| resume_unwind(panic)))
        });
        let result = result?;
        sent.map(|()| (result, sums))
    }

    /// Sends the individually stored rows (not those in packs) in key order, until they end or the receiver is dropped.
    fn send_rows(
        &self,
        generation: u64,
        skipped: &[u8],
        chunks: &SyncSender<Vec<StoredRow>>,
    ) -> Result<(), StateDiskError> {
        let (mut from, mut chunk, mut bytes) = (Some(Vec::new()), Vec::new(), 0);
        while let Some(first) = from.take() {
            for row in self.values_from(Kind::Alone, generation, &first) {
                let (key, value) = row?;
                if let Some(tag) = key.first().filter(|tag| skipped.contains(tag)) {
                    from = tag.checked_add(1).map(|next| vec![next]);
                    break;
                }
                bytes += key.len() + value.len();
                chunk.push((key, value));
                if bytes >= CHUNK_BYTES {
                    if chunks.send(std::mem::take(&mut chunk)).is_err() {
                        return Ok(());
                    }
                    bytes = 0;
                }
            }
        }
        // The receiver may have given up.
        let _ = chunks.send(chunk);
        Ok(())
    }
}
