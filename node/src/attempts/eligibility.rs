//! Decides which candidates may sit a sitting at this node. The exam's list decides, but **a candidate who has begun
//! an exam keeps it**, with its answers and its receipt. That holds even if the list later drops them or moves them to
//! another sitting or site, and even if the centre was restored from a backup that lacks the sitting.
//! Only simulated candidates sit a drill, and they sit nothing else.

use std::collections::BTreeSet;

use protocol::{
    amendment::Replacement,
    ids::{AttemptKey, CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use crate::{attempts::AttemptTable, feed::Catalogue};

/// How long after its closing time a sitting is still treated as possibly running.
pub const OVERRUN_MS: i64 = 24 * 3_600_000;

/// Looks up a candidate on any of this node's lists, or a former candidate who has begun an exam here.
pub fn candidate<'a>(
    catalogue: &'a Catalogue,
    table: &AttemptTable,
    id: CandidateId,
) -> Option<&'a Candidate> {
    let who_left = || {
        let left = catalogue.former_candidates.get(&id)?;
        let mut sittings = catalogue.sittings.keys();
        let has_begun = sittings.any(|sitting| table.has_begun(key(*sitting, id)));
        has_begun.then_some(left)
    };
    catalogue
        .person(id)
        .or_else(|| catalogue.drilled.get(&id))
        .or_else(who_left)
}

/// Returns whether `candidate` has begun `sitting` or may begin it here. A candidate who left this site's lists cannot
/// begin anything here, or they could sit the same exam at two sites.
pub fn is_theirs(
    catalogue: &Catalogue,
    table: &AttemptTable,
    sitting: &Sitting,
    candidate: &Candidate,
) -> bool {
    if sitting.id.is_drill() {
        return catalogue.drilled.contains_key(&candidate.id);
    }
    let original = catalogue.original_of(sitting.id);
    let named = catalogue
        .replacements
        .get(&original)
        .and_then(Replacement::candidates);
    // A candidate who began one paper does not get the reserve paper as well.
    let mut other_papers = catalogue.sittings.range(original..sitting.id).map(|(id, _)| *id);
    table.has_begun(key(sitting.id, candidate.id))
        || (!catalogue.lapsed.contains(&original)
            && catalogue.admits(sitting, candidate.id)
            && named.is_none_or(|named| named.contains(&candidate.id))
            && catalogue.is_selected(sitting.id)
            && !other_papers.any(|other| {
                catalogue.original_of(other) == original && table.has_begun(key(other, candidate.id))
            }))
}

/// Returns whether this node may still have to serve a candidate who left its lists. While a sitting up to `last`
/// runs, they may have begun it at another node whose records have not arrived. Somebody with a batch comes from an old
/// roster, and was in no exam.
pub fn is_needed(
    catalogue: &Catalogue,
    table: &AttemptTable,
    former: &Candidate,
    last: SittingId,
    now: Instant,
) -> bool {
    catalogue.sittings.values().any(|sitting| {
        let is_running = (sitting.opens..sitting.closes.plus_ms(OVERRUN_MS)).contains(&now);
        (is_running && sitting.id <= last && sitting.exam_name().is_some() && former.batch.is_empty())
            || table.has_begun(key(sitting.id, former.id))
    })
}

/// A cheap pre-filter: if it returns `false`, so does [`is_theirs`]. It decodes no page, so call it first when
/// iterating over many candidates.
pub fn may_be_theirs(
    catalogue: &Catalogue,
    table: &AttemptTable,
    sitting: &Sitting,
    id: CandidateId,
) -> bool {
    sitting.id.is_drill()
        || sitting.exam().is_some_and(|exam| catalogue.is_listed(exam, id))
        || table.has_begun(key(sitting.id, id))
}

/// Returns the candidates for whom [`is_theirs`] holds in `sitting`, in ascending order.
pub fn candidates_of<'a>(
    catalogue: &'a Catalogue,
    table: &'a AttemptTable,
    sitting: &'a Sitting,
) -> impl Iterator<Item = CandidateId> + 'a {
    let mut ids: BTreeSet<CandidateId> = catalogue.admitted(sitting).map(|one| one.id).collect();
    let heard_of = table.select_keys(|key| key.sitting == sitting.id);
    ids.extend(heard_of.into_iter().map(|key| key.candidate));
    let all = ids.into_iter().filter_map(|id| {
        catalogue
            .person(id)
            .or_else(|| catalogue.former_candidates.get(&id))
    });
    all.filter(move |one| is_theirs(catalogue, table, sitting, one))
        .map(|one| one.id)
}

fn key(sitting: SittingId, candidate: CandidateId) -> AttemptKey {
    AttemptKey { sitting, candidate }
}
