//! Decides which clock to trust when several disagree. A reading that contradicts the time kept so far is accepted only
//! if a majority of the known coordinators agrees with it. A clock's latest reading is called its *word* here.
//!
//! Nodes use this for district time, and coordinators for their own. `docs/decisions/0010` gives the reasons. The code
//! is pure: readings are passed as values, all relative to one monotonic clock.

use std::collections::BTreeMap;

use crate::time::ClockEstimate;

/// How far apart two correct clocks may be, in addition to their measurement errors. Clocks kept by NTP differ by tens
/// of milliseconds, and the smallest fault that matters is far larger.
pub const CLOCKS_APART_MAX_MS: u32 = 1_000;

/// How long a reading stays valid, by the receiver's monotonic clock. It is short, so that a reading from a clock that
/// has since been corrected cannot form a majority with another clock that goes wrong later.
pub const WORD_LASTS_MS: u64 = 60_000;

/// The maximum number of readings kept, which is more than a cluster's coordinators and a site's nodes. At the limit,
/// stale readings are dropped, and if there are none, readings from further clocks are ignored.
pub const WORDS_MAX: usize = 64;

impl ClockEstimate {
    /// Returns how far this estimate is ahead of `other` at our monotonic `now_ms`. Negative if it is behind.
    pub fn ahead_of_ms(&self, other: &Self, now_ms: u64) -> i64 {
        self.at(now_ms).since_ms(other.at(now_ms))
    }

    /// Returns whether the two estimates differ at our monotonic `now_ms` by no more than their errors plus
    /// [`CLOCKS_APART_MAX_MS`].
    pub fn agrees_with(&self, other: &Self, now_ms: u64) -> bool {
        let errors = u64::from(self.error_at(now_ms))
            + u64::from(other.error_at(now_ms))
            + u64::from(CLOCKS_APART_MAX_MS);
        self.ahead_of_ms(other, now_ms).unsigned_abs() <= errors
    }
}

/// The latest reading of each remote clock.
#[derive(Debug, Clone)]
pub struct Witnesses<W> {
    words: BTreeMap<W, ClockEstimate>,
}

impl<W> Default for Witnesses<W> {
    fn default() -> Self {
        Self {
            words: BTreeMap::new(),
        }
    }
}

impl<W: Copy + Ord> Witnesses<W> {
    /// Stores `word` as the latest reading of the clock `who`, replacing its earlier reading.
    pub fn record(&mut self, who: W, word: ClockEstimate) {
        if self.words.len() >= WORDS_MAX && !self.words.contains_key(&who) {
            let now_ms = word.measured_ms;
            self.words.retain(|_, held| counts(held, now_ms));
        }
        if self.words.len() < WORDS_MAX || self.words.contains_key(&who) {
            self.words.insert(who, word);
        }
    }

    /// Returns the readings that are no older than [`WORD_LASTS_MS`].
    pub fn fresh(&self, now_ms: u64) -> impl Iterator<Item = (W, ClockEstimate)> {
        let words = self.words.iter();
        words
            .filter(move |(_, word)| counts(word, now_ms))
            .map(|(who, word)| (*who, *word))
    }

    /// Returns the number of fresh readings that agree with the estimate `with`.
    pub fn agreeing(&self, with: &ClockEstimate, now_ms: u64) -> usize {
        self.fresh(now_ms)
            .filter(|(_, word)| word.agrees_with(with, now_ms))
            .count()
    }

    /// Returns the clocks whose fresh readings contradict the estimate `with`, each with the milliseconds by which it
    /// is ahead.
    pub fn contradicting(&self, with: &ClockEstimate, now_ms: u64) -> Vec<(W, i64)> {
        self.fresh(now_ms)
            .filter(|(_, word)| !word.agrees_with(with, now_ms))
            .map(|(who, word)| (who, word.ahead_of_ms(with, now_ms)))
            .collect()
    }

    /// Returns a fresh reading with which more than half of the `known` clocks agree, and at least two. It picks the
    /// reading with the most agreement, and then the smallest error. Returns `None` if there is no such majority: one
    /// clock alone is never a majority.
    pub fn majority(&self, known: usize, now_ms: u64) -> Option<ClockEstimate> {
        let known = known.max(self.fresh(now_ms).count());
        self.fresh(now_ms)
            .map(|(_, word)| (self.agreeing(&word, now_ms), word))
            .filter(|(agreeing, _)| *agreeing >= 2 && agreeing * 2 > known)
            .min_by_key(|(agreeing, word)| (usize::MAX - agreeing, word.error_at(now_ms)))
            .map(|(_, word)| word)
    }
}

fn counts(word: &ClockEstimate, now_ms: u64) -> bool {
    now_ms.saturating_sub(word.measured_ms) <= WORD_LASTS_MS
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::Instant;

    fn word(origin: i64, measured_ms: u64) -> ClockEstimate {
        ClockEstimate {
            origin: Instant(origin),
            error_ms: 5,
            measured_ms,
        }
    }

    fn witnesses_of(origins: &[i64]) -> Witnesses<usize> {
        let mut witnesses = Witnesses::default();
        for (who, origin) in origins.iter().enumerate() {
            witnesses.record(who, word(*origin, 0));
        }
        witnesses
    }

    #[test]
    fn only_more_than_half_of_the_known_and_two_at_least_are_a_majority() {
        let hour = 3_600_000;
        assert_eq!(witnesses_of(&[hour]).majority(1, 0), None, "one clock alone");
        assert_eq!(witnesses_of(&[0, hour]).majority(2, 0), None, "one against one");
        assert_eq!(witnesses_of(&[0, 3]).majority(5, 0), None, "two of five");
        let of_three = witnesses_of(&[0, hour, 700]).majority(3, 0).unwrap();
        assert!(of_three.origin.0 < 1_000);
        assert!(witnesses_of(&[0, 3]).majority(3, 0).is_some());
    }

    #[test]
    fn a_word_counts_for_a_minute() {
        let witnesses = witnesses_of(&[0, 3, 5]);
        assert!(witnesses.majority(3, WORD_LASTS_MS).is_some());
        assert!(witnesses.majority(3, WORD_LASTS_MS + 1).is_none());
    }

    #[test]
    fn contradictions_are_told_with_their_sign() {
        let witnesses = witnesses_of(&[0, 3_600_000, -7_200_000]);
        assert_eq!(
            witnesses.contradicting(&word(2, 0), 0),
            [(1, 3_599_998), (2, -7_200_002)]
        );
    }

    #[test]
    fn a_flood_of_names_ends_at_the_bound_and_does_not_push_known_ones_out() {
        let mut witnesses = Witnesses::default();
        for who in 0..WORDS_MAX * 2 {
            witnesses.record(who, word(0, 0));
        }
        witnesses.record(0, word(9, 1));
        assert_eq!(witnesses.fresh(1).count(), WORDS_MAX);
        assert_eq!(witnesses.fresh(1).next().unwrap().1.origin, Instant(9));
    }
}
