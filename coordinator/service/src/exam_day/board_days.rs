//! Tells an examiner what stands against her test at her district's nodes: a day that the board has, or nodes that are
//! too old. The texts name only days and nodes, never an exam or a paper of the board.

use std::ops::Range;

use protocol::{
    ids::{DistrictId, SittingId},
    time::Instant,
};
use state::State;

use crate::{Service, prepare::venues::names::some_of, query::district_name};

const BLOCKS: &str = "and start no test then; choose another day";
const PAUSES: &str = "so the test pauses then; nobody can begin it on such a day";

/// Returns the warnings for a test that would be sat in `district` during `window`.
pub(crate) fn warnings(
    service: &Service,
    district: DistrictId,
    window: Range<Instant>,
    is_unsupervised: bool,
) -> Vec<String> {
    let effect = if is_unsupervised { PAUSES } else { BLOCKS };
    Vec::from_iter(
        service
            .centre
            .read(|state| taken_days(state, district, window, effect)),
    )
}

/// Returns the warning for a batch of an examiner's test if a day of the board touches the time that it has left. An
/// unsupervised test gets none, because it only pauses.
pub(crate) fn warning(state: &State, sitting: SittingId, now: Instant) -> Option<String> {
    let planned = state
        .sitting(sitting)
        .filter(|one| state.is_examiners_exam(one.exam()) && state.closing_of(sitting).is_none())
        .filter(|_| !state.is_unsupervised_sitting(sitting))?;
    let terms = state.terms(planned, state.test_of_sitting(sitting)?.district);
    let has_ended = terms.ends() <= now || state.ended_early(&state.selected(planned, terms.site)).is_some();
    if terms.is_cancelled() || has_ended {
        return None;
    }
    taken_days(
        state,
        terms.district,
        terms.opens().max(now)..terms.ends(),
        BLOCKS,
    )
}

fn taken_days(state: &State, district: DistrictId, window: Range<Instant>, effect: &str) -> Option<String> {
    let days = state.board_days(district, window.start, window.end);
    (!days.is_empty()).then(|| {
        format!(
            "the exam servers of {} are kept for another exam on {}, {effect}",
            district_name(state, district),
            some_of(days.into_iter().map(|day| day.to_string()))
        )
    })
}
