//! Warns the publishing officers about access codes that staff have replaced, and about objections that have changed
//! since. Everything here blocks the thread.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use protocol::{exam::ExamId, ids::CandidateId};
use results::listed::some_of;

use super::Round;
use crate::{Service, query::CANDIDATES_AT_ONCE};

/// Returns one warning for each account that has made new access codes since the last publication.
pub(super) fn since_last_publication(service: &Service, exam: ExamId) -> Vec<String> {
    let (since, holders) = service.centre.read(|state| {
        (
            state.publications(exam).next_back().map(|one| one.at),
            state.sheet_holders(exam),
        )
    });
    let mut made = BTreeMap::<String, BTreeSet<CandidateId>>::new();
    for some in holders.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            let all = state.new_codes(exam, some[0]..=some[some.len() - 1]);
            for (id, code) in all.filter(|(_, code)| since <= Some(code.at)) {
                made.entry(code.by.clone()).or_default().insert(id);
            }
        });
    }
    made.into_iter()
        .map(|(by, ids)| {
            format!(
                "after the closing, {by} made a new access code for {}",
                some_of(ids.iter())
            )
        })
        .collect()
}

/// Returns one warning for each objection that somebody other than its candidate may have written, changed or withdrawn.
///
/// The centre sees only the versions that it collects, and a portal without a line is collected rarely. So an objection
/// that is later than a new code is doubtful even if no earlier version is known.
pub(super) fn doubtful_changes(round: &Round) -> impl Iterator<Item = String> {
    round.objections_from(Bound::Unbounded).filter_map(|(id, one)| {
        let codes: Vec<_> = round.service.centre.read(|state| {
            let all = state.new_codes(round.exam, id..=id);
            all.map(|(_, code)| code.clone()).collect()
        });
        let first = codes.first()?;
        let what = if one.is_withdrawn {
            "withdrawn"
        } else if !round.earlier_versions(id, &one).is_empty() {
            "changed"
        } else if first.at <= one.at {
            "sent or rewritten with a new access code"
        } else {
            return None;
        };
        let makers: BTreeSet<_> = codes.iter().map(|code| code.by.as_str()).collect();
        let (slip, makers) = (one.slip(&round.name, id), Vec::from_iter(makers).join(" and "));
        Some(format!(
            "objection {slip} of candidate {id} was {what}, and {makers} made their access code; ask the candidate whether they did it"
        ))
    })
}
