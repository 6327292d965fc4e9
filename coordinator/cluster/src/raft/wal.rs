//! The write-ahead log that stores Raft's votes and entries in append-only segment files. Data is on the disk when a
//! write returns. `log_store` calls it on blocking threads. It must never acknowledge bytes that were not synced, and
//! never write again after a failure.
//!
//! Records other than entries are called *marks*. Each segment, `<number>.wal`, begins with a mark that repeats the
//! current metadata, so a purge can delete whole files from the front. Purges and truncations are recorded as marks
//! too.

mod deleted;
mod read;
mod record;
#[cfg(test)]
mod tests;
mod write;

use std::{
    collections::BTreeMap,
    fs::{self, File, OpenOptions},
    io::{self, Read as _},
    path::{Path, PathBuf},
    sync::Arc,
};

use protocol::codec::CodecError;
use store::{held_file, page_cache};

use self::record::{HEADER_BYTES, Mark, Metadata, Payload, Read};
use super::types::EntryId;
use crate::listing::names_in;

/// The maximum size of the entries in one limited read. At least one entry is always returned.
pub(super) const READ_BYTES_MAX: usize = 512 * 1024;

/// An entry counts as at least this many bytes against a bound. Each entry's location takes about 100 bytes of memory,
/// so a gigabyte of small entries would otherwise take a gigabyte of memory too.
pub(super) const ENTRY_COST_MIN: u64 = 4096;

#[derive(Debug, thiserror::Error)]
pub enum WalError {
    #[error("{path}: {source}; check the disk, that it has room and that this user may write there")]
    Io {
        path: PathBuf,
        #[source]
        source: io::Error,
    },
    /// Bytes that had been synced have changed.
    #[error("the Raft log {path} is damaged at byte {at}")]
    Damaged { path: PathBuf, at: u64 },
    #[error("the Raft log in {dir} has a gap before entry {index}")]
    Gap { dir: PathBuf, index: u64 },
    /// Entries were purged that the state has not applied.
    #[error("the state is an older copy, which ends before the Raft log in {0} begins")]
    Ahead(PathBuf),
    #[error(transparent)]
    Codec(#[from] CodecError),
    /// An earlier write failed, or this one could not be started.
    #[error("the Raft log has failed before ({0}) and takes nothing more; start the coordinator again")]
    Failed(String),
}

impl WalError {
    /// Returns whether the stored log is at fault, rather than the machine.
    pub(super) fn is_caused_by_data(&self) -> bool {
        match self {
            Self::Damaged { .. } | Self::Gap { .. } | Self::Ahead(_) => true,
            Self::Io { .. } | Self::Codec(_) | Self::Failed(_) => false,
        }
    }
}

#[derive(Debug, Clone)]
struct Segment {
    file: Arc<File>,
    path: PathBuf,
    bytes: u64,
    /// The highest index ever written to this segment, or 0 if it has no entry.
    greatest: u64,
}

/// An entry's segment, its record's offset there, and its payload's length.
#[derive(Debug, Clone)]
struct EntryLocation {
    id: EntryId,
    segment: u64,
    at: u64,
    bytes: usize,
}

#[derive(Debug)]
pub(super) struct Wal {
    dir: PathBuf,
    segment_bytes: u64,
    segments: BTreeMap<u64, Segment>,
    places: BTreeMap<u64, EntryLocation>,
    metadata: Metadata,
    /// The length of the last segment that is known to be synced.
    synced: u64,
    failed: Option<String>,
}

// === impl Wal: opening ===

impl Wal {
    /// Opens or creates the log in `dir` for writing.
    pub(super) fn open(dir: &Path, segment_bytes: u64) -> Result<Self, WalError> {
        let wal = Self::read(dir, segment_bytes)?;
        wal.check_gaps()?;
        wal.begin()
    }

    /// Reads the log in `dir`, and changes no file. A torn tail, which was never acknowledged, is skipped. Any other
    /// record that fails verification is [`WalError::Damaged`]. Call [`Self::begin`] before any write.
    pub(super) fn read(dir: &Path, segment_bytes: u64) -> Result<Self, WalError> {
        let mut wal = Self {
            dir: dir.to_owned(),
            segment_bytes,
            segments: BTreeMap::new(),
            places: BTreeMap::new(),
            metadata: Metadata::default(),
            synced: 0,
            failed: None,
        };
        let numbers = numbers(dir).map_err(io_error(dir))?;
        for number in &numbers {
            wal.replay(*number, Some(number) == numbers.last())?;
        }
        wal.drop_purged();
        Ok(wal)
    }

    /// Fails unless the entries continue, without a gap, a state that has `applied` as its last.
    pub(super) fn check_continues(&self, applied: Option<EntryId>) -> Result<(), WalError> {
        if self.purged() > applied {
            return Err(WalError::Ahead(self.dir.clone()));
        }
        self.check_gaps()
    }

    /// Makes the log ready for writing: creates it if there is none, and sets a torn tail aside.
    pub(super) fn begin(mut self) -> Result<Self, WalError> {
        let Some(last) = self.segments.values().next_back() else {
            fs::create_dir_all(&self.dir).map_err(io_error(&self.dir))?;
            self.begin_segment(1)?;
            return Ok(self);
        };
        held_file::cut(&last.file, &last.path, last.bytes).map_err(io_error(&last.path))?;
        if last.bytes == 0 {
            let start = record::mark(&Mark::Start(self.metadata.clone()))?;
            self.write(&[(start, None)])?;
        }
        Ok(self)
    }

    /// Returns whether no vote and no entry was ever stored.
    pub(super) fn is_empty(&self) -> bool {
        self.metadata.vote.is_none() && self.last().is_none()
    }

    fn replay(&mut self, number: u64, last: bool) -> Result<(), WalError> {
        let path = self.path(number);
        let io = io_error(&path);
        let mut file = OpenOptions::new()
            .read(true)
            .append(true)
            .open(&path)
            .map_err(io)?;
        page_cache::forget(&file).map_err(io)?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes).map_err(io)?;
        let segment = Segment {
            file: Arc::new(file),
            path: path.clone(),
            bytes: 0,
            greatest: 0,
        };
        self.segments.insert(number, segment);
        let mut at = 0;
        let torn = loop {
            match record::read(&bytes, at) {
                Read::End => break false,
                Read::Bad => break true,
                Read::Record(payload) => {
                    let damaged = || WalError::Damaged {
                        path: path.clone(),
                        at: at as u64,
                    };
                    let value = record::decode(payload).ok_or_else(damaged)?;
                    self.replay_record(number, at as u64, payload.len(), value);
                    at += HEADER_BYTES + payload.len();
                }
            }
        };
        if torn && (!last || record::is_damage(&bytes, at)) {
            return Err(WalError::Damaged {
                path: path.clone(),
                at: at as u64,
            });
        }
        if let Some(segment) = self.segments.get_mut(&number) {
            segment.bytes = at as u64;
            // The records just read may be only in the page cache, so sync them before relying on them.
            segment.file.sync_all().map_err(io)?;
        }
        self.synced = at as u64;
        Ok(())
    }

    fn replay_record(&mut self, segment: u64, at: u64, payload_bytes: usize, payload: Payload) {
        match payload {
            Payload::Mark(Mark::Start(metadata)) => self.metadata = metadata,
            Payload::Mark(Mark::Vote(vote)) => self.metadata.vote = Some(vote),
            Payload::Mark(Mark::Committed(committed)) => self.metadata.committed = committed,
            Payload::Mark(Mark::Truncate(from)) => drop(self.places.split_off(&from.index)),
            Payload::Mark(Mark::Purge(upto)) => {
                self.metadata.purged = self.metadata.purged.max(Some(upto));
                self.drop_purged();
            }
            Payload::Entry(entry) => self.place(entry.log_id, segment, at, payload_bytes),
        }
    }

    fn place(&mut self, id: EntryId, segment: u64, at: u64, bytes: usize) {
        self.places.insert(
            id.index,
            EntryLocation {
                id,
                segment,
                at,
                bytes,
            },
        );
        if let Some(segment) = self.segments.get_mut(&segment) {
            segment.greatest = segment.greatest.max(id.index);
        }
    }

    fn drop_purged(&mut self) {
        if let Some(purged) = self.metadata.purged {
            self.places = self.places.split_off(&(purged.index + 1));
        }
    }

    fn check_gaps(&self) -> Result<(), WalError> {
        let mut expected = self.metadata.purged.map(|purged| purged.index + 1);
        for index in self.places.keys().copied() {
            if expected.is_some_and(|expected| expected != index) {
                return Err(WalError::Gap {
                    dir: self.dir.clone(),
                    index,
                });
            }
            expected = Some(index + 1);
        }
        Ok(())
    }

    fn path(&self, number: u64) -> PathBuf {
        self.dir.join(format!("{number:016x}.wal"))
    }
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> WalError + Copy {
    move |source| WalError::Io {
        path: path.to_owned(),
        source,
    }
}

fn numbers(dir: &Path) -> io::Result<Vec<u64>> {
    let number = |name: &String| u64::from_str_radix(name.strip_suffix(".wal")?, 16).ok();
    let mut numbers: Vec<_> = names_in(dir)?.iter().filter_map(number).collect();
    numbers.sort_unstable();
    Ok(numbers)
}
