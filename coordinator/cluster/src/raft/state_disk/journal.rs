//! The journals: files to which the frames of all logs are appended, and an index of their runs in memory. Only the
//! newest one grows. The others wait until they are [sealed](super::sealing). Calls that access a file block.

pub(super) mod record;

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read as _},
    os::unix::fs::FileExt,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use bytes::Bytes;
use protocol::ids::{LogId, Sequence};
use store::page_cache;

use self::record::Record;

/// The number in the name of a journal, which the sealed file keeps.
pub(in crate::raft) type SegmentNumber = u32;

/// Where one run is stored.
#[derive(Debug, Clone, Copy)]
pub(super) struct Location {
    pub(super) segment: SegmentNumber,
    offset: u32,
    bytes: u32,
}

/// A run in the index.
pub(super) type Indexed = Record<Location>;

#[derive(Debug, Default)]
pub(super) struct Journals {
    index: Mutex<Index>,
    /// The journal that takes the next records, and its length. It stays locked during a write and its sync.
    tail: Mutex<Option<Tail>>,
}

#[derive(Debug, Default)]
struct Index {
    files: BTreeMap<SegmentNumber, Arc<File>>,
    /// The first sequence and the location of each run, by its log and last sequence. Runs do not overlap.
    runs: BTreeMap<(LogId, Sequence), (Sequence, Location)>,
}

#[derive(Debug)]
pub(super) struct Tail {
    pub(super) segment: SegmentNumber,
    file: Arc<File>,
    pub(super) bytes: u64,
}

impl Location {
    pub(super) fn end(&self) -> u64 {
        u64::from(self.offset) + u64::from(self.bytes)
    }
}

impl Tail {
    /// Returns whether somebody has truncated the file, as `cp` does when it writes an older copy over it.
    pub(super) fn is_shortened(&self) -> bool {
        self.file.metadata().is_ok_and(|file| file.len() < self.bytes)
    }
}

impl Journals {
    /// Reads a journal from the disk, and indexes the intact runs that `is_wanted` selects.
    pub(super) fn load(
        &self,
        segment: SegmentNumber,
        mut file: File,
        is_wanted: impl Fn(&Record<&[u8]>) -> bool,
    ) -> io::Result<()> {
        // After a kill the last records may be only in the page cache. This syncs them, and then reads the disk itself.
        page_cache::forget(&file)?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let mut index = self.index();
        for (offset, record) in record::scan(&bytes).filter(|(_, record)| is_wanted(record)) {
            index.insert(segment, offset as u64, &record);
        }
        index.files.insert(segment, Arc::new(file));
        Ok(())
    }

    /// Returns the journal whose file is `bytes` long as the one to append to.
    pub(super) fn resume(&self, segment: SegmentNumber, file: Arc<File>, bytes: u64) -> io::Result<Tail> {
        file.set_len(bytes)?;
        file.sync_all()?;
        self.index().files.insert(segment, file.clone());
        Ok(Tail { segment, file, bytes })
    }

    pub(super) fn tail(&self) -> MutexGuard<'_, Option<Tail>> {
        self.tail.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Appends records, and returns once they are on the disk. After an error, `tail` must not be used again.
    pub(super) fn append(&self, tail: &mut Tail, records: &[Record<Bytes>]) -> io::Result<()> {
        let mut bytes = Vec::with_capacity(records.iter().map(Record::bytes).sum());
        for record in records {
            record.write(&mut bytes);
        }
        let written = tail.file.write_all_at(&bytes, tail.bytes);
        // A retry stores the frames again in another journal, so this one must not keep a part of them.
        written.and_then(|()| tail.file.sync_data()).inspect_err(|_| {
            let _ = tail.file.set_len(tail.bytes).and_then(|()| tail.file.sync_all());
        })?;
        let mut index = self.index();
        for record in records {
            index.insert(tail.segment, tail.bytes, record);
            tail.bytes += record.bytes() as u64;
        }
        Ok(())
    }

    /// Returns the run that contains `sequence` with its file, which stays readable if it is sealed meanwhile.
    pub(super) fn holding(&self, log: LogId, sequence: Sequence) -> Option<(Indexed, Arc<File>)> {
        let index = self.index();
        let run = index
            .runs_from(log, sequence)
            .next()
            .filter(|run| run.first <= sequence)?;
        let file = index.files.get(&run.run.segment)?.clone();
        Some((run, file))
    }

    /// Returns the last sequence of `log` in the journals, if they have any of its frames.
    pub(super) fn last(&self, log: LogId) -> Option<Sequence> {
        Some(self.index().runs_from(log, Sequence(0)).next_back()?.last)
    }

    pub(super) fn runs_of(&self, log: LogId) -> Vec<Indexed> {
        self.index().runs_from(log, Sequence(0)).collect()
    }

    /// Returns the runs of one journal, ordered by log and sequence.
    pub(super) fn runs_in(&self, segment: SegmentNumber) -> Vec<Indexed> {
        let index = self.index();
        let all = index.runs.iter().map(indexed);
        all.filter(|run| run.run.segment == segment).collect()
    }

    pub(super) fn files(&self) -> BTreeMap<SegmentNumber, Arc<File>> {
        self.index().files.clone()
    }

    /// Removes runs from the index. Their bytes stay in the file until it is sealed.
    pub(super) fn retain(&self, is_kept: impl Fn(&Indexed) -> bool) {
        self.index()
            .runs
            .retain(|key, value| is_kept(&indexed((key, value))));
    }

    /// Forgets a journal whose runs are in the catalogue now.
    pub(super) fn remove(&self, segment: SegmentNumber) {
        self.retain(|run| run.run.segment != segment);
        self.index().files.remove(&segment);
    }

    fn index(&self) -> MutexGuard<'_, Index> {
        self.index.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Index {
    /// Adds a run unless it overlaps another. Only a failed write that could not be taken back leaves such runs.
    fn insert(&mut self, segment: SegmentNumber, offset: u64, record: &Record<impl AsRef<[u8]>>) {
        let next = self.runs_from(record.log, record.first).next();
        if next.is_none_or(|next| next.first > record.last) {
            let location = Location {
                segment,
                offset: offset as u32,
                bytes: record.bytes() as u32,
            };
            self.runs
                .insert((record.log, record.last), (record.first, location));
        }
    }

    fn runs_from(&self, log: LogId, from: Sequence) -> impl DoubleEndedIterator<Item = Indexed> {
        self.runs
            .range((log, from)..=(log, Sequence(u64::MAX)))
            .map(indexed)
    }
}

/// Reads a run from its journal, and verifies its checksum.
pub(super) fn read(file: &File, location: Location) -> io::Result<Bytes> {
    let mut bytes = vec![0; location.bytes as usize];
    file.read_exact_at(&mut bytes, location.offset.into())?;
    let bytes = Bytes::from(bytes);
    let record = record::read(&bytes).ok_or_else(|| io::Error::other("a record's checksum is wrong"))?;
    Ok(bytes.slice_ref(record.run))
}

fn indexed((&(log, last), &(first, run)): (&(LogId, Sequence), &(Sequence, Location))) -> Indexed {
    Record {
        log,
        first,
        last,
        run,
    }
}
