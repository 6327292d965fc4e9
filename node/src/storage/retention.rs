//! Retention: decides when a log is removed from this disk. A task examines every log that is no longer written, and
//! removes its whole directory if it is empty, or when all of these hold:
//! - the centre has it up to its head, and so does a peer if the site has one;
//! - every attempt in it is over;
//! - the retention period has passed, or it is a copy that must make room for newer ones.
//!
//! Nothing is ever deleted inside a log. [`rule`] is the pure decision, and `sweeper` is the task that gathers the
//! facts and has [`LogsOnDisk`] remove a log.
//!
//! [`LogsOnDisk`]: crate::log::on_disk::LogsOnDisk

pub mod rule;
mod sweeper;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};

pub use sweeper::{Deps, Retention, RetentionReport, start};

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

/// The `[retention]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The number of days for which a log is kept after its last record and the end of its last attempt, unless the
    /// limit on copies is reached. It is removed only if the centre and a peer, if the site has one, have all of it.
    /// With 0, it is removed as soon as they do and its attempts are over.
    pub days: u32,
    /// How often to check for logs, and for candidates who have left the lists, that can be removed, in milliseconds.
    pub look_every_ms: u64,
    /// Whether a running node rotates its log at night, between 02:00 and 05:00 district time and with no attempt open,
    /// by restarting itself for a second or two. Otherwise the log is rotated only when the node is started on a later
    /// day.
    pub new_log_at_night: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            days: 30,
            look_every_ms: 60_000,
            new_log_at_night: true,
        }
    }
}

impl Settings {
    pub fn retention_ms(&self) -> i64 {
        i64::try_from(u64::from(self.days) * DAY_MS).unwrap_or(i64::MAX)
    }
}
