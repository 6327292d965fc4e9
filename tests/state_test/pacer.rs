//! When a simulated node sends its answers during the exam. They are given at random moments, and a real node lets them linger a little.

use std::time::Duration;

use rand::{RngExt, SeedableRng, rngs::SmallRng};
use tokio::time::Instant;

// As a real node's: a batch leaves when no answer has come for a while, or when its first has waited long enough.
const LINGER: Duration = Duration::from_millis(100);
const LINGER_MAX: Duration = Duration::from_millis(500);

/// A period in which one node's candidates answer. A start counts as an answer here.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Live {
    pub from: Instant,
    pub until: Instant,
    pub answers_per_second: f64,
}

pub(crate) struct Pacer {
    live: Live,
    random: SmallRng,
    next_answer: Instant,
    /// When the next batch leaves, and its answers.
    batch: Option<(Instant, u64)>,
    due: u64,
}

impl Pacer {
    /// It counts on from `done`.
    pub(crate) fn new(live: Live, seed: u64, done: u64) -> Self {
        let mut pacer = Self {
            live,
            random: SmallRng::seed_from_u64(seed),
            next_answer: live.from,
            batch: None,
            due: done,
        };
        pacer.draw_answer();
        pacer.batch = pacer.draw_batch();
        pacer
    }

    /// How many answers have left the node by now, from the beginning.
    pub(crate) fn due(&mut self, now: Instant) -> u64 {
        while let Some((_, answers)) = self.batch.filter(|(leaves, _)| *leaves <= now) {
            self.due += answers;
            self.batch = self.draw_batch();
        }
        self.due
    }

    /// When more are due; `None` after the last.
    pub(crate) fn wakes(&self) -> Option<Instant> {
        self.batch.map(|(leaves, _)| leaves)
    }

    fn draw_answer(&mut self) {
        let gap = -(1.0 - self.random.random::<f64>()).ln() / self.live.answers_per_second;
        self.next_answer += Duration::from_secs_f64(gap);
    }

    fn draw_batch(&mut self) -> Option<(Instant, u64)> {
        let (first, mut batch) = (self.next_answer, None);
        while self.next_answer < self.live.until && batch.is_none_or(|(leaves, _)| self.next_answer < leaves)
        {
            let answers = batch.map_or(0, |(_, answers)| answers) + 1;
            batch = Some(((self.next_answer + LINGER).min(first + LINGER_MAX), answers));
            self.draw_answer();
        }
        batch
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answers_leave_at_the_rate_in_small_batches() {
        let from = Instant::now();
        let live = Live {
            from,
            until: from + Duration::from_secs(1_000),
            answers_per_second: 12.0,
        };
        let (mut pacer, mut batches) = (Pacer::new(live, 1, 0), 0);
        while let Some(at) = pacer.wakes() {
            pacer.due(at);
            batches += 1;
        }
        assert!(pacer.due(from).abs_diff(12_000) < 400);
        assert!((3_000..5_000).contains(&batches), "{batches}");
    }
}
