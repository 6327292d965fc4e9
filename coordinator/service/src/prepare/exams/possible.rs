//! Works out which actions are currently possible for an exam. The console offers no others. Each operation still does
//! its own checks, and some accept more than is useful.

use std::collections::BTreeSet;

use exams::Stage;
use ops_api::prepare::exams::{ExamAction, ExamDetail, ExamProblemKind, ExamRow, ExamStep};
use protocol::{exam::ExamId, time::Instant};
use state::{State, Terms};

use crate::{Service, close::closings::conditions};

/// Fills in the row's possible actions and publication stages. `held` has the schedule of each of the exam's sittings
/// in each area where it takes place.
pub(super) fn fill(row: &mut ExamRow, state: &State, held: &[Terms<'_>], now: Instant) {
    let exam = ExamId::of(&row.name);
    let is_open = state.editions(exam).next().is_none();
    let is_to_come = |terms: &Terms<'_>| now < terms.ends() && !state.is_closed(terms.planned.id);
    let will_be_sat = row.registered > 0 && held.iter().any(is_to_come);
    let has_unopened = row.step < ExamStep::Running || held.iter().any(|terms| now < terms.opens());
    let has_sheets = state.editions(exam).any(|edition| edition.signature().is_some());
    let conditions = [
        (ExamAction::Import, is_open),
        (ExamAction::Plan, is_open),
        (
            ExamAction::Draw,
            is_open && will_be_sat && !row.has_slips() && row.seated < row.registered,
        ),
        (ExamAction::Unseat, is_open && has_unopened && row.seated > 0),
        (ExamAction::Cards, is_open && will_be_sat),
        (ExamAction::HallSheets, will_be_sat && !row.unsupervised),
        (ExamAction::Lock, row.step < ExamStep::Over && !row.unsupervised),
        (ExamAction::Close, row.step == ExamStep::Over),
        (ExamAction::Results, has_sheets),
        (
            ExamAction::EndEarly,
            row.has_slips() && !has_unopened && held.iter().any(|terms| terms.is_near(0, now)),
        ),
        (
            ExamAction::ReplacePaper,
            row.has_slips() && held.iter().any(|terms| is_untouched(state, terms, now)),
        ),
        (ExamAction::MakeUp, row.has_slips() && has_sheets),
    ];
    row.possible = conditions
        .into_iter()
        .filter_map(|(action, is_possible)| is_possible.then_some(action))
        .collect();
    let published = || state.publications(exam).map(|one| one.value.stage);
    row.published = published().max();
    row.next_stages = [
        Stage::Provisional,
        Stage::Interim,
        Stage::Final,
        Stage::Correction,
    ]
    .into_iter()
    .filter(|stage| has_sheets && stage.refusal(published()).is_none())
    .collect();
}

/// Adjusts the two actions that depend on individual candidates, `Close` and `Draw`. An exam can be closed early if all
/// have handed in, but not during anybody's extra time. A seat in a cancelled sitting needs a new draw.
pub(super) async fn refine(service: &Service, detail: &mut ExamDetail) {
    let (exam, row) = (ExamId::of(&detail.exam.name), &mut detail.exam);
    let unclosed: BTreeSet<_> = service
        .centre
        .read(|state| state.unclosed_sittings(exam).map(|one| one.id).collect());
    if let Ok(None) = conditions::running_sitting(service, exam, unclosed).await {
        row.possible.insert(ExamAction::Close);
    } else {
        row.possible.remove(&ExamAction::Close);
    }
    let mut problems = detail.problems.iter();
    if row.can(ExamAction::Cards) && problems.any(|one| one.kind == ExamProblemKind::NoSitting) {
        row.possible.insert(ExamAction::Draw);
    }
}

/// Returns whether a sitting can still be begun, and the centre knows of nobody who has begun it.
pub(crate) fn is_untouched(state: &State, terms: &Terms<'_>, now: Instant) -> bool {
    terms.takes_place()
        && now < terms.closes()
        && !state
            .touched_by_plan(terms.original)
            .into_iter()
            .any(|id| state.has_begun(terms.original, id))
}
