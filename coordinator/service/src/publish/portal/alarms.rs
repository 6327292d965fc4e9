//! Alarms about portals. They use the latest findings of this coordinator's background tasks, so that a status request
//! never waits for the internet.

use std::{
    collections::BTreeMap,
    sync::{MutexGuard, PoisonError},
};

use exams::Stage;
use ops_api::{Alarm, AlarmKind, AlarmPlace};
use protocol::time::Instant;
use state::State;

use crate::{Service, cache::PortalTask};

/// The maximum number of problems that one alarm lists. After a restore, every file of a portal can have one.
const PROBLEMS_NAMED_MAX: usize = 3;

pub(crate) fn alarms(service: &Service) -> Vec<Alarm> {
    let portals = service.centre.read(State::portal_board).portals;
    if portals.is_empty() {
        return Vec::new();
    }
    // A one-PC installation's own portal is checked only on the leader, the one machine that can reach it, and only
    // once it has something to show.
    let is_used = || {
        service.centre.is_leader()
            && service
                .centre
                .read(|state| state.shown_tests().0 > 0 || !state.scheduled_exams().is_empty())
    };
    let troubled = portals
        .into_iter()
        .filter(|one| !daemon::local_portal::is_url(&one.url) || is_used())
        .filter_map(|portal| {
            let problems: Vec<_> = problems(service, &portal.url)
                .into_iter()
                .take(PROBLEMS_NAMED_MAX)
                .collect();
            (!problems.is_empty()).then_some(AlarmKind::PortalTrouble {
                url: portal.url,
                problems,
            })
        });
    let now = service.now();
    let kinds = troubled.chain(service.centre.read(|state| unscheduled_corrections(state, now)));
    let kinds = kinds.chain(service.centre.read(unapproved_links));
    kinds.map(|kind| Alarm::new(kind, AlarmPlace::CENTRE)).collect()
}

/// Returns the problems that the portal's status shows, or else why the leader's last sync or refill of the portal
/// failed.
fn problems(service: &Service, url: &str) -> Vec<String> {
    let seen = found(service, url, PortalTask::Watch);
    if seen.is_empty() {
        of_leader(service, url)
    } else {
        seen
    }
}

pub(super) fn of_leader(service: &Service, url: &str) -> Vec<String> {
    [
        PortalTask::Sync,
        PortalTask::Refill,
        PortalTask::Tests,
        PortalTask::Completions,
    ]
    .map(|task| found(service, url, task))
    .concat()
}

fn found(service: &Service, url: &str, task: PortalTask) -> Vec<String> {
    all(service)
        .get(&(url.to_owned(), task))
        .cloned()
        .unwrap_or_default()
}

/// Replaces a task's findings about a portal, and logs when a problem appears or disappears.
pub(super) fn note(service: &Service, url: &str, task: PortalTask, problems: Vec<String>) {
    let (now, before) = (
        problems.first().cloned(),
        all(service).insert((url.to_owned(), task), problems),
    );
    match (now, before.is_some_and(|before| !before.is_empty())) {
        (Some(why), false) => tracing::warn!(portal = url, why, "a portal has a problem"),
        (None, true) => tracing::info!(portal = url, "a portal's problem is gone"),
        (Some(_), true) | (None, false) => {}
    }
}

pub(super) fn forget(service: &Service) {
    all(service).clear();
}

fn all(service: &Service) -> MutexGuard<'_, BTreeMap<(String, PortalTask), Vec<String>>> {
    service
        .caches
        .portal_problems
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
}

fn unapproved_links(state: &State) -> Option<AlarmKind> {
    let count = state.links().iter().filter(|one| !one.is_approved).count() as u64;
    (count > 0).then_some(AlarmKind::LinksNotApproved { count })
}

fn unscheduled_corrections(state: &State, now: Instant) -> Vec<AlarmKind> {
    let of_exam = |exam: &state::exam::Exam| {
        let newest = &state
            .publications(exam.id())
            .rfind(|one| one.value.stage == Stage::Correction)?
            .value;

        // The portals keep confirming the old certificates until this correction is live, whatever else is scheduled.
        let is_live = state
            .timings(exam.id())
            .any(|(number, timing)| number == newest.number && timing.live_at <= now);
        (!is_live).then(|| AlarmKind::CorrectionNotScheduled {
            exam: exam.name.clone(),
            publication: newest.number,
        })
    };
    state
        .exams_where(|id| state.timings(id).next().is_some() && !state.is_examiners_exam(Some(id)))
        .into_iter()
        .filter_map(of_exam)
        .collect()
}
