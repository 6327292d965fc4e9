//! Finds the candidate and the sittings that an invigilator's request refers to, and checks the length of its texts.

use protocol::{
    hall::Deed,
    ids::{CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
};

use super::Error;
use crate::{
    attempts::{AttemptTable, eligibility},
    feed::Catalogue,
};

/// The number of candidates above which an entry's text is limited to [`FOR_MANY_CHARS_MAX`], because the entry is
/// stored once for each candidate.
const MANY: usize = 100;
const FOR_MANY_CHARS_MAX: usize = 1_000;

/// Refuses a text that is too long for an entry about this number of `candidates`. Texts are never truncated.
pub(super) fn check_texts(deed: &Deed, candidates: usize) -> Result<(), Error> {
    let chars = deed.check().map_err(|error| Error::TooLong(error.to_string()))?;
    if candidates > MANY && chars > FOR_MANY_CHARS_MAX {
        return Err(Error::TooLong(format!(
            "a text about more than {MANY} candidates has at most {FOR_MANY_CHARS_MAX} characters; shorten it"
        )));
    }
    Ok(())
}

/// Returns the candidate with the sitting `named`, or with all their sittings if `named` is `None`. Fails if there is
/// no such sitting.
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

/// Builds the error for a candidate without an open exam. `why` gives the reason for each of their sittings.
pub(super) fn none_open(candidate: &Candidate, why: String) -> Error {
    Error::NoneOpen(candidate.id, candidate.name.clone(), why)
}
