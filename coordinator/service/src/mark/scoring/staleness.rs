//! Decides whether a set of scores is still current. Everything that exports or shows scores calls
//! [`Staleness::warnings`].
//!
//! **A set is current if scoring again would produce the same rows.** Its [`ScoreRecord`] makes that cheap to check:
//! while the inputs are as recorded, no attempt is read or scored. Otherwise the attempts are scored again in memory
//! and compared, so that a change which alters no result raises no warning. A set that predates these records is always
//! compared, and the missing record alone never makes it stale.

mod affected;
mod compare;
mod notices;
mod orders;

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use cluster::{keys::cluster_key::ClusterKey, raft::Centre};
use ops_api::{ScoreWarning, WarningKind};
use protocol::{ids::SittingId, time::Instant};
use state::{ScoreInputs, ScoreRecord, ScoreSetKey, State};

pub(crate) use self::notices::of_board;
use self::{compare::Findings, notices::Stored};
use crate::mark::scoring::scorer::{self, ScoreError, Scorer};

/// Checks whether sets of scores are stale. Clones share the cache.
#[derive(Clone)]
pub(crate) struct Staleness {
    centre: Centre,
    cluster_key: ClusterKey,
    /// The last comparison for each sitting, so that an export of four tables rescores only once.
    cache: Arc<Mutex<BTreeMap<SittingId, (Compared, Findings)>>>,
}

/// Everything that the outcome of a comparison depends on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Compared {
    set: ScoreSetKey,
    finished: Option<Instant>,
    inputs: ScoreInputs,
}

impl Staleness {
    pub(crate) fn new(centre: Centre, cluster_key: ClusterKey) -> Self {
        Self {
            centre,
            cluster_key,
            cache: Arc::default(),
        }
    }

    /// Returns all warnings about a set, starting with those that make it stale. Blocks the thread, for seconds if the
    /// sitting must be reloaded from disk.
    pub(crate) fn warnings(&self, set: ScoreSetKey) -> Result<Vec<ScoreWarning>, ScoreError> {
        let (mut warnings, is_superseded) = self.centre.read(|state| {
            let key = newer_key(state, set);
            let is_superseded = key.is_some() && state.current_scores(set.sitting) != Some(set);
            let all = [key, notices::policy(state, set)];
            (
                all.into_iter()
                    .flatten()
                    .chain(of_board(state, set.sitting))
                    .chain(notices::irregular(state, set))
                    .collect::<Vec<_>>(),
                is_superseded,
            )
        });
        let by_medium = self.by_medium(set)?;
        // A superseded set is stale whatever else has changed, so it needs no comparison.
        if !is_superseded {
            let _scores = self.centre.load_scores(set.sitting)?;
            let stored = Stored::read(&self.centre, set)?;
            warnings.extend(stored.warnings());
            if by_medium.is_some() {
                // Rescoring would be refused, so drop the warnings that ask for it.
                warnings.retain(|one| !matches!(one.kind, WarningKind::Key | WarningKind::Review));
            } else {
                warnings.extend(self.findings(set, &stored)?.warnings());
            }
        }
        warnings.extend(by_medium);
        warnings.sort_by_key(|warning| warning.kind);
        Ok(warnings)
    }

    /// Returns a warning if the latest key has corrections by medium, or cancelled questions (`spread` or `attempted`).
    /// No set of scores is ever computed with such a key.
    fn by_medium(&self, set: ScoreSetKey) -> Result<Option<ScoreWarning>, ScoreError> {
        let may_have = |state: &State| state.is_closed(set.sitting) && newer_key(state, set).is_some();
        if !self.centre.read(may_have) {
            return Ok(None);
        }
        match scorer::key_for_everybody(&self.centre, &self.cluster_key, set.sitting) {
            Ok(_) | Err(ScoreError::Sealed(_)) => Ok(None),
            Err(ScoreError::OnlyInExam {
                exam, corrections, ..
            }) => {
                let text = format!(
                    "it has {corrections}, so these scores are no longer kept up to date; use the \
                     results of exam {exam}"
                );
                Ok(Some(ScoreWarning::new(WarningKind::Mediums, text)))
            }
            Err(error) => Err(error),
        }
    }

    fn findings(&self, set: ScoreSetKey, stored: &Stored) -> Result<Findings, ScoreError> {
        let (now, record) = self.centre.read(|state| {
            let mut sets = state.score_sets(set.sitting);
            let now = Compared {
                set,
                finished: sets
                    .find(|(key, _)| *key == set)
                    .and_then(|(_, held)| held.finished),
                inputs: state.score_inputs(set.sitting),
            };
            (now, state.score_record(set))
        });
        let record = record.filter(|record| record.rows == stored.checksum.hash());
        if let Some(ScoreRecord { open, .. }) = record.filter(|record| record.inputs == now.inputs) {
            return Ok(Findings::unchanged(open));
        }
        if let Some((_, findings)) = self.cache().get(&set.sitting).filter(|(then, _)| *then == now) {
            return Ok(findings.clone());
        }
        let findings = self.compare(now, record.map(|record| record.inputs))?;
        if findings.is_cacheable() {
            self.cache().insert(set.sitting, (now, findings.clone()));
        }
        Ok(findings)
    }

    fn compare(&self, now: Compared, recorded: Option<ScoreInputs>) -> Result<Findings, ScoreError> {
        let (centre, set) = (&self.centre, now.set);
        let was_evicted = centre.read(|state| state.attempts_of(set.sitting).is_none());
        let (key, _) = scorer::answer_key(centre, &self.cluster_key, set.sitting, Some(set.key_version))?;
        let scorer = Scorer::new(
            centre.load_counted_blocking(set.sitting)?,
            &self.cluster_key,
            key,
            set.policy,
        );
        let findings = compare::findings(&scorer, set, recorded, now.inputs)?;
        drop(scorer);
        // Evict again, so that a merit list over many old sittings does not keep all their attempts in memory.
        if was_evicted {
            centre.evict_unused();
        }
        Ok(findings)
    }

    fn cache(&self) -> MutexGuard<'_, BTreeMap<SittingId, (Compared, Findings)>> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn newer_key(state: &State, set: ScoreSetKey) -> Option<ScoreWarning> {
    let newest = state.paper(state.sitting(set.sitting)?.paper)?.key_version;
    (set.key_version < newest).then(|| ScoreWarning::new(WarningKind::Key, "its answer key was corrected"))
}
