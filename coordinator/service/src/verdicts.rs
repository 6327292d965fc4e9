//! Withholds everything that depends on an answer key until that key is unsealed ("open"). Even seeing which of one
//! candidate's answers are right would reveal it.
//!
//! In an exam, only the closing unseals a key. Outside an exam, the operators' token is trusted once the paper has left
//! the centre, and callers with roles must wait until nobody can answer the paper any more.

use std::collections::BTreeSet;

use protocol::{
    ids::{AttemptKey, CandidateId, PaperRef, SittingId},
    merge::MergedAttempt,
    sitting::Sitting,
    time::Instant,
};
use state::{Command, State, SubjectCommand, Terms, keys::KeyCommand};

use crate::{Caller, Service, ServiceError, attempt_scan, blocking, query::CANDIDATES_AT_ONCE};

/// The longest that an attempt can continue after its sitting has closed.
const OVERRUN_MS: i64 = 24 * 3_600_000;

/// Fails if the answer key of any of `sittings` is sealed. It is sealed for everybody until its exam is closed, and for
/// callers with roles while anybody can still answer the paper.
pub(crate) async fn require_open(
    service: &Service,
    caller: &Caller,
    sittings: BTreeSet<SittingId>,
) -> Result<(), ServiceError> {
    match why_sealed(service, caller.profile().is_some(), sittings).await? {
        Some(why) => Err(ServiceError::forbidden(why)),
        None => Ok(()),
    }
}

/// Like [`require_open`], but the operators' token must also wait until nobody can answer.
pub(crate) async fn require_exam_over(
    service: &Service,
    sittings: BTreeSet<SittingId>,
) -> Result<(), ServiceError> {
    why_sealed(service, true, sittings)
        .await?
        .map_or(Ok(()), |why| Err(ServiceError::forbidden(why)))
}

/// Fails if nobody has sat the paper. Call it from operations that would reveal the key even without any attempt. The
/// operators' token is exempt once the paper is released, or if there are no officers.
pub(crate) fn require_was_sat(
    service: &Service,
    caller: &Caller,
    paper: PaperRef,
) -> Result<(), ServiceError> {
    let now = service.now();
    let is_sole_operator = |state: &State| caller.profile().is_none() && !state.has_officers();
    let has_left = |state: &State| caller.profile().is_none() && state.is_released(paper);
    if service
        .centre
        .read(|state| is_sole_operator(state) || has_left(state) || state.was_sat(paper, now))
    {
        return Ok(());
    }
    Err(ServiceError::forbidden(format!(
        "nobody has sat paper {paper}, so its answer key stays sealed"
    )))
}

/// Returns whether a reply to this caller may depend on the paper's answer key.
pub(crate) async fn is_open(
    service: &Service,
    caller: &Caller,
    paper: PaperRef,
) -> Result<bool, ServiceError> {
    let (is_sealed, sittings) = service.centre.read(|state| {
        // Reusing a closed exam's paper for a batch, outside any exam, does not seal its key again.
        let is_by_batch = state.exam_of_paper(paper).is_none();
        let sittings = state.sittings_on(paper).filter(|_| is_by_batch);
        (
            state.sealed_by_exam(paper).is_some(),
            sittings.map(|one| one.id).collect(),
        )
    });
    if is_sealed || require_was_sat(service, caller, paper).is_err() {
        return Ok(false);
    }
    Ok(why_sealed(service, caller.profile().is_some(), sittings)
        .await?
        .is_none())
}

/// Returns why the keys of `sittings` are still sealed, or `None` if they are not. `must_wait` is whether the caller
/// has to wait until nobody can answer. The first time that a key outside any exam is found unsealed, this records it
/// in the state.
async fn why_sealed(
    service: &Service,
    must_wait: bool,
    mut sittings: BTreeSet<SittingId>,
) -> Result<Option<String>, ServiceError> {
    let now = service.now();
    let (by_exam, unrecorded) = service.centre.read(|state| {
        // Skip closed sittings: they need not wait for other sittings of their paper. One whose paper was never used
        // has no results, and its key cannot be unsealed.
        sittings.retain(|id| !state.is_closed(*id));
        let all = || sittings.iter().filter_map(|id| state.sitting(*id));
        let by_exam = all().find_map(|one| state.sealed_by_exam(one.paper));
        let is_unrecorded = |paper: &PaperRef| {
            state.has_officers()
                && state.key_opened(*paper).is_none()
                && state.exam_of_paper(*paper).is_none()
                && state.was_sat(*paper, now)
        };
        (
            by_exam,
            all()
                .map(|one| one.paper)
                .filter(is_unrecorded)
                .collect::<BTreeSet<_>>(),
        )
    });
    if by_exam.is_some() || (!must_wait && unrecorded.is_empty()) {
        return Ok(by_exam);
    }
    let worker = service.clone();
    if let Some(Sitting { id, paper, .. }) = blocking::run(move || still_sat(&worker, &sittings)).await? {
        return Ok(must_wait.then(|| format!(
            "candidates can still answer paper {paper} in sitting {id}; results and marking begin when all have handed in, or when it has closed and all extra time is over"
        )));
    }
    for paper in unrecorded {
        service
            .centre
            .propose(
                "coordinator",
                Command::Subject(SubjectCommand::Keys(KeyCommand::Open(paper))),
            )
            .await?;
    }
    Ok(None)
}

/// Returns whether the caller may read the answer key itself, given that [`is_open`] is true. Callers with roles need
/// not wait for extra time, or a late start's extension, that nobody is left to use. They must still wait for the
/// sitting's close, because until then one officer could empty the roster and fill it again.
pub(crate) fn may_see_key(service: &Service, caller: &Caller, paper: PaperRef) -> bool {
    let now = service.now();
    let closed = service.centre.read(|state| {
        let sittings = || state.sittings_on(paper);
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
    is_over(service, paper)
        || closed.is_some_and(|id| caller.profile().is_some() && still_sat(service, &[id].into()).is_none())
}

/// Returns whether nobody can sit the paper any more, so that its answer key may be read. A paper that nobody ever sat
/// is not over.
pub(crate) fn is_over(service: &Service, paper: PaperRef) -> bool {
    let now = service.now();
    let in_exam = |state: &State| {
        state
            .exam_of_paper(paper)
            .map(|_| state.sealed_by_exam(paper).is_none())
    };
    if let Some(is_open) = service.centre.read(in_exam) {
        return is_open;
    }
    let sittings: Vec<_> = service
        .centre
        .read(|state| state.sittings_on(paper).cloned().collect());
    // After the close, candidates with extra time may sit for up to one more duration. Those who were granted more
    // time, or whose attempt was reopened, are checked below.
    let has_ended = service.centre.read(|state| {
        // The paper of an unused reserve sitting or a cancelled sitting may be wanted for another day.
        let was_sat = |one: &Sitting| {
            state
                .all_terms(one)
                .any(|terms| terms.is_selected() && !terms.is_cancelled())
                || (state.is_released(paper) && state.current_scores(one.id).is_some())
        };
        sittings.iter().any(was_sat)
            && state.was_sat(paper, now)
            && sittings
                .iter()
                .all(|one| state.last_close(one).plus_ms(one.duration_ms.into()) < now)
    });
    let is_open = |attempt: &MergedAttempt| {
        attempt.submission().is_none() && attempt.deadline().is_some_and(|end| now < end)
    };
    let nobody_sits = |sitting| {
        service
            .centre
            .load_blocking(sitting)
            .is_ok_and(|_loaded| !attempt_scan::any(service, sitting, is_open))
    };
    has_ended && tokio::task::block_in_place(|| sittings.iter().all(|one| nobody_sits(one.id)))
}

/// Returns a sitting in which somebody can still answer the paper of one of `sittings`. Blocks the thread.
pub(crate) fn still_sat(service: &Service, sittings: &BTreeSet<SittingId>) -> Option<Sitting> {
    all_still_sat(service, sittings).next()
}

/// Like [`still_sat`], but returns all such sittings.
pub(crate) fn all_still_sat(
    service: &Service,
    sittings: &BTreeSet<SittingId>,
) -> impl Iterator<Item = Sitting> {
    let now = service.now();
    let mut recent: Vec<Sitting> = service.centre.read(|state| {
        let papers: BTreeSet<PaperRef> = sittings
            .iter()
            .filter_map(|id| Some(state.sitting(*id)?.paper))
            .collect();
        let recent = papers
            .into_iter()
            .flat_map(|paper| state.sittings_on(paper))
            .filter(|one| !state.is_closed(one.id) && now < state.last_close(one).plus_ms(OVERRUN_MS));
        recent.cloned().collect()
    });
    recent.sort_by_key(|one| one.id);
    recent.into_iter().filter(move |sitting| {
        let candidates = service.centre.read(|state| state.candidates_of([sitting.id]));
        // An open sitting that is empty or may be refilled still counts, because one officer can empty a sitting and
        // fill it again.
        let may_be_filled = |state: &State| {
            state
                .all_terms(sitting)
                .any(|terms| terms.takes_place() && now < terms.closes())
                && (candidates.is_empty() || state.may_be_refilled(sitting))
        };
        if service.centre.read(may_be_filled) {
            return true;
        }
        // Evicted attempts would count as not begun. Whatever reads the answers next reports a failure to load them.
        let _loaded = service.centre.load_blocking(sitting.id);
        let mut pieces = candidates.chunks(CANDIDATES_AT_ONCE);
        pieces.any(|piece| {
            service.centre.read(|state| {
                piece
                    .iter()
                    .any(|id| Some(now) < answers_until(state, sitting, *id))
            })
        })
    })
}

/// Returns the time until which a candidate can answer, or `None` if they have handed in or have no part in the
/// sitting.
///
/// A candidate who has not begun as far as the centre knows may still be sitting in an offline district, even on a
/// paper that was replaced.
pub(crate) fn answers_until(state: &State, sitting: &Sitting, candidate: CandidateId) -> Option<Instant> {
    let own = state.milestones(AttemptKey {
        sitting: sitting.id,
        candidate,
    });
    if own.started.and(own.handed_in).is_some() {
        return None;
    }
    let person = state.entrant(sitting.exam(), candidate)?;
    let terms = state.terms_for(sitting, candidate, person.district);
    match own.deadline {
        _ if terms.is_cancelled() => None,
        Some(deadline) if state.is_unsupervised_sitting(sitting.id) => {
            Some(deadline.plus_ms(terms.amendment.time.more_ms.into()))
        }
        // The node may have received the board's time extension as a code by telephone, which the stored deadline does
        // not show yet.
        Some(deadline) => Some(deadline.max(terms.ends())),
        None => {
            let may_sit = terms.includes(candidate, person.group)
                && !terms.is_withdrawn
                && !person.is_removed
                && state.begun_on_any_paper(terms.original, candidate).is_none();
            may_sit.then(|| {
                terms
                    .amendment
                    .deadline(sitting, terms.closes(), person.extra_permille)
            })
        }
    }
}

/// Fails for an unreleased paper that was drawn from a question bank, so that a setter cannot learn whether it contains
/// their question.
pub(crate) fn require_not_secret_draw(service: &Service, paper: PaperRef) -> Result<(), ServiceError> {
    if service.centre.read(|state| state.is_drawn_and_unreleased(paper)) {
        return Err(ServiceError::forbidden(format!(
            "paper {paper} was drawn from a bank, so nothing is said of its questions before its release"
        )));
    }
    Ok(())
}
