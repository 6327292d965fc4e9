//! What a node writes into its log: one record for each thing that happened to an attempt.
//!
//! The numbers of the variants and the order of the fields are the stored format. A record that a newer node wrote and this
//! build cannot decode is carried as bytes, never dropped (see [`crate::frame::Frame::records`]).

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    epoch::Epoch,
    hash::Hash,
    ids::{AttemptKey, DeviceTag, GrantId, ItemNo, PaperRef, ResponseSeq},
    response::Response,
    time::{Instant, When},
};

/// One entry of a node's log: something that happened to one attempt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// When the record was made.
    pub when: When,
    /// The attempt that the event happened to.
    pub attempt: AttemptKey,
    /// What happened, with the data that the merge needs.
    pub event: Event,
}

/// A submission's id. The client generates it when the review screen opens, so that pressing the button twice is the
/// same submission.
pub type SubmissionId = [u8; 16];

/// What happened to an attempt.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// The candidate signed in.
    SignedIn {
        /// The device at which the candidate signed in.
        device: DeviceTag,
    } = 0,
    /// The attempt began.
    Started {
        /// The attempt's first epoch.
        epoch: Epoch,
        /// The paper that is sat.
        paper: PaperRef,
        /// The initial deadline, computed from the sitting's duration and window and the candidate's extra time.
        deadline: Instant,
    } = 1,
    /// A response was given, changed or cleared.
    Answered {
        /// The item that was answered.
        item: ItemNo,
        /// The epoch (the attempt's period at one device and node) in which the response was given.
        epoch: Epoch,
        /// The response's sequence number at that device.
        seq: ResponseSeq,
        /// The response, or `None` if the candidate cleared the answer.
        response: Option<Response>,
        /// Whether the item is marked for review.
        marked: bool,
        /// Whether the node considered the response late: it arrived after the hand-in, or after the deadline's grace
        /// period. It is kept anyway, and the late policy decides at scoring.
        late: bool,
    } = 2,
    /// The attempt was handed in.
    Submitted(Submission) = 3,
    /// More time was granted.
    Extended {
        /// Identifies the grant. Of several records with one id, the greatest `extra_ms` counts.
        id: GrantId,
        /// The grant's total time, in milliseconds.
        extra_ms: u32,
    } = 4,
    /// The clock was stopped.
    Paused {
        /// Identifies the pause; [`Event::Resumed`] names it to end it.
        id: GrantId,
    } = 5,
    /// The clock resumed after a pause.
    Resumed {
        /// The id of the [`Event::Paused`] that ends here.
        id: GrantId,
    } = 6,
    /// A submitted attempt was opened again.
    Reopened {
        /// Identifies the reopening, so that a repeated record counts once. If it equals a submission's
        /// `Submitted::undoing`, it undoes that submission whatever their timestamps.
        id: GrantId,
    } = 7,
    /// The attempt moved to another device or node.
    Moved {
        /// The attempt's new epoch.
        epoch: Epoch,
    } = 8,
    /// A note, such as an invigilator's remark or a hall entry.
    Incident {
        /// Identifies the note, so that a repeated record counts once.
        id: GrantId,
        /// The note's text, at most [`crate::limits::NOTE_CHARS_MAX`] characters.
        note: String,
    } = 9,
    /// The answers that a person hands in, logged before the [`Event::Submitted`] itself. They are split into several
    /// parts if they do not fit into one record.
    HandedIn(HandedInPart) = 10,
}

/// The answers of a submission, or some of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandedInPart {
    /// The submission that these answers were handed in with.
    pub submission: SubmissionId,
    /// The digest of the whole submission, not of this part.
    pub digest: Hash,
    /// When the attempt was handed in, in district time.
    pub at: Instant,
    /// The highest response sequence number that the node had received from each device.
    pub heard: Vec<(DeviceTag, ResponseSeq)>,
    /// The answers in this part.
    pub answers: Vec<HandedInAnswer>,
}

/// One answer that is handed in, as it was given.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandedInAnswer {
    /// The item that was answered.
    pub item: ItemNo,
    /// The epoch (the attempt's period at one device and node) in which the response was given.
    pub epoch: Epoch,
    /// The response's sequence number at that device.
    pub seq: ResponseSeq,
    /// The response, or `None` if the candidate cleared the answer.
    pub response: Option<Response>,
    /// Whether the item is marked for review.
    pub marked: bool,
    /// Whether the response arrived late.
    pub late: bool,
}

/// Who handed an attempt in.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SubmittedBy {
    /// The candidate handed in at their own device.
    Candidate = 0,
    /// The node handed in automatically, because the deadline had passed.
    Deadline = 1,
    /// An invigilator handed in for the candidate.
    Invigilator = 2,
}

/// The handing in of an attempt, with the digest of its responses.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Submission {
    /// The id that distinguishes a retry of this submission from a new submission.
    pub id: SubmissionId,
    /// Whether a person or the deadline ended the attempt.
    pub by: SubmittedBy,
    /// The digest of the responses that were handed in, without late ones ([`crate::digest`]).
    pub digest: Hash,
    /// The number of responses that `digest` covers.
    pub answered: u16,
}
