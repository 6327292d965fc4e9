//! A small LRU cache for large values that never change. Unlike [`crate::cache`], it is meant for threads that may
//! block, and it frees values that have not been used for a while.

use std::sync::{Arc, Mutex, PoisonError};

use crate::ServiceError;

/// The number of [`Recent::evict_idle`] calls that an unused value survives.
const IDLE_TICKS_MAX: u32 = 30;

type Slot<V> = Arc<Mutex<Option<Arc<V>>>>;

/// The `N` most recently used values, oldest first, each with the number of ticks for which it has been idle.
pub(crate) struct Recent<K, V, const N: usize>(Mutex<Vec<(K, Slot<V>, u32)>>);

impl<K, V, const N: usize> Default for Recent<K, V, N> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: PartialEq, V, const N: usize> Recent<K, V, N> {
    /// Returns the value for `key`, computing it if it is missing. Concurrent callers with the same key share one
    /// computation.
    pub(crate) fn get(
        &self,
        key: K,
        compute: impl FnOnce() -> Result<V, ServiceError>,
    ) -> Result<Arc<V>, ServiceError> {
        let slot = {
            let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            let held = all
                .iter()
                .position(|(held, ..)| *held == key)
                .map(|place| all.remove(place).1);
            if all.len() == N {
                all.remove(0);
            }
            let slot = held.unwrap_or_default();
            all.push((key, slot.clone(), 0));
            slot
        };
        let mut slot = slot.lock().unwrap_or_else(PoisonError::into_inner);
        match &*slot {
            Some(value) => Ok(value.clone()),
            None => Ok(slot.insert(compute()?.into()).clone()),
        }
    }

    pub(super) fn evict_idle(&self) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain_mut(|(_, _, idle)| {
            *idle += 1;
            *idle <= IDLE_TICKS_MAX
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_and_the_idle_are_computed_again() {
        let cache = Recent::<_, _, 2>::default();
        let get = |key, value| *cache.get(key, || Ok(value)).unwrap();
        assert_eq!([get('a', 1), get('b', 2), get('a', 3), get('c', 4)], [1, 2, 1, 4]);
        assert_eq!([get('a', 5), get('b', 6)], [1, 6]);
        (0..=IDLE_TICKS_MAX).for_each(|_| cache.evict_idle());
        assert_eq!(get('b', 7), 7);
    }
}
