//! The interface that a committer needs from a log, so that it can run on the disk or on a test double that simulates
//! crashes.

use protocol::{frame::Frame, ids::LogId, watermark::Watermark};

use crate::StoreError;

/// A log to which frames are appended. It has a single owner, on a single thread.
pub trait FrameStore: Send {
    fn id(&self) -> LogId;

    /// Returns the end of the durable part of the log.
    fn head(&self) -> Watermark;

    /// Appends the next frame, and returns once it is on disk. After [`StoreError::Failed`] the log accepts nothing
    /// more. After any other error, nothing was written.
    fn append(&mut self, frame: &Frame) -> Result<(), StoreError>;

    /// Fsyncs the head file, which is outside the database. Call it at each checkpoint, when the log becomes idle, and
    /// before stopping.
    fn checkpoint(&mut self) -> Result<(), StoreError>;
}
