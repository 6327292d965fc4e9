//! Keeps a round's key and answers from officers and auditors while later slots still sit the same questions. Each test
//! of a round closes by itself, so its closing alone would unseal them too early.

use std::collections::BTreeSet;

use ops_api::{
    Operation, Parameters, Permission, PersonalData, Spec,
    access::{examiners::TRAINERS_OPERATIONS, named::Named},
    publish::class_marks::ListExplanations,
};
use protocol::{
    deadline::UNSUPERVISED_GRACE_MS, exam::ExamId, ids::SittingId, sitting::Sitting, time::Instant,
};
use state::State;

use crate::{Caller, ServiceError};

/// Lets the board's staff read no more of such a test than its trainer can.
pub(crate) fn check(
    state: &State,
    caller: &Caller,
    (spec, parameters): (Spec, &Parameters),
    now: Instant,
) -> Result<(), ServiceError> {
    if caller.examiner().is_some() || !may_show_key(spec) {
        return Ok(());
    }
    let all = parameters.0.iter();
    let mut tests = all.flat_map(|(name, value)| named_tests(state, name, value));
    if tests.any(|test| state.sheets_root(test).is_some() && includes(state, test, now)) {
        return Err(ServiceError::forbidden(
            "others in this round can still answer these questions, so only its managers see the key and the answers; try again when the round is over",
        ));
    }
    Ok(())
}

/// Answers count too, because the most frequent ones would reveal the key.
fn may_show_key(spec: Spec) -> bool {
    let shows_details = matches!(spec.personal_data, PersonalData::Shows(_))
        || spec.permission.shows_verdicts()
        || spec.permission == Permission::Content
        || spec.name == ListExplanations::SPEC.name;
    shows_details && !TRAINERS_OPERATIONS.contains(&spec.name)
}

fn named_tests(state: &State, name: &str, value: &str) -> Vec<ExamId> {
    let parts = value.split(',').map(str::trim);
    match Named::by_parameter(name) {
        Some(Named::Exam) => vec![ExamId::of(&value.to_ascii_lowercase())],
        Some(Named::Sittings) => parts
            .filter_map(|text| state.sitting(text.parse().ok()?)?.exam())
            .collect(),
        Some(Named::Paper) => parts
            .filter_map(|text| state.sittings_on(text.parse().ok()?).find_map(Sitting::exam))
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns every sitting of the rounds in which somebody may still answer. A test that nobody sat is never closed, so its
/// time decides.
pub(crate) fn sittings(state: &State, now: Instant) -> BTreeSet<SittingId> {
    let may_be_answered = |one: &&Sitting| {
        let overrun_ms = i64::from(one.duration_ms) + UNSUPERVISED_GRACE_MS;
        !state.is_closed(one.id)
            && state.all_terms(one).any(|terms| terms.takes_place())
            && now < state.last_close(one).plus_ms(overrun_ms)
    };
    let open = state
        .active_sittings()
        .filter(may_be_answered)
        .filter_map(Sitting::exam);
    let rounds: BTreeSet<_> = open
        .filter_map(|exam| Some((state.programme_of(exam)?, state.round_test(exam)?.round)))
        .collect();
    let tests = rounds
        .into_iter()
        .flat_map(|(programme, round)| state.tests_of_round(programme, round));
    tests
        .flat_map(|exam| state.sittings_in(Some(exam)))
        .map(|one| one.id)
        .collect()
}

/// Whether `test` belongs to a round in which somebody may still answer.
pub(crate) fn includes(state: &State, test: ExamId, now: Instant) -> bool {
    let mut own = state.sittings_in(Some(test));
    state.round_test(test).is_some()
        && own
            .next()
            .is_some_and(|one| sittings(state, now).contains(&one.id))
}

/// Like [`State::are_answers_sealed`], but also while the sitting's round runs. It is for operations that name no test,
/// which [`check`] cannot judge.
pub(crate) fn are_answers_sealed(state: &State, sitting: SittingId, now: Instant) -> bool {
    state.are_answers_sealed(sitting)
        || state
            .sitting(sitting)
            .and_then(Sitting::exam)
            .is_some_and(|test| includes(state, test, now))
}
