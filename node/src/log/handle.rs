//! The handle through which all code except the committer uses the log.
//!
//! An append returns only after its records are synced to this node's disk. While a peer is live, it also waits until
//! one peer has stored them or `peer_wait_ms` has passed. It never waits for the centre.

use std::sync::Arc;

use daemon::LivenessProbe;
use protocol::{
    frame::{EncodedRecord, Frame},
    ids::{LogId, Sequence},
    watermark::Watermark,
};
use store::{disk::Disk, frames::FrameReader};
use tokio::sync::{broadcast, mpsc, oneshot, watch};

use super::{
    fork::ForkMark,
    request::{AppendError, Committed, Durability, Pacing, Request, Turn},
};

/// The channels through which replication reports its progress to the log.
#[derive(Debug)]
pub struct PeerProgress {
    /// The highest sequence of this node's log that any peer has stored durably.
    pub copied: watch::Sender<Sequence>,
    /// How many peers are connected and confirming copies.
    pub live_peers: watch::Sender<usize>,
}

/// The handle to this node's own log. Clones share the same log.
#[derive(Clone)]
pub struct Log {
    pub(super) shared: Arc<Shared>,
}

pub(super) struct Shared {
    pub(super) id: LogId,
    /// `id` as text, cached because every acknowledgement contains it.
    pub(super) name: String,
    pub(super) fork: ForkMark,
    pub(super) requests: mpsc::Sender<Request>,
    pub(super) reader: FrameReader,
    pub(super) head: watch::Receiver<Watermark>,
    pub(super) frames: broadcast::Sender<Frame>,
    pub(super) copied: watch::Receiver<Sequence>,
    pub(super) live_peers: watch::Receiver<usize>,
    pub(super) disk: Disk,
    pub(super) pulse: LivenessProbe,
}

// === impl Log ===

impl Log {
    /// Appends `records` atomically in one frame, without pacing, and waits until they are durable.
    pub async fn append(&self, records: Vec<EncodedRecord>) -> Result<Committed, AppendError> {
        self.append_with(records, None, Pacing::Immediate).await
    }

    /// Like [`Self::append`], with a choice of `pacing`. `turn` is the attempt's lock. It is held until the records are
    /// committed and applied, even if the caller is cancelled.
    pub async fn append_with(
        &self,
        records: Vec<EncodedRecord>,
        turn: Option<Turn>,
        pacing: Pacing,
    ) -> Result<Committed, AppendError> {
        if let Some(free_bytes) = self.shared.disk.too_full() {
            return Err(AppendError::DiskFull { free_bytes });
        }
        if self.shared.fork.is_forked() {
            return Err(AppendError::Stopped);
        }
        let (placed, place) = oneshot::channel();
        let request = Request::append(records, turn, pacing, placed)?;
        self.shared
            .requests
            .try_send(request)
            .map_err(|error| match error {
                mpsc::error::TrySendError::Full(_) => AppendError::Busy,
                mpsc::error::TrySendError::Closed(_) => AppendError::Stopped,
            })?;
        let committed = place.await.map_err(|_| AppendError::Stopped)?;
        if self.shared.fork.is_forked() {
            // The records are on disk and will be salvaged, but a log that has forked must acknowledge nothing more.
            return Err(AppendError::Stopped);
        }
        Ok(committed)
    }

    /// Returns whether an append could succeed now: the disk has room and answers, and the committer runs.
    pub fn can_append(&self) -> bool {
        let shared = &self.shared;
        shared.disk.too_full().is_none()
            && !shared.fork.is_forked()
            && !shared.requests.is_closed()
            && !shared.pulse.hangs()
    }

    /// Returns the current durability of the committed record at `sequence` of this log.
    pub fn durability_now(&self, sequence: Sequence) -> Durability {
        if *self.shared.copied.borrow() >= sequence {
            Durability::District
        } else {
            Durability::Node
        }
    }

    pub fn id(&self) -> LogId {
        self.shared.id
    }

    pub fn name(&self) -> &str {
        &self.shared.name
    }

    pub fn reader(&self) -> FrameReader {
        self.shared.reader.clone()
    }

    /// Returns the flag that ends this incarnation of the log if it turns out to have forked.
    pub fn fork(&self) -> ForkMark {
        self.shared.fork.clone()
    }

    /// Returns a receiver for the watermark up to which the log is synced to this disk and applied.
    pub fn head(&self) -> watch::Receiver<Watermark> {
        self.shared.head.clone()
    }

    pub fn queue_length(&self) -> usize {
        self.shared.requests.max_capacity() - self.shared.requests.capacity()
    }

    /// Returns a receiver for the number of peers that are connected and confirming copies.
    pub fn live_peers(&self) -> watch::Receiver<usize> {
        self.shared.live_peers.clone()
    }

    /// Returns a probe that detects when the committer is stuck in a write.
    pub fn pulse(&self) -> LivenessProbe {
        self.shared.pulse.clone()
    }

    /// Returns the monitor of free space on the log's disk.
    pub fn disk(&self) -> &Disk {
        &self.shared.disk
    }
}

impl std::fmt::Debug for Log {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Log({})", self.shared.id)
    }
}
