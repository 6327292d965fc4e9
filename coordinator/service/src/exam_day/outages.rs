//! Finds the candidates of a test whose time ended while no exam server was running.

use std::collections::BTreeSet;

use protocol::{
    deadline::GRACE_MS,
    ids::{AttemptKey, CandidateId, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::{Milestones, State};

use crate::verdicts;

/// A running node hands an attempt in within this time after its deadline, even if it first leaves that to a dead peer.
const HANDED_IN_WITHIN_MS: i64 = GRACE_MS + 90_000;

/// Returns the candidates whose time in a test's batch ended while no exam server was running, and whom the state does
/// not list yet. Call it before a node's confirmation of the batch is recorded. `runs` has, for each of the site's nodes,
/// when its present process began and when it was last heard.
///
/// A node that had no line at the end, and was switched off before it could deliver, is taken for one that was off,
/// unless its hand-ins show otherwise.
pub(crate) fn newly_cut_off(
    state: &State,
    original: &Sitting,
    runs: &[(Instant, Instant)],
    now: Instant,
) -> BTreeSet<CandidateId> {
    let Some(test) = state
        .test_of_sitting(original.id)
        .filter(|_| state.closing_of(original.id).is_none())
    else {
        return BTreeSet::new();
    };
    let terms = state.selected(original, test.district);
    let back = runs.iter().map(|(began, _)| *began).min();
    let was_off =
        |end| end <= now && were_all_off(runs, end) && state.confirmed_until(original.id) < Some(end);
    let (stages, known): (_, BTreeSet<_>) =
        (state.stages(original.id), state.cut_off_in(original.id).collect());
    let is_cut_off = |id: &CandidateId| {
        if !stages.begun.contains(id.0) {
            // An absentee of an unsupervised test had days in which to begin.
            return !state.is_unsupervised_sitting(original.id)
                && verdicts::answers_until(state, terms.planned, *id).is_some()
                && was_off(terms.closes());
        }
        let own = milestones(state, terms.planned.id, *id);
        let was_seen_out = own.handed_in.is_some() && own.handed_in < back;
        is_overdue(&own, own.handed_in.unwrap_or(now))
            || (!was_seen_out && was_off(own.deadline.unwrap_or(terms.ends())))
    };
    let all = state.candidates_of([original.id]).into_iter();
    all.filter(|id| {
        !terms.is_cancelled() && !stages.handed_in_by_person.contains(id.0) && !known.contains(id)
    })
    .filter(is_cut_off)
    .collect()
}

/// Whether a node has started since `end`, and none is known to have been running then.
fn were_all_off(runs: &[(Instant, Instant)], end: Instant) -> bool {
    runs.iter().any(|(began, _)| end < *began)
        && !runs.iter().any(|(began, heard)| (*began..=*heard).contains(&end))
}

/// Whether a running node would have handed the attempt in before `at`.
pub(crate) fn is_overdue(own: &Milestones, at: Instant) -> bool {
    own.deadline
        .is_some_and(|deadline| at.since_ms(deadline) > HANDED_IN_WITHIN_MS)
}

pub(crate) fn milestones(state: &State, sitting: SittingId, candidate: CandidateId) -> Milestones {
    state.milestones(AttemptKey { sitting, candidate })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_site_without_any_running_node_had_an_outage() {
        let [restarted, running, dead] =
            [(101, 120), (10, 120), (10, 90)].map(|(began, heard)| (Instant(began), Instant(heard)));
        let were_off = |runs: &[_]| were_all_off(runs, Instant(100));
        assert!(were_off(&[restarted]) && were_off(&[restarted, dead]));
        assert!(!were_off(&[running]) && !were_off(&[restarted, running]) && !were_off(&[]));
    }
}
