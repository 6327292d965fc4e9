//! Reads a log from any thread while its owner appends to it. Used for shipping, for peers and for audits.

use std::{
    io,
    sync::{Arc, PoisonError, RwLock},
};

use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
};

use super::{HEAD, frame_at, head::HeadFile, key, packed::Packed};
use crate::{StoreError, SyncMode, directory, durable::Durable};

/// The end of the log that readers may see. It advances only once a frame is durable.
#[derive(Debug, Clone)]
pub(super) struct Published(Arc<RwLock<Watermark>>);

impl Published {
    pub(super) fn new(head: Watermark) -> Self {
        Self(Arc::new(RwLock::new(head)))
    }

    pub(super) fn publish(&self, head: Watermark) {
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = head;
    }

    fn get(&self) -> Watermark {
        *self.0.read().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Debug, Clone)]
pub(super) enum Source {
    /// A database, to which more frames may be appended.
    Database(Durable),
    /// The plain file of a complete log.
    Packed(Arc<Packed>),
}

/// Reads a log up to its durable head. It is cheap to clone, and the log's database, if it has one, stays open while
/// any clone lives.
#[derive(Debug, Clone)]
pub struct FrameReader {
    pub(super) source: Source,
    pub(super) log: LogId,
    pub(super) published: Published,
}

impl FrameReader {
    pub fn id(&self) -> LogId {
        self.log
    }

    /// Returns the end of the durable part of the log.
    pub fn head(&self) -> Watermark {
        self.published.get()
    }

    /// Reads and verifies frames, starting with the frame that contains the sequence `from`. Their total size is at
    /// most `bytes_max`, except that one frame is always allowed. Returns no frames if the log ends before `from`.
    /// Blocks on the disk.
    pub fn read(&self, from: Sequence, bytes_max: usize) -> Result<Vec<Frame>, StoreError> {
        let (from, head) = (Sequence(from.0.max(1)), self.head());
        if from > head.sequence {
            return Ok(Vec::new());
        }
        match &self.source {
            Source::Database(store) => self.read_rows(store, from, head, bytes_max),
            Source::Packed(packed) => packed.read(from, bytes_max),
        }
    }

    fn read_rows(
        &self,
        store: &Durable,
        from: Sequence,
        head: Watermark,
        bytes_max: usize,
    ) -> Result<Vec<Frame>, StoreError> {
        // These frames were verified when the log was opened or written. If one is wrong now, the disk is failing, so
        // poison the store.
        let damaged = |at: Sequence, why: &str| {
            store.fail(format!("the frame at sequence {at} cannot be read back: {why}"))
        };
        // The frame that contains `from` may begin at an earlier sequence.
        let Some(start) = store.range_to(&key(from)).next_back().transpose()? else {
            return Err(damaged(from, "it is missing"));
        };
        let mut frames = Vec::new();
        let mut bytes = 0;
        let mut next = from;
        for row in store.range_from(&start.0) {
            let (key, value) = row?;
            let frame = frame_at(self.log, &key, value).map_err(|(at, why)| damaged(at, &why))?;
            if !frames.is_empty() && (frame.last() > head.sequence || bytes + frame.bytes().len() > bytes_max)
            {
                break;
            }
            let follows = if frames.is_empty() {
                frame.last() >= from
            } else {
                frame.first() == next
            };
            if !follows {
                return Err(damaged(next, "it is missing"));
            }
            next = frame.last().next();
            bytes += frame.bytes().len();
            frames.push(frame);
        }
        Ok(frames)
    }

    /// Returns whether the log's files were deleted, renamed or replaced while it was open.
    pub fn is_displaced(&self) -> bool {
        match &self.source {
            Source::Database(store) => store.is_displaced(),
            Source::Packed(packed) => packed.is_displaced(),
        }
    }

    /// Recreates the files of a displaced log. The open log accepts no more frames afterwards, so open it again.
    pub fn put_back(&self) -> io::Result<()> {
        let dir = match &self.source {
            Source::Database(store) => {
                store.put_back()?;
                directory::parent(store.dir())
            }
            Source::Packed(packed) => {
                packed.put_back()?;
                packed.dir()
            }
        };
        let path = dir.join(HEAD);
        if !path.exists() {
            let mut head = HeadFile::create(&path, self.log, SyncMode::Durable)?;
            head.write(self.head())?;
            head.sync()?;
        }
        directory::sync(&dir)
    }
}
