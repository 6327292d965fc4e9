//! Keeps a round's key and answers from officers and auditors while later slots still sit the same questions. Each test
//! of a round closes by itself, so its closing alone would unseal them too early.

use ops_api::{
    Operation, Parameters, Permission, PersonalData, Spec,
    access::{examiners::TRAINERS_OPERATIONS, named::Named},
    publish::class_marks::ListExplanations,
};
use protocol::{deadline::UNSUPERVISED_GRACE_MS, exam::ExamId, sitting::Sitting, time::Instant};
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
    if tests.any(|test| state.sheets_root(test).is_some() && is_round_running(state, test, now)) {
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

/// Whether somebody may still answer in a test of the round that `test` belongs to. A test that nobody sat is never
/// closed, so its time decides.
fn is_round_running(state: &State, test: ExamId, now: Instant) -> bool {
    let Some((programme, own)) = state.programme_of(test).zip(state.round_test(test)) else {
        return false;
    };
    let tests = state.tests_of_round(programme, own.round);
    let mut unclosed = tests.flat_map(|exam| state.unclosed_sittings(exam));
    unclosed.any(|one| {
        let overrun_ms = i64::from(one.duration_ms) + UNSUPERVISED_GRACE_MS;
        state.all_terms(one).any(|terms| terms.takes_place())
            && now < state.last_close(one).plus_ms(overrun_ms)
    })
}
