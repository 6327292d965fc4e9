//! Caches that let concurrent requests share one computation. A cached value is valid until its [`Version`] advances.

mod slow_value;

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use daemon::Clock;
use ops_api::{
    ReviewRow, ScoreWarning,
    close::closings::{Arrivals, ClosingPreview, ExceptionPreview},
    exam_day::{
        overview::{Overview, Progress},
        readiness::ReadinessReport,
    },
    prepare::exams::ExamDetail,
};
use papers::analysis::{Analysis, ItemReport};
use portal_format::{FileName, signed_file::Revision};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{KeyVersion, NodeId, PaperRef, SittingId},
    time::Instant,
    watermark::Watermark,
};
use state::{HallRoll, Reconciliation, ScoreSetKey, State};

use self::slow_value::SlowValue;
use crate::{Service, ServiceError};

/// The lifetime of cached live values. Allowing for computation and transfer, a change reaches the browser within two
/// seconds. A [`SlowValue`] adds up to three more.
const TICK_MS: u64 = 1_500;

/// The number of keys above which a cache also evicts entries that are still current.
const ENTRIES_MAX: usize = 32;

/// The background task that found a problem with a portal. Each task replaces only its own findings.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PortalTask {
    /// Every coordinator polls the portal's status.
    Watch,
    /// The leader sends files and collects objections.
    Sync,
    /// The leader restores the objections that the portal has lost.
    Refill,
    /// The leader sends the files of tests.
    Tests,
    /// The leader sends certificates of completion.
    Completions,
}

type WebCheck = (bool, Option<(Instant, Instant)>);

#[derive(Default)]
pub(crate) struct Caches {
    pub(crate) overview: Cache<(), (Arc<Overview>, Arc<ReadinessReport>)>,
    /// The end of each node's log when it was last read, and the time of its last record.
    pub(crate) last_records: Mutex<BTreeMap<NodeId, (Watermark, Instant)>>,
    /// Each node's last web certificate check. The hash covers the inputs: host, certificate request and chain.
    /// [`WebCheck`] is whether the request matches the host, and the period in which the chain is valid for the
    /// request.
    pub(crate) web_checks: Mutex<BTreeMap<NodeId, (Hash, WebCheck)>>,
    pub(crate) slow_overview: SlowValue<(Arc<Overview>, Arc<ReadinessReport>)>,
    pub(crate) versions: Cache<(), ops_api::UpgradeState>,
    pub(crate) progress: Cache<SittingId, Progress>,
    pub(crate) maxima: Cache<SittingId, Option<ops_api::OtherMaximum>>,
    pub(crate) languages: Cache<PaperRef, Vec<String>>,
    pub(crate) questions: crate::prepare::questions::Index,
    pub(crate) exams: Cache<ExamId, ExamDetail>,
    /// Whether a closed test of a round has a question whose keys disagree.
    pub(crate) disagreeing_keys: Cache<ExamId, bool>,
    /// Whether all essays of a round's test are marked.
    pub(crate) marked_tests: Mutex<BTreeMap<MarkedTest, bool>>,
    /// Used only for sittings by batch. For an exam, the state has an index of the halls.
    pub(crate) hall_rolls: Cache<SittingId, Vec<HallRoll>>,
    pub(crate) warnings: Cache<ScoreSetKey, Vec<ScoreWarning>>,
    pub(crate) closings: Cache<ExamId, ClosingPreview>,
    pub(crate) resit_changes: Cache<ExamId, Vec<String>>,
    pub(crate) arrivals: Cache<ExamId, Arrivals>,
    /// Previews of exceptions (changes to a closed exam), each with the answer sheets that the exception would write.
    pub(crate) exceptions: Cache<Hash, (ExceptionPreview, results::Table)>,
    pub(crate) reviews: Cache<SittingId, Vec<ReviewRow>>,
    pub(crate) repeats: crate::prepare::repeats::Repeats,
    pub(crate) revisions: crate::publish::results::revision::Revisions,
    pub(crate) portal_problems: Mutex<BTreeMap<(String, PortalTask), Vec<String>>>,
    /// The version of each portal that runs another than the centre, by the portal's address.
    pub(crate) portal_versions: Mutex<BTreeMap<String, String>>,
    /// The files that each portal had when it last answered, by the portal's address.
    pub(crate) portal_files: Mutex<BTreeMap<String, BTreeMap<FileName, Revision>>>,
    pub(crate) reconciliation: Cache<SittingId, Reconciliation>,
    /// Locked during a recount from disk. A recount continues after its caller disconnects, so without this lock
    /// repeated requests would pile up in memory.
    pub(crate) recounting: Mutex<()>,
    /// Locked from the choice of a paper's number until the paper is published, because the number is sealed into the
    /// paper.
    pub(crate) numbering_paper: tokio::sync::Mutex<()>,
    /// Locked while a class test is created, so that a repeated request waits for the first and finds its work done.
    pub(crate) creating_test: tokio::sync::Mutex<()>,
    /// Locked from the check of a class list's IDs until its people are registered, so that no ID is registered twice.
    pub(crate) registering_class: tokio::sync::Mutex<()>,
    /// Locked while a bank's file is compared and sealed, so that a repeated request finds the first one's bank.
    pub(crate) saving_bank: tokio::sync::Mutex<()>,
    /// Locked from the proposal of a draw until its number is known.
    pub(crate) numbering_draw: tokio::sync::Mutex<()>,
    /// The item analysis of each sitting by each key, with a histogram from whole marks to the number of candidates.
    pub(crate) analysis: Cache<(SittingId, KeyVersion), (Analysis, BTreeMap<i64, u32>)>,
    /// The item reports shown beside objections. They are cached apart from `analysis`, which each expert's answer
    /// invalidates, so that the next question does not wait for a recomputation.
    pub(crate) objected_items: Cache<(SittingId, KeyVersion), Vec<ItemReport>>,
}

/// A cached value's version, which never decreases. All callers of one cache must get it from the same function.
type Version = (u64, u64);

/// A test, the time of its last closing, and the number of its marked essays.
type MarkedTest = (ExamId, Option<Instant>, usize);
type Entry<V> = Arc<tokio::sync::Mutex<Option<(Version, Arc<V>)>>>;

pub(crate) struct Cache<K, V>(Mutex<BTreeMap<K, Entry<V>>>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord, V> Cache<K, V> {
    /// Returns the cached value if it was computed at `version` or later, and otherwise awaits `compute`. Concurrent
    /// callers with the same key wait for one computation.
    pub(crate) async fn get(
        &self,
        key: K,
        version: Version,
        compute: impl Future<Output = Result<V, ServiceError>>,
    ) -> Result<Arc<V>, ServiceError> {
        let entry = {
            let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            let has_room = entries.len() <= ENTRIES_MAX;
            let is_current = |entry: &Entry<V>| {
                entry
                    .try_lock()
                    .is_ok_and(|entry| entry.as_ref().is_some_and(|(held, _)| held.0 >= version.0))
            };
            entries.retain(|_, entry| Arc::strong_count(entry) > 1 || (has_room && is_current(entry)));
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
    /// Returns the cache version for reports on the results of `sittings`. Every command advances it, except deliveries
    /// of other sittings' records.
    pub(crate) fn report_version(&self, sittings: impl IntoIterator<Item = SittingId>) -> Version {
        self.centre.read(|state| {
            (
                self.centre.version(),
                sittings.into_iter().map(|one| state.records_merged(one)).sum(),
            )
        })
    }

    /// Returns the cache version for values that depend only on the feed, such as the registrations and the sittings. Incoming
    /// answers do not advance it.
    pub(crate) fn feed_version(&self) -> Version {
        (self.centre.read(State::revision).0, 0)
    }

    /// Returns the cache version for values that change all the time. It advances at every tick, and with every new
    /// audit entry, so that people see their own changes.
    pub(crate) fn tick_version(&self) -> Version {
        let audited = self
            .centre
            .read(|state| state.audit_from(1).next_back().map_or(0, |last| last.number));
        (self.clock.monotonic_ms() / TICK_MS, audited)
    }

    /// Sleeps until the next tick, when cached live values expire, so that a watcher gets each new value at once.
    pub async fn next_tick(&self) {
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
