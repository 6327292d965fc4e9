//! What of district time is kept over a restart: a file that is replaced whole. Written by [`super::DistrictTime`], read at
//! its opening; damaged it counts as none.

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::time::{DRIFT_PPM, Instant};
use serde::{Deserialize, Serialize};

/// What the reading of two clocks one after the other may add, and what a machine's start takes.
const RESTART_ERROR_MS: u32 = 1_000;

/// What is kept over a restart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Floor {
    /// District time when it was written: time does not start below it.
    pub at: Instant,
    /// What the operating system's wall clock said then.
    pub wall_ms: i64,
    /// The error then.
    pub error_ms: u32,
}

/// The floor's file cannot be used.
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

/// District time with its error.
pub(super) struct CarriedTime {
    pub(super) at: Instant,
    pub(super) error_ms: u32,
}

impl Floor {
    /// District time after so many milliseconds of the wall clock, and never below the floor.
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
