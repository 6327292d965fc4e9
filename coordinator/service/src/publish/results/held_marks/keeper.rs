//! Keeps the state's list of held marks true, so that the portals withdraw a mark by themselves. The leader's task looks
//! at every test, also at one that does not close by itself, and remembers nothing that a new leader would need.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use daemon::{CancellationToken, Clock as _};
use protocol::{exam::ExamId, hash::Hash, sitting::Sitting, time::Instant};
use results::Status;
use state::{
    Command, State, SubjectCommand,
    held_marks::{Held, HeldMarksCommand},
    irregularities::Kind,
};

use crate::{
    Service, ServiceError, blocking,
    publish::results::{inputs, sheets::Sheets, shown::last_shown, view::View},
};

const LOOK_EVERY: Duration = Duration::from_secs(1);
const RETRY_AFTER_MS: u64 = 30_000;
/// How long after an edition a test is looked at without another reason. It spares a new leader from reading the
/// answer sheets of all years.
const RECENT_MS: i64 = 7 * 24 * 3_600_000;

/// What a test's holds depend on. They are found again only when it changes.
#[derive(PartialEq)]
struct Version {
    sheets: Option<Hash>,
    arrivals: u64,
    held: Option<Held>,
    shown: Option<Instant>,
    /// The decisions on those who are held, and the number of sites that have not delivered.
    remedies: (Vec<Hash>, usize),
}

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        // Each test's version at its last check, and when to try again if that failed.
        let mut checked = BTreeMap::<ExamId, (Version, Option<u64>)>::new();
        loop {
            tokio::time::sleep(LOOK_EVERY).await;
            let mut before = std::mem::take(&mut checked);
            if !service.centre.is_leader() {
                continue;
            }
            let (now, now_ms) = (service.now(), service.clock.monotonic_ms());
            for (exam, version) in service.centre.read(|state| watched(state, now)) {
                let retry_ms = match before.remove(&exam) {
                    Some((old, retry_ms)) if old == version && retry_ms.is_none_or(|at| now_ms < at) => {
                        retry_ms
                    }
                    _ => store(&service, exam).await.err().map(|error| {
                        tracing::warn!(?exam, %error, "a test's late answers could not be checked yet");
                        now_ms + RETRY_AFTER_MS
                    }),
                };
                checked.insert(exam, (version, retry_ms));
            }
        }
    };
    stop.run_until_cancelled(work).await;
}

/// Returns the tests that were closed lately, got answers after their closing, hold marks back, or were shown before the
/// upgrade and not checked since.
fn watched(state: &State, now: Instant) -> Vec<(ExamId, Version)> {
    let is_recent = |exam: &ExamId| {
        state
            .editions(*exam)
            .any(|row| now.since_ms(row.edition.at) < RECENT_MS)
    };
    let recent = state.live_exams().into_iter().filter(is_recent);
    let all = recent.chain(state.tests_with_held_marks());
    let mut all: BTreeMap<_, u64> = all.map(|exam| (exam, 0)).collect();
    for one in state
        .irregularities()
        .filter(|one| one.kind == Kind::AfterClosing)
    {
        if let Some(exam) = state.sitting(one.sitting).and_then(Sitting::exam) {
            *all.entry(exam).or_default() += one.count;
        }
    }
    let tests = all.into_iter().filter(|(exam, _)| state.test(*exam).is_some());
    tests
        .map(|(exam, arrivals)| (exam, version(state, exam, arrivals)))
        .collect()
}

fn version(state: &State, exam: ExamId, arrivals: u64) -> Version {
    let held = state.held_marks(exam);
    let remedies = |held: &Held| {
        let kept = |one: &Sitting| {
            let sitting = one.id;
            held.undecided
                .iter()
                .filter_map(move |id| state.kept_sheet(sitting, *id))
        };
        let kept = state.sittings_in(Some(exam)).flat_map(kept).collect();
        (kept, state.undelivered_in_closed(exam).len())
    };
    Version {
        sheets: state.sheets_root(exam),
        arrivals,
        held: held.cloned(),
        shown: held.and_then(|_| state.test_revision(exam)),
        remedies: held.map_or_default(remedies),
    }
}

/// Finds whose marks a closed test holds back now, and records that if it has changed. Call it before marks are shown.
pub(crate) async fn store(service: &Service, exam: ExamId) -> Result<(), ServiceError> {
    let stored = service.centre.read(|state| {
        state.test(exam).and(state.sheets_root(exam))?;
        Some(state.held_marks(exam).cloned())
    });
    let Some(stored) = stored else { return Ok(()) };
    let (worker, earlier) = (service.clone(), stored.clone().unwrap_or_default());
    let held = blocking::run(move || find(&worker, exam, &earlier)).await??;
    if Some(&held).filter(|held| **held != Held::default()) != stored.as_ref() {
        let command = SubjectCommand::HeldMarks(HeldMarksCommand::Hold(exam, held));
        service
            .centre
            .propose("coordinator", Command::Subject(command))
            .await?;
        service.centre.is_up_to_date(crate::APPLIED_WITHIN).await;
    }
    Ok(())
}

/// Somebody whose answers count now stays held until marks that have them are shown. A late essay is marked first.
fn find(service: &Service, exam: ExamId, stored: &Held) -> Result<Held, ServiceError> {
    // Many small tests would push a large exam's sheets out of the cache.
    let sheets = Sheets::load_uncached(service, exam)?;
    let inputs = inputs::current(service, &sheets, None)?;
    let view = View::new(sheets, inputs)?;
    let undecided: BTreeSet<_> = super::find(service, &view)?.into_keys().collect();
    let (released, mut outdated) = (&stored.all() - &undecided, BTreeSet::new());
    if !released.is_empty()
        && let Some(last) = last_shown(service, &view)?
    {
        let unmarked: BTreeSet<_> = view.with_status(Status::Pending).collect();
        service.centre.read(|state| {
            let has_new_sheet = |id| {
                state
                    .editions(exam)
                    .any(|row| last.at < row.edition.at && row.has(id))
            };
            outdated.extend(released.into_iter().filter(|id| {
                unmarked.contains(id)
                    || (last.is_outdated() && (stored.outdated.contains(id) || has_new_sheet(*id)))
            }));
        });
    }
    Ok(Held { undecided, outdated })
}
