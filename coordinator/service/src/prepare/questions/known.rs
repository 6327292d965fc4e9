//! Decides from the state alone which papers people may know, and which draws are still secret.

use protocol::{ids::PaperRef, sitting::Sitting, time::Instant};
use state::{State, banks::Draw};

use crate::prepare::pools::Pool;

/// Whether a paper's answer key has been unsealed. Outside an exam, unsealing is recorded only if the cluster
/// has officers, so a scored sitting's paper counts too. That paper must have been sat: otherwise one officer could
/// score an empty sitting with guessed questions, and test them against a sealed paper.
pub(super) fn is_key_open(state: &State, paper: PaperRef, now: Instant) -> bool {
    state.sittings_on(paper).any(|one| {
        state.key_opened(paper).is_some()
            || (state.current_scores(one.id).is_some() && state.was_sat(paper, now))
    })
}

/// Whether a paper was sat in an exam that is not closed yet, and all its sittings had ended by `until`. That must not be
/// later than `now`, because an earlier answer would confirm a guess at a sealed question.
pub(crate) fn was_sat_by(state: &State, paper: PaperRef, until: Instant, now: Instant) -> bool {
    let is_open = |one: &Sitting| one.exam().is_some() && !state.is_closed(one.id);
    let mut all = state.sittings_on(paper).flat_map(|one| state.all_terms(one));
    state.sittings_on(paper).any(is_open)
        && all.all(|terms| terms.ends() <= until)
        && state.was_sat(paper, now)
}

pub(super) fn last_opening(state: &State, paper: PaperRef) -> Option<Instant> {
    let all = state.sittings_on(paper).flat_map(|one| state.all_terms(one));
    all.map(|terms| terms.opens()).max()
}

/// Returns the papers whose questions a draw avoids. Staff can read a released paper, so a preview may count it. A
/// paper that was opened with officers' shares is sat without a release.
pub(super) fn seen(state: &State, pool: Pool, now: Instant) -> Vec<PaperRef> {
    let mut all = pool.papers(state);
    all.retain(|paper| {
        state.is_released(*paper) || is_key_open(state, *paper, now) || was_sat_by(state, *paper, now, now)
    });
    all
}

/// Whether replies must hide which questions a draw has dealt. Its deal is stored before its first paper is sealed.
pub(super) fn is_secret(state: &State, draw: &Draw) -> bool {
    state.has_officers() && (draw.is_running() || draw.papers.iter().any(|paper| !state.is_released(*paper)))
}

/// Whether draw `number` had to leave out the questions of `other`, or the reverse. `other_draw` made `other`, if any
/// did.
pub(super) fn had_to_avoid(state: &State, number: u32, other: PaperRef, other_draw: Option<u32>) -> bool {
    let later = state.paper_draw(other_draw.map_or(number, |own| own.max(number)));
    later.is_some_and(|draw| {
        let seen_since = state.released_at(other).or(state.key_opened(other));
        !draw.blueprint.reuse && (other_draw.is_some() || seen_since.is_some_and(|since| since < draw.at))
    })
}
