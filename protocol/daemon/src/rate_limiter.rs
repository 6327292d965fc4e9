//! A sliding-window rate limiter for actions of staff. It stores the time of each call, so it suits small limits only.

use std::{
    collections::HashMap,
    hash::Hash,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// The maximum number of tracked keys. Above it, all keys are forgotten. Refusing new keys instead would let anybody
/// with many addresses lock everybody else out.
const KEYS_MAX: usize = 50_000;

/// The times of each key's calls within the window.
#[derive(Debug)]
pub struct RateLimiter<K> {
    window_ms: u64,
    calls: Mutex<HashMap<K, Vec<u64>>>,
}

impl<K: Eq + Hash> RateLimiter<K> {
    pub fn new(window_ms: u64) -> Self {
        Self {
            window_ms,
            calls: Mutex::default(),
        }
    }

    /// Records a call and returns `true`, unless `key` has already made `calls_max` calls within the window.
    pub fn try_acquire(&self, key: K, calls_max: usize, now_ms: u64) -> bool {
        let mut all = self.lock();
        if all.len() > KEYS_MAX {
            all.clear();
        }
        let calls = all.entry(key).or_default();
        calls.retain(|at| now_ms.saturating_sub(*at) < self.window_ms);
        let has_room = calls.len() < calls_max;
        if has_room {
            calls.push(now_ms);
        }
        has_room
    }

    /// Returns the number of calls that `key` made within the window, without recording a call or a new key.
    pub fn count(&self, key: &K, now_ms: u64) -> usize {
        let is_recent = |at: &&u64| now_ms.saturating_sub(**at) < self.window_ms;
        self.lock()
            .get(key)
            .into_iter()
            .flatten()
            .filter(is_recent)
            .count()
    }

    /// Removes the latest call of `key`. Call it after a success if only failures should count against the limit.
    pub fn release(&self, key: &K) {
        self.lock().get_mut(key).and_then(Vec::pop);
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<K, Vec<u64>>> {
        self.calls.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_key_has_its_calls_until_they_leave_the_window_or_are_released() {
        let limiter = RateLimiter::new(100);
        assert_eq!(
            [0, 50, 99, 100, 101].map(|now| limiter.try_acquire('a', 2, now)),
            [true, true, false, true, false]
        );
        assert!(limiter.try_acquire('b', 2, 101));
        limiter.release(&'a');
        assert!(limiter.try_acquire('a', 2, 101));
    }

    #[test]
    fn many_keys_take_bounded_memory() {
        let limiter = RateLimiter::new(100);
        assert!((0..3 * KEYS_MAX).all(|key| limiter.try_acquire(key, 1, 0)));
        assert!(limiter.lock().len() <= KEYS_MAX + 1);
    }
}
