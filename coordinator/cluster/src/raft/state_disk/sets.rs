//! A checksum for each set of scores, so that startup need not read the scores. These checksums are derived from the
//! rows. They are recomputed if they do not add up to the manifest's checksum, for example because an earlier version
//! wrote to the store.

use std::collections::BTreeMap;

use protocol::codec;
use store::durable::Batch;

use super::{Manifest, SET, StateDisk, StateDiskError, StoredRow};
use crate::raft::checksum::Checksum;

/// The checksum of each set of scores, by its key prefix ([`state::set_of`]).
pub(in crate::raft) type Sums = BTreeMap<Vec<u8>, Checksum>;

impl StateDisk {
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
    /// reads every row, and so finds the damage too.
    pub(in crate::raft) fn invalidate_set_checksums(&self) {
        let noted = || -> Result<(), StateDiskError> {
            let mut batch = Batch::default();
            batch.put(&key(&[]), &codec::encode(&Checksum::of(&[StoredRow::default()]))?);
            Ok(self.store.commit(batch)?)
        };
        if let Err(error) = noted() {
            tracing::warn!(%error, "damage could not be noted for the next start");
        }
    }

    pub(super) fn sums(&self, beginning: &[u8]) -> Result<Sums, StateDiskError> {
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
