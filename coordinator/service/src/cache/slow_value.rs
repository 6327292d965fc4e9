//! Stale-while-revalidate for a value that is slow to compute. Readers get the last result at once, and a task computes the next.

use std::{
    ops::Range,
    sync::{Arc, Mutex, PoisonError},
};

use tokio::sync::Notify;

use super::{TICK_MS, Version};

/// The computation time from which a result is served stale. Readers wait for quicker computations, and so get a
/// current value.
const SLOW_MS: u64 = 100;
/// The maximum age of a value that is served. A page shows it for one more tick, so problems appear within five
/// seconds.
const AGE_MS_MAX: u64 = 5_000 - TICK_MS;

pub(crate) struct SlowValue<V> {
    /// The last result, with its version and the time at which its computation began.
    last: Mutex<Option<(Version, u64, Arc<V>)>>,
    refresh: Notify,
}

impl<V> Default for SlowValue<V> {
    fn default() -> Self {
        Self {
            last: Mutex::default(),
            refresh: Notify::new(),
        }
    }
}

impl<V> SlowValue<V> {
    /// Stores `value` if it was slow to compute, and otherwise clears the stored value. `computed_ms` is the
    /// computation's start and end on the monotonic clock.
    pub(crate) fn put(&self, version: Version, computed_ms: Range<u64>, value: V) {
        let is_slow = computed_ms.end >= computed_ms.start + SLOW_MS;
        *self.last.lock().unwrap_or_else(PoisonError::into_inner) =
            is_slow.then(|| (version, computed_ms.start, Arc::new(value)));
    }

    /// Returns the stored value if it is recent, and requests a refresh. Returns `None` if the audit log has grown
    /// since, so that people see their own changes.
    pub(crate) fn get(&self, (_, audited): Version, now_ms: u64) -> Option<Arc<V>> {
        let (held, began_ms, value) = self.last.lock().unwrap_or_else(PoisonError::into_inner).clone()?;
        (held.1 == audited && now_ms < began_ms + AGE_MS_MAX).then(|| {
            self.refresh.notify_one();
            value
        })
    }

    /// Waits until [`Self::get`] has served the stored value, which requests a refresh.
    pub(crate) async fn refresh_wanted(&self) {
        self.refresh.notified().await;
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn only_a_slow_and_recent_value_is_served_while_it_is_refreshed() {
        let value = SlowValue::default();
        value.put((0, 7), 1_000..1_400, "slow");
        assert_eq!(value.get((1, 8), 1_500), None, "a person has changed something");
        assert_eq!(value.get((3, 7), 4_500), None, "it is too old");
        assert_eq!(value.refresh_wanted().now_or_never(), None);
        assert_eq!(value.get((2, 7), 4_400).as_deref(), Some(&"slow"));
        assert_eq!(value.refresh_wanted().now_or_never(), Some(()));
        value.put((2, 7), 4_400..4_420, "quick");
        assert_eq!(value.get((2, 7), 4_430), None);
    }
}
