//! When somebody needs their seat.

use protocol::{
    ids::{DistrictId, SittingId},
    time::Instant,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One of an exam's sittings in one district, after the board's changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shift {
    /// Never a reserve or a resit.
    pub sitting: SittingId,
    /// The district that these times hold in.
    pub district: DistrictId,
    /// From when an attempt may begin.
    pub opens: Instant,
    /// The latest deadline of somebody without extra time.
    pub ends: Instant,
    /// What extra time is a share of.
    pub duration_ms: u32,
}

/// The time in which one candidate may be sitting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Stay {
    /// When the sitting opens.
    pub from: Instant,
    /// Their latest deadline, with their extra time.
    pub until: Instant,
}

impl Shift {
    /// The stay of somebody with so much extra time.
    pub fn stay(&self, extra_permille: u16) -> Stay {
        let extra_ms = i64::from(self.duration_ms) * i64::from(extra_permille) / 1000;
        Stay {
            from: self.opens,
            until: self.ends.plus_ms(extra_ms),
        }
    }
}

impl Stay {
    /// One may begin at the instant that the other ends.
    pub fn overlaps(self, other: Self) -> bool {
        self.from < other.until && other.from < self.until
    }
}
