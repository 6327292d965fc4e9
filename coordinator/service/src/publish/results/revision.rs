//! Finds the exams whose result has changed since it was declared, so that they need a revised result.
//!
//! It compares results, so it does not matter which act changed one, and a change that was taken back asks for nothing.
//! Computing a result is slow. It happens only when [`State::result_fingerprint`] has changed.

use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError, TryLockError},
    time::Duration,
};

use ops_api::{Alarm, AlarmKind, AlarmPlace};
use protocol::{exam::ExamId, hash::Hash};
use state::{State, results::Publication};

use super::{publications::publish::is_unchanged, stored, view::View};
use crate::{Service, ServiceError, blocking};

/// How long a status or a list waits for the comparisons. They go on afterwards, and a later request reports them.
const WAIT_MAX: Duration = Duration::from_millis(500);

/// The latest comparison of each exam that has a final result.
#[derive(Default)]
pub(crate) struct Revisions {
    found: Mutex<BTreeMap<ExamId, Comparison>>,
    /// The state's version at which all exams were last compared. It is locked meanwhile, so only one thread does that.
    compared_at: Mutex<Option<u64>>,
}

#[derive(Clone, Copy)]
struct Comparison {
    /// The number of the final or revised result with which the present result was compared.
    publication: u32,
    /// The fingerprint of the present result's inputs. `None` if the comparison failed, and must be repeated.
    fingerprint: Option<Hash>,
    differs: bool,
}

impl Revisions {
    fn found(&self) -> MutexGuard<'_, BTreeMap<ExamId, Comparison>> {
        self.found.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns an alarm for each exam that needs a revised result.
pub(crate) async fn alarms(service: &Service) -> Vec<Alarm> {
    let due = all_due(service).await.into_iter();
    due.filter_map(|(exam, publication)| {
        let exam = service
            .centre
            .read(|state| Some(state.exam(exam)?.name.clone()))?;
        let kind = AlarmKind::ResultOutdated { exam, publication };
        Some(Alarm::new(kind, AlarmPlace::CENTRE))
    })
    .collect()
}

/// Returns the exams that need a revised result, each with the number of its outdated publication.
pub(crate) async fn all_due(service: &Service) -> BTreeMap<ExamId, u32> {
    let worker = service.clone();
    let _ = tokio::time::timeout(WAIT_MAX, blocking::run(move || compare_all(&worker))).await;
    let found = service.caches.revisions.found().clone();
    let is_latest =
        |exam, number| stored::last_final(service, exam).is_some_and(|last| last.number == number);
    found
        .into_iter()
        .filter(|(exam, one)| one.differs && is_latest(*exam, one.publication))
        .map(|(exam, one)| (exam, one.publication))
        .collect()
}

fn compare_all(service: &Service) {
    let mut compared_at = match service.caches.revisions.compared_at.try_lock() {
        Ok(guard) => guard,
        Err(TryLockError::Poisoned(poisoned)) => poisoned.into_inner(),
        Err(TryLockError::WouldBlock) => return,
    };
    let version = Some(service.centre.version());
    if *compared_at == version {
        return;
    }
    let exams: Vec<_> = service.centre.read(|state| {
        let all = state.board_exams();
        all.filter(|exam| has_final_result(state, *exam)).collect()
    });
    for exam in exams {
        is_due(service, exam);
    }
    *compared_at = version;
}

/// An examiner's test never counts, because its marks follow a change by themselves.
fn has_final_result(state: &State, exam: ExamId) -> bool {
    state.publications(exam).any(|one| one.value.stage.is_final()) && !state.is_examiners_exam(Some(exam))
}

/// Returns whether the exam's result differs from its latest final or revised result. A result that cannot be computed
/// any more counts as different. Blocks the thread.
pub(crate) fn is_due(service: &Service, exam: ExamId) -> bool {
    let Some(declared) = stored::last_final(service, exam) else {
        return false;
    };
    // The fingerprint is taken first, so that a change during the comparison causes another.
    let fingerprint = Some(service.centre.read(|state| state.result_fingerprint(exam)));
    if stored::brief(&declared).fingerprint == fingerprint {
        service.caches.revisions.found().remove(&exam);
        return false;
    }
    let known = service.caches.revisions.found().get(&exam).copied();
    if let Some(known) = known
        && (known.publication, known.fingerprint) == (declared.number, fingerprint)
    {
        return known.differs;
    }
    let outcome = differs(service, exam, &declared).inspect_err(|error| {
        tracing::warn!(?exam, %error, "a result cannot be compared with its publication");
    });
    let comparison = Comparison {
        publication: declared.number,
        fingerprint: fingerprint.filter(|_| outcome.is_ok()),
        differs: outcome.unwrap_or(true),
    };
    // A slow comparison of older inputs must not replace a newer one that found a difference.
    if comparison.differs || Some(service.centre.read(|state| state.result_fingerprint(exam))) == fingerprint
    {
        service.caches.revisions.found().insert(exam, comparison);
    }
    comparison.differs
}

/// Compares what candidates are shown: their sheets, the rules and keys in force, and everybody's result.
fn differs(service: &Service, exam: ExamId, declared: &Publication) -> Result<bool, ServiceError> {
    let (publication, now) = (
        stored::read(service, exam, declared)?,
        View::of(service, exam, None)?,
    );
    if is_unchanged(&publication, &now) {
        return Ok(false);
    }
    let (old, new) = (&publication.inputs, &now.inputs);
    Ok(publication.manifest.editions.len() != now.sheets.editions.len()
        || old.current_rules() != new.current_rules()
        || old
            .keys
            .iter()
            .any(|one| old.key(&one.paper) != new.key(&one.paper))
        || old.decisions.incomplete != new.decisions.incomplete
        || View::published(service, exam, &publication)?.results.rows != now.results.rows)
}
