//! An attempt's deadline. It is fixed at the start, from the sitting and the candidate's extra time. Only later time
//! grants and pauses can move it.

use crate::{sitting::Sitting, time::Instant};

/// The grace period after the deadline, in which the page can send its queued responses. A response that arrives within
/// it is not late. The node submits the attempt automatically only after it.
pub const GRACE_MS: i64 = 10_000;

/// The grace period of an unsupervised test, whose candidates have no invigilator and often a poor connection. The node
/// still submits the attempt after [`GRACE_MS`], but responses that arrive within this time of the deadline count.
pub const UNSUPERVISED_GRACE_MS: i64 = 15 * 60_000;

/// Returns the deadline of an attempt that starts at `started`. The attempt lasts for the sitting's duration plus extra
/// time, but never past the window's close plus that extra time.
///
/// `extra_permille` is the candidate's extra time in thousandths of the duration (334 is 20 minutes an hour).
pub fn at_start(sitting: &Sitting, started: Instant, extra_permille: u16) -> Instant {
    let extra = i64::from(sitting.duration_ms) * i64::from(extra_permille) / 1000;
    let by_duration = started.plus_ms(i64::from(sitting.duration_ms) + extra);
    by_duration.min(sitting.closes.plus_ms(extra))
}

/// Returns whether a response that arrives at `at` is past `deadline` and its grace period.
pub fn is_late(at: Instant, deadline: Instant) -> bool {
    at > deadline.plus_ms(GRACE_MS)
}

/// Returns whether the node should now submit an open attempt by itself.
pub fn is_expired(now: Instant, deadline: Instant) -> bool {
    now > deadline.plus_ms(GRACE_MS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extra_time_lengthens_the_attempt_and_the_window() {
        let sitting = Sitting {
            duration_ms: 60 * 60_000,
            opens: Instant(0),
            closes: Instant(60 * 60_000),
            ..Sitting::sample()
        };
        assert_eq!(at_start(&sitting, Instant(0), 0), Instant(60 * 60_000));
        assert_eq!(at_start(&sitting, Instant(0), 500), Instant(90 * 60_000));
        assert_eq!(
            at_start(&sitting, Instant(10 * 60_000), 0),
            Instant(60 * 60_000),
            "a late start ends with the window"
        );
    }
}
