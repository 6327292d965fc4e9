//! What callers ask of the log, and what they are told: records in, their place and how safe they are out. The handle makes
//! requests, gatherer and committer carry them, the acknowledger answers them.

use protocol::{
    frame::EncodedRecord,
    ids::{LogId, Sequence},
    limits::FRAME_BYTES_MAX,
};
use tokio::sync::{OwnedMutexGuard, oneshot};

/// What a frame can hold of records at most; what stands around them is under this many bytes.
pub(crate) const REQUEST_BYTES_MAX: usize = FRAME_BYTES_MAX - 128;

/// What the committer is asked.
pub(super) enum Request {
    /// Put these records into the log.
    Append(Append),
    /// Stop: nothing that comes after is taken.
    Close,
}

/// Records of one caller; they stay together in one frame.
pub(super) struct Append {
    pub(super) records: Vec<EncodedRecord>,
    bytes: usize,
    pub(super) placed: oneshot::Sender<Committed>,
    /// Dropped only once the records are applied: that is its whole purpose.
    pub(super) turn: Option<Turn>,
    pub(super) pacing: Pacing,
}

/// Whether an append may wait to share its commit with others.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pacing {
    /// Up to `commit_interval_ms`: for what candidates do, one request each.
    Paced,
    /// Not at all: the caller may have a whole hall to go through, one append after another.
    Immediate,
}

/// Where records were put and how safe they are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Committed {
    /// The log that holds the records.
    pub log: LogId,
    /// The sequence of the first record; the others follow it without a gap.
    pub first: Sequence,
    /// On how many disks.
    pub durability: Durability,
}

/// On whose disks acknowledged records are.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Durability {
    /// On this node's alone.
    Node,
    /// On this node's and at least one peer's.
    District,
}

/// Why records were not appended. Nothing of such a request was acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AppendError {
    /// The queue is full.
    #[error(
        "this exam server has more answers to write than it can take just now; send it again in a moment"
    )]
    Busy,
    /// The disk is nearly full.
    #[error("this exam server's disk is nearly full ({free_bytes} bytes are left); use another exam server")]
    DiskFull {
        /// What is left.
        free_bytes: u64,
    },
    /// More than one frame can hold.
    #[error("the request has more records than one commit can hold; send fewer at once")]
    TooLarge,
    /// The committer has stopped: the node is going down.
    #[error("this exam server is stopping; use another exam server or wait until it is back")]
    Stopped,
}

/// The right to decide for one attempt; held until what was decided is committed and applied, even when the request
/// that asked for it is gone.
pub type Turn = OwnedMutexGuard<()>;

impl Append {
    /// What its records take in a frame, at most.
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
