//! Timer coalescing. The membership checks of all links share a wake-up, and their signed heads reach Raft together.

use std::time::Duration;

use tokio::time::Instant;

/// A grid of evenly spaced instants with a common origin.
#[derive(Debug, Clone, Copy)]
pub(super) struct Ticks {
    origin: Instant,
}

impl Ticks {
    pub(super) fn new(origin: Instant) -> Self {
        Self { origin }
    }

    /// Returns the last tick at or before `at`, where ticks are `step` apart.
    fn round_down(self, at: Instant, step: Duration) -> Instant {
        let beyond = (at - self.origin).as_nanos() % step.as_nanos().max(1);
        at - Duration::from_nanos(beyond as u64)
    }

    /// Returns the first tick after now, where ticks are `step` apart.
    pub(super) fn next(self, step: Duration) -> Instant {
        self.round_down(Instant::now() + step, step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timers_share_a_tick_and_are_never_late() {
        let origin = Instant::now();
        let (ticks, ms) = (Ticks::new(origin), Duration::from_millis);
        let rounded = [249, 250, 499, 500].map(|at| ticks.round_down(origin + ms(at), ms(250)) - origin);
        assert_eq!(rounded, [0, 250, 250, 500].map(ms));
        assert_eq!(ticks.round_down(origin + ms(7), ms(0)), origin + ms(7));
    }
}
