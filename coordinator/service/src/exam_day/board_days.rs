//! Tells an examiner what stands against her test at her district's nodes: a day that the board has, or nodes that are
//! too old. The texts name only days and nodes, never an exam or a paper of the board.

use protocol::{
    ids::{DistrictId, SittingId},
    time::Instant,
};
use state::State;

use crate::{Service, prepare::venues::names::some_of, query::district_name};

/// Returns the warnings for an examiner's test that would be sat in `district` from `opens` to `closes`.
pub(crate) fn warnings(
    service: &Service,
    district: DistrictId,
    opens: Instant,
    closes: Instant,
) -> Vec<String> {
    let taken = service
        .centre
        .read(|state| taken_days(state, district, opens, closes));
    Vec::from_iter(taken)
}

/// Returns the warning for a batch of an examiner's test if a day of the board touches the time that it has left.
pub(crate) fn warning(state: &State, sitting: SittingId, now: Instant) -> Option<String> {
    let planned = state
        .sitting(sitting)
        .filter(|one| state.is_examiners_exam(one.exam()) && state.closing_of(sitting).is_none())?;
    let terms = state.terms(planned, state.test_of_sitting(sitting)?.district);
    let has_ended = terms.ends() <= now || state.ended_early(&state.selected(planned, terms.site)).is_some();
    if terms.is_cancelled() || has_ended {
        return None;
    }
    taken_days(state, terms.district, terms.opens().max(now), terms.ends())
}

fn taken_days(state: &State, district: DistrictId, opens: Instant, closes: Instant) -> Option<String> {
    let days = state.board_days(district, opens, closes);
    (!days.is_empty()).then(|| {
        format!(
            "the exam servers of {} are kept for another exam on {}, and start no test then; choose another day",
            district_name(state, district),
            some_of(days.into_iter().map(|day| day.to_string()))
        )
    })
}
