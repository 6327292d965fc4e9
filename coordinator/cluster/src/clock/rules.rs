//! The rules for a coordinator's time. They read no clock: all readings are passed in.

use protocol::{
    ids::CoordinatorId,
    time::{ClockEstimate, ClockSample, Instant},
    witness::Witnesses,
};

use super::{ClockDoubt, ClockReading, Confidence};

/// A backward correction of more than this steps the time back. After a smaller one, the time stands still until the
/// corrected clock catches up.
const STEP_MS: i64 = 5_000;

/// The coordinator's time, and the latest readings of all coordinators' clocks.
#[derive(Debug)]
pub(super) struct Rules {
    own: CoordinatorId,
    pub(super) confidence: Confidence,
    held: ClockEstimate,
    last: Instant,
    walls: Witnesses<CoordinatorId>,
    times: Witnesses<CoordinatorId>,
}

impl Rules {
    pub(super) fn new(own: CoordinatorId, monotonic_ms: u64, wall: Instant) -> Self {
        Self {
            own,
            confidence: Confidence::Confirmed,
            held: exact(monotonic_ms, wall),
            last: wall,
            walls: Witnesses::default(),
            times: Witnesses::default(),
        }
    }

    /// Sets the time, even backwards.
    pub(super) fn set(&mut self, monotonic_ms: u64, at: Instant, confidence: Confidence) {
        (self.held, self.last, self.confidence) = (exact(monotonic_ms, at), at, confidence);
    }

    /// Returns the current time. It never decreases, except when it is set or a majority corrects it. It follows `wall`
    /// as long as that agrees with the time extrapolated from the monotonic clock.
    pub(super) fn now(&mut self, monotonic_ms: u64, wall: Instant) -> Instant {
        let word = exact(monotonic_ms, wall);
        self.walls.record(self.own, word);
        if word.agrees_with(&self.held, monotonic_ms) {
            self.held = word;
        }
        self.last = self.last.max(self.held.at(monotonic_ms));
        self.last
    }

    /// Records another coordinator's reading, requested at `sent_ms` and received at `heard_ms` on the monotonic clock.
    /// If a majority of the machines' clocks contradicts the time, adopts the majority's time and returns the step in
    /// milliseconds.
    pub(super) fn record_reading(
        &mut self,
        who: CoordinatorId,
        reading: ClockReading,
        (sent_ms, heard_ms): (u64, u64),
        known: usize,
    ) -> Option<i64> {
        let word = |theirs| {
            ClockEstimate::from_sample(ClockSample {
                sent_ms,
                theirs,
                heard_ms,
            })
        };
        self.walls.record(who, word(reading.wall));
        self.times.record(who, word(reading.time));
        let majority = self.walls.majority(known, heard_ms)?;
        if majority.agrees_with(&self.held, heard_ms) {
            return None;
        }
        let by_ms = majority.ahead_of_ms(&self.held, heard_ms);
        self.held = majority;
        if self.last.since_ms(majority.at(heard_ms)) > STEP_MS {
            self.last = majority.at(heard_ms);
        }
        Some(by_ms)
    }

    pub(super) fn doubts(&self, now_ms: u64) -> Vec<ClockDoubt> {
        if self.confidence != Confidence::Confirmed {
            return Vec::new();
        }
        let contradicting = self.times.contradicting(&self.held, now_ms);
        let doubted = self.walls.contradicting(&self.held, now_ms).into_iter();
        doubted
            .map(|(coordinator, ahead_ms)| ClockDoubt {
                coordinator,
                ahead_ms,
                is_told: contradicting.iter().any(|(who, _)| *who == coordinator),
            })
            .collect()
    }
}

/// Returns the estimate for a local clock reading, which has no network error.
fn exact(monotonic_ms: u64, wall: Instant) -> ClockEstimate {
    ClockEstimate {
        origin: wall.plus_ms(-(monotonic_ms as i64)),
        error_ms: 1,
        measured_ms: monotonic_ms,
    }
}

#[cfg(test)]
mod tests;
