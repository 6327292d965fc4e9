//! Whose exam a sitting is at this node. The roster or the exam's list says it; and **who has begun an exam keeps it**, with its answers and its
//! receipt, whatever the roster says later: of another batch, of another district, or nothing at all; and also where the centre
//! was put back from a copy that lacks the sitting. A drill is its simulated candidates' alone, and nothing else is theirs.

use std::collections::BTreeSet;

use protocol::{
    amendment::Replacement,
    ids::{AttemptKey, CandidateId},
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use crate::{attempts::AttemptTable, feed::Catalogue};

/// No exam runs for longer after its sitting has closed.
pub const OVERRUN_MS: i64 = 24 * 3_600_000;

/// A candidate of this node: one of any list, or one who left them and has begun an exam here.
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

/// Whether a candidate sits, or may sit, a sitting here. Who left this district's roster begins nothing here any more: they would sit
/// the same exam in two districts.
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
    // Who began on one paper does not get the reserve as well.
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

/// Whether this node may still have to serve somebody who left its roster. While their sitting runs, they may have begun it at another
/// node whose records have not arrived.
pub fn is_needed(catalogue: &Catalogue, table: &AttemptTable, former: &Candidate, now: Instant) -> bool {
    catalogue.sittings.values().any(|sitting| {
        let is_running = (sitting.opens..sitting.closes.plus_ms(OVERRUN_MS)).contains(&now);
        (is_running && (sitting.exam_name().is_some() || sitting.includes(former.district, &former.batch)))
            || table.has_begun(key(sitting.id, former.id))
    })
}

/// False only where [`is_theirs`] is. It decodes no page of the roster, so ask it first in a walk over earlier years' candidates.
pub fn may_be_theirs(
    catalogue: &Catalogue,
    table: &AttemptTable,
    sitting: &Sitting,
    id: CandidateId,
) -> bool {
    sitting.id.is_drill()
        || catalogue.candidates.may_be_of_batch(id, &sitting.batch)
        || sitting
            .exam()
            .is_some_and(|exam| catalogue.is_listed(Some(exam), id))
        || table.has_begun(key(sitting.id, id))
}

/// Everybody whose sitting it is, in ascending order.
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

fn key(sitting: protocol::ids::SittingId, candidate: CandidateId) -> AttemptKey {
    AttemptKey { sitting, candidate }
}
