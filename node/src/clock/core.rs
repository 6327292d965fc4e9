//! The rules of district time, with no clock or disk. [`super::DistrictTime`] runs them on this machine's clock, and
//! the simulation on a virtual clock. `docs/decisions/0010` explains which measurements are trusted, and why.
//!
//! In short, a measured time is advanced by the monotonic clock. Only a majority of the coordinators can move it by
//! more than the tolerance between correct clocks. In this file, a `word` is one party's statement of the time.
//!
//! **Until the time is confirmed after a start, it continues from the floor, the last time that was certain.** The
//! machine's clock may be hours ahead, whereas the floor can only be behind, so no exam ends too early.

use protocol::{
    ids::{CoordinatorId, NodeId},
    time::{ClockEstimate, ClockSample, Instant},
    witness::{CLOCKS_APART_MAX_MS, Witnesses},
};

use super::floor::{CarriedTime, Floor};

/// The minimum error that is reported while the time is unconfirmed.
const UNMEASURED_ERROR_MS: u32 = 60_000;

/// A backward correction larger than this makes the time jump back. A smaller one pauses the time until the true time
/// has caught up. A longer pause would keep candidates from finishing.
const STEP_MS: i64 = 5_000;

/// The maximum age of a time that arrives by gossip. It is added to that time's error.
const GOSSIP_AGE_MAX_MS: u32 = 10_000;

/// The assumed error of a clock that a person has compared with a watch.
const WATCH_ERROR_MS: u32 = 30_000;

/// The estimate of district time, and the latest times that the coordinators and peers have reported.
#[derive(Debug)]
pub struct TimeCore {
    pub(super) estimate: ClockEstimate,
    /// The reference against which measurements are checked. An agreeing measurement from a single coordinator refines
    /// `estimate` but not the anchor. So one drifting clock cannot move the time beyond the tolerance in many small
    /// steps. The anchor is reset by a majority of the coordinators, or when it is very imprecise.
    anchor: ClockEstimate,
    start: Start,
    confirmed: Option<By>,
    last: Instant,
    known: usize,
    /// Whether the coordinator runs on this machine. This node's clock then cannot cross-check the coordinator's.
    pub(super) is_one_pc: bool,
    coordinators: Witnesses<CoordinatorId>,
    peers: Witnesses<NodeId>,
}

/// The source of the time at start-up.
#[derive(Debug, Clone, Copy)]
enum Start {
    /// Only the operating system's clock, because no time ([`Floor`]) was persisted before.
    Wall,
    /// The time ([`Floor`]) that was persisted before the restart.
    Stored {
        /// The stored time, advanced only by the monotonic clock. It is a lower bound on the true time.
        floor: ClockEstimate,
        /// The stored time, plus the time that has passed since according to the operating system's clock.
        wall: ClockEstimate,
        /// Whether the operating system's clock is earlier than before the restart, and so cannot be trusted.
        wall_went_back: bool,
    },
}

/// The party that has confirmed the time since the start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum By {
    /// A coordinator's time was measured and accepted.
    Centre,
    /// The time was confirmed locally: by this machine's uptime, by a peer whose own time was confirmed, or by a person
    /// with a watch. A coordinator's first measurement is still judged as if the time were unconfirmed.
    District,
}

/// The error when the machine's clock is earlier than a time that has certainly passed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("this machine's clock is behind: it was {certain} already")]
pub struct ClockIsBehind {
    /// The lower bound on the true time.
    pub certain: Instant,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// The measurement agrees with the current estimate.
    Believed,
    /// The first accepted measurement after a start. It moved the time by this many milliseconds.
    First(i64),
    /// A majority of the coordinators contradicts the estimate, and moved the time by this many milliseconds.
    Moved(i64),
    /// The measurement contradicts the estimate by this many milliseconds (positive if it is ahead), and is ignored.
    SetAside(i64),
}

impl TimeCore {
    pub fn new(monotonic_ms: u64, wall_ms: i64, floor: Option<Floor>) -> Self {
        let estimate = |at, error_ms| estimate(monotonic_ms, at, error_ms);
        let (estimate, start) = match floor {
            Some(floor) => {
                let passed_ms = wall_ms.saturating_sub(floor.wall_ms);
                let kept = floor.carried(passed_ms);
                let wall_went_back = passed_ms < -i64::from(CLOCKS_APART_MAX_MS);
                let floor = estimate(floor.at, floor.error_ms);
                let wall = estimate(kept.at, kept.error_ms);
                let start = Start::Stored {
                    floor,
                    wall,
                    wall_went_back,
                };
                (wall, start)
            }
            None => (estimate(Instant(wall_ms), UNMEASURED_ERROR_MS), Start::Wall),
        };
        Self {
            estimate,
            anchor: estimate,
            start,
            confirmed: None,
            last: floor.map_or(estimate.at(monotonic_ms), |floor| floor.at),
            known: 1,
            is_one_pc: false,
            coordinators: Witnesses::default(),
            peers: Witnesses::default(),
        }
    }

    /// Confirms the time from `kept`, which the machine's uptime has carried across a restart of the process.
    #[must_use]
    pub(super) fn of_same_start(mut self, monotonic_ms: u64, kept: &CarriedTime) -> Self {
        self.set(
            estimate(monotonic_ms, kept.at, kept.error_ms),
            monotonic_ms,
            By::District,
        );
        self
    }

    /// Uses `at`, a time that the centre has signed, as the lower bound ([`Floor`]) on a machine that has never known
    /// the time. The time continues from `at` as if the machine had been off since, and the machine's own clock counts
    /// only once somebody confirms it. Does nothing on any other machine.
    pub fn not_before(&mut self, monotonic_ms: u64, wall_ms: i64, at: Instant) {
        if self.confirmed.is_none() && matches!(self.start, Start::Wall) {
            let floor = Floor {
                at,
                wall_ms: at.0,
                error_ms: CLOCKS_APART_MAX_MS,
            };
            *self = Self {
                known: self.known,
                is_one_pc: self.is_one_pc,
                ..Self::new(monotonic_ms, wall_ms, Some(floor))
            };
        }
    }

    /// Returns district time. It never runs backwards, unless a correction of more than `STEP_MS` has stepped it.
    pub fn now(&mut self, monotonic_ms: u64) -> Instant {
        self.last = self.last.max(self.told().at(monotonic_ms));
        self.last
    }

    /// Returns the error bound of the time, in milliseconds.
    pub fn error_at(&self, monotonic_ms: u64) -> u32 {
        if self.confirmed.is_some() {
            return self.estimate.error_at(monotonic_ms);
        }
        let behind_ms = self
            .estimate
            .ahead_of_ms(self.told(), monotonic_ms)
            .unsigned_abs();
        u32::try_from(behind_ms)
            .unwrap_or(u32::MAX)
            .saturating_add(self.estimate.error_at(monotonic_ms))
            .max(UNMEASURED_ERROR_MS)
    }

    fn told(&self) -> &ClockEstimate {
        match &self.start {
            Start::Stored { floor, .. } if self.confirmed.is_none() => floor,
            Start::Stored { .. } | Start::Wall => &self.estimate,
        }
    }

    /// Returns whether the time has been confirmed since the start.
    pub fn is_measured(&self) -> bool {
        self.confirmed.is_some()
    }

    /// Returns whether the time needs confirmation: this machine knew the time once, and has been off since.
    pub fn is_in_question(&self) -> bool {
        self.confirmed.is_none() && matches!(self.start, Start::Stored { .. })
    }

    /// Sets the time from the machine's clock, which a person has compared with a watch. Fails if that clock is behind
    /// the persisted time ([`Floor`]).
    pub fn confirm(&mut self, monotonic_ms: u64, wall_ms: i64) -> Result<(), ClockIsBehind> {
        let word = estimate(monotonic_ms, Instant(wall_ms), WATCH_ERROR_MS);
        if !self.is_not_below_floor(&word, monotonic_ms) {
            let certain = self.now(monotonic_ms);
            return Err(ClockIsBehind { certain });
        }
        self.set(word, monotonic_ms, By::District);
        Ok(())
    }

    /// Sets the number of coordinators, reachable or not. A majority is more than half of them.
    pub fn know_coordinators(&mut self, count: usize) {
        self.known = count.max(1);
    }

    /// Records a peer's district time and its error. If this node's time is unconfirmed, it adopts the peer's time,
    /// unless that is before the persisted [`Floor`] or another peer contradicts it. Returns by how many milliseconds
    /// the estimate moved forward, or `None` if the time was not adopted.
    pub fn peer_said(&mut self, node: NodeId, at: Instant, error_ms: u32, heard_ms: u64) -> Option<i64> {
        let word = ClockEstimate {
            origin: at.plus_ms(-(heard_ms as i64)),
            error_ms: error_ms.saturating_add(GOSSIP_AGE_MAX_MS),
            measured_ms: heard_ms,
        };
        self.peers.record(node, word);
        let is_believed = self.confirmed.is_none()
            && self.is_not_below_floor(&word, heard_ms)
            && self.peers.contradicting(&word, heard_ms).is_empty();
        is_believed.then(|| self.set(word, heard_ms, By::District))
    }

    pub fn observe(&mut self, sample: ClockSample, from: CoordinatorId) -> Verdict {
        let now_ms = sample.heard_ms;
        let word = ClockEstimate::from_sample(sample);
        self.coordinators.record(from, word);
        let aside = Verdict::SetAside(word.ahead_of_ms(&self.estimate, now_ms));
        match self.coordinators.majority(self.known, now_ms) {
            Some(majority) if word.agrees_with(&majority, now_ms) => self.follow(word, now_ms),
            // A majority disagrees with this coordinator, so follow the majority.
            Some(majority) => match self.follow(majority, now_ms) {
                Verdict::Believed => aside,
                moved => moved,
            },
            None if self.is_one_pc && self.known == 1 => self.follow(word, now_ms),
            None if self.is_firm() && word.agrees_with(&self.anchor, now_ms) => {
                self.refine(word, now_ms);
                Verdict::Believed
            }
            None if !self.is_firm() && self.may_be_first(&word, now_ms) => self.measure(word, now_ms),
            None => aside,
        }
    }

    /// Adopts a time that a majority of the coordinators supports.
    fn follow(&mut self, word: ClockEstimate, now_ms: u64) -> Verdict {
        if !self.is_firm() || !word.agrees_with(&self.anchor, now_ms) {
            return self.measure(word, now_ms);
        }
        self.refine(word, now_ms);
        self.anchor = self.estimate;
        Verdict::Believed
    }

    fn refine(&mut self, word: ClockEstimate, now_ms: u64) {
        self.estimate = self.estimate.better(word, now_ms);
        // Replace an imprecise first measurement, so that it does not remain the reference for all others.
        if self.anchor.error_ms > CLOCKS_APART_MAX_MS {
            self.anchor = self.estimate;
        }
    }

    fn is_firm(&self) -> bool {
        self.confirmed == Some(By::Centre)
    }

    fn measure(&mut self, word: ClockEstimate, now_ms: u64) -> Verdict {
        let was_firm = self.is_firm();
        let by_ms = self.set(word, now_ms, By::Centre);
        if was_firm {
            Verdict::Moved(by_ms)
        } else {
            Verdict::First(by_ms)
        }
    }

    /// Replaces the estimate with the reported time `word`, and marks the time as confirmed. Returns by how many
    /// milliseconds `word` is ahead of the old estimate.
    fn set(&mut self, word: ClockEstimate, now_ms: u64, by: By) -> i64 {
        let by_ms = word.ahead_of_ms(&self.estimate, now_ms);
        (self.estimate, self.anchor) = (word, word);
        if self.last.since_ms(word.at(now_ms)) > STEP_MS {
            self.last = word.at(now_ms);
        }
        self.confirmed = Some(by);
        by_ms
    }

    /// Returns whether the reported time `word` is no earlier than the persisted [`Floor`], within the tolerance.
    fn is_not_below_floor(&self, word: &ClockEstimate, now_ms: u64) -> bool {
        match &self.start {
            Start::Stored { floor, .. } => {
                word.agrees_with(floor, now_ms) || word.ahead_of_ms(floor, now_ms) > 0
            }
            Start::Wall => true,
        }
    }

    /// Returns whether a single coordinator's time may be accepted as the first measurement after a start.
    fn may_be_first(&self, word: &ClockEstimate, now_ms: u64) -> bool {
        let of_peers = self.peers.agreeing(word, now_ms);
        match self.start {
            Start::Wall => of_peers >= self.peers.contradicting(word, now_ms).len(),
            Start::Stored { .. } if word.agrees_with(&self.estimate, now_ms) => true,
            Start::Stored {
                wall, wall_went_back, ..
            } => match of_peers.cmp(&self.peers.agreeing(&self.estimate, now_ms)) {
                std::cmp::Ordering::Greater => true,
                std::cmp::Ordering::Less => false,
                // The peers are evenly split, or there are none. A time before the persisted floor is certainly wrong.
                // Otherwise accept a time earlier than the estimate, because it shortens nobody's exam. Accept a later
                // time if the machine's clock went back, or if that clock agrees with it, as it does after a suspend.
                std::cmp::Ordering::Equal => {
                    let is_earlier = word.ahead_of_ms(&self.estimate, now_ms) < 0;
                    let has_second = word.agrees_with(&wall, now_ms);
                    self.is_not_below_floor(word, now_ms) && (wall_went_back || is_earlier || has_second)
                }
            },
        }
    }

    /// Returns the coordinators whose clocks contradict district time, each with the milliseconds by which it is ahead.
    /// Before the first accepted measurement, these are the ones whose measurements were ignored.
    pub fn doubted_coordinators(&self, now_ms: u64) -> Vec<(CoordinatorId, i64)> {
        let judge = if self.is_firm() {
            &self.anchor
        } else {
            &self.estimate
        };
        self.coordinators.contradicting(judge, now_ms)
    }

    /// Returns the peers whose district time contradicts this node's, each with the milliseconds by which it is ahead.
    pub fn doubted_peers(&self, now_ms: u64) -> Vec<(NodeId, i64)> {
        self.peers.contradicting(&self.estimate, now_ms)
    }
}

/// Builds the estimate that the time is `at` when the monotonic clock reads `monotonic_ms`.
fn estimate(monotonic_ms: u64, at: Instant, error_ms: u32) -> ClockEstimate {
    ClockEstimate {
        origin: at.plus_ms(-(monotonic_ms as i64)),
        error_ms,
        measured_ms: monotonic_ms,
    }
}

#[cfg(test)]
mod tests;
