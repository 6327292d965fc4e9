//! Reports how far a programme's rounds have come. Pages poll it, so it reads the state's sets and no answer sheet.
//! [`test_progress`] looks at one test, [`needs`] sums up what waits for somebody, and [`slips`] prints a round.

mod needs;
mod slips;
mod test_progress;

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    Paging,
    programmes::progress::{
        GetRound, GroupRow, ListRounds, NeedKind, ROUNDS_AT_ONCE, RoundDetail, RoundDistrict, RoundList,
        RoundRow, RoundStage, RoundTrainer,
    },
    publish::class_marks::roll_order,
};
use protocol::exam::ExamId;
use state::{
    State,
    examiners::ExaminerId,
    rounds::{Round, RoundId},
};

use self::test_progress::{Survey, TestProgress};
use super::{
    listed_rounds::first_start,
    rounds::{self, find},
};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, exam_day::deliveries::Sessions, lookup,
    machines::heartbeats,
};

/// The most tests with which a round lists all its trainers without being asked for a district.
const OPENED_TESTS_MAX: usize = 60;

/// The most tests that are read under one lock of the state, so that applying Raft entries never waits for long.
const TESTS_AT_ONCE: usize = 100;

impl Handler for ListRounds {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let programme = lookup::programme(&service, &self.programme)?;
        let paging = Paging::new(self.skip, self.limit, ROUNDS_AT_ONCE)?;
        let (ids, has_more): (Vec<RoundId>, bool) = service.centre.read(|state| {
            let newest = state.rounds(programme).rev().map(|(id, _)| id);
            let mut own = newest.filter(|id| {
                caller.trainer().is_none() || own_tests(state, &caller, programme, *id).next().is_some()
            });
            (paging.rows(own.by_ref()).collect(), own.next().is_some())
        });
        let next = has_more.then(|| paging.next_skip(ids.len()));
        let (sessions, mut rounds) = (heartbeats::all_sessions(&service).await, Vec::new());
        for id in ids {
            let tests = survey(&service, &caller, (programme, id), &sessions).await?;
            rounds.push(row(&service, &caller, (programme, id), &tests));
        }
        Ok(RoundList { rounds, next })
    }
}

impl Handler for GetRound {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let round = find(&service, &self.programme, &self.round)?;
        let need = self.need.as_deref().map(need_named).transpose()?;
        let sessions = heartbeats::all_sessions(&service).await;
        let tests = survey(&service, &caller, round, &sessions).await?;
        check_district(&tests, self.district.as_deref())?;
        let opens_all = need.is_some() || tests.len() <= OPENED_TESTS_MAX;
        let is_listed = |test: &GroupRow| {
            let district = self.district.as_deref();
            district.map_or(opens_all, |name| name.eq_ignore_ascii_case(&test.district))
                && need.is_none_or(|kind| test.needs.contains(&kind))
        };
        let districts = tests.chunk_by(|one, other| one.row.district == other.row.district);
        Ok(RoundDetail {
            row: row(&service, &caller, round, &tests),
            districts: districts.map(|own| district(own, is_listed)).collect(),
        })
    }
}

/// Returns the tests of a round that the caller may see, including those that lost all their people.
fn own_tests(
    state: &State,
    caller: &Caller,
    programme: ExaminerId,
    round: RoundId,
) -> impl Iterator<Item = ExamId> {
    let trainer = caller.trainer();
    let all = state.tests_of_round(programme, round);
    all.filter(move |exam| trainer.is_none_or(|trainer| state.trains(trainer, *exam)))
}

fn need_named(name: &str) -> Result<NeedKind, ServiceError> {
    serde_json::from_value(name.into())
        .map_err(|why| ServiceError::bad_request(format!("`need` names no kind of need: {why}")))
}

fn check_district(tests: &[TestProgress], name: Option<&str>) -> Result<(), ServiceError> {
    match name {
        Some(name)
            if !tests
                .iter()
                .any(|one| one.row.district.eq_ignore_ascii_case(name)) =>
        {
            Err(ServiceError::not_found(format!(
                "this round has no group in a district {}; leave the district out to see which it has",
                name.escape_debug()
            )))
        }
        _ => Ok(()),
    }
}

/// Looks at each of the caller's tests that has people, and returns them by district, trainer and start.
async fn survey(
    service: &Service,
    caller: &Caller,
    (programme, round): (ExaminerId, RoundId),
    sessions: &Sessions,
) -> Result<Vec<TestProgress>, ServiceError> {
    let (exams, uncounted) = service.centre.read(|state| {
        let exams: Vec<_> = own_tests(state, caller, programme, round).collect();
        let sittings = exams.iter().flat_map(|exam| state.originals_in(*exam));
        let uncounted: Vec<_> = sittings.flat_map(|one| state.uncounted(one.id)).collect();
        (exams, uncounted)
    });
    for sitting in uncounted {
        service.centre.load(sitting).await?;
    }
    let (worker, sessions) = (service.clone(), sessions.clone());
    let mut tests = blocking::run(move || {
        let mut survey = Survey {
            now: worker.now(),
            settings: worker.tests,
            sessions,
            shown: worker.centre.read(|state| shown_among(state, &exams)),
            board_days: BTreeMap::new(),
        };
        let mut tests = Vec::new();
        for some in exams.chunks(TESTS_AT_ONCE) {
            let centre = &worker.centre;
            centre.read(|state| tests.extend(some.iter().filter_map(|exam| survey.test(state, *exam))));
        }
        tests.sort_by_cached_key(|TestProgress { row, .. }| {
            let place = (
                row.district.clone(),
                roll_order(&row.trainer),
                row.trainer.clone(),
            );
            (place, row.opens, roll_order(&row.batch), row.sitting)
        });
        tests
    })
    .await?;
    needs::report_cut_lines_once(&mut tests);
    needs::explain_unshown(service, &mut tests).await;
    Ok(tests)
}

/// Returns those of `exams` that the portals show. It reads the index of revisions, because the marks are on disk.
fn shown_among(state: &State, exams: &[ExamId]) -> BTreeSet<ExamId> {
    let closings = exams
        .iter()
        .filter_map(|exam| Some((*exam, state.editions(*exam).next()?.edition.at)));
    let closed: BTreeMap<_, _> = closings.collect();
    let since = closed.values().min().into_iter();
    let revised = since.flat_map(|at| state.tests_revised_after(at.plus_ms(-1)));
    let own = revised
        .map(|(_, exam)| exam)
        .filter(|exam| closed.contains_key(exam));
    own.take(closed.len()).collect()
}

fn row(
    service: &Service,
    caller: &Caller,
    (programme, id): (ExaminerId, RoundId),
    tests: &[TestProgress],
) -> RoundRow {
    let rows = || tests.iter().map(|one| &one.row);
    service.centre.read(|state| {
        let Some(round) = state.round(programme, id) else {
            return RoundRow::default();
        };
        let planning = rounds::planning(state, programme, id);
        // The problems name people and groups that may not be hers.
        let problems = if caller.trainer().is_some() {
            &[]
        } else {
            &planning.problems[..]
        };
        let opens = rows().map(|one| one.opens).min().unwrap_or(first_start(round).0);
        RoundRow {
            round: id.to_string(),
            title: round.title.clone(),
            stage: stage(round, tests),
            unsupervised: round.is_unsupervised,
            can_change: !round.is_cancelled && (tests.is_empty() || tests.iter().any(|one| !one.has_opened)),
            opens,
            ends: rows().map(|one| one.ends).max().unwrap_or(opens),
            tests: tests.len() as u32,
            tests_shown: tests.iter().filter(|one| one.is_shown).count() as u32,
            counts: rows().map(|one| one.counts).sum(),
            planning: planning.is_running.then_some([planning.done, planning.total]),
            needs: needs::of_round(state, problems, tests),
            own_tests: rows().filter(|_| caller.trainer().is_some()).cloned().collect(),
        }
    })
}

fn stage(round: &Round, tests: &[TestProgress]) -> RoundStage {
    let has = |stage| tests.iter().any(|one| one.row.stage == stage);
    let has_not_opened = tests.iter().all(|one| one.row.stage == RoundStage::Planned);
    match () {
        () if has_not_opened && round.is_cancelled => RoundStage::Cancelled,
        () if has_not_opened => RoundStage::Planned,
        () if has(RoundStage::Planned) || has(RoundStage::UnderWay) => RoundStage::UnderWay,
        () if has(RoundStage::Over) => RoundStage::Over,
        () if has(RoundStage::Closed) => RoundStage::Closed,
        () => RoundStage::Done,
    }
}

/// Sums up the tests of one district, of which there must be at least one.
fn district(tests: &[TestProgress], is_listed: impl Fn(&GroupRow) -> bool) -> RoundDistrict {
    let rows = || tests.iter().map(|one| &one.row);
    let listed: Vec<_> = rows().filter(|one| is_listed(one)).cloned().collect();
    let trainers = listed.chunk_by(|one, other| one.trainer == other.trainer);
    let trainer = |own: &[GroupRow]| RoundTrainer {
        name: own[0].trainer.clone(),
        counts: own.iter().map(|one| one.counts).sum(),
        tests: own.to_vec(),
    };
    let needs = rows().flat_map(|one| one.needs.iter().copied());
    RoundDistrict {
        name: tests[0].row.district.clone(),
        counts: rows().map(|one| one.counts).sum(),
        need: needs.filter(|kind| *kind != NeedKind::NotActivated).min(),
        trainers: trainers.map(trainer).collect(),
    }
}
