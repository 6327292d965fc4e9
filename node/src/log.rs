//! The answer log: the committer thread that owns it, the [`Log`] handle for all other code, and the procedure that
//! opens it.
//!
//! Attempts append records and wait until they are durable. Replication and shipping read frames. This module does not
//! interpret records: a caller that needs them passes a hook to [`open`], which sees every committed frame once.

mod acknowledger;
mod batcher;
pub mod committer;
pub(crate) mod day;
mod deleted;
mod error;
pub(crate) mod fetch;
mod fork;
pub mod handle;
mod incarnation;
pub mod on_disk;
pub mod open;
mod pacer;
mod request;

use std::sync::Arc;

use protocol::frame::Frame;
use serde::{Deserialize, Serialize};
use store::disk::Reserve;

pub use deleted::LogFiles;
pub use error::OpenError;
pub use fork::ForkMark;
pub use handle::{Log, PeerProgress};
pub use open::{Fold, Opened, Opening, open};
pub(crate) use request::REQUEST_BYTES_MAX;
pub use request::{AppendError, Committed, Durability, Pacing, Turn};

/// A hook that is called with each frame once it is on this disk. For this node's own log it is called once per frame,
/// in order, on the committer's thread, so it must be quick. For a copy of another node's log it may see a frame more
/// than once.
pub type OnFrame = Arc<dyn Fn(&Frame) + Send + Sync>;

/// The `[answer_log]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The maximum number of append requests that wait for the committer. A further request gets a 503.
    pub queue_requests_max: usize,
    /// The interval between commits while many candidates are answering, so that more answers share each fsync. In
    /// milliseconds, and 0 turns pacing off.
    pub commit_interval_ms: u8,
    /// How long an acknowledgement waits for a live peer to store its copy, in milliseconds. After that it is sent with
    /// the durability of this disk alone.
    pub peer_wait_ms: u64,
    /// The free disk space below which new answers are refused with 507, so that the client uses another node.
    pub free_bytes_min: u64,
    /// The size of the ballast file, which is deleted when the disk is nearly full so that accepted answers and a
    /// restart still have room. It is capped at a 64th of the disk, and 0 turns it off.
    pub ballast_bytes: u64,
    /// Whether to detect that a log's files were copied (a restored backup, a cloned directory), in which case the log
    /// is not continued. Only tests turn it off, to imitate a whole-disk image, in which a copy cannot be detected.
    pub place_checked: bool,
    /// The number of frames by which a slow peer's stream may lag before it must read them back from the log.
    pub frames_behind_max: usize,
}

impl Settings {
    /// Returns the settings for reserving free space on the log's disk.
    pub fn reserve(&self) -> Reserve {
        Reserve {
            high_water: self.free_bytes_min,
            ballast: self.ballast_bytes,
            part_of_disk: 64,
            refused: "new answers",
        }
    }
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            queue_requests_max: 4096,
            commit_interval_ms: 40,
            peer_wait_ms: 250,
            free_bytes_min: 64 * 1024 * 1024,
            ballast_bytes: 64 * 1024 * 1024,
            place_checked: true,
            frames_behind_max: 256,
        }
    }
}
