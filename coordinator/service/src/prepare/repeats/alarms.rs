//! Raises an alarm if a sitting that is not over has questions of an earlier shift. Before that shift has ended, nobody
//! may learn that, so officers who approved all releases beforehand have seen no warning.

use std::{
    collections::BTreeSet,
    sync::{Mutex, MutexGuard, PoisonError, TryLockError},
    time::Duration,
};

use ops_api::{Alarm, AlarmKind, AlarmPlace, prepare::sittings::RepeatedQuestions};
use protocol::{ids::PaperRef, sitting::Sitting, time::Instant};
use state::State;

use crate::{Service, blocking, prepare::questions};

/// How long a status waits for the comparison. It goes on afterwards, and a later request reports it.
const WAIT_MAX: Duration = Duration::from_millis(500);

/// The latest comparison of the coming shifts' papers with those that were sat.
#[derive(Default)]
pub(crate) struct Repeats {
    found: Mutex<Vec<(PaperRef, RepeatedQuestions)>>,
    /// What was last compared. It is locked meanwhile, so only one thread does that.
    compared: Mutex<Option<Shifts>>,
}

/// The papers of the board's open exams.
#[derive(PartialEq)]
struct Shifts {
    /// The papers of sittings that have not ended, each with whether it is released. Until then, a drawn paper's
    /// sources are compared instead.
    coming: BTreeSet<(PaperRef, bool)>,
    sat: BTreeSet<PaperRef>,
}

impl Repeats {
    fn found(&self) -> MutexGuard<'_, Vec<(PaperRef, RepeatedQuestions)>> {
        self.found.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(crate) async fn alarms(service: &Service) -> Vec<Alarm> {
    let now = service.now();
    let (sittings, shifts) = service.centre.read(|state| shifts(state, now));
    if sittings.is_empty() || shifts.sat.is_empty() {
        return Vec::new();
    }
    let worker = service.clone();
    let _ = tokio::time::timeout(WAIT_MAX, blocking::run(move || compare(&worker, shifts))).await;
    let found = service.caches.repeats.found();
    let alarm = |sitting: &Sitting| {
        let (_, repeated) = found.iter().find(|(paper, _)| *paper == sitting.paper)?;
        let place = AlarmPlace::CENTRE.with_sitting(sitting.id.0, &sitting.title);
        Some(Alarm::new(AlarmKind::RepeatedQuestions(repeated.clone()), place))
    };
    sittings.iter().filter_map(alarm).collect()
}

/// Returns the sittings that have not ended, and the papers to compare. Class tests are left out, because their
/// make-ups repeat questions on purpose.
fn shifts(state: &State, now: Instant) -> (Vec<Sitting>, Shifts) {
    let is_boards = |one: &&Sitting| {
        !state.is_closed(one.id) && one.exam().is_some_and(|exam| state.slips_since(exam).is_none())
    };
    let (coming, over): (Vec<&Sitting>, Vec<_>) =
        state.active_sittings().filter(is_boards).partition(|one| {
            state
                .all_terms(one)
                .any(|terms| terms.takes_place() && now < terms.ends())
        });
    let over = over.iter().map(|one| one.paper);
    let shifts = Shifts {
        coming: coming
            .iter()
            .map(|one| (one.paper, state.is_released(one.paper)))
            .collect(),
        sat: over
            .filter(|paper| questions::was_sat_by(state, *paper, now, now))
            .collect(),
    };
    (coming.into_iter().cloned().collect(), shifts)
}

/// Blocks the thread. After a start, it decrypts the board's earlier papers.
fn compare(service: &Service, shifts: Shifts) {
    let mut compared = match service.caches.repeats.compared.try_lock() {
        Ok(guard) => guard,
        Err(TryLockError::Poisoned(poisoned)) => poisoned.into_inner(),
        Err(TryLockError::WouldBlock) => return,
    };
    if compared.as_ref() == Some(&shifts) {
        return;
    }
    let (mut found, mut is_complete) = (Vec::new(), true);
    for &(paper, _) in &shifts.coming {
        match questions::repeats(service, paper) {
            Ok(Some(one)) if one.repeated > 0 && one.is_key_sealed => found.push((paper, one)),
            Ok(_) => {}
            Err(error) => {
                tracing::warn!(%paper, %error, "a paper cannot be compared with earlier shifts");
                is_complete = false;
            }
        }
    }
    *service.caches.repeats.found() = found;
    *compared = is_complete.then_some(shifts);
}
