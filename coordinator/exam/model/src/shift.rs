//! The periods during which candidates need their seats.

use protocol::{
    ids::{DistrictId, SittingId},
    time::Instant,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The times of one of an exam's sittings in one district, with the board's changes applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shift {
    /// An original sitting, never a reserve or a resit.
    pub sitting: SittingId,
    pub district: DistrictId,
    /// The earliest time at which an attempt may begin.
    pub opens: Instant,
    /// The latest deadline of a candidate without extra time.
    pub ends: Instant,
    /// The exam's duration, from which extra time is computed.
    pub duration_ms: u32,
}

/// The period during which one candidate may be sitting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Stay {
    /// When the sitting opens.
    pub from: Instant,
    /// The candidate's latest deadline, including their extra time.
    pub until: Instant,
}

impl Shift {
    /// Returns the period during which a candidate with `extra_permille` extra time may need their seat.
    pub fn stay(&self, extra_permille: u16) -> Stay {
        let extra_ms = i64::from(self.duration_ms) * i64::from(extra_permille) / 1000;
        Stay {
            from: self.opens,
            until: self.ends.plus_ms(extra_ms),
        }
    }
}

impl Stay {
    /// Returns whether the two periods overlap. One may begin at the instant at which the other ends.
    pub fn overlaps(self, other: Self) -> bool {
        self.from < other.until && other.from < self.until
    }
}
