//! Finds the exams at this site that block a restart of this node, a drill, or the showing of marks.

use protocol::{ids::AttemptKey, sitting::Sitting, time::Instant};
use upkeep::RestartBlocker;

use crate::{
    attempts::{AttemptTable, Completion, eligibility, wall},
    clock::DistrictTime,
    feed::Catalogue,
};

const NAMED_MAX: usize = 3;

/// Returns the restart blockers that are caused by exams. Candidates at a peer count too, because this node stores the
/// copies of their answers. Drills do not count. Except on one PC, an examiner's test counts only from an hour before
/// it opens, because some test is near on every day of the year. An unsupervised test counts only while somebody sits it.
pub fn of_exams(catalogue: &Catalogue, table: &AttemptTable, time: &DistrictTime) -> Vec<RestartBlocker> {
    let (now, is_one_pc) = (time.now(), time.is_one_pc());
    let mut found: Vec<RestartBlocker> = planned(catalogue)
        .filter_map(|sitting| {
            let found = RestartBlocker::of_sitting(sitting, now, || may_begin(catalogue, table, sitting))?;
            let is_near = matches!(found, RestartBlocker::Near(_));
            (is_near || is_one_pc || wall::test_of(catalogue, sitting).is_none()).then_some(found)
        })
        .collect();
    found.sort_by_key(|one| !matches!(one, RestartBlocker::Near(_)));
    found.truncate(NAMED_MAX);
    does_anybody_sit(table, now)
        .then_some(RestartBlocker::Sitting)
        .into_iter()
        .chain(found)
        .collect()
}

/// Returns whether somebody is sitting an exam at this site, or could begin one now that has an invigilator.
pub fn is_sitting_running(catalogue: &Catalogue, table: &AttemptTable, now: Instant) -> bool {
    does_anybody_sit(table, now)
        || planned(catalogue)
            .any(|one| (one.opens..one.closes).contains(&now) && may_begin(catalogue, table, one))
}

fn does_anybody_sit(table: &AttemptTable, now: Instant) -> bool {
    let begun = table.select(|state| !state.key.sitting.is_drill() && state.merged.submission().is_none());
    begun
        .into_iter()
        .any(|key| table.completion(key, now) == Completion::Open)
}

fn planned(catalogue: &Catalogue) -> impl Iterator<Item = &Sitting> {
    catalogue.sittings.values().filter(|sitting| {
        !sitting.id.is_drill()
            && !catalogue.is_unsupervised(sitting)
            && !catalogue.lapsed.contains(&catalogue.original_of(sitting.id))
            && catalogue.stopped(sitting).is_none()
            && catalogue.is_selected(sitting.id)
    })
}

fn may_begin(catalogue: &Catalogue, table: &AttemptTable, sitting: &Sitting) -> bool {
    let key = |candidate| AttemptKey {
        sitting: sitting.id,
        candidate,
    };
    eligibility::candidates_of(catalogue, table, sitting).any(|one| !table.has_begun(key(one)))
}
