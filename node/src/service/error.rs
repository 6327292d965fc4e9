//! The errors of the service's operations. Adapters match on them to choose a status and to add their own advice.

use protocol::{
    ids::{CandidateId, SittingId},
    time::Instant,
    zone::Zone,
};

use super::answers_file::ImportError;
use crate::{
    attempts::{amended::CodeRefusal, rules::ReopenRefusal},
    feed::{UnlockError, bundles},
    log::AppendError,
    photos::PhotoError,
};

/// An operation's failure, worded for the invigilator. Where a variant has a candidate's id and then a string, that
/// string is their name.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The request is invalid regardless of the node's state.
    #[error("{0}")]
    Invalid(String),
    #[error("{0}")]
    TooLong(String),
    #[error(transparent)]
    NotCorrected(#[from] CorrectionRefusal),
    #[error("{0}")]
    RateLimited(&'static str),
    #[error(
        "there is no candidate {0} at this exam server: is the number right, and is this an exam server of their exam centre or district?"
    )]
    NoCandidate(CandidateId),
    #[error("candidate {0} ({1}) has no sitting {2}")]
    NoSitting(CandidateId, String, SittingId),
    #[error("candidate {0} ({1}) has no open exam at this exam server: {2}")]
    NoneOpen(CandidateId, String, String),
    #[error("the exam of candidate {0} ({1}) was not unlocked: {2}")]
    NotUnlocked(CandidateId, String, String),
    #[error("the exam of candidate {0} ({1}) is not opened again: {2}")]
    NotReopened(CandidateId, String, ReopenRefusal),
    #[error(
        "the board has closed the exam of sitting {0}: nobody's exam is opened again or gets more time. Tell the board what happened"
    )]
    Closed(SittingId),
    #[error("nobody has an open exam in this sitting, as far as this exam server has heard")]
    NobodyToExtend,
    #[error("this machine's clock was set meanwhile")]
    ClockWasSet,
    #[error("this machine's clock is behind: this exam server knows that it was {} in {} already", .1.format(*.0, "%A, %-d %B %Y, %H:%M"), .1.place())]
    ClockIsBehind(Instant, Zone),
    #[error("this is not today's code of a hall that this exam server serves")]
    WrongCode,
    #[error("the board has replaced this code; ask them for the new one")]
    CodeReplaced,
    #[error("this sign-in has ended; sign in again")]
    SignedOut,
    #[error("this candidate is not in your hall")]
    OtherHall,
    #[error("this exam is not held today")]
    OtherDay,
    #[error("this exam server does not know the time; confirm its clock first")]
    ClockUnconfirmed,
    #[error("this exam server has no data from the main server yet; it needs the line once, or a bundle")]
    NoHalls,
    /// The node cannot do this until an administrator fixes it.
    #[error("{0}")]
    Unable(String),
    #[error(transparent)]
    Photo(#[from] PhotoError),
    #[error(transparent)]
    Bundle(#[from] bundles::ImportError),
    #[error("the exam server is stopping")]
    Stopping,
    #[error("the change cannot be stored: {0}; check the disk's space and permissions")]
    Disk(std::io::Error),
    #[error(transparent)]
    Code(#[from] CodeRefusal),
    #[error(transparent)]
    Paper(#[from] UnlockError),
    #[error(transparent)]
    AnswersFile(#[from] ImportError),
    #[error(transparent)]
    Log(#[from] AppendError),
}

/// The reason why a correction of a candidate's medium, subjects, room or seat is refused.
#[derive(Debug, thiserror::Error)]
pub enum CorrectionRefusal {
    /// The seat is taken. The fields are the seat's label and its occupant's name.
    #[error("seat {0} is taken by {1}")]
    SeatTaken(String, String),
    /// The requested choice, which the field describes, is not available.
    #[error("this cannot be chosen: {0}")]
    NotOffered(String),
    /// The candidate has begun, so their medium and electives can no longer change.
    #[error(
        "the candidate has begun, so medium and subjects stay as they are; write an incident for the board"
    )]
    Begun,
    #[error("the candidate's exam is over")]
    Over,
    #[error("the candidate has all of this already")]
    NoChange,
}
