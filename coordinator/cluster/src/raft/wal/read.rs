//! Reads the Raft log. Locating entries needs the log's lock for a moment, but reading them from their files does not.

use std::{fs::File, os::unix::fs::FileExt as _, path::PathBuf, sync::Arc};

use super::{
    ENTRY_COST_MIN, EntryLocation, Wal, WalError,
    record::{self, HEADER_BYTES, Payload, Read},
};
use crate::raft::types::{Entry, EntryId, Vote};

/// The locations of entries, which can be read without holding the log's lock.
#[derive(Debug)]
pub(in crate::raft) struct Found(Vec<(Arc<File>, PathBuf, EntryLocation)>);

impl Wal {
    pub(in crate::raft) fn vote(&self) -> Option<Vote> {
        self.metadata.vote
    }

    /// Passes the frames in all readable entries to `visit`, until it breaks.
    pub(in crate::raft) fn visit_frames(
        &self,
        visit: &mut dyn FnMut(bytes::Bytes) -> std::ops::ControlFlow<()>,
    ) {
        let read = |index: &u64| self.find(index..=index, usize::MAX).read().unwrap_or_default();
        let entries = self.places.keys().flat_map(read);
        let _ = entries
            .flat_map(crate::raft::types::frames_in_entry)
            .try_for_each(visit);
    }

    pub(in crate::raft) fn committed(&self) -> Option<EntryId> {
        self.metadata.committed
    }

    pub(in crate::raft) fn purged(&self) -> Option<EntryId> {
        self.metadata.purged
    }

    /// Returns the lowest index from `floor` on such that the entries after it, up to `last`, fit into `bytes_max`.
    pub(in crate::raft) fn reach_back(&self, floor: u64, last: u64, bytes_max: u64) -> u64 {
        let mut bytes = 0;
        let newest_first = self.places.range(..=last).rev();
        newest_first
            .take_while(|(index, _)| **index > floor)
            .find(|(_, place)| {
                bytes += (place.bytes as u64).max(ENTRY_COST_MIN);
                bytes > bytes_max
            })
            .map_or(floor, |(index, _)| *index)
    }

    /// Returns the last entry or, if the log has none left, the last purged entry.
    pub(in crate::raft) fn first_after(&self, entry: Option<EntryId>) -> Option<EntryId> {
        let mut later = self.places.range(entry.map_or(0, |entry| entry.index + 1)..);
        later.next().map(|(_, place)| place.id)
    }

    pub(in crate::raft) fn last(&self) -> Option<EntryId> {
        self.places
            .last_key_value()
            .map(|(_, place)| place.id)
            .or(self.metadata.purged)
    }

    /// Locates the stored entries in `range`, up to `bytes_max` but at least one.
    pub(in crate::raft) fn find(&self, range: impl std::ops::RangeBounds<u64>, bytes_max: usize) -> Found {
        let mut bytes = 0;
        let places = self
            .places
            .range(range)
            .map(|(_, place)| place)
            .take_while(|place| {
                let first = bytes == 0;
                bytes += place.bytes;
                first || bytes <= bytes_max
            });
        Found(
            places
                .filter_map(|place| {
                    let segment = self.segments.get(&place.segment)?;
                    Some((segment.file.clone(), segment.path.clone(), place.clone()))
                })
                .collect(),
        )
    }
}

impl Found {
    /// Reads the entries from their files, verifying each one's checksum again.
    pub(in crate::raft) fn read(self) -> Result<Vec<Entry>, WalError> {
        self.0
            .into_iter()
            .map(|(file, path, place)| {
                let mut bytes = vec![0; HEADER_BYTES + place.bytes];
                file.read_exact_at(&mut bytes, place.at)
                    .map_err(|source| WalError::Io {
                        path: path.clone(),
                        source,
                    })?;
                match record::read(&bytes, 0) {
                    Read::Record(payload) => match record::decode(payload) {
                        Some(Payload::Entry(entry)) if entry.log_id == place.id => Ok(*entry),
                        _ => Err(WalError::Damaged { path, at: place.at }),
                    },
                    Read::End | Read::Bad => Err(WalError::Damaged { path, at: place.at }),
                }
            })
            .collect()
    }
}
