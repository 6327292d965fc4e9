//! Shares one computation among all who watch. A value holds until the next tick, or until somebody changes something.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use daemon::Clock;
use ops_api::operations::overview::{Overview, Progress};
use protocol::ids::SittingId;

use super::{Service, ServiceError};

/// With the computation and the way to the browser, a change shows within two seconds.
const TICK_MS: u64 = 1_500;

/// With more keys, the entries that nobody waits for are evicted.
const ENTRIES_MAX: usize = 32;

#[derive(Default)]
pub(crate) struct Caches {
    pub(super) overview: Cache<(), Overview>,
    pub(super) versions: Cache<(), ops_api::UpgradeState>,
    pub(super) progress: Cache<SittingId, Progress>,
}

/// The tick and the length of the audit log. Neither goes back.
type Version = (u64, u64);
type Entry<V> = Arc<tokio::sync::Mutex<Option<(Version, Arc<V>)>>>;

pub(super) struct Cache<K, V>(Mutex<BTreeMap<K, Entry<V>>>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord, V> Cache<K, V> {
    /// Awaits `compute` unless another caller began to compute at this version or a later one.
    pub(super) async fn get(
        &self,
        key: K,
        version: Version,
        compute: impl Future<Output = Result<V, ServiceError>>,
    ) -> Result<Arc<V>, ServiceError> {
        let entry = {
            let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            if entries.len() > ENTRIES_MAX {
                entries.retain(|_, entry| Arc::strong_count(entry) > 1);
            }
            entries.entry(key).or_default().clone()
        };
        let mut entry = entry.lock().await;
        match &*entry {
            Some((held, value)) if *held >= version => Ok(value.clone()),
            _ => Ok(entry.insert((version, Arc::new(compute.await?))).1.clone()),
        }
    }
}

impl Service {
    pub(super) fn cache_version(&self) -> Version {
        let audited = self
            .centre
            .read(|state| state.audit_from(1).next_back().map_or(0, |last| last.number));
        (self.clock.monotonic_ms() / TICK_MS, audited)
    }

    /// Waits until the shared values expire, so that a watcher gets each new one at once.
    pub(crate) async fn next_tick(&self) {
        tokio::time::sleep(Duration::from_millis(
            TICK_MS - self.clock.monotonic_ms() % TICK_MS,
        ))
        .await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn fifty_watchers_share_one_computation_until_the_version_changes() {
        let cache = Cache::default();
        let get = |version, value| {
            cache.get((), version, async move {
                tokio::task::yield_now().await;
                Ok(value)
            })
        };
        let values = futures::future::try_join_all((0..50).map(|value| get((1, 1), value)))
            .await
            .unwrap();
        assert!(values.iter().all(|value| *value == values[0]));
        assert_eq!(*get((1, 2), 50).await.unwrap(), 50);
        assert_eq!(*get((2, 2), 51).await.unwrap(), 51);
    }
}
