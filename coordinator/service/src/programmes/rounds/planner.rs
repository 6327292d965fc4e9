//! The leader's task that keeps each round's tests in line with the round and the list. Every pass starts from the
//! replicated state, so a new leader goes on wherever the old one stopped.

use std::{collections::BTreeMap, time::Duration};

use cluster::clock::Confidence;
use daemon::{CancellationToken, Clock as _};
use futures::{
    StreamExt as _,
    stream::{self, FuturesUnordered},
};
use protocol::ids::{CandidateId, SittingId};
use state::{
    State,
    rounds::{PROBLEMS_MAX, Progress, Round, RoundCommand, Stage},
};
use tokio::time::MissedTickBehavior;

use super::{
    Key, placement, preview, propose,
    steps::Steps,
    work::{Wanted, Work},
};
use crate::{Caller, Service, ServiceError, blocking, lookup};

const LOOK_EVERY: Duration = Duration::from_millis(200);
const REPORT_EVERY_MS: u64 = 500;
/// The most rounds that are worked on at once, and the most tests of each. With `STEP_WITHIN`, it keeps a stuck test from
/// holding up the others.
const AT_ONCE: usize = 8;
const STEP_WITHIN: Duration = Duration::from_mins(1);
/// The pause after a pass in which something failed. It doubles with each further one.
const RETRY_MS_MIN: u64 = 1_000;
const RETRY_MS_MAX: u64 = 5 * 60_000;
/// How long after its end a test that has not closed keeps its round from being over.
const CLOSES_WITHIN_MS: i64 = 7 * 24 * 3_600_000;

/// What this leader knows from its last pass over a round.
#[derive(Default)]
struct Watched {
    is_busy: bool,
    revisions: (u32, u64),
    departed: Vec<(SittingId, CandidateId)>,
    /// After a failure, the pause and the monotonic time of the next pass.
    retry: Option<(u64, u64)>,
}

/// One pass over a round.
struct Pass {
    service: Service,
    caller: Caller,
    key: Key,
    progress: Progress,
    /// The first text for each distinct failure.
    failures: BTreeMap<String, String>,
}

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        let (mut watch, mut busy) = (BTreeMap::<Key, Watched>::new(), FuturesUnordered::new());
        let mut ticks = tokio::time::interval(LOOK_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let finished = tokio::select! {
                _ = ticks.tick() => None,
                Some(finished) = busy.next() => Some(finished),
            };
            if let Some((key, next)) = finished {
                watch.insert(key, next);
            } else if service.centre.is_leader() {
                let due = service.centre.read(|state| due_rounds(&service, state, &watch));
                for (key, caller) in due.into_iter().take(AT_ONCE - busy.len()) {
                    let watched = watch.entry(key).or_default();
                    watched.is_busy = true;
                    let pause_ms = watched.retry.map_or(0, |(pause_ms, _)| pause_ms);
                    busy.push(Box::pin(take_pass(service.clone(), (key, caller), pause_ms)));
                }
            } else {
                watch.retain(|_, one| one.is_busy);
            }
        }
    };
    stop.run_until_cancelled(work).await;
}

fn revisions(state: &State, (programme, id): Key) -> (u32, u64) {
    let round = state.round(programme, id).map_or(0, |round| round.revision);
    (round, state.list_head(programme).revision)
}

fn due_rounds(service: &Service, state: &State, watch: &BTreeMap<Key, Watched>) -> Vec<(Key, Caller)> {
    let now_ms = service.clock.monotonic_ms();
    let is_due = |key: Key, round: &Round| {
        let stage = state.round_progress(key.0, key.1).map(|noted| noted.stage);
        let is_needed = |last: &Watched| match last.retry {
            _ if last.is_busy => false,
            _ if last.revisions != revisions(state, key) => true,
            Some((_, next_ms)) => next_ms <= now_ms,
            None => {
                stage != Some(Stage::Tried)
                    || last
                        .departed
                        .iter()
                        .any(|(sitting, id)| state.has_begun(*sitting, *id))
                    || is_over(service, state, key, round)
            }
        };
        stage != Some(Stage::Over) && watch.get(&key).is_none_or(is_needed)
    };
    let all = state.programmes().flat_map(|(programme, _)| {
        let own = state.rounds(programme).rev();
        own.map(move |(id, round)| ((programme, id), round))
    });
    all.filter(|(key, round)| is_due(*key, round))
        .filter_map(|(key, _)| Some((key, lookup::acting_programme(state, key.0)?)))
        .collect()
}

/// Whether no change of the list can reach a round any more. A wrong clock must not decide that.
fn is_over(service: &Service, state: &State, (programme, id): Key, round: &Round) -> bool {
    let now = service.now();
    let mut tests = state
        .tests_of_round(programme, id)
        .filter_map(|exam| state.round_terms(exam));
    !placement::has_time_left(round, now)
        && service.clock.confidence() == Confidence::Confirmed
        && tests.all(|terms| {
            terms.is_cancelled()
                || state.closing_of(terms.original).is_some()
                || now.since_ms(terms.ends()) > CLOSES_WITHIN_MS
        })
}

async fn take_pass(service: Service, (key, caller): (Key, Caller), pause_ms: u64) -> (Key, Watched) {
    let progress = Progress {
        revisions: service.centre.read(|state| revisions(state, key)),
        ..Progress::default()
    };
    let mut pass = Pass {
        service,
        caller,
        key,
        progress,
        failures: BTreeMap::new(),
    };
    let departed = pass.work().await.unwrap_or_else(|error| {
        pass.fail("the round", &error);
        Vec::new()
    });
    // A first failure may be a passing one, such as a paper number that another coordinator has just taken.
    if pass.progress.stage == Stage::Running && (pass.failures.is_empty() || pause_ms > 0) {
        pass.progress.stage = Stage::Tried;
    }
    let has_failed = pass.is_current() && !(pass.report().await && pass.failures.is_empty());
    let pause_ms = (2 * pause_ms).clamp(RETRY_MS_MIN, RETRY_MS_MAX);
    let next_ms = pass.service.clock.monotonic_ms() + pause_ms;
    let watched = Watched {
        is_busy: false,
        revisions: pass.progress.revisions,
        departed,
        retry: has_failed.then_some((pause_ms, next_ms)),
    };
    (key, watched)
}

impl Pass {
    /// Whether this coordinator still leads, and the pass still works from the newest round and list.
    fn is_current(&self) -> bool {
        is_current(&self.service, self.key, self.progress.revisions)
    }

    /// Returns [`Work::departed`].
    async fn work(&mut self) -> Result<Vec<(SittingId, CandidateId)>, ServiceError> {
        let (service, caller, key) = (self.service.clone(), self.caller.clone(), self.key);
        let compare = move || {
            let now = service.now();
            let (round, mut work, problems, is_over) = service.centre.read(|state| {
                let round = state.known_round(key.0, key.1)?;
                let work = Work::new(state, key, round, now);
                // Once the last slot has passed, newcomers are simply left for a repeat.
                let matters = placement::has_time_left(round, now) || work.tests.is_empty();
                let misfits = [work.unmoved.as_slice(), &work.unplaced].concat();
                let problems = matters.then(|| preview::unplaced(state, round, &misfits, now));
                Ok::<_, ServiceError>((
                    round.clone(),
                    work,
                    problems,
                    is_over(&service, state, key, round),
                ))
            })?;
            work.tests.retain(Wanted::needs_step);
            let steps = Steps::new(service, caller, (key, &round), &work.tests)?;
            Ok::<_, ServiceError>((work, steps, problems.unwrap_or_default(), is_over))
        };
        let (
            Work {
                tests, mut departed, ..
            },
            steps,
            problems,
            is_over,
        ) = blocking::run(compare).await??;
        (self.progress.total, self.progress.problems) = (tests.len() as u32, problems);
        if is_over && tests.is_empty() {
            self.progress.stage = Stage::Over;
        }
        let leaving = tests.iter().filter(|test| !test.leaving.is_empty());
        self.take_steps(&steps, leaving.cloned().collect(), Phase::TakeOut)
            .await;
        self.service.centre.read(|state| {
            for test in &tests {
                let terms = test.exam.and_then(|exam| state.round_terms(exam));
                if let Some(terms) = terms.filter(|_| !test.is_dropped) {
                    departed.extend(test.leaving.iter().map(|id| (terms.original, *id)));
                }
            }
        });
        self.take_steps(&steps, tests, Phase::Complete).await;
        Ok(departed)
    }

    async fn take_steps(&mut self, steps: &Steps, mut tests: Vec<Wanted>, phase: Phase) {
        tests.sort_by_key(|test| test.opens);
        let (service, key, revisions) = (self.service.clone(), self.key, self.progress.revisions);
        let due = tests
            .into_iter()
            .take_while(|_| is_current(&service, key, revisions));
        let mut outcomes =
            stream::iter(due.map(|test| take_in_time(steps, test, phase))).buffer_unordered(AT_ONCE);
        let mut report_ms = service.clock.monotonic_ms() + REPORT_EVERY_MS;
        while let Some((test, outcome)) = outcomes.next().await {
            match outcome {
                Ok(()) => self.progress.done += u32::from(phase == Phase::Complete),
                Err(error) => self.fail(
                    &service.centre.read(|state| preview::label(state, &test.group)),
                    &error,
                ),
            }
            if report_ms <= service.clock.monotonic_ms() && self.is_current() {
                self.report().await;
                report_ms = service.clock.monotonic_ms() + REPORT_EVERY_MS;
            }
        }
    }

    fn fail(&mut self, what: &str, error: &ServiceError) {
        if self.failures.len() < PROBLEMS_MAX && !self.failures.contains_key(&error.message) {
            tracing::warn!(round = %self.key.1, %error, "a round's test is not as planned yet, and will be tried again");
            let text = format!("{what}: {}", error.message);
            self.failures
                .insert(error.message.clone(), text.chars().take(1000).collect());
        }
    }

    /// Stores the progress, unless it is stored already. Returns whether that succeeded.
    async fn report(&self) -> bool {
        let (mut progress, (programme, id)) = (self.progress.clone(), self.key);
        progress.problems.extend(self.failures.values().cloned());
        progress.problems.truncate(PROBLEMS_MAX);
        self.service
            .centre
            .read(|state| state.round_progress(programme, id) == Some(&progress))
            || propose(
                &self.service,
                &self.caller,
                RoundCommand::Report(programme, id, progress),
            )
            .await
            .is_ok()
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    TakeOut,
    Complete,
}

fn is_current(service: &Service, key: Key, since: (u32, u64)) -> bool {
    service.centre.is_leader() && service.centre.read(|state| revisions(state, key) == since)
}

async fn take_in_time(steps: &Steps, test: Wanted, phase: Phase) -> (Wanted, Result<(), ServiceError>) {
    let step = Box::pin(async {
        match phase {
            Phase::TakeOut => steps.take_out(&test).await,
            Phase::Complete => steps.complete(&test).await,
        }
    });
    let outcome = tokio::time::timeout(STEP_WITHIN, step).await;
    let timed_out = |_| Err(ServiceError::unavailable("the step took too long"));
    (test, outcome.unwrap_or_else(timed_out))
}
