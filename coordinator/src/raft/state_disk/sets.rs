//! A sum for each set of scores, so that a start need not read them. The sums follow from the rows: where they do not add up to the
//! manifest's, for example because an earlier version wrote here, they are computed anew.

use std::collections::BTreeMap;

use protocol::codec;
use store::durable::Batch;

use super::{Manifest, SET, StateDisk, StateDiskError, StoredRow};
use crate::raft::checksum::Checksum;

/// The checksum of each set of scores, by its key prefix ([`state::set_of`]).
type Sums = BTreeMap<Vec<u8>, Checksum>;

impl StateDisk {
    /// What a start reads: all rows but scores, and the sums of those.
    pub(in crate::raft) fn without_scores(
        &self,
        manifest: &Manifest,
    ) -> Result<(Vec<StoredRow>, Sums), StateDiskError> {
        let rows = self.alone(manifest.generation)?;
        let alone = Checksum::of(&rows);
        let whole = |sums: &Sums| sums.values().copied().chain([alone]).sum::<Checksum>();
        let mut sums = self.sums(&[])?;
        if whole(&sums) != manifest.checksum {
            sums = self.sum_sets_anew(manifest.generation)?;
        }
        self.check(whole(&sums), manifest.checksum)?;
        Ok((rows, sums))
    }

    /// The scores whose keys begin so, checked against their sums.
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

    pub(super) fn sum_sets_anew(&self, generation: u64) -> Result<Sums, StateDiskError> {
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
        self.doubt_sets(StateDiskError::Damaged(format!(
            "{held} rows are held where {expected} belong, or some were altered"
        )))
    }

    /// Gives the error, and leaves a sum that belongs to no set: so the next start reads every score, and finds the damage too.
    pub(super) fn doubt_sets(&self, error: StateDiskError) -> Result<(), StateDiskError> {
        let mut batch = Batch::default();
        batch.put(&key(&[]), &codec::encode(&Checksum::of(&[StoredRow::default()]))?);
        if let Err(error) = self.store.commit(batch) {
            tracing::warn!(%error, "damage could not be noted for the next start");
        }
        Err(error)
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
