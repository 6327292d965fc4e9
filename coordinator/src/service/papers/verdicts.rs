//! Keeps right and wrong from every role while somebody can still answer: one candidate's verdicts would give the key away.

use std::collections::BTreeSet;

use protocol::{
    ids::{AttemptKey, CandidateId, PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::{State, Terms};

use super::unsealed;
use crate::{
    query::CANDIDATES_AT_ONCE,
    service::{Caller, Service, ServiceError, blocking},
};

/// No attempt runs for longer after its sitting has closed.
const OVERRUN_MS: i64 = 24 * 3_600_000;

/// Refuses while anybody can answer the paper of one of these sittings, in whichever sitting.
pub(in crate::service) async fn require_exam_over(
    service: &Service,
    sittings: BTreeSet<SittingId>,
) -> Result<(), ServiceError> {
    let service = service.clone();
    match blocking::run(move || still_sat(&service, &sittings)).await? {
        None => Ok(()),
        Some(Sitting { id, paper, .. }) => Err(ServiceError::forbidden(format!(
            "candidates can still answer paper {paper} in sitting {id}; results and marking begin when all have handed in, or when it has closed and all extra time is over"
        ))),
    }
}

/// Whether the caller may read a paper's key. Somebody who may read its results need not wait for extra time, or for the rest of a late
/// start, that nobody is left to use. They do wait for the close: until then, one officer could empty the roster and fill it again.
pub(in crate::service) fn may_see_key(service: &Service, caller: &Caller, paper: PaperRef) -> bool {
    let now = service.now();
    let closed = service.centre.read(|state| {
        let sittings = || state.sittings().filter(|one| one.paper == paper);
        let has_closed = |terms: Terms<'_>| {
            !terms.is_cancelled()
                && terms
                    .closes()
                    .plus_ms(-i64::from(terms.amendment.time.late_ms))
                    .max(terms.opens())
                    <= now
        };
        let is_done = state.is_released(paper)
            && sittings()
                .all(|one| state.current_scores(one.id).is_some() && state.all_terms(one).all(has_closed));
        sittings().next().filter(|_| is_done).map(|one| one.id)
    });
    unsealed::is_over(service, paper)
        || closed.is_some_and(|id| caller.profile().is_some() && still_sat(service, &[id].into()).is_none())
}

fn still_sat(service: &Service, sittings: &BTreeSet<SittingId>) -> Option<Sitting> {
    let now = service.now();
    let recent: Vec<Sitting> = service.centre.read(|state| {
        let papers: BTreeSet<PaperRef> = sittings
            .iter()
            .filter_map(|id| Some(state.sitting(*id)?.paper))
            .collect();
        let recent = state
            .sittings()
            .filter(|one| papers.contains(&one.paper) && now < state.last_close(one).plus_ms(OVERRUN_MS));
        recent.cloned().collect()
    });
    recent.into_iter().find(|sitting| {
        let candidates = service.centre.read(|state| state.candidates_of([sitting.id]));
        let mut pieces = candidates.chunks(CANDIDATES_AT_ONCE);
        pieces.any(|piece| {
            service
                .centre
                .read(|state| piece.iter().any(|id| can_answer(state, sitting, *id, now)))
        })
    })
}

/// Somebody who has not begun as far as the centre knows may sit in a district without a line, and there on a paper that was replaced.
fn can_answer(state: &State, sitting: &Sitting, candidate: CandidateId, now: Instant) -> bool {
    let own = state.milestones(AttemptKey {
        sitting: sitting.id,
        candidate,
    });
    if own.started.and(own.handed_in).is_some() {
        return false;
    }
    let Some(person) = state.entrant(sitting.exam(), candidate) else {
        return false;
    };
    let terms = state.terms(sitting, person.district);
    match own.deadline {
        _ if terms.is_cancelled() => false,
        // The node may have given the board's time by a telephone code.
        Some(deadline) => now < deadline.max(terms.ends()),
        None => {
            terms.includes(candidate, person.group)
                && !terms.is_withdrawn
                && !person.is_removed
                && state.begun_on_any_paper(terms.original, candidate).is_none()
                && now
                    < terms
                        .amendment
                        .deadline(sitting, terms.closes(), person.extra_permille)
        }
    }
}
