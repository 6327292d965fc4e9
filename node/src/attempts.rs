//! Attempts: what candidates do, decided by pure rules over the merged state, made durable by the log, and only then
//! visible. Called by the HTTP handlers and by the expiry task; told by the log of every committed frame and by
//! replication of every frame that was copied. Knows neither HTTP nor the WAN.
//!
//! Beside them: the tokens that prove who holds an attempt, who is eligible for a sitting, and which exams block a restart.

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

use serde::{Deserialize, Serialize};

pub use completion::Completion;
pub use handle::{Attempts, Author, DeviceNumber, Failure, HandedIn, NO_SEQUENCE, NotUnlocked, Saved};
pub use table::AttemptTable;

/// The `[attempts]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// How often expired attempts are looked for, in milliseconds.
    pub expiry_every_ms: u64,
    /// Expired attempts that are submitted at once.
    pub expiry_parallel: usize,
    /// Whether another device may go on with an attempt only after an invigilator unlocked it at the node
    /// (`pariksha-node attempt unlock`). Without, the access code is enough.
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
