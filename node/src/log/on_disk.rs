//! Every log that lies on this disk: the own one, its earlier incarnations, the copies of others. Asked by the streams to peers,
//! by the shipper and by the status page. The only place where a log leaves the disk; [`crate::storage::retention`] says when.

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

/// The log that this node writes, for whoever reads it.
#[derive(Clone)]
pub struct OwnLog {
    /// Reads committed frames.
    pub reader: FrameReader,
    /// How far it is on this disk.
    pub head: watch::Receiver<Watermark>,
    /// Tells its frames as they are made, **before** they are on this disk; for peers only. Whoever lags is told so and reads
    /// what was missed.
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

/// Every log that lies on this disk.
#[derive(Clone)]
pub struct LogsOnDisk {
    /// The log that is being written.
    pub own: OwnLog,
    /// Earlier incarnations of the own log.
    pub earlier: EarlierLogs,
    /// Copies of other logs.
    pub copies: Copies,
}

/// Earlier incarnations of the own log: each is complete, never appended to, delivered and copied to its end. Clones are the same.
#[derive(Debug, Clone, Default)]
pub struct EarlierLogs {
    readers: Arc<RwLock<Vec<FrameReader>>>,
}

impl EarlierLogs {
    /// Reads each of them.
    pub fn readers(&self) -> Vec<FrameReader> {
        self.readers
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Those whose files somebody deleted. Checked under the lock, because retention deletes files after it took a log off the list.
    pub(super) fn deleted(&self) -> Vec<FrameReader> {
        let readers = self.readers.read().unwrap_or_else(PoisonError::into_inner);
        readers.iter().filter(|log| log.is_deleted()).cloned().collect()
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
    /// Every log here and how far, the own one first.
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

    /// Readers of every log but the own one, the longer where there are two of one log.
    pub fn others(&self) -> Vec<FrameReader> {
        let mut readers = self.earlier.readers();
        readers.extend(self.copies.readers());
        readers.sort_by_key(|reader| (reader.id(), std::cmp::Reverse(reader.head().sequence)));
        readers.dedup_by_key(|reader| reader.id());
        readers
    }

    /// Reads one of them.
    pub fn reader(&self, log: &LogId) -> Option<FrameReader> {
        if *log == self.own.reader.id() {
            return Some(self.own.reader.clone());
        }
        self.others().into_iter().find(|reader| reader.id() == *log)
    }

    /// Removes a log that is not written any more, whole; `false`, and nothing is changed, when it goes further than its
    /// tombstone says. First the tombstone, under the copy's lock so that nothing is confirmed after it; then every handle;
    /// then the files. Blocks on the disk.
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

    /// Whether exactly this frame lies here. Blocks on the disk.
    pub fn holds(&self, frame: &Frame) -> bool {
        let earlier = self.earlier.readers().into_iter();
        let readers = earlier.chain(self.copies.reader(&frame.log()));
        readers
            .filter(|reader| reader.id() == frame.log())
            .filter_map(|reader| reader.read(frame.first(), 1).ok())
            .any(|frames| frames.first() == Some(frame))
    }

    /// How far a log lies here, or lay here until retention removed it: it is not to be fetched again.
    pub fn held(&self, log: &LogId) -> Sequence {
        self.mark(log).sequence
    }

    /// The same with the hash.
    pub fn mark(&self, log: &LogId) -> Watermark {
        match self.reader(log) {
            Some(reader) => reader.head(),
            None => self.copies.watermark(log),
        }
    }
}
