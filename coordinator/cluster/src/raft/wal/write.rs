//! Writes to the Raft log: votes, entries, marks (metadata records) and new segments. Nothing is acknowledged before it
//! is synced, and nothing is written after a failure.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Write as _},
    path::PathBuf,
    sync::Arc,
};

use protocol::codec::CodecError;

use super::{
    Segment, Wal, WalError,
    record::{self, Mark},
};
use crate::raft::types::{Entry, EntryId, Vote};

impl Wal {
    /// Writes a vote and syncs it.
    pub(in crate::raft) fn save_vote(&mut self, vote: Vote) -> Result<(), WalError> {
        self.write(&[(record::mark(&Mark::Vote(vote))?, None)])?;
        self.sync()?;
        self.metadata.vote = Some(vote);
        Ok(())
    }

    /// Records the commit index without syncing, so it becomes durable with the next synced write. Losing it only costs
    /// time, because the state machine knows what it has applied.
    pub(in crate::raft) fn note_committed(&mut self, committed: Option<EntryId>) -> Result<(), WalError> {
        self.write(&[(record::mark(&Mark::Committed(committed))?, None)])?;
        self.metadata.committed = committed;
        Ok(())
    }

    /// Writes entries and syncs them. Returns each entry's encoded length.
    pub(in crate::raft) fn append(&mut self, entries: &[Entry]) -> Result<Vec<usize>, WalError> {
        let records: Vec<_> = entries
            .iter()
            .map(|entry| Ok((record::entry(entry)?, Some(entry.log_id))))
            .collect::<Result<_, CodecError>>()?;
        self.write(&records)?;
        self.sync()?;
        Ok(records.iter().map(|(payload, _)| payload.len()).collect())
    }

    /// Deletes the entries from `from` onwards.
    pub(in crate::raft) fn truncate(&mut self, from: EntryId) -> Result<(), WalError> {
        self.write(&[(record::mark(&Mark::Truncate(from))?, None)])?;
        self.sync()?;
        drop(self.places.split_off(&from.index));
        Ok(())
    }

    /// Deletes the entries up to and including `upto`, and removes the segment files that contain no later entry.
    pub(in crate::raft) fn purge(&mut self, upto: EntryId) -> Result<(), WalError> {
        self.write(&[(record::mark(&Mark::Purge(upto))?, None)])?;
        self.sync()?;
        self.metadata.purged = self.metadata.purged.max(Some(upto));
        self.drop_purged();
        while let Some((&number, segment)) = self.segments.first_key_value()
            && self.segments.len() > 1
            && segment.greatest <= upto.index
        {
            let path = segment.path.clone();
            fs::remove_file(&path).map_err(|source| self.fail(path, source))?;
            self.segments.remove(&number);
        }
        Ok(())
    }

    /// Appends records to the last segment without syncing them, first starting a new segment if it is full. Each
    /// record is a payload and, for an entry, its id.
    pub(super) fn write(&mut self, records: &[(Vec<u8>, Option<EntryId>)]) -> Result<(), WalError> {
        self.check()?;
        let (mut number, mut segment) = self.last_segment();
        if segment.bytes >= self.segment_bytes {
            self.sync()?;
            number += 1;
            self.begin_segment(number)?;
            segment = self.last_segment().1;
        }
        let mut bytes = Vec::new();
        let mut places = Vec::new();
        for (payload, id) in records {
            places.extend(id.map(|id| (id, segment.bytes + bytes.len() as u64, payload.len())));
            record::write(&mut bytes, payload, self.synced);
        }
        (&*segment.file)
            .write_all(&bytes)
            .map_err(|source| self.fail(segment.path, source))?;
        if let Some(segment) = self.segments.get_mut(&number) {
            segment.bytes += bytes.len() as u64;
        }
        for (id, at, payload_bytes) in places {
            self.place(id, number, at, payload_bytes);
        }
        Ok(())
    }

    fn sync(&mut self) -> Result<(), WalError> {
        self.check()?;
        let (_, segment) = self.last_segment();
        let synced = segment.file.sync_data();
        let kept = synced.and_then(|()| {
            if segment.is_displaced() {
                return Err(io::Error::other("the file was deleted or replaced"));
            }
            Ok(())
        });
        kept.map_err(|source| self.fail(segment.path, source))?;
        self.synced = segment.bytes;
        Ok(())
    }

    pub(super) fn begin_segment(&mut self, number: u64) -> Result<(), WalError> {
        let path = self.path(number);
        let create = || -> io::Result<File> {
            let file = OpenOptions::new()
                .read(true)
                .append(true)
                .create_new(true)
                .open(&path)?;
            file.sync_all()?;
            File::open(&self.dir)?.sync_all()?;
            if let Some(parent) = self.dir.parent() {
                File::open(parent)?.sync_all()?;
            }
            Ok(file)
        };
        let file = create().map_err(|source| self.fail(path.clone(), source))?;
        self.segments.insert(
            number,
            Segment {
                file: Arc::new(file),
                path,
                bytes: 0,
                greatest: 0,
            },
        );
        self.synced = 0;
        let start = record::mark(&Mark::Start(self.metadata.clone()))?;
        self.write(&[(start, None)])?;
        self.sync()
    }

    fn last_segment(&self) -> (u64, Segment) {
        let (number, segment) = self.segments.last_key_value().expect("an open log has a segment");
        (*number, segment.clone())
    }

    fn check(&self) -> Result<(), WalError> {
        self.failed
            .clone()
            .map_or(Ok(()), |why| Err(WalError::Failed(why)))
    }

    /// Records a failed write. All later writes are refused, because the contents of the disk are now unknown.
    fn fail(&mut self, path: PathBuf, source: io::Error) -> WalError {
        self.failed.get_or_insert_with(|| source.to_string());
        WalError::Io { path, source }
    }
}
