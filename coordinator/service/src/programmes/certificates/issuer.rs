//! The leader's task that applies each programme's rule. It looks only at the people of tests that were shown since its
//! last pass. The state records how far it has come, so a new leader goes on from there.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use daemon::CancellationToken;
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use state::{
    Command, State, SubjectCommand,
    completions::{Certificates, Checked, CompletionCommand, Condition, FINDINGS_PER_COMMAND_MAX, Finding},
    examiners::ExaminerId,
    rounds::RoundId,
};

use super::{READ_AT_ONCE, each};
use crate::{
    Service, ServiceError, blocking,
    programmes::standings::{self, MarkStatus, Source},
};

const LOOK_EVERY: Duration = Duration::from_millis(500);
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(10);
/// After a pass the task rests this many times as long, so that it leaves a busy leader most of a core.
const REST_FACTOR: u32 = 3;

/// What one attempt does for a condition. Of a person's attempts in a round and its repeats, the first kind counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Attempt {
    Enough,
    /// Its marks are held back, or a ruling is about to change them.
    InDoubt,
    TooLow,
    Awaited,
    Absent,
}

/// What has happened in a programme since the leader's last pass.
struct News {
    all: Certificates,
    now: Checked,
    /// The tests that were shown anew. `None` means that everybody must be looked at.
    tests: Option<Vec<ExamId>>,
}

pub(super) struct Pass {
    pub(super) findings: BTreeMap<CandidateId, Finding>,
    /// Whether a test awaited a ruling, or the time of a publication. Either can pass without a new revision.
    must_repeat: bool,
}

pub(crate) async fn run(service: Service, stop: CancellationToken) {
    let work = async {
        // For each programme, the revision up to which no shown test is news. It saves reading others' tests again.
        let mut skipped = BTreeMap::new();
        loop {
            let (began, mut pause) = (tokio::time::Instant::now(), LOOK_EVERY);
            let all: Vec<_> = service
                .centre
                .read(|state| state.all_certificates().map(|(id, _)| id).collect());
            for programme in all.into_iter().filter(|_| service.centre.is_leader()) {
                if let Err(error) = update(&service, programme, skipped.entry(programme).or_default()).await {
                    tracing::warn!(?programme, %error, "certificates are not up to date, and will be tried again");
                    pause = PAUSE_AFTER_FAILURE;
                }
            }
            tokio::time::sleep(pause + began.elapsed() * REST_FACTOR).await;
        }
    };
    stop.run_until_cancelled(work).await;
}

/// Whether the certificates follow all that is shown.
pub(super) fn is_current(state: &State, programme: ExaminerId) -> bool {
    news(state, programme, &mut Instant::default()).is_none()
}

fn news(state: &State, programme: ExaminerId, skipped: &mut Instant) -> Option<News> {
    let all = state.programme_certificates(programme)?;
    let is_named = |round: RoundId| all.rule.conditions.iter().any(|one| one.round == round.number);
    let cancelled = state.rounds(programme).filter(|(_, round)| round.is_cancelled);
    let now = Checked {
        tests: state.shown_tests().1,
        list: state.list_head(programme).revision,
        cancelled: cancelled.count() as u32,
    };
    let last = all.checked.filter(|last| last.cancelled == now.cancelled);
    let tests = last.map(|last| {
        let revised = state.tests_revised_after(last.tests.max(*skipped));
        let own = revised
            .map(|(_, exam)| exam)
            .filter(|exam| state.programme_of(*exam) == Some(programme));
        own.filter(|exam| state.round_test(*exam).is_some_and(|test| is_named(test.round)))
            .collect::<Vec<_>>()
    });
    if tests.as_ref().is_some_and(Vec::is_empty) && last.is_some_and(|last| last.list == now.list) {
        *skipped = now.tests;
        return None;
    }
    Some(News {
        all: all.clone(),
        now,
        tests,
    })
}

async fn update(service: &Service, programme: ExaminerId, skipped: &mut Instant) -> Result<(), ServiceError> {
    let Some(news) = service.centre.read(|state| news(state, programme, skipped)) else {
        return Ok(());
    };
    let (worker, approved_at, now) = (service.clone(), news.all.approved_at, news.now);
    let pass = blocking::run(move || look(&worker, programme, &news)).await??;
    let findings = Vec::from_iter(pass.findings);
    let notes = findings.chunks(FINDINGS_PER_COMMAND_MAX);
    let notes = notes.map(|some| CompletionCommand::Note(programme, approved_at, some.to_vec()));
    let checked = (!pass.must_repeat).then_some(CompletionCommand::NoteChecked(programme, approved_at, now));
    for command in notes.chain(checked).collect::<Vec<_>>() {
        let command = Command::Subject(SubjectCommand::Completions(command));
        service.centre.propose("coordinator", command).await?;
    }
    Ok(())
}

/// Returns the findings that change a certificate.
fn look(service: &Service, programme: ExaminerId, news: &News) -> Result<Pass, ServiceError> {
    let conditions = &news.all.rule.conditions;
    let mut pass = match &news.tests {
        Some(revised) => judge_people_of(service, conditions, revised),
        None => judge_everybody(service, programme, conditions),
    }?;
    if news.all.checked.is_some_and(|last| last.list != news.now.list) {
        let renamed = each(service, programme, move |state, id, one| {
            let member = state.member(programme, id)?;
            (member.name != one.name).then_some(id)
        });
        for id in renamed.flatten() {
            pass.findings.entry(id).or_insert(Finding::Open);
        }
    }
    let all = Vec::from_iter(std::mem::take(&mut pass.findings));
    for some in all.chunks(READ_AT_ONCE) {
        service.centre.read(|state| {
            let is_news = |one: &_| state.completion_after(programme, *one, news.now.tests).is_some();
            pass.findings.extend(some.iter().copied().filter(is_news));
        });
    }
    Ok(pass)
}

/// Judges everybody who has a certificate, or is in a test of a round that the conditions name.
pub(super) fn judge_everybody(
    service: &Service,
    programme: ExaminerId,
    conditions: &[Condition],
) -> Result<Pass, ServiceError> {
    let tests = conditions.iter().flat_map(|one| {
        let of_round = |state: &State| standings::tests_with_repeats(state, programme, one.round);
        service.centre.read(of_round)
    });
    let tests: BTreeSet<_> = tests.collect();
    let mut people: BTreeSet<_> = each(service, programme, |_, id, _| id).collect();
    people.extend(tests.iter().flat_map(|(_, exam)| people_of(service, *exam)));
    judge(service, conditions, people, &tests)
}

fn judge_people_of(
    service: &Service,
    conditions: &[Condition],
    revised: &[ExamId],
) -> Result<Pass, ServiceError> {
    let people: BTreeSet<_> = revised
        .iter()
        .flat_map(|exam| people_of(service, *exam))
        .collect();
    let mut tests = BTreeSet::new();
    for id in &people {
        service.centre.read(|state| {
            let own = state.exams_of(*id).iter();
            tests.extend(own.filter_map(|exam| Some((state.round_test(*exam)?.round, *exam))));
        });
    }
    judge(service, conditions, people, &tests)
}

fn people_of(service: &Service, exam: ExamId) -> Vec<CandidateId> {
    let all = |state: &State| state.registered_after(exam, CandidateId(0)).collect();
    service.centre.read(all)
}

/// `tests` must have all that these people have in the rounds that the conditions name.
fn judge(
    service: &Service,
    conditions: &[Condition],
    people: BTreeSet<CandidateId>,
    tests: &BTreeSet<(RoundId, ExamId)>,
) -> Result<Pass, ServiceError> {
    let mut pass = Pass {
        findings: people.into_iter().map(|id| (id, Finding::Met)).collect(),
        must_repeat: false,
    };
    for condition in conditions {
        let own = tests.iter().filter(|(round, _)| round.number == condition.round);
        let best = best_attempts(service, *condition, own, &mut pass.must_repeat)?;
        for (id, finding) in &mut pass.findings {
            *finding = (*finding).max(match best.get(id) {
                Some(Attempt::Enough) => Finding::Met,
                Some(Attempt::InDoubt | Attempt::Awaited) => Finding::Open,
                Some(Attempt::TooLow | Attempt::Absent) | None => Finding::Missed,
            });
        }
    }
    Ok(pass)
}

fn best_attempts<'a>(
    service: &Service,
    condition: Condition,
    tests: impl Iterator<Item = &'a (RoundId, ExamId)>,
    must_repeat: &mut bool,
) -> Result<BTreeMap<CandidateId, Attempt>, ServiceError> {
    let (mut best, now) = (BTreeMap::new(), service.now());
    for &(round, exam) in tests {
        let is_changing = service.centre.read(|state| state.awaits_rulings(exam));
        let is_due_later = |state: &State| state.timings(exam).any(|(_, one)| one.live_at > now);
        *must_repeat |= is_changing || service.centre.read(is_due_later);
        for (id, one) in standings::best_in(service, vec![(round, exam)], Source::Shown)? {
            let new = match one.standing {
                MarkStatus::Marks(_) if is_changing && condition.percent.is_some() => Attempt::InDoubt,
                MarkStatus::Marks(marks)
                    if condition.percent.is_none_or(|percent| reaches(marks, percent)) =>
                {
                    Attempt::Enough
                }
                MarkStatus::Marks(_) => Attempt::TooLow,
                MarkStatus::HeldBack => Attempt::InDoubt,
                MarkStatus::Awaited => Attempt::Awaited,
                MarkStatus::Absent => Attempt::Absent,
            };
            let held = best.entry(id).or_insert(new);
            *held = new.min(*held);
        }
    }
    Ok(best)
}

/// Compares exactly: 69.99 % is not 70 %.
fn reaches(marks: results::OutOf, percent: u8) -> bool {
    marks.max.0 > 0 && i128::from(marks.total.0) * 100 >= i128::from(marks.max.0) * i128::from(percent)
}

#[cfg(test)]
mod tests {
    use results::{OutOf, Points};

    #[test]
    fn a_percentage_is_never_rounded_up() {
        let reaches = |total, max, percent| {
            let (total, max) = (Points(total), Points(max));
            super::reaches(OutOf { total, max }, percent)
        };
        assert!(reaches(210_000, 300_000, 70) && !reaches(209_999, 300_000, 70));
        assert!(!reaches(20_000, 30_000, 67) && !reaches(0, 0, 1) && !reaches(-1, 10_000, 1));
    }
}
