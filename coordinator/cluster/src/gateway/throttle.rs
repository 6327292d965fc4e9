//! A rate limit that all blob streams of a coordinator share. Without it, 850 venues that fetch a paper at once fill
//! every network queue between the centre and them, which delays releases and acknowledgements. Stream priorities do
//! not help, because they apply only within one link.

use std::{
    sync::{Mutex, PoisonError},
    time::Duration,
};

use tokio::time::Instant;

/// How far in the past a stream's turn to send may begin, to make up for timers that fire late.
const BURST: Duration = Duration::from_millis(50);

/// The bytes that a stream usually sends in one turn. Each turn costs a wake-up and acknowledgements whatever its size,
/// so long turns save processor time.
const LONG_TURN_BYTES: usize = 32 * 1024;

/// The size of a turn when the queue is long. With 5,000 venues at one coordinator, each still gets a turn within the
/// 10 s after which a node abandons a fetch.
const SHORT_TURN_BYTES: usize = 8 * 1024;

/// A turn that begins further in the future than this gets only [`SHORT_TURN_BYTES`].
const LONG_TURNS_WITHIN: Duration = Duration::from_secs(2);

/// Grants its callers turns to send, in order, so that a slow line uses only the bandwidth that it can carry.
pub(super) struct Throttle {
    bytes_per_second: f64,
    /// When the last reserved turn ends.
    free_at: Mutex<Option<Instant>>,
}

impl Throttle {
    /// Creates a throttle. A rate of 0 means no limit.
    pub(super) fn new(mbit_per_second: u32) -> Self {
        Self {
            bytes_per_second: match mbit_per_second {
                0 => f64::INFINITY,
                rate => f64::from(rate) * 1e6 / 8.0,
            },
            free_at: Mutex::default(),
        }
    }

    /// Reserves a turn. Returns its start, which can be in the past, and how many bytes may be sent then.
    pub(super) fn reserve(&self, now: Instant) -> (Instant, usize) {
        let mut free_at = self.free_at.lock().unwrap_or_else(PoisonError::into_inner);
        let earliest = now.checked_sub(BURST).unwrap_or(now);
        let turn = free_at.map_or(earliest, |at| at.max(earliest));
        let bytes = if turn <= now + LONG_TURNS_WITHIN {
            LONG_TURN_BYTES
        } else {
            SHORT_TURN_BYTES
        };
        *free_at = Some(turn + Duration::from_secs_f64(bytes as f64 / self.bytes_per_second));
        (turn, bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turns_follow_the_rate_and_a_pause_earns_only_a_short_burst() {
        let (throttle, now) = (Throttle::new(8), Instant::now());
        let turns = |now: Instant| [(); 3].map(|()| throttle.reserve(now).0 + BURST - now);
        let expected = [0, 32_768, 65_536].map(Duration::from_micros);
        assert_eq!(turns(now), expected);
        assert_eq!(turns(now + Duration::from_hours(1)), expected);

        let unlimited = Throttle::new(0);
        assert!((0..3).all(|_| unlimited.reserve(now).0 <= now));
    }

    #[test]
    fn hundreds_get_long_turns_and_thousands_get_theirs_before_they_give_up() {
        let (throttle, now) = (Throttle::new(50), Instant::now());
        assert!((0..300).all(|_| throttle.reserve(now).1 == LONG_TURN_BYTES));
        assert!((300..5_000).all(|_| throttle.reserve(now).0 < now + Duration::from_secs(9)));
    }
}
