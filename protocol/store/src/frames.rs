//! One log of frames in one directory. `<dir>/sled` stores the frames, and `<dir>/head` records how far they go. A node
//! stores its own log and its copies of its peers' logs this way. One committer thread owns the log, and
//! [`FrameReader`]s read it concurrently.
//!
//! Each frame is one sled value, keyed by its first sequence (big-endian). The head file is written after each commit,
//! and fsynced every [`HEAD_SYNC_FRAMES`] frames and at each checkpoint. So the head is exact after the process is
//! killed, but may lag by that many frames after a power cut. Frames beyond the head are accepted if they chain
//! correctly. `docs/decisions/0007` gives the cost and the reasons, and `tests/bench/run` measures the cost.
//!
//! A log must never delete a frame, and never accept a frame that does not continue it.

mod audit;
#[cfg(test)]
pub(crate) mod chain;
#[cfg(test)]
mod damage_tests;
mod frame_store;
mod head;
mod packed;
mod packing;
#[cfg(test)]
mod process_tests;
mod quarantine;
mod reader;
mod salvage;
#[cfg(test)]
mod tests;
mod verify;

use std::{fs, io, path::Path, sync::Arc};

use bytes::Bytes;
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::{Continuity, Watermark},
};

pub use audit::{Audit, audit};
pub use frame_store::FrameStore;
pub use head::head_in;
pub use packed::is_complete;
pub use quarantine::quarantine;
pub use reader::FrameReader;
pub use salvage::Salvage;

use self::{
    head::HeadFile,
    reader::{Published, Source},
    verify::Verified,
};
use crate::{
    Doubt, OpenError, Settings, StoreError, directory,
    durable::{Batch, Durable},
};

/// The head file is fsynced automatically after this many frames.
pub const HEAD_SYNC_FRAMES: u32 = 64;

/// The batch size for copying a complete log's frames back into a database, when it is reopened for appending.
const AGAIN_BYTES: usize = 4 * 1024 * 1024;

const DATABASE: &str = "sled";
const HEAD: &str = "head";

/// A log that is open for appending.
#[derive(Debug)]
pub struct FrameLog {
    store: Durable,
    log: LogId,
    mark: Watermark,
    head: HeadFile,
    head_lag_frames: u32,
    published: Published,
}

#[derive(Debug)]
pub enum OpenOutcome {
    /// All frames, including any beyond the head file's watermark, were verified and visited.
    Opened {
        log: FrameLog,
        /// The end of the log.
        head: Watermark,
    },
    /// The directory cannot be trusted. The caller must discard the frames that it has visited.
    Doubt { reason: Doubt },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Progress {
    pub frames: u64,
    pub sequence: Sequence,
    /// The last sequence according to the head file. The log may extend a little beyond it.
    pub expected: Sequence,
}

impl FrameLog {
    /// Creates an empty log in a directory that does not exist yet or is empty.
    pub fn create(dir: &Path, log: LogId, settings: &Settings) -> Result<Self, OpenError> {
        let refuse = OpenError::io(dir);
        directory::create(dir).map_err(refuse)?;
        if dir.read_dir().map_err(refuse)?.next().is_some() {
            return Err(OpenError::Exists(dir.to_path_buf()));
        }
        let store = Durable::open(&dir.join(DATABASE), settings)?;
        // Create the head file last. A directory without it was never finished, and so never acknowledged anything.
        let head = HeadFile::create(&dir.join(HEAD), log, settings.sync).map_err(refuse)?;
        directory::sync(dir).map_err(refuse)?;
        directory::sync(&directory::parent(dir)).map_err(refuse)?;
        Ok(Self::new(Verified {
            store,
            head,
            mark: Watermark::default(),
        }))
    }

    /// Opens the log in `dir`, verifies the whole chain, and calls `visit` for every frame in order. If `expected` is
    /// given, the directory must contain that log. Blocks while it reads, and calls `progress` about every hundred
    /// frames, unless the log is a complete one in a plain file.
    ///
    /// Returns `Err` if the log is missing or in use, or on an I/O error. None of these is a reason for a quarantine.
    pub fn open(
        dir: &Path,
        expected: Option<LogId>,
        settings: &Settings,
        visit: &mut dyn FnMut(&Frame),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<OpenOutcome, OpenError> {
        if !dir.exists() {
            return Err(OpenError::Missing(dir.to_path_buf()));
        }
        if is_complete(dir) {
            return Self::open_again(dir, expected, settings, visit);
        }
        if let Err(error) = salvage::save_pre_open_copy(dir) {
            tracing::warn!(dir = %dir.display(), %error, "no copy is kept while the log is opened");
        }
        let verified = match verify::verify(dir, expected, settings, visit, progress) {
            Ok(verified) => verified,
            Err(OpenError::Doubt { doubt, .. }) => return Ok(OpenOutcome::Doubt { reason: doubt }),
            Err(error) => return Err(error),
        };
        let mut log = Self::new(verified);
        // Frames beyond the old head count as acknowledged from now on, so the head file must cover them.
        log.head
            .write(log.mark)
            .and_then(|()| log.head.sync())
            .map_err(OpenError::io(dir))?;
        salvage::remove_pre_open_copy(dir);
        let head = log.mark;
        Ok(OpenOutcome::Opened { log, head })
    }

    /// Reopens a complete log for appending, by copying its frames from the plain file back into a database.
    fn open_again(
        dir: &Path,
        expected: Option<LogId>,
        settings: &Settings,
        visit: &mut dyn FnMut(&Frame),
    ) -> Result<OpenOutcome, OpenError> {
        let refuse = OpenError::io(dir);
        let reader = match open_complete(dir, expected, visit)? {
            Ok(reader) => reader,
            Err(reason) => return Ok(OpenOutcome::Doubt { reason }),
        };
        packing::remove_database(dir).map_err(refuse)?;
        let store = Durable::open(&dir.join(DATABASE), settings)?;
        let failed = |error: StoreError| refuse(io::Error::other(error));
        let mut from = Sequence(1);
        loop {
            let frames = reader.read(from, AGAIN_BYTES).map_err(failed)?;
            let Some(last) = frames.last().map(Frame::last) else {
                break;
            };
            let mut batch = Batch::default();
            for frame in &frames {
                batch.put(&key(frame.first()), frame.bytes());
            }
            store.commit(batch).map_err(failed)?;
            from = last.next();
        }
        let opened = HeadFile::open(&dir.join(HEAD), settings.sync).map_err(refuse)?;
        let (head, _) = match opened {
            Ok(opened) => opened,
            Err(reason) => return Ok(OpenOutcome::Doubt { reason }),
        };
        // Removing the plain file makes the database authoritative.
        fs::remove_file(dir.join(packed::PACKED)).map_err(refuse)?;
        directory::sync(dir).map_err(refuse)?;
        let mark = reader.head();
        let log = Self::new(Verified { store, head, mark });
        Ok(OpenOutcome::Opened { log, head: mark })
    }

    /// Moves the frames of a finished log into a plain file, which costs no memory while nobody reads it. If that
    /// fails, as on a full disk, the log stays a database. Blocks on the disk.
    pub fn complete(mut self) -> FrameReader {
        let (dir, reader) = (directory::parent(self.store.dir()), self.reader());
        let synced = self.sync_head().map_err(io::Error::other);
        match synced.and_then(|()| packing::write(&dir, &reader)) {
            Ok(packed) => {
                let (log, published) = (self.log, Published::new(self.mark));
                drop((self, reader));
                if let Err(error) = packing::remove_database(&dir) {
                    tracing::warn!(dir = %dir.display(), %error, "a database that is not needed any more cannot be removed");
                }
                FrameReader {
                    source: Source::Packed(Arc::new(packed)),
                    log,
                    published,
                }
            }
            Err(error) => {
                tracing::warn!(dir = %dir.display(), %error, "a complete log stays a database");
                reader
            }
        }
    }

    fn new(verified: Verified) -> Self {
        let Verified { store, head, mark } = verified;
        Self {
            log: head.log(),
            published: Published::new(mark),
            store,
            mark,
            head,
            head_lag_frames: 0,
        }
    }

    /// Returns a reader of this log, which any thread may use.
    pub fn reader(&self) -> FrameReader {
        FrameReader {
            source: Source::Database(self.store.clone()),
            log: self.log,
            published: self.published.clone(),
        }
    }

    /// Returns the size of the log's database file.
    pub fn bytes_on_disk(&self) -> u64 {
        self.store.bytes_on_disk()
    }

    fn sync_head(&mut self) -> Result<(), StoreError> {
        self.head_lag_frames = 0;
        self.head.sync().map_err(|error| {
            self.store
                .fail(format!("the head file cannot be synced: {error}"))
        })
    }
}

impl FrameStore for FrameLog {
    fn id(&self) -> LogId {
        self.log
    }

    fn head(&self) -> Watermark {
        self.mark
    }

    fn append(&mut self, frame: &Frame) -> Result<(), StoreError> {
        follows(self.log, self.mark, frame)?;
        let mut batch = Batch::default();
        batch.put(&key(frame.first()), frame.bytes());
        self.store.commit(batch)?;
        // The next start would not find this frame, so it must not be acknowledged.
        if self.store.is_displaced() {
            return Err(self.store.fail("its files were renamed or replaced".to_owned()));
        }
        let after = Watermark::after(frame);
        self.head.write(after).map_err(|error| {
            self.store
                .fail(format!("the head file cannot be written: {error}"))
        })?;
        self.head_lag_frames += 1;
        if self.head_lag_frames >= HEAD_SYNC_FRAMES {
            self.sync_head()?;
        }
        self.mark = after;
        self.published.publish(after);
        Ok(())
    }

    fn checkpoint(&mut self) -> Result<(), StoreError> {
        self.sync_head()
    }
}

impl Drop for FrameLog {
    fn drop(&mut self) {
        // Best effort: an unsynced head only weakens the check at the next opening. `sync_head` has already logged any
        // failure.
        let _ = self.sync_head();
    }
}

/// Opens a complete log that is stored in plain files ([`is_complete`]). Verifies all of it, and calls `visit` for
/// every frame in order.
pub fn open_complete(
    dir: &Path,
    expected: Option<LogId>,
    visit: &mut dyn FnMut(&Frame),
) -> Result<Result<FrameReader, Doubt>, OpenError> {
    let verified = packed::verify(dir, expected, visit)?;
    Ok(verified.map(|found| FrameReader {
        source: Source::Packed(Arc::new(found.packed)),
        log: found.log,
        published: Published::new(found.head),
    }))
}

/// Checks that `frame` belongs to `log` and directly continues `head`.
pub(crate) fn follows(log: LogId, head: Watermark, frame: &Frame) -> Result<(), StoreError> {
    if frame.log() != log {
        return Err(StoreError::OtherLog {
            log,
            frame: frame.log(),
        });
    }
    match head.continuity(frame) {
        Continuity::Next => Ok(()),
        continuity => Err(StoreError::Discontinuous {
            first: frame.first(),
            head,
            continuity,
        }),
    }
}

fn key(first: Sequence) -> [u8; 8] {
    first.0.to_be_bytes()
}

/// Parses and verifies the frame in a database row. On failure, returns the row's sequence and a description.
fn frame_at(log: LogId, key: &[u8], value: Bytes) -> Result<Frame, (Sequence, String)> {
    let Ok(at) = key.try_into().map(|key| Sequence(u64::from_be_bytes(key))) else {
        return Err((Sequence(0), format!("a key has {} bytes", key.len())));
    };
    let frame = Frame::parse(value).map_err(|error| (at, error.to_string()))?;
    if frame.log() != log {
        return Err((at, format!("it is of log {}", frame.log())));
    }
    if frame.first() != at {
        return Err((at, format!("it begins at sequence {}", frame.first())));
    }
    Ok(frame)
}
