//! What the exams of this district have against a restart of this node, or against a drill.

use protocol::{ids::AttemptKey, time::Instant};
use upkeep::RestartBlocker;

use crate::{
    attempts::{AttemptTable, Completion, eligibility},
    feed::Catalogue,
};

/// Sittings that are named at most.
const NAMED_MAX: usize = 3;

/// Who sits at the other node counts too: this one holds their copies. A drill is no exam.
pub fn of_exams(catalogue: &Catalogue, table: &AttemptTable, now: Instant) -> Vec<RestartBlocker> {
    let begun = table.select(|state| !state.key.sitting.is_drill() && state.merged.submission().is_none());
    let sits = begun
        .into_iter()
        .any(|key| table.completion(key, now) == Completion::Open);
    let planned = catalogue.sittings.values().filter(|sitting| {
        !sitting.id.is_drill()
            && !catalogue.lapsed.contains(&catalogue.original_of(sitting.id))
            && catalogue.stopped(sitting).is_none()
            && catalogue.is_selected(sitting.id)
    });
    let mut found: Vec<RestartBlocker> = planned
        .filter_map(|sitting| {
            let key = |candidate| AttemptKey {
                sitting: sitting.id,
                candidate,
            };
            let may_begin = || {
                eligibility::candidates_of(catalogue, table, sitting).any(|one| !table.has_begun(key(one)))
            };
            RestartBlocker::of_sitting(sitting, now, may_begin)
        })
        .collect();
    found.sort_by_key(|one| !matches!(one, RestartBlocker::Near(_)));
    found.truncate(NAMED_MAX);
    sits.then_some(RestartBlocker::Sitting)
        .into_iter()
        .chain(found)
        .collect()
}
