//! Finds the candidate and the sittings that an invigilator's request refers to.

use protocol::{
    ids::{CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
};

use super::Error;
use crate::{
    attempts::{AttemptTable, eligibility},
    feed::Catalogue,
};

/// A candidate, and the sitting that is named, or all that they have.
pub(super) fn exams_of<'a>(
    catalogue: &'a Catalogue,
    table: &AttemptTable,
    candidate: CandidateId,
    named: Option<SittingId>,
) -> Result<(&'a Candidate, Vec<&'a Sitting>), Error> {
    let known = eligibility::candidate(catalogue, table, candidate);
    let candidate = known.ok_or(Error::NoCandidate(candidate))?;
    let theirs = catalogue.sittings.values();
    let theirs = theirs.filter(|sitting| eligibility::is_theirs(catalogue, table, sitting, candidate));
    let asked: Vec<&Sitting> = theirs
        .filter(|sitting| named.is_none_or(|named| sitting.id == named))
        .collect();
    match named {
        Some(named) if asked.is_empty() => Err(Error::NoSitting(candidate.id, candidate.name.clone(), named)),
        None if asked.is_empty() => Err(none_open(candidate, "no sitting is planned for them".into())),
        Some(_) | None => Ok((candidate, asked)),
    }
}

/// `why`: for each of their sittings.
pub(super) fn none_open(candidate: &Candidate, why: String) -> Error {
    Error::NoneOpen(candidate.id, candidate.name.clone(), why)
}
