//! The floor: the district time that is persisted across a restart, in a file that is replaced atomically.
//! [`super::DistrictTime`] writes it, and reads it at start-up. A corrupt file counts as missing.

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::time::{DRIFT_PPM, Instant};
use serde::{Deserialize, Serialize};

/// The amount by which a restart widens the time's error bound. It covers reading two clocks one after the other, and
/// the time that booting takes.
const RESTART_ERROR_MS: u32 = 1_000;

/// The state of district time that is persisted across a restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Floor {
    /// District time when the floor was written. After a restart, the time does not start below it.
    pub at: Instant,
    /// The operating system's wall clock when the floor was written.
    pub wall_ms: i64,
    /// The error bound of `at`.
    pub error_ms: u32,
}

#[derive(Debug, thiserror::Error)]
#[error("{path}: {source}; check the disk's space and that the directory belongs to the exam server's user")]
pub struct TimeError {
    path: PathBuf,
    source: io::Error,
}

// === impl TimeError ===

impl TimeError {
    pub(super) fn of(path: &Path, source: io::Error) -> Self {
        Self {
            path: path.to_owned(),
            source,
        }
    }
}

/// A district time that was carried across a restart, with its error bound.
pub(super) struct CarriedTime {
    pub(super) at: Instant,
    pub(super) error_ms: u32,
}

impl Floor {
    /// Returns the floor advanced by `passed_ms` of wall-clock time. A negative `passed_ms` counts as 0.
    pub(super) fn carried(&self, passed_ms: i64) -> CarriedTime {
        let passed_ms = passed_ms.max(0);
        let drift_ms = passed_ms.unsigned_abs().saturating_mul(DRIFT_PPM) / 1_000_000;
        CarriedTime {
            at: self.at.plus_ms(passed_ms),
            error_ms: self
                .error_ms
                .saturating_add(RESTART_ERROR_MS)
                .saturating_add(u32::try_from(drift_ms).unwrap_or(u32::MAX)),
        }
    }
}
