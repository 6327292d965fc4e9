//! The leader's task that closes tests by themselves, and then shows their marks without the key. It uses the ordinary
//! operations under the owner's name, and remembers nothing that a new leader would need.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use cluster::clock::Confidence;
use daemon::{CancellationToken, Clock as _};
use futures::{StreamExt as _, stream::FuturesUnordered};
use ops_api::{
    close::endings::{CloseTest, TestClosing},
    publish::class_marks::{ShowMarks, Showing},
};
use protocol::{exam::ExamId, time::Instant};
use state::State;
use tokio::time::MissedTickBehavior;

use super::automatic::{self, Step};
use crate::{Caller, Handler as _, Service, ServiceError, close::closings::conditions};

/// How often the watched tests are looked at.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// How often the current tests are searched for those that have a step to take.
const SEARCH_EVERY_MS: u64 = 10_000;
/// The most tests that take a step at once. With `STEP_WITHIN`, it keeps a stuck test from holding up the others.
const AT_ONCE: usize = 32;
const STEP_WITHIN: Duration = Duration::from_mins(1);
/// The pause after a step that failed. It doubles with each further failure.
const RETRY_MS_MIN: u64 = 2_000;
const RETRY_MS_MAX: u64 = 5 * 60_000;

/// The tests that will take a step, now or later. All times are monotonic.
#[derive(Default)]
struct Watch {
    tests: BTreeMap<ExamId, Watched>,
    /// The tests that this turn has not looked at yet. A turn begins with a tick, and goes on whenever a step ends, so
    /// a round's thousand tests neither wait for further ticks nor behind those that cannot close yet.
    turn: Vec<ExamId>,
    next_search_ms: u64,
    last_ruling: u32,
}

#[derive(Default)]
struct Watched {
    /// The step that is being taken.
    running: Option<Step>,
    /// The last showing that succeeded. It leaves no trace in the state if the marks had not changed.
    shown: Option<Step>,
    pause_ms: u64,
    next_try_ms: u64,
}

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        let (mut watch, mut busy) = (Watch::default(), FuturesUnordered::new());
        let mut ticks = tokio::time::interval(LOOK_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let finished = tokio::select! {
                _ = ticks.tick() => None,
                Some(finished) = busy.next() => Some(finished),
            };
            let is_acting = service.centre.is_leader() && service.clock.confidence() == Confidence::Confirmed;
            match finished {
                Some((exam, outcome)) => watch.finish(exam, &outcome, service.clock.monotonic_ms()),
                None if is_acting => watch.tick(&service),
                None => {}
            }
            if is_acting {
                for (exam, step, owner) in watch.start_due(&service, AT_ONCE - busy.len()) {
                    busy.push(take_in_time(service.clone(), exam, step, owner));
                }
            }
        }
    };
    stop.run_until_cancelled(work).await;
}

impl Watch {
    /// Updates the watched tests, and begins a turn unless one is going on.
    fn tick(&mut self, service: &Service) {
        let (now, now_ms) = (service.now(), service.clock.monotonic_ms());
        if self.next_search_ms <= now_ms {
            service.centre.read(|state| self.search(state, now));
            self.next_search_ms = now_ms + SEARCH_EVERY_MS;
        }
        // A test whose keys disagree tries again as soon as its owner may have chosen.
        let last_ruling = service.centre.read(State::last_ruling);
        if std::mem::replace(&mut self.last_ruling, last_ruling) != last_ruling {
            for watched in self.tests.values_mut() {
                (watched.pause_ms, watched.next_try_ms) = (0, 0);
            }
        }
        if self.turn.is_empty() {
            let idle = self
                .tests
                .iter()
                .filter(|(_, one)| one.running.is_none() && one.next_try_ms <= now_ms);
            self.turn = idle.map(|(exam, _)| *exam).collect();
        }
    }

    /// Notes a running step for at most `count` tests, and returns each with that step and its owner.
    fn start_due(&mut self, service: &Service, count: usize) -> Vec<(ExamId, Step, Caller)> {
        let (mut due, now) = (Vec::new(), service.now());
        while due.len() < count
            && let Some(exam) = self.turn.pop()
        {
            let Some(watched) = self.tests.get_mut(&exam) else {
                continue;
            };
            let found = service.centre.read(|state| {
                let step =
                    automatic::next_step(state, exam, now).filter(|step| Some(*step) != watched.shown)?;
                let owner = automatic::owner(state, exam)?;
                automatic::is_due(state, (exam, step), service.tests, now).then_some((exam, step, owner))
            });
            watched.running = found.as_ref().map(|(_, step, _)| *step);
            due.extend(found);
        }
        due
    }

    fn search(&mut self, state: &State, now: Instant) {
        let mut before = std::mem::take(&mut self.tests);
        // Only the first search reads the tests of all years.
        let exams: BTreeSet<ExamId> = if self.next_search_ms == 0 {
            state.tests().map(|(exam, _)| exam).collect()
        } else {
            before.keys().copied().chain(state.live_exams()).collect()
        };
        for exam in exams {
            let closes_itself = state.test(exam).is_some_and(|test| test.options.closes_itself);
            if closes_itself && automatic::next_step(state, exam, now).is_some() {
                self.tests.insert(exam, before.remove(&exam).unwrap_or_default());
            }
        }
        self.tests
            .extend(before.into_iter().filter(|(_, one)| one.running.is_some()));
    }

    fn finish(&mut self, exam: ExamId, outcome: &Result<(), ServiceError>, now_ms: u64) {
        let watched = self.tests.entry(exam).or_default();
        let pause_ms = match outcome {
            Ok(()) => 0,
            Err(error) => {
                tracing::warn!(?exam, %error, "a test could not end by itself yet, and will try again");
                (2 * watched.pause_ms).clamp(RETRY_MS_MIN, RETRY_MS_MAX)
            }
        };
        *watched = Watched {
            running: None,
            shown: watched
                .running
                .filter(|step| outcome.is_ok() && *step != Step::Close),
            pause_ms,
            next_try_ms: now_ms + pause_ms,
        };
    }
}

async fn take_in_time(
    service: Service,
    exam: ExamId,
    step: Step,
    owner: Caller,
) -> (ExamId, Result<(), ServiceError>) {
    let taken = Box::pin(take(&service, exam, step, owner));
    let outcome = tokio::time::timeout(STEP_WITHIN, taken).await;
    let timed_out = |_| Err(ServiceError::unavailable("the step took too long"));
    (exam, outcome.unwrap_or_else(timed_out))
}

async fn take(service: &Service, exam: ExamId, step: Step, owner: Caller) -> Result<(), ServiceError> {
    let (name, sittings) = service.centre.read(|state| {
        let sittings = state.unclosed_sittings(exam).map(|one| one.id).collect();
        (state.exam(exam).map(|one| one.name.clone()), sittings)
    });
    let name = name.unwrap_or_default();
    match step {
        Step::Close => {
            // A person may shut the absentees out, but this task must wait for them.
            if conditions::running_sitting(service, exam, sittings)
                .await?
                .is_some()
            {
                return Ok(());
            }
            let close = CloseTest {
                exam: name,
                body: TestClosing::default(),
            };
            close.run(service.clone(), owner).await?;
        }
        Step::Show(..) if automatic::has_essays(service, exam) => {}
        Step::Show(..) => {
            let body = Showing {
                marks_only: true,
                ..Showing::default()
            };
            ShowMarks { exam: name, body }.run(service.clone(), owner).await?;
        }
    }
    Ok(())
}
