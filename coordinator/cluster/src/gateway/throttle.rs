//! A rate limit that all blob streams of a coordinator share. Without it, 850 venues that fetch a paper at once fill every queue between
//! the centre and them, and releases and acknowledgements wait behind that. Stream priorities order only what one link sends.

use std::{
    sync::{Mutex, PoisonError},
    time::Duration,
};

use tokio::time::Instant;

/// Unused time is made up for this far back, because timers fire late.
const BURST: Duration = Duration::from_millis(50);

/// Serves its callers in turn, so a slow line takes only what it can carry.
pub(super) struct Throttle {
    bytes_per_second: f64,
    /// When all that was reserved has had its time.
    free_at: Mutex<Option<Instant>>,
}

impl Throttle {
    /// A rate of 0 is no limit.
    pub(super) fn new(mbit_per_second: u32) -> Self {
        Self {
            bytes_per_second: match mbit_per_second {
                0 => f64::INFINITY,
                rate => f64::from(rate) * 1e6 / 8.0,
            },
            free_at: Mutex::default(),
        }
    }

    /// Reserves the time for so many bytes, and says when they may be sent. That can be in the past.
    pub(super) fn reserve(&self, bytes: usize, now: Instant) -> Instant {
        let mut free_at = self.free_at.lock().unwrap_or_else(PoisonError::into_inner);
        let earliest = now.checked_sub(BURST).unwrap_or(now);
        let turn = free_at.map_or(earliest, |at| at.max(earliest));
        *free_at = Some(turn + Duration::from_secs_f64(bytes as f64 / self.bytes_per_second));
        turn
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turns_follow_the_rate_and_a_pause_earns_only_a_short_burst() {
        let (throttle, now) = (Throttle::new(8), Instant::now());
        let turns = |now: Instant| [(); 3].map(|()| throttle.reserve(500_000, now) + BURST - now);
        let expected = [0, 500, 1_000].map(Duration::from_millis);
        assert_eq!(turns(now), expected);
        assert_eq!(turns(now + Duration::from_hours(1)), expected);

        let unlimited = Throttle::new(0);
        assert!((0..3).all(|_| unlimited.reserve(500_000, now) <= now));
    }
}
