//! Shares one computation among all who watch. A value holds for as long as its [`Version`] does.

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
use papers::{
    analysis::{Analysis, ItemReport},
    normalise::Placed,
};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{KeyVersion, NodeId, PaperRef, SittingId},
    time::Instant,
    watermark::Watermark,
};
use state::{HallRoll, Reconciliation, ScoreSetKey, State};

use self::slow_value::SlowValue;
use crate::{Service, ServiceError, blocking};

/// With the computation and the way to the browser, a change shows within two seconds. A [`SlowValue`] adds up to three.
const TICK_MS: u64 = 1_500;

/// With more keys, current entries are evicted too.
const ENTRIES_MAX: usize = 32;

/// Who found a problem at a portal. Each replaces its own findings.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PortalTask {
    /// Every coordinator asks for the portal's status.
    Watch,
    /// The leader sends files and collects objections.
    Sync,
    /// The leader gives back the objections that the portal has lost.
    Refill,
}

type PaperFingerprints = Arc<[Vec<u64>]>;
type WebCheck = (bool, Option<(Instant, Instant)>);

#[derive(Default)]
pub(crate) struct Caches {
    pub(crate) overview: Cache<(), (Arc<Overview>, Arc<ReadinessReport>)>,
    /// The end of each node's log when it was last read, and the time of the record there.
    pub(crate) last_records: Mutex<BTreeMap<NodeId, (Watermark, Instant)>>,
    /// By the hash of a node's host, request and chain: whether the request fits the host, and from when to when the chain answers it.
    pub(crate) web_checks: Mutex<BTreeMap<NodeId, (Hash, WebCheck)>>,
    pub(crate) slow_overview: SlowValue<(Arc<Overview>, Arc<ReadinessReport>)>,
    pub(crate) versions: Cache<(), ops_api::UpgradeState>,
    pub(crate) progress: Cache<SittingId, Progress>,
    pub(crate) maxima: Cache<SittingId, Option<ops_api::OtherMaximum>>,
    pub(crate) languages: Cache<PaperRef, Vec<String>>,
    /// The fingerprints of each paper's questions, at 8 bytes for each question and language. The state bounds the number of papers.
    pub(crate) fingerprints: Mutex<BTreeMap<PaperRef, PaperFingerprints>>,
    pub(crate) exams: Cache<ExamId, ExamDetail>,
    /// Only of sittings by batch. An exam has an index of its halls.
    pub(crate) hall_rolls: Cache<SittingId, Vec<HallRoll>>,
    pub(crate) warnings: Cache<ScoreSetKey, Vec<ScoreWarning>>,
    pub(crate) closings: Cache<ExamId, ClosingPreview>,
    pub(crate) resit_changes: Cache<ExamId, Vec<String>>,
    pub(crate) arrivals: Cache<ExamId, Arrivals>,
    /// Each preview comes with the sheets that the exception would write.
    pub(crate) exceptions: Cache<Hash, (ExceptionPreview, results::Table)>,
    pub(crate) reviews: Cache<SittingId, Vec<ReviewRow>>,
    pub(crate) portal_problems: Mutex<BTreeMap<(String, PortalTask), Vec<String>>>,
    /// The version that each portal last gave, by its address.
    pub(crate) portal_versions: Mutex<BTreeMap<String, String>>,
    pub(crate) reconciliation: Cache<SittingId, Reconciliation>,
    /// Held during a recount from the disk, which goes on when its caller gives up. Repeated requests must not add up in memory.
    pub(crate) recounting: Mutex<()>,
    /// Held from the choice of a paper's number until it is published, because the number is sealed into the paper.
    pub(crate) numbering_paper: tokio::sync::Mutex<()>,
    /// With how many candidates have each whole number of marks.
    pub(crate) analysis: Cache<ScoreSetKey, (Analysis, BTreeMap<i64, u32>)>,
    /// Beside the objections. An expert's answer ends `analysis`, and each next question would wait for it.
    pub(crate) objected_items: Cache<(SittingId, KeyVersion), Vec<ItemReport>>,
    /// Each place with the sitting that has its score.
    pub(crate) ranking: Cache<Vec<ScoreSetKey>, Vec<(Placed, SittingId)>>,
}

/// Never goes back. All callers of one cache take it from the same function.
type Version = (u64, u64);
type Entry<V> = Arc<tokio::sync::Mutex<Option<(Version, Arc<V>)>>>;

pub(crate) struct Cache<K, V>(Mutex<BTreeMap<K, Entry<V>>>);

impl<K, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord, V> Cache<K, V> {
    /// Awaits `compute` unless another caller began to compute at this version or a later one.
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
    /// For a report of results: it ends with any command but the delivery of other sittings' records.
    pub(crate) fn report_version(&self, sittings: impl IntoIterator<Item = SittingId>) -> Version {
        self.centre.read(|state| {
            (
                self.centre.version(),
                sittings.into_iter().map(|one| state.records_merged(one)).sum(),
            )
        })
    }

    /// For what depends only on the roster and the sittings. Answers do not end it.
    pub(crate) fn feed_version(&self) -> Version {
        (self.centre.read(State::revision).0, 0)
    }

    /// All that a reader of a set of scores must know.
    pub(crate) async fn score_warnings(&self, set: ScoreSetKey) -> Result<Vec<ScoreWarning>, ServiceError> {
        let staleness = self.staleness.clone();
        let checked = async { Ok(blocking::run(move || staleness.warnings(set)).await??) };
        Ok(self
            .caches
            .warnings
            .get(set, self.report_version([set.sitting]), checked)
            .await?
            .to_vec())
    }

    /// For what changes all the time: it ends with the next tick, or when a person changes something.
    pub(crate) fn tick_version(&self) -> Version {
        let audited = self
            .centre
            .read(|state| state.audit_from(1).next_back().map_or(0, |last| last.number));
        (self.clock.monotonic_ms() / TICK_MS, audited)
    }

    /// Waits until the shared values expire, so that a watcher gets each new one at once.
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
