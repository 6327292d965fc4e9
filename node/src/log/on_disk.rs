//! Every log on this disk: the node's current log, its earlier incarnations, and the copies of other logs. Used by
//! replication, the shipper and the status report. Retention removes logs only through this module, and
//! [`crate::storage::retention`] decides when.

mod copies;
mod peer_watermarks;
mod removed;

use std::sync::{Arc, PoisonError, RwLock};

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use store::frames::FrameReader;
use tokio::sync::{broadcast, watch};

pub use self::{
    copies::{COPIES_MAX, Copies, CopyError},
    peer_watermarks::{HighWatermark, PeerWatermarks},
    removed::{Removed, RemovedError, Tombstone},
};
pub(crate) use removed::REMOVING;

use super::handle::Log;

/// The readers' view of the log that this node is writing.
#[derive(Clone)]
pub struct OwnLog {
    pub reader: FrameReader,
    /// The watermark up to which the log is synced to this disk.
    pub head: watch::Receiver<Watermark>,
    /// Broadcasts each new frame **before** it is synced to this disk, so use it only for replication to peers. A
    /// receiver that lags gets an error, and reads the missed frames from the log.
    pub frames: broadcast::Sender<Frame>,
}

impl From<&Log> for OwnLog {
    fn from(log: &Log) -> Self {
        Self {
            reader: log.reader(),
            head: log.head(),
            frames: log.shared.frames.clone(),
        }
    }
}

#[derive(Clone)]
pub struct LogsOnDisk {
    /// The log that is being written.
    pub own: OwnLog,
    /// Earlier incarnations of this node's log, which are no longer written.
    pub earlier: EarlierLogs,
    /// Copies of logs that were received from other machines.
    pub copies: Copies,
}

/// The earlier incarnations of this node's log. They are never appended to, but are still shipped and replicated to
/// their ends. Clones share their state.
#[derive(Debug, Clone, Default)]
pub struct EarlierLogs {
    readers: Arc<RwLock<Vec<FrameReader>>>,
}

impl EarlierLogs {
    pub fn readers(&self) -> Vec<FrameReader> {
        self.readers
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Returns the incarnations whose files somebody has displaced. It checks under the list's lock, so that a log that
    /// retention is removing is not reported: retention takes it off the list first.
    pub(super) fn displaced(&self) -> Vec<FrameReader> {
        let readers = self.readers.read().unwrap_or_else(PoisonError::into_inner);
        readers.iter().filter(|log| log.is_displaced()).cloned().collect()
    }

    fn remove(&self, log: &LogId) {
        self.readers
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .retain(|reader| reader.id() != *log);
    }
}

impl From<Vec<FrameReader>> for EarlierLogs {
    fn from(readers: Vec<FrameReader>) -> Self {
        Self {
            readers: Arc::new(RwLock::new(readers)),
        }
    }
}

impl LogsOnDisk {
    /// Returns every log on this disk with its head, the current log first.
    pub fn logs(&self) -> Vec<(LogId, Watermark)> {
        let own = std::iter::once((self.own.reader.id(), self.own.reader.head()));
        let mut logs: Vec<_> = own.collect();
        let earlier = self.earlier.readers();
        logs.extend(earlier.iter().map(|reader| (reader.id(), reader.head())));
        logs.extend(self.copies.logs());
        logs.sort_by_key(|(log, mark)| {
            (
                *log != self.own.reader.id(),
                *log,
                std::cmp::Reverse(mark.sequence),
            )
        });
        logs.dedup_by_key(|(log, _)| *log);
        logs
    }

    /// Returns a reader for every log except the current one. If a log is stored twice, the longer copy is used.
    pub fn others(&self) -> Vec<FrameReader> {
        let mut readers = self.earlier.readers();
        readers.extend(self.copies.readers());
        readers.sort_by_key(|reader| (reader.id(), std::cmp::Reverse(reader.head().sequence)));
        readers.dedup_by_key(|reader| reader.id());
        readers
    }

    pub fn reader(&self, log: &LogId) -> Option<FrameReader> {
        if *log == self.own.reader.id() {
            return Some(self.own.reader.clone());
        }
        self.others().into_iter().find(|reader| reader.id() == *log)
    }

    /// Removes a whole log that is no longer written. Returns `false` and changes nothing if its copy extends beyond
    /// `tombstone.head`. Blocks on the disk.
    ///
    /// The tombstone is written first, under the copy's lock, so that no later frame is confirmed. Then the handles are
    /// dropped, and last the files are deleted.
    pub(crate) fn remove(&self, tombstone: Tombstone) -> Result<bool, RemovedError> {
        let removed = self.copies.removed();
        let note = || removed.note(tombstone);
        if !self.copies.end(&tombstone.log, tombstone.head, note)? {
            return Ok(false);
        }
        self.earlier.remove(&tombstone.log);
        self.copies.peer_watermarks().forget(&tombstone.log);
        removed.sweep(&tombstone.log)?;
        Ok(true)
    }

    /// Returns whether an earlier incarnation or a copy contains exactly this frame. Blocks on the disk.
    pub fn holds(&self, frame: &Frame) -> bool {
        let earlier = self.earlier.readers().into_iter();
        let readers = earlier.chain(self.copies.reader(&frame.log()));
        readers
            .filter(|reader| reader.id() == frame.log())
            .filter_map(|reader| reader.read(frame.first(), 1).ok())
            .any(|frames| frames.first() == Some(frame))
    }

    /// Returns the last sequence of `log` on this disk. For a log that retention has removed, it is the tombstone's, so
    /// that the log is not fetched again.
    pub fn held(&self, log: &LogId) -> Sequence {
        self.mark(log).sequence
    }

    /// Like [`Self::held`], but returns the watermark with its hash.
    pub fn mark(&self, log: &LogId) -> Watermark {
        match self.reader(log) {
            Some(reader) => reader.head(),
            None => self.copies.watermark(log),
        }
    }
}
