//! Attempts: candidates' requests are decided by pure rules over the merged state, made durable by the log, and only
//! then become visible. The HTTP handlers and the expiry task call this module. The log passes it every committed
//! frame, and replication every copied frame. It knows nothing of HTTP or the WAN.
//!
//! The submodules also cover the tokens that prove who holds an attempt, eligibility for a sitting, and the exams that
//! block a restart.

pub mod amended;
mod completion;
pub mod computers;
pub mod eligibility;
pub mod entitled;
pub mod expiry;
pub mod handle;
pub mod ordered;
pub mod placement;
pub mod presence;
pub mod restart_blockers;
pub mod rules;
pub mod spare_code;
pub mod state;
pub mod table;
pub mod tokens;
pub mod wall;

use serde::{Deserialize, Serialize};

pub use completion::Completion;
pub use handle::{Attempts, Author, DeviceNumber, Failure, HandedIn, NO_SEQUENCE, NotUnlocked, Saved};
pub use table::AttemptTable;

/// The `[attempts]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The interval between scans for expired attempts, in milliseconds.
    pub expiry_every_ms: u64,
    /// The maximum number of expired attempts that are submitted concurrently.
    pub expiry_parallel: usize,
    /// Whether an attempt can move to another device only after an invigilator has unlocked it at the node
    /// (`pariksha-node attempt unlock`). If `false`, the access code is enough.
    pub move_needs_unlock: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            expiry_every_ms: 1_000,
            expiry_parallel: 64,
            move_needs_unlock: true,
        }
    }
}
