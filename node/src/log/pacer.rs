//! Decides whether the batcher keeps a minimum interval between commits (decision 41). Pure.
//!
//! Waiting helps when many candidates answer independently, because more answers arrive meanwhile and share the fsync.
//! It only slows down a closed loop, in which each caller waits for its last append, because no further appends can
//! arrive. The pacer distinguishes the two cases by trying.

use std::time::Duration;

use tokio::time::Instant;

/// The batch size from which a batch is no longer held, because the commit is then a small part of the appends' cost.
pub(super) const APPENDS_ENOUGH: usize = 16;

/// The maximum credit. Pacing stops after at most this many intervals in a row in which waiting did not help.
const CREDIT_MAX: u8 = 4;

/// After pacing has stopped, it is not tried again for this many intervals. Callers that each wait for their last
/// append thus lose about 2 % of their time to the retries.
const BACKOFF_INTERVALS: u32 = 50;

#[derive(Debug)]
pub(super) struct Pacer {
    interval: Duration,
    last_batch: Instant,
    /// Commits are paced while this is above zero. A helpful interval adds one, and an unhelpful one subtracts one.
    credit: u8,
    retry_at: Instant,
}

impl Pacer {
    pub(super) fn new(interval: Duration, now: Instant) -> Self {
        Self {
            interval,
            last_batch: now,
            credit: 0,
            retry_at: now,
        }
    }

    /// Returns until when a batch that begins at `now` waits for more appends, or `None` if it does not wait.
    pub(super) fn deadline(&self, now: Instant) -> Option<Instant> {
        let deadline = self.last_batch + self.interval;
        (self.credit > 0 && now < deadline).then_some(deadline)
    }

    /// Updates the credit for a batch of `appends` that goes to the committer. `joined` is when an append last joined
    /// it while it was held.
    pub(super) fn record(&mut self, appends: usize, joined: Option<Instant>, now: Instant) {
        // Waiting helped only if an append arrived in the interval's second half. Callers that were merely waiting for
        // the last commit return right after it.
        let has_helped = joined.is_some_and(|at| at >= self.last_batch + self.interval / 2);
        self.last_batch = now;
        if self.credit == 0 {
            self.credit = u8::from(appends > 1 && now >= self.retry_at);
        } else if has_helped {
            self.credit = CREDIT_MAX.min(self.credit + 1);
        } else if appends < APPENDS_ENOUGH {
            self.credit -= 1;
            self.retry_at = now + self.interval * BACKOFF_INTERVALS;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const INTERVAL: Duration = Duration::from_millis(40);
    const COMMIT: Duration = Duration::from_millis(1);

    #[test]
    fn a_crowd_is_paced_and_a_lone_append_after_it_is_not() {
        let mut now = Instant::now();
        let mut pacer = Pacer::new(INTERVAL, now);
        pacer.record(2, None, now);
        for batch in 1..100 {
            assert_eq!(pacer.deadline(now + COMMIT), Some(now + INTERVAL));
            now += INTERVAL;
            pacer.record(5, (batch % 3 != 0).then_some(now - COMMIT), now);
        }
        assert_eq!(pacer.deadline(now + INTERVAL), None);
    }

    #[test]
    fn one_caller_never_waits_and_a_closed_loop_once_in_two_seconds() {
        for (callers, expected) in [(1, 0), (4, 5)] {
            let (mut now, mut waits) = (Instant::now(), 0);
            let mut pacer = Pacer::new(INTERVAL, now);
            for _ in 0..10_000 {
                let back = now + COMMIT;
                let deadline = pacer.deadline(back);
                waits += u32::from(deadline.is_some());
                now = deadline.unwrap_or(back);
                pacer.record(callers, deadline.map(|_| back), now);
            }
            assert_eq!(waits, expected, "{callers} callers");
        }
    }
}
