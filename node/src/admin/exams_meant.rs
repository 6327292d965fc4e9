//! Whose exam an invigilator means who asks for something to be done with it. Used by what the operator port does with attempts.

use protocol::{
    ids::{CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
};

use crate::{
    attempts::{Book, eligibility},
    feed::Catalogue,
};

/// Why nothing was done.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Refusal {
    #[error(
        "there is no candidate {0} at this node: is the number right, and is this a node of their district?"
    )]
    NoCandidate(CandidateId),
    #[error("candidate {0} ({1}) has no sitting {2}")]
    NoSitting(CandidateId, String, SittingId),
    #[error("candidate {0} ({1}) has no open exam at this node: {2}")]
    NoneOpen(CandidateId, String, String),
    #[error("the exam of candidate {0} ({1}) was not unlocked: {2}")]
    NotUnlocked(CandidateId, String, String),
}

/// A candidate, and the sitting that is named, or all that they have.
pub(super) fn exams_of<'a>(
    catalogue: &'a Catalogue,
    book: &Book,
    candidate: CandidateId,
    named: Option<SittingId>,
) -> Result<(&'a Candidate, Vec<&'a Sitting>), Refusal> {
    let known = eligibility::candidate(catalogue, book, candidate);
    let candidate = known.ok_or(Refusal::NoCandidate(candidate))?;
    let theirs = catalogue.sittings.values();
    let theirs = theirs.filter(|sitting| eligibility::is_theirs(catalogue, book, sitting, candidate));
    let asked: Vec<&Sitting> = theirs
        .filter(|sitting| named.is_none_or(|named| sitting.id == named))
        .collect();
    match named {
        Some(named) if asked.is_empty() => {
            Err(Refusal::NoSitting(candidate.id, candidate.name.clone(), named))
        }
        None if asked.is_empty() => Err(none_open(candidate, "no sitting is planned for them".into())),
        Some(_) | None => Ok((candidate, asked)),
    }
}

/// `why`: for each of their sittings.
pub(super) fn none_open(candidate: &Candidate, why: String) -> Refusal {
    Refusal::NoneOpen(candidate.id, candidate.name.clone(), why)
}
