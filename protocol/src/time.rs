//! District time, which is the centre's clock as a node estimates it, and the timestamp that every record carries. This
//! module reads no clock: the time is always passed in.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An instant of district time: milliseconds since 1970-01-01T00:00:00Z by the centre's clock.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, JsonSchema,
)]
#[serde(transparent)]
pub struct Instant(pub i64);

impl From<std::time::SystemTime> for Instant {
    /// Converts a system time, clamping times before 1970 to 1970.
    fn from(at: std::time::SystemTime) -> Self {
        let since = at.duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        Self(i64::try_from(since.as_millis()).unwrap_or(i64::MAX))
    }
}

impl Instant {
    /// The years 2000 to 2199. The ops API refuses any other time except zero, which catches a current timestamp given
    /// in seconds, microseconds or nanoseconds.
    pub const PLAUSIBLE: std::ops::Range<Self> = Self(946_684_800_000)..Self(7_258_118_400_000);

    /// Adds `ms` milliseconds, saturating on overflow.
    #[must_use]
    pub fn plus_ms(self, ms: i64) -> Self {
        Self(self.0.saturating_add(ms))
    }

    /// Returns the milliseconds from `earlier` to this instant. The result is negative if `earlier` is in fact later.
    pub fn since_ms(self, earlier: Self) -> i64 {
        self.0.saturating_sub(earlier.0)
    }
}

impl fmt::Display for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} ms", self.0)
    }
}

/// A record's timestamp, with its uncertainty. Records are ordered by their position in the log, not by this.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct When {
    /// The node's estimate of district time; `error_ms` bounds its error.
    pub at: Instant,
    /// Milliseconds of the node's monotonic clock since it started.
    pub elapsed_ms: u64,
    /// How far `at` may be off, in milliseconds, as the node estimates it.
    pub error_ms: u32,
}

/// One measurement of a remote clock over the link, by a request and its response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClockSample {
    /// Our monotonic clock when the request was sent.
    pub sent_ms: u64,
    /// The remote wall clock when it responded.
    pub theirs: Instant,
    /// Our monotonic clock when the response arrived.
    pub heard_ms: u64,
}

/// District time as a function of our monotonic clock, with its error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockEstimate {
    /// District time at monotonic zero.
    pub origin: Instant,
    /// The measurement's error: half its round trip.
    pub error_ms: u32,
    /// Our monotonic clock when it was measured.
    pub measured_ms: u64,
}

/// How fast two ordinary quartz clocks drift apart at worst, in parts per million.
pub const DRIFT_PPM: u64 = 100;

impl ClockEstimate {
    /// Computes an estimate from one sample, assuming that the remote clock was read halfway through the round trip.
    pub fn from_sample(sample: ClockSample) -> Self {
        let round_trip = sample.heard_ms.saturating_sub(sample.sent_ms);
        let middle = sample.sent_ms + round_trip / 2;
        Self {
            origin: sample.theirs.plus_ms(-(middle as i64)),
            error_ms: u32::try_from(round_trip.div_ceil(2)).unwrap_or(u32::MAX).max(1),
            measured_ms: sample.heard_ms,
        }
    }

    /// Returns the district time when our monotonic clock reads `now_ms`.
    pub fn at(&self, now_ms: u64) -> Instant {
        self.origin.plus_ms(now_ms as i64)
    }

    /// Returns the error at our monotonic `now_ms`: the measurement's error plus the possible drift since then.
    pub fn error_at(&self, now_ms: u64) -> u32 {
        let drift = now_ms.saturating_sub(self.measured_ms) * DRIFT_PPM / 1_000_000;
        self.error_ms
            .saturating_add(u32::try_from(drift).unwrap_or(u32::MAX))
    }

    /// Returns the estimate with the smaller error at `now_ms`, preferring `other` in a tie.
    #[must_use]
    pub fn better(self, other: Self, now_ms: u64) -> Self {
        if other.error_at(now_ms) <= self.error_at(now_ms) {
            other
        } else {
            self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sample_gives_the_middle_of_its_round_trip() {
        let estimate = ClockEstimate::from_sample(ClockSample {
            sent_ms: 100,
            theirs: Instant(5_000),
            heard_ms: 140,
        });
        assert_eq!(estimate.at(120), Instant(5_000));
        assert_eq!(estimate.error_ms, 20);
    }

    #[test]
    fn the_error_grows_with_drift_and_a_fresh_sample_replaces_a_stale_one() {
        let old = ClockEstimate {
            origin: Instant(0),
            error_ms: 5,
            measured_ms: 0,
        };
        let fresh = ClockEstimate {
            origin: Instant(1),
            error_ms: 20,
            measured_ms: 3_600_000,
        };
        assert_eq!(old.error_at(3_600_000), 365);
        assert_eq!(old.better(fresh, 3_600_000), fresh);
        assert_eq!(old.better(fresh, 0).origin, Instant(0));
    }
}
