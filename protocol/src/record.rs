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
    /// When it was made.
    pub when: When,
    /// The attempt that the event happened to.
    pub attempt: AttemptKey,
    /// What happened, with the data that the merge needs.
    pub event: Event,
}

/// A submission's identity: minted by the client when its review opens, so that a second press is the same submission.
pub type SubmissionId = [u8; 16];

/// What happened to an attempt.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// The candidate signed in.
    SignedIn {
        /// On which device.
        device: DeviceTag,
    } = 0,
    /// The attempt began.
    Started {
        /// Its first epoch.
        epoch: Epoch,
        /// The paper it is sat on.
        paper: PaperRef,
        /// Fixed here from the sitting's window and the candidate's extra time.
        deadline: Instant,
    } = 1,
    /// A response was given, changed or cleared.
    Answered {
        /// To which item.
        item: ItemNo,
        /// By which device's stay.
        epoch: Epoch,
        /// Its place among that device's responses.
        seq: ResponseSeq,
        /// What was given; `None` clears.
        response: Option<Response>,
        /// Whether it is marked for review.
        marked: bool,
        /// Whether it came after the deadline that the node knew. Kept all the same; policy decides at scoring.
        late: bool,
    } = 2,
    /// The attempt was handed in.
    Submitted(Submission) = 3,
    /// More time was granted.
    Extended {
        /// Identifies the grant, so that a repeated record counts once.
        id: GrantId,
        /// How much, in milliseconds.
        extra_ms: u32,
    } = 4,
    /// The clock was stopped.
    Paused {
        /// Identifies the pause; [`Event::Resumed`] names it to end it.
        id: GrantId,
    } = 5,
    /// The clock goes on after a pause.
    Resumed {
        /// The id of the [`Event::Paused`] that ends here.
        id: GrantId,
    } = 6,
    /// A submitted attempt was opened again.
    Reopened {
        /// Identifies the reopening, so that a repeated record counts once.
        id: GrantId,
    } = 7,
    /// The attempt went on at another device or node.
    Moved {
        /// Its new epoch.
        epoch: Epoch,
    } = 8,
    /// Something an invigilator noted.
    Incident {
        /// Identifies the note, so that a repeated record counts once.
        id: GrantId,
        /// At most [`crate::limits::NOTE_CHARS_MAX`] characters.
        note: String,
    } = 9,
    /// What a person hands in, before the submission itself: in several parts where one record does not hold it.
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
    /// The greatest place among each device's responses that the node had heard of.
    pub heard: Vec<(DeviceTag, ResponseSeq)>,
    /// What is handed in.
    pub answers: Vec<HandedInAnswer>,
}

/// One answer that is handed in, as it was given.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandedInAnswer {
    /// To which item.
    pub item: ItemNo,
    /// By which device's stay.
    pub epoch: Epoch,
    /// Its place among that device's responses.
    pub seq: ResponseSeq,
    /// What was given; `None` was cleared.
    pub response: Option<Response>,
    /// Whether it is marked for review.
    pub marked: bool,
    /// Whether it came late.
    pub late: bool,
}

/// Who handed an attempt in.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SubmittedBy {
    /// The candidate handed in at their own device.
    Candidate = 0,
    /// The node, when the deadline had passed.
    Deadline = 1,
    /// An invigilator handed in for the candidate.
    Invigilator = 2,
}

/// The handing in of an attempt, with the digest of its responses.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Submission {
    /// Tells a repeat of this submission from another one.
    pub id: SubmissionId,
    /// Whether a person or the deadline ended the attempt.
    pub by: SubmittedBy,
    /// The digest of the responses that it hands in ([`crate::digest`]).
    pub digest: Hash,
    /// How many items have a response.
    pub answered: u16,
}
