//! A sum for each set of scores, so that a start need not read them. The sums follow from the rows: where they do not add up to the
//! manifest's, for example because an earlier version wrote here, they are computed anew.

use std::collections::BTreeMap;

use protocol::codec;
use store::durable::Batch;

use super::{Manifest, SET, StateDisk, StateDiskError, StoredRow, rows::Kind};
use crate::raft::checksum::Checksum;

/// The checksum of each set of scores, by its key prefix ([`state::set_of`]).
type Sums = BTreeMap<Vec<u8>, Checksum>;

impl StateDisk {
    /// What a start reads: `read` gets all rows but scores, one by one. Returns its result and the sums of the scores, if all add up.
    pub(in crate::raft) fn without_scores<T>(
        &self,
        manifest: &Manifest,
        read: impl FnOnce(&mut dyn Iterator<Item = StoredRow>) -> Result<T, StateDiskError>,
    ) -> Result<(T, Sums), StateDiskError> {
        let (mut alone, mut outcome) = (Checksum::default(), Ok(()));
        let rows = self.values_from(Kind::Alone, manifest.generation, &[]);
        let rows = rows.map_while(|row| row.map_err(|error| outcome = Err(error)).ok());
        let result = read(&mut rows.inspect(|(key, value)| alone.add(key, value)))?;
        outcome?;
        let whole = |sums: &Sums| sums.values().copied().chain([alone]).sum::<Checksum>();
        let mut sums = self.sums(&[])?;
        if whole(&sums) != manifest.checksum {
            sums = self.sum_sets_anew(manifest.generation)?;
        }
        self.check(whole(&sums), manifest.checksum)?;
        Ok((result, sums))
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
        self.doubt_sets();
        Err(StateDiskError::Damaged(format!(
            "{held} rows are held where {expected} belong, or some were altered"
        )))
    }

    /// Leaves a sum that belongs to no set: so the next start reads every score, and finds the damage too.
    pub(super) fn doubt_sets(&self) {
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
