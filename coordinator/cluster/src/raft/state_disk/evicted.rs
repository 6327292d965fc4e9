//! The stored summaries of evicted log prefixes. They are derived from the frames, so a summary that is missing or does
//! not match its log is recomputed.

use std::collections::BTreeMap;

use protocol::{
    codec,
    ids::{GrantId, Incarnation, LogId, NodeId, Sequence, SittingId},
};
use state::{EvictedPrefix, EvictedTally};
use store::durable::Batch;

use super::{COMMIT_BYTES, EVICTED, NOTE, TALLY, frames::log_key, rows::PART_BYTES};
use crate::raft::state_disk::{StateDisk, StateDiskError};

impl StateDisk {
    /// Returns the summaries stored by [`Self::put_evicted`], skipping any that cannot be decoded.
    pub(in crate::raft) fn evicted(&self) -> Result<BTreeMap<LogId, EvictedPrefix>, StateDiskError> {
        let mut logs = BTreeMap::new();
        for stored in self.store.prefix(&[EVICTED]) {
            let (key, value) = stored?;
            if let (Some(log), Ok(evicted)) = (log_of(&key), codec::decode_large(&value)) {
                logs.insert(log, evicted);
            }
        }
        Ok(logs)
    }

    /// Returns the tallies stored by [`Self::put_tallies`], skipping any that cannot be decoded.
    pub(in crate::raft) fn tallies(&self) -> Result<Vec<EvictedTally>, StateDiskError> {
        let encoded = self.encoded_tallies()?.into_values();
        Ok(encoded
            .filter_map(|bytes| codec::decode_large(&bytes).ok())
            .collect())
    }

    pub(in crate::raft) fn put_tallies(&self, tallies: &[EvictedTally]) -> Result<(), StateDiskError> {
        for tally in tallies {
            self.put_encoded_tally(tally.sitting, &codec::encode_large(tally)?)?;
        }
        Ok(())
    }

    pub(super) fn encoded_tallies(&self) -> Result<BTreeMap<SittingId, Vec<u8>>, StateDiskError> {
        let mut tallies = BTreeMap::<_, Vec<u8>>::new();
        for stored in self.store.prefix(&[TALLY]) {
            let (key, part) = stored?;
            if let Some(sitting) = key[1..].first_chunk() {
                let sitting = SittingId(u32::from_be_bytes(*sitting));
                tallies.entry(sitting).or_default().extend_from_slice(&part);
            }
        }
        Ok(tallies)
    }

    /// Replaces a tally in one commit. It is stored in parts, because the tally of a state-wide sitting exceeds the
    /// store's maximum value size.
    pub(super) fn put_encoded_tally(&self, sitting: SittingId, bytes: &[u8]) -> Result<(), StateDiskError> {
        let prefix = [&[TALLY][..], &sitting.0.to_be_bytes()].concat();
        let mut batch = Batch::default();
        for stored in self.store.prefix(&prefix) {
            batch.remove(&stored?.0);
        }
        for (number, part) in (0_u32..).zip(bytes.chunks(PART_BYTES)) {
            batch.put(&[&prefix[..], &number.to_be_bytes()].concat(), part);
        }
        Ok(self.store.commit(batch)?)
    }

    /// Returns the stored incident notes that belong to no candidate. They come from the nodes' logs.
    pub(in crate::raft) fn notes(&self) -> Result<BTreeMap<GrantId, String>, StateDiskError> {
        let mut notes = BTreeMap::new();
        for stored in self.store.prefix(&[NOTE]) {
            let (key, text) = stored?;
            if let Some(id) = key.get(1..).and_then(|id| id.try_into().ok()) {
                notes.insert(
                    GrantId(u64::from_be_bytes(id)),
                    String::from_utf8_lossy(&text).into_owned(),
                );
            }
        }
        Ok(notes)
    }

    pub(in crate::raft) fn put_evicted(
        &self,
        logs: &[(LogId, EvictedPrefix)],
        notes: &BTreeMap<GrantId, String>,
    ) -> Result<(), StateDiskError> {
        let mut batch = Batch::default();
        for (id, text) in notes {
            let key = [&[NOTE][..], &id.0.to_be_bytes()].concat();
            batch.put(&key, text.as_bytes());
        }
        for (log, evicted) in logs {
            batch.put(&log_key(EVICTED, *log), &codec::encode_large(evicted)?);
            if batch.bytes() >= COMMIT_BYTES {
                self.store.commit(std::mem::take(&mut batch))?;
            }
        }
        Ok(self.store.commit(batch)?)
    }

    /// Deletes all summaries of evicted frames, so that the next startup reads and verifies every frame.
    pub(in crate::raft) fn forget_evicted(&self) -> Result<(), StateDiskError> {
        let mut batch = Batch::default();
        for stored in self.store.prefix(&[EVICTED]) {
            batch.remove(&stored?.0);
        }
        Ok(self.store.commit(batch)?)
    }

    /// Returns whether the stored frames of `log` reach `end`. It looks only at the last frame, and does not check for
    /// gaps.
    pub(in crate::raft) fn has_frames_to(&self, log: LogId, end: Sequence) -> Result<bool, StateDiskError> {
        Ok(self.archive.end(log).sequence >= end || self.last_stored(log)? >= end)
    }
}

fn log_of(key: &[u8]) -> Option<LogId> {
    let (node, incarnation) = key.get(1..)?.split_first_chunk()?;
    Some(LogId {
        node: NodeId(u32::from_be_bytes(*node)),
        incarnation: Incarnation(u64::from_be_bytes(incarnation.try_into().ok()?)),
    })
}
