//! A sliding-window rate limiter for the invigilator's operations.

use std::{
    collections::HashMap,
    hash::Hash,
    sync::{Mutex, PoisonError},
};

const WINDOW_MS: u64 = 60_000;

/// The times of each key's calls in the last minute. Keys are never removed, so they must come from a small set.
#[derive(Debug)]
pub(super) struct RateLimiter<K>(Mutex<HashMap<K, Vec<u64>>>);

impl<K: Eq + Hash> RateLimiter<K> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    /// Counts a call, or returns `false` if `key` has made `calls_max` in the last minute.
    pub(super) fn try_acquire(&self, key: K, calls_max: usize, now_ms: u64) -> bool {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let calls = all.entry(key).or_default();
        calls.retain(|at| now_ms.saturating_sub(*at) < WINDOW_MS);
        let has_room = calls.len() < calls_max;
        if has_room {
            calls.push(now_ms);
        }
        has_room
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn after_ten_calls_in_a_minute_the_next_one_of_that_key_waits() {
        let limiter = RateLimiter::new();
        assert!((0..10).all(|n| limiter.try_acquire('a', 10, n)));
        assert!(!limiter.try_acquire('a', 10, 59_999));
        assert!(limiter.try_acquire('b', 10, 59_999));
        assert!(limiter.try_acquire('a', 10, 60_000));
        assert!(!limiter.try_acquire('a', 10, 60_000));
    }
}
