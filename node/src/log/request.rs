//! The log's request and reply types: records go in, and their position and durability come out. The handle creates a
//! request, the batcher and the committer process it, and the acknowledger replies.

use protocol::{
    frame::EncodedRecord,
    ids::{LogId, Sequence},
    limits::FRAME_BYTES_MAX,
};
use tokio::sync::{OwnedMutexGuard, oneshot};

/// The maximum bytes of records in one frame. The frame's own overhead is less than the 128 bytes that are subtracted.
pub(crate) const REQUEST_BYTES_MAX: usize = FRAME_BYTES_MAX - 128;

/// A message to the batcher.
pub(super) enum Request {
    Append(Append),
    /// Close the log after the earlier requests. Later requests are not committed.
    Close,
}

/// One caller's records, which are committed together in one frame.
pub(super) struct Append {
    pub(super) records: Vec<EncodedRecord>,
    bytes: usize,
    pub(super) placed: oneshot::Sender<Committed>,
    /// The attempt's lock. It is stored here only so that it is released after the records are applied.
    pub(super) turn: Option<Turn>,
    pub(super) pacing: Pacing,
}

/// Whether an append may wait to share its commit with others.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pacing {
    /// The append may wait up to `commit_interval_ms`. Used for sign-ins, starts, answers and submissions, which many
    /// candidates send independently.
    Paced,
    /// The append ends any pacing delay, because the caller may be working through a whole hall, one append after
    /// another.
    Immediate,
}

/// The position and durability of appended records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Committed {
    pub log: LogId,
    /// The sequence of the first record; the others follow it without a gap.
    pub first: Sequence,
    /// Whether a peer had stored the records when they were acknowledged.
    pub durability: Durability,
}

/// The disks on which acknowledged records are stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Durability {
    /// Only this node's disk is known to have them.
    Node,
    /// They are on this node's disk and on that of at least one other node.
    District,
}

/// The reason why an append failed. Nothing of the request was acknowledged, but after `Stopped` its records may still
/// have reached the disk.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AppendError {
    /// The queue is full.
    #[error(
        "this exam server has more answers to write than it can take just now; send it again in a moment"
    )]
    Busy,
    #[error("this exam server's disk is nearly full ({free_bytes} bytes are left); use another exam server")]
    DiskFull { free_bytes: u64 },
    /// The records do not fit into one frame, or there are none.
    #[error("the request has more records than one commit can hold; send fewer at once")]
    TooLarge,
    /// The committer has stopped or the log has forked, so the node is going down.
    #[error("this exam server is stopping; use another exam server or wait until it is back")]
    Stopped,
}

/// An attempt's lock, which serialises the decisions about it. It is held until the resulting records are committed and
/// applied, even if the request has been cancelled.
pub type Turn = OwnedMutexGuard<()>;

impl Append {
    /// Returns the most bytes that the records take in a frame.
    pub(super) fn bytes(&self) -> usize {
        self.bytes
    }
}

// === impl Request ===

impl Request {
    pub(super) fn append(
        records: Vec<EncodedRecord>,
        turn: Option<Turn>,
        pacing: Pacing,
        placed: oneshot::Sender<Committed>,
    ) -> Result<Self, AppendError> {
        let bytes: usize = records.iter().map(EncodedRecord::frame_bytes).sum();
        if bytes > REQUEST_BYTES_MAX || records.is_empty() {
            return Err(AppendError::TooLarge);
        }
        Ok(Self::Append(Append {
            records,
            bytes,
            placed,
            turn,
            pacing,
        }))
    }
}
