//! The rules of district time, without a clock or a disk: [`super::DistrictTime`] runs them on this machine's clock, the
//! simulation on its own. What is believed, and why, is reasoned in `docs/decisions/0010`.
//!
//! In one sentence: what was measured once is carried on by the monotonic clock, and only a majority of the coordinators
//! moves it further than clocks that are right can lie apart.
//!
//! **Until somebody has confirmed the time after a start, it goes on from where it certainly was.** The machine's clock may be
//! hours ahead; this can only be behind, so that nothing ends too early.

use protocol::{
    ids::{CoordinatorId, NodeId},
    time::{ClockEstimate, ClockSample, Instant},
    witness::{CLOCKS_APART_MAX_MS, Witnesses},
};

use super::floor::{CarriedTime, Floor};

/// The error that is shown while the time is only the operating system's.
const UNMEASURED_ERROR_MS: u32 = 60_000;

/// A correction back by more than this is no noise: time is set. Standing still for so long would keep candidates from
/// finishing.
const STEP_MS: i64 = 5_000;

/// How old what gossip brings may be.
const GOSSIP_AGE_MAX_MS: u32 = 10_000;

/// How far a clock may be off that a person has compared with a watch.
const WATCH_ERROR_MS: u32 = 30_000;

/// District time and everybody who has a word in it.
#[derive(Debug)]
pub struct TimeCore {
    pub(super) estimate: ClockEstimate,
    /// What words are judged by. Words that agree with it move the estimate, never this: so however many come, a single
    /// clock that creeps moves time no further than the bound. A majority sets it anew.
    anchor: ClockEstimate,
    start: Start,
    confirmed: Option<By>,
    last: Instant,
    known: usize,
    /// Whether the coordinator runs on this machine. This node's clock is then no second witness.
    pub(super) is_one_pc: bool,
    coordinators: Witnesses<CoordinatorId>,
    peers: Witnesses<NodeId>,
}

/// What there was to start from.
#[derive(Debug, Clone, Copy)]
enum Start {
    /// The operating system's clock alone.
    Wall,
    /// What was measured before the restart, carried over it by the operating system's clock.
    Stored {
        /// Where it certainly was, carried on by the monotonic clock alone.
        floor: ClockEstimate,
        /// What the operating system's clock makes of that.
        wall: ClockEstimate,
        /// The operating system's clock shows less than before the restart: it is no witness.
        wall_went_back: bool,
    },
}

/// Who stands for the time since the start.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum By {
    /// A coordinator's time was measured and accepted.
    Centre,
    /// This machine, which has run on since; a node of the district that had its own time measured; or a person with a watch. A
    /// coordinator's first word is judged as if nobody had.
    District,
}

/// A clock that shows less than the time certainly is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("this machine's clock is behind: it was {certain} already")]
pub struct ClockIsBehind {
    /// What time it is at least.
    pub certain: Instant,
}

/// What became of a measurement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// It agrees with what was carried on.
    Believed,
    /// The first measurement after a start; it moved time by so many milliseconds.
    First(i64),
    /// A majority of the coordinators contradicts what was carried on: time was moved by so many milliseconds.
    Moved(i64),
    /// It contradicts, by so many milliseconds (positive: ahead), and does not count.
    SetAside(i64),
}

impl TimeCore {
    /// District time at a start, from the operating system's clock and what was kept.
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

    /// The same where the machine has run on since the time was known: it is known still.
    #[must_use]
    pub(super) fn of_same_start(mut self, monotonic_ms: u64, kept: &CarriedTime) -> Self {
        self.set(
            estimate(monotonic_ms, kept.at, kept.error_ms),
            monotonic_ms,
            By::District,
        );
        self
    }

    /// It is at least this late, by the centre's signed word. A machine that has never been told the time goes on from there, as if it had been
    /// off since: its own clock counts only once somebody confirms it.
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

    /// District time now; it never runs back.
    pub fn now(&mut self, monotonic_ms: u64) -> Instant {
        self.last = self.last.max(self.told().at(monotonic_ms));
        self.last
    }

    /// By how many milliseconds it may be off now.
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

    /// Whether somebody stands for the time since the start.
    pub fn is_measured(&self) -> bool {
        self.confirmed.is_some()
    }

    /// Whether somebody must: this machine knew the time once, and was off since.
    pub fn is_in_question(&self) -> bool {
        self.confirmed.is_none() && matches!(self.start, Start::Stored { .. })
    }

    /// A person has compared the machine's clock with a watch.
    pub fn confirm(&mut self, monotonic_ms: u64, wall_ms: i64) -> Result<(), ClockIsBehind> {
        let word = estimate(monotonic_ms, Instant(wall_ms), WATCH_ERROR_MS);
        if !self.may_be_so_early(&word, monotonic_ms) {
            let certain = self.now(monotonic_ms);
            return Err(ClockIsBehind { certain });
        }
        self.set(word, monotonic_ms, By::District);
        Ok(())
    }

    /// How many coordinators there are, heard or not: a majority is more than half of them.
    pub fn know_coordinators(&mut self, count: usize) {
        self.known = count.max(1);
    }

    /// A node of the district told its district time, with its error. Where nobody stood for the time here, it does from now on; then
    /// this gives by how many milliseconds it is ahead of what this machine's clock had made of it.
    pub fn peer_said(&mut self, node: NodeId, at: Instant, error_ms: u32, heard_ms: u64) -> Option<i64> {
        let word = ClockEstimate {
            origin: at.plus_ms(-(heard_ms as i64)),
            error_ms: error_ms.saturating_add(GOSSIP_AGE_MAX_MS),
            measured_ms: heard_ms,
        };
        self.peers.record(node, word);
        let is_believed = self.confirmed.is_none()
            && self.may_be_so_early(&word, heard_ms)
            && self.peers.contradicting(&word, heard_ms).is_empty();
        is_believed.then(|| self.set(word, heard_ms, By::District))
    }

    /// Takes a measurement of a coordinator's clock in.
    pub fn observe(&mut self, sample: ClockSample, from: CoordinatorId) -> Verdict {
        let now_ms = sample.heard_ms;
        let word = ClockEstimate::from_sample(sample);
        self.coordinators.record(from, word);
        let aside = Verdict::SetAside(word.ahead_of_ms(&self.estimate, now_ms));
        match self.coordinators.majority(self.known, now_ms) {
            Some(majority) if word.agrees_with(&majority, now_ms) => self.follow(word, now_ms),
            // The others have spoken: they are followed, and this one is not.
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

    /// Takes over what a majority stands for.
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
        // A rough first measurement must not stay what all others are judged by.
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

    /// Gives by how many milliseconds the time is ahead of what was thought before.
    fn set(&mut self, word: ClockEstimate, now_ms: u64, by: By) -> i64 {
        let by_ms = word.ahead_of_ms(&self.estimate, now_ms);
        (self.estimate, self.anchor) = (word, word);
        if self.last.since_ms(word.at(now_ms)) > STEP_MS {
            self.last = word.at(now_ms);
        }
        self.confirmed = Some(by);
        by_ms
    }

    /// Whether a word is no earlier than the time certainly is.
    fn may_be_so_early(&self, word: &ClockEstimate, now_ms: u64) -> bool {
        match &self.start {
            Start::Stored { floor, .. } => {
                word.agrees_with(floor, now_ms) || word.ahead_of_ms(floor, now_ms) > 0
            }
            Start::Wall => true,
        }
    }

    /// Whether one coordinator's word may be the first measurement after a start.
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
                // Word against word. Time was at the floor once, so one that lies below it is wrong; of two that do not,
                // the earlier takes no time away from a candidate. A machine that slept knows nothing of the time that
                // passed: there its clock is the second word.
                std::cmp::Ordering::Equal => {
                    let is_earlier = word.ahead_of_ms(&self.estimate, now_ms) < 0;
                    let has_second = word.agrees_with(&wall, now_ms);
                    self.may_be_so_early(word, now_ms) && (wall_went_back || is_earlier || has_second)
                }
            },
        }
    }

    /// Coordinators whose clocks contradict district time, and by how many milliseconds they are ahead of it. Before the
    /// first measurement too: then their words were set aside.
    pub fn doubted_coordinators(&self, now_ms: u64) -> Vec<(CoordinatorId, i64)> {
        let judge = if self.is_firm() {
            &self.anchor
        } else {
            &self.estimate
        };
        self.coordinators.contradicting(judge, now_ms)
    }

    /// Nodes of the district whose district time contradicts this one's, and by how much they are ahead.
    pub fn doubted_peers(&self, now_ms: u64) -> Vec<(NodeId, i64)> {
        self.peers.contradicting(&self.estimate, now_ms)
    }
}

/// That it is this late now.
fn estimate(monotonic_ms: u64, at: Instant, error_ms: u32) -> ClockEstimate {
    ClockEstimate {
        origin: at.plus_ms(-(monotonic_ms as i64)),
        error_ms,
        measured_ms: monotonic_ms,
    }
}

#[cfg(test)]
mod tests;
