//! The committer: the one thread that owns the frame log. For each batch, in this order, it:
//! 1. builds one frame;
//! 2. broadcasts the frame to the peers' streams, so that they copy it in parallel;
//! 3. writes and fsyncs the frame;
//! 4. passes the frame to the hook, which applies it, and publishes the new head;
//! 5. releases the per-attempt locks (turns), and passes the callers to the acknowledger.
//!
//! A failed commit ends the thread with an error, which ends the process. It is never retried, because after a failed
//! fsync the disk's contents are unknown. Nothing here may wait for the network.

use std::io;

use daemon::LivenessProbe;
use protocol::{
    frame::{Frame, FrameBuilder, FrameError},
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use store::{StoreError, disk::Disk, frames::FrameStore};
use tokio::sync::{broadcast, mpsc, watch};

use super::{
    OnFrame,
    acknowledger::Written,
    batcher::{Batch, Batches},
    incarnation::SharedMark,
    request::Append,
};

/// The reason why the committer stopped before it was asked to.
#[derive(Debug, thiserror::Error)]
pub enum CommitterError {
    #[error(
        "the answer log could not be written ({0}); this process ends, and the next start checks what is on disk"
    )]
    Store(#[from] StoreError),
    /// The [`SharedMark`] file could not be created or removed.
    #[error("the answer log's directory could not be written ({0}); this process ends")]
    Mark(#[from] io::Error),
    #[error("a frame could not be made ({0}); this is a mistake in the program")]
    Frame(#[from] FrameError),
}

/// The owner of the log's store, which runs on its own thread.
pub(super) struct Committer {
    pub(super) id: LogId,
    pub(super) store: Box<dyn FrameStore>,
    pub(super) batches: Batches,
    pub(super) peers: broadcast::Sender<Frame>,
    pub(super) head: watch::Sender<Watermark>,
    pub(super) on_commit: OnFrame,
    pub(super) written: mpsc::Sender<Written>,
    pub(super) mark: SharedMark,
    pub(super) disk: Disk,
    pub(super) pulse: LivenessProbe,
}

// === impl Committer ===

impl Committer {
    /// Commits batches until the batcher stops, and then closes the log.
    pub(super) fn run(mut self) -> Result<(), CommitterError> {
        while let Some(batch) = self.batches.next() {
            let written = self.pulse.clone().during(|| self.commit(batch))?;
            if self.written.blocking_send(written).is_err() {
                // The acknowledger is gone, so the runtime is shutting down.
                break;
            }
        }
        self.close()
    }

    fn commit(&mut self, batch: Batch) -> Result<Written, CommitterError> {
        let (frame, waiting) = self.frame_of(batch)?;
        // Delete the ballast file if necessary, so that accepted appends are written even if another program has filled
        // the disk.
        self.disk.make_room();
        if self.peers.receiver_count() > 0 {
            self.mark.set()?;
            // Having no receiver is not an error, because a peer's stream can read the frame from the log later.
            let _ = self.peers.send(frame.clone());
        }
        self.store.append(&frame)?;
        (self.on_commit)(&frame);
        self.head.send_replace(Watermark::after(&frame));
        let released = waiting.into_iter().map(|(append, first)| {
            // The records are durable here and applied, so the attempt's next request may proceed. It need not wait for
            // a peer's copy.
            drop(append.turn);
            (append.placed, first)
        });
        Ok(Written {
            waiting: released.collect(),
            last: frame.last(),
            since: tokio::time::Instant::now(),
        })
    }

    /// Builds the next frame from `batch`, and returns it with each append and the sequence of its first record.
    fn frame_of(&self, batch: Batch) -> Result<(Frame, Vec<(Append, Sequence)>), FrameError> {
        let head = *self.head.borrow();
        let mut frame = FrameBuilder::new(self.id, head.sequence.next(), head.hash);
        let mut waiting = Vec::with_capacity(batch.appends.len());
        for append in batch.appends {
            let mut first = None;
            for record in &append.records {
                let sequence = frame.push(record);
                first.get_or_insert(sequence);
            }
            if let Some(first) = first {
                waiting.push((append, first));
            }
        }
        Ok((frame.finish_salted(rand::random())?, waiting))
    }

    /// Closes the log cleanly. Every frame that a peer may have is now on this disk too, so the [`SharedMark`] file,
    /// which warns that a peer may be ahead, is removed.
    fn close(mut self) -> Result<(), CommitterError> {
        self.store.checkpoint()?;
        self.mark.clear()?;
        tracing::info!(log = %self.id, head = %self.head.borrow().sequence, "the answer log is closed");
        Ok(())
    }
}

#[cfg(test)]
mod tests;
