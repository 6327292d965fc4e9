//! A checksum for each set of scores, so that startup need not read the scores. These checksums are derived from the
//! rows. They are recomputed if they do not add up to the manifest's checksum, for example because an earlier version
//! wrote to the store.

use std::{
    collections::BTreeMap,
    panic::resume_unwind,
    sync::mpsc::{SyncSender, sync_channel},
    thread,
};

use protocol::codec;
use store::durable::Batch;

use super::{Manifest, SET, StateDisk, StateDiskError, StoredRow, rows::Kind};
use crate::raft::checksum::Checksum;

/// At startup, a second thread reads the rows and hands them over in chunks of this size. It reads at most
/// `CHUNKS_AHEAD_MAX` chunks ahead.
const CHUNK_BYTES: usize = 64 * 1024;
const CHUNKS_AHEAD_MAX: usize = 16;

/// The checksum of each set of scores, by its key prefix ([`state::set_of`]).
type Sums = BTreeMap<Vec<u8>, Checksum>;

impl StateDisk {
    /// Passes all rows except scores to `read`, for startup. Returns its result and the checksums of the sets of
    /// scores. Fails if the total differs from the manifest's checksum.
    pub(in crate::raft) fn without_scores<T>(
        &self,
        manifest: &Manifest,
        read: impl FnOnce(&mut dyn Iterator<Item = StoredRow>) -> Result<T, StateDiskError>,
    ) -> Result<(T, Sums), StateDiskError> {
        let (sender, chunks) = sync_channel(CHUNKS_AHEAD_MAX);
        let (result, scanned, alone) = thread::scope(|scope| {
            let scan = scope.spawn(move || self.send_rows(manifest.generation, &sender));
            let mut alone = Checksum::default();
            // The receiver is dropped with this statement, which ends the scan if `read` has given up.
            let result = read(
                &mut chunks
                    .into_iter()
                    .flatten()
                    .inspect(|(key, value)| alone.add(key, value)),
            );
            (
                result,
                scan.join().unwrap_or_else(|panic| resume_unwind(panic)),
                alone,
            )
        });
        let result = result?;
        scanned?;
        let whole = |sums: &Sums| sums.values().copied().chain([alone]).sum::<Checksum>();
        let mut sums = self.sums(&[])?;
        if whole(&sums) != manifest.checksum {
            sums = self.recompute_set_checksums(manifest.generation)?;
        }
        self.check(whole(&sums), manifest.checksum)?;
        Ok((result, sums))
    }

    /// Sends the individually stored rows (not those in packs) in key order, until they end or the receiver is dropped.
    fn send_rows(&self, generation: u64, chunks: &SyncSender<Vec<StoredRow>>) -> Result<(), StateDiskError> {
        let mut rows = self.values_from(Kind::Alone, generation, &[]).fuse();
        loop {
            let (mut chunk, mut bytes) = (Vec::new(), 0);
            while bytes < CHUNK_BYTES
                && let Some((key, value)) = rows.next().transpose()?
            {
                bytes += key.len() + value.len();
                chunk.push((key, value));
            }
            if chunk.is_empty() || chunks.send(chunk).is_err() {
                return Ok(());
            }
        }
    }

    /// Returns the score rows whose keys start with `beginning`, verified against their sets' checksums.
    pub(in crate::raft) fn scores(
        &self,
        manifest: &Manifest,
        beginning: &[u8],
    ) -> Result<Vec<StoredRow>, StateDiskError> {
        let mut rows = Vec::new();
        self.visit_packed(manifest.generation, beginning, |key, value| {
            rows.push((key.to_vec(), value.to_vec()));
        })?;
        self.check(Checksum::of(&rows), self.sums(beginning)?.into_values().sum())?;
        Ok(rows)
    }

    pub(super) fn change_set(
        &self,
        batch: &mut Batch,
        set: &[u8],
        by: Checksum,
    ) -> Result<(), StateDiskError> {
        let sum: Checksum = self.sums(set)?.into_values().chain([by]).sum();
        batch.put(&key(set), &codec::encode(&sum)?);
        Ok(())
    }

    pub(super) fn recompute_set_checksums(&self, generation: u64) -> Result<Sums, StateDiskError> {
        let (mut sums, mut batch) = (Sums::new(), Batch::default());
        self.visit_packed(generation, &[], |key, value| {
            sums.entry(state::set_of(key).to_vec())
                .or_default()
                .add(key, value);
        })?;
        for gone in self.sums(&[])?.keys().filter(|set| !sums.contains_key(*set)) {
            batch.remove(&key(gone));
        }
        for (set, sum) in &sums {
            batch.put(&key(set), &codec::encode(sum)?);
        }
        self.store.commit(batch)?;
        Ok(sums)
    }

    pub(super) fn check(&self, found: Checksum, expected: Checksum) -> Result<(), StateDiskError> {
        if found == expected {
            return Ok(());
        }
        let (held, expected) = (found.rows, expected.rows);
        self.invalidate_set_checksums();
        Err(StateDiskError::Damaged(format!(
            "{held} rows are held where {expected} belong, or some were altered"
        )))
    }

    /// Marks the store as damaged, by storing a bogus checksum that belongs to no set of scores. The next startup then
    /// reads every score, and so finds the damage too.
    pub(super) fn invalidate_set_checksums(&self) {
        let noted = || -> Result<(), StateDiskError> {
            let mut batch = Batch::default();
            batch.put(&key(&[]), &codec::encode(&Checksum::of(&[StoredRow::default()]))?);
            Ok(self.store.commit(batch)?)
        };
        if let Err(error) = noted() {
            tracing::warn!(%error, "damage could not be noted for the next start");
        }
    }

    fn sums(&self, beginning: &[u8]) -> Result<Sums, StateDiskError> {
        let stored = self.store.prefix(&key(beginning));
        stored
            .map(|stored| {
                let (key, sum) = stored?;
                Ok((key[1..].to_vec(), codec::decode(&sum).unwrap_or_default()))
            })
            .collect()
    }
}

fn key(set: &[u8]) -> Vec<u8> {
    [&[SET], set].concat()
}
