//! The leader's task that carries out rulings. It queues the closed tests that have a ruled question, writes their keys,
//! and shows their marks again. Every step is decided from the replicated state, so a new leader goes on with the queue.

use std::{collections::BTreeMap, time::Duration};

use daemon::{CancellationToken, Clock as _};
use futures::{StreamExt as _, stream};
use protocol::{exam::ExamId, time::Instant};
use state::{Command, State, SubjectCommand, examiners::ExaminerId, rulings::RulingCommand};

use crate::{
    Service, ServiceError, blocking, lookup,
    prepare::questions::rulings::{self, Rulings},
    publish::results::follow,
};

/// How many tests are taken from the queue at a time, and how many of them are worked on at once.
const ROUND: usize = 64;
const AT_ONCE: usize = 8;
/// The most tests in one command, which must fit into a Raft entry.
const QUEUED_AT_ONCE: usize = 10_000;
const TEST_WITHIN: Duration = Duration::from_mins(1);
/// The longest pause without a change of the state. A new leader starts within it.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// The pause after a failure. It doubles with each further one.
const RETRY_MS_MIN: u64 = 1_000;
const RETRY_MS_MAX: u64 = 5 * 60_000;

/// For each test that has failed, the monotonic time of its next try and the pause before that.
type Retries = BTreeMap<ExamId, (u64, u64)>;

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        let (mut applied, mut retries) = (service.centre.applied(), Retries::new());
        loop {
            applied.borrow_and_update();
            if service.centre.is_leader() {
                search(&service).await;
                take_round(&service, &mut retries).await;
            }
            if let Ok(Err(_)) = tokio::time::timeout(LOOK_EVERY, applied.changed()).await {
                tokio::time::sleep(LOOK_EVERY).await;
            }
        }
    };
    stop.run_until_cancelled(work).await;
}

/// Queues the tests of every owner who has a new ruling.
async fn search(service: &Service) {
    let owners: Vec<_> = service.centre.read(|state| {
        let passes = state.ruling_passes();
        passes
            .filter_map(|(owner, pass)| Some((owner, pass.unsearched?)))
            .collect()
    });
    for (owner, first) in owners {
        if let Err(error) = queue_tests(service, owner, first).await {
            tracing::warn!(?owner, %error, "the tests of a correction are not found yet");
            tokio::time::sleep(LOOK_EVERY).await;
        }
    }
}

async fn queue_tests(service: &Service, owner: ExaminerId, first: u32) -> Result<(), ServiceError> {
    // A test that closes later is queued by its closing.
    let (last, papers): (_, Vec<_>) = service.centre.read(|state| {
        let tests = state.tests().filter(|(_, test)| test.owner == owner);
        let papers = tests.map(|(exam, _)| (exam, state.opened_papers(exam)));
        (state.last_ruling(), papers.collect())
    });
    let worker = service.clone();
    let tests = blocking::run(move || {
        let new = Rulings::of_owner(&worker, owner, |number| (first..=last).contains(&number))?;
        let concerned = papers
            .into_iter()
            .filter(|(_, own)| own.iter().any(|paper| new.concern(&worker, *paper)));
        Ok::<Vec<_>, ServiceError>(concerned.map(|(exam, _)| exam).collect())
    });
    let mut tests = tests.await??;
    // Only the last command says that the search is over.
    while let Some(kept) = tests.len().checked_sub(QUEUED_AT_ONCE) {
        propose(
            service,
            RulingCommand::Queue(owner, first - 1, tests.drain(kept..).collect()),
        )
        .await?;
    }
    propose(
        service,
        RulingCommand::Queue(owner, last, tests.into_iter().collect()),
    )
    .await
}

async fn take_round(service: &Service, retries: &mut Retries) {
    let now_ms = service.clock.monotonic_ms();
    let is_due = |exam: &ExamId| retries.get(exam).is_none_or(|(next_ms, _)| *next_ms <= now_ms);
    let round = service.centre.read(|state| next_round(state, is_due));
    let mut outcomes = stream::iter(round)
        .map(|(exam, queued_at)| async move {
            let work = Box::pin(bring_up_to_date(service, exam, queued_at));
            let timed_out = |_| Err(ServiceError::unavailable("the step took too long"));
            (
                exam,
                tokio::time::timeout(TEST_WITHIN, work)
                    .await
                    .unwrap_or_else(timed_out),
            )
        })
        .buffer_unordered(AT_ONCE);
    while let Some((exam, outcome)) = outcomes.next().await {
        let paused_ms = retries.remove(&exam).map_or(0, |(_, pause_ms)| pause_ms);
        if let Err(error) = outcome {
            tracing::warn!(?exam, %error, "a test did not get its corrections yet, and will be tried again");
            let pause_ms = (2 * paused_ms).clamp(RETRY_MS_MIN, RETRY_MS_MAX);
            retries.insert(exam, (service.clock.monotonic_ms() + pause_ms, pause_ms));
        }
    }
}

/// Returns the next tests of the queue. Owners take turns, so that one with many tests holds up no other.
fn next_round(state: &State, is_due: impl Fn(&ExamId) -> bool) -> Vec<(ExamId, Instant)> {
    let mut turns = BTreeMap::<ExaminerId, usize>::new();
    let due = state.ruling_queue().filter(|(exam, ..)| is_due(exam));
    let mut all: Vec<_> = due
        .map(|(exam, owner, queued_at)| {
            let turn = turns.entry(owner).and_modify(|turn| *turn += 1).or_default();
            (*turn, exam, queued_at)
        })
        .collect();
    all.sort_unstable();
    all.into_iter()
        .take(ROUND)
        .map(|(_, exam, at)| (exam, at))
        .collect()
}

async fn bring_up_to_date(service: &Service, exam: ExamId, queued_at: Instant) -> Result<(), ServiceError> {
    let written = rulings::write_keys(service, exam).await;
    let shower = service.centre.read(|state| {
        let owner = lookup::acting_owner(state, exam)?;
        let name = state.exam(exam)?.name.clone();
        (written.is_err() || has_newer_key(state, exam)).then_some((owner, name))
    });
    // Results have the rulings even where a key could not be stored, so the marks follow in any case.
    if let Some((owner, name)) = shower {
        follow::show_again(service, &owner, &name).await?;
    }
    written?;
    propose(service, RulingCommand::Finish(exam, queued_at)).await
}

/// Whether a paper whose marks were shown has got another key since. A make-up that closed later does not count, because
/// its marks were not shown.
fn has_newer_key(state: &State, exam: ExamId) -> bool {
    let marks_only = state.marks_only(exam).map(|one| one.at);
    let published = state.publications(exam).next_back().map(|one| one.at);
    marks_only.max(published).is_some_and(|shown_at| {
        state.opened_papers(exam).into_iter().any(|paper| {
            let key = state
                .paper(paper)
                .and_then(|row| state.answer_key(paper, row.key_version));
            state.key_opened(paper) <= Some(shown_at) && key.is_some_and(|key| shown_at <= key.since)
        })
    })
}

async fn propose(service: &Service, command: RulingCommand) -> Result<(), ServiceError> {
    let command = Command::Subject(SubjectCommand::Rulings(command));
    service.centre.propose("coordinator", command).await?;
    Ok(())
}
