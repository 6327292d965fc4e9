//! Handing an attempt in: by the candidate, idempotent, and by the node when its time is over.

use protocol::{
    codec, deadline,
    epoch::Epoch,
    hash::Hash,
    merge::{LatePolicy, MergedAttempt},
    record::{Event, Submission, SubmissionId, SubmittedBy},
    time::Instant,
};

use super::handed_in;
use crate::attempts::state::AttemptState;

/// What a candidate asks who hands in.
#[derive(Debug, Clone, Copy)]
pub struct SubmitRequest {
    /// Minted by the page, so that a second press is the same submission.
    pub id: SubmissionId,
    /// The digest of what the page believes it has given.
    pub digest: Hash,
    /// The stay of the device that hands in.
    pub epoch: Epoch,
}

/// What becomes of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SubmitOutcome {
    /// These are to be recorded in their order: what is handed in, and last the submission.
    Record(Vec<Event>),
    /// This very submission stands.
    Repeated,
    /// Another submission stands.
    Already,
}

/// Why an attempt cannot be handed in.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SubmitRefusal {
    /// Nothing is known of it here.
    #[error(
        "this exam was not started, or not at an exam server that this one knows of; start it here first"
    )]
    NotStarted,
    /// The attempt has moved on: who left it behind does not end it for who goes on.
    #[error("this exam is open on another device now; it is submitted there")]
    OpenElsewhere,
    /// The page and the node do not hold the same.
    #[error("not every response has arrived here; the page sends what is missing and submits again")]
    DigestDiffers {
        /// The digest of what the node holds.
        expected: Hash,
    },
}

/// Decides about a candidate's submission.
pub fn decide_submit(
    state: &AttemptState,
    request: SubmitRequest,
    now: Instant,
) -> Result<SubmitOutcome, SubmitRefusal> {
    if let Some(existing) = state.merged.submission() {
        let same = existing.submission.id == request.id;
        return Ok(if same {
            SubmitOutcome::Repeated
        } else {
            SubmitOutcome::Already
        });
    }
    if state.merged.started.is_none() {
        return Err(SubmitRefusal::NotStarted);
    }
    let is_left = |current: Epoch| current > request.epoch && current.device != request.epoch.device;
    if state.merged.epoch().is_some_and(is_left) {
        return Err(SubmitRefusal::OpenElsewhere);
    }
    let attempt = state.unpack();
    let submission = submission(&attempt, request.id, SubmittedBy::Candidate);
    if submission.digest != request.digest {
        return Err(SubmitRefusal::DigestDiffers {
            expected: submission.digest,
        });
    }
    let mut events = handed_in::records(&attempt, &submission, now);
    events.push(Event::Submitted(submission));
    Ok(SubmitOutcome::Record(events))
}

/// The events by which an invigilator hands in what this node holds; `None` unless the attempt is open.
pub fn decide_staff_submit(state: &AttemptState, id: SubmissionId, now: Instant) -> Option<Vec<Event>> {
    state
        .merged
        .started
        .filter(|_| state.merged.submission().is_none())?;
    let attempt = state.unpack();
    let submission = submission(&attempt, id, SubmittedBy::Invigilator);
    let mut events = handed_in::records(&attempt, &submission, now);
    events.push(Event::Submitted(submission));
    Some(events)
}

/// The event by which the node hands in an attempt whose time is over; `None` while it is not.
pub fn decide_expiry(state: &AttemptState, now: Instant) -> Option<Event> {
    let deadline = state.merged.deadline()?;
    let is_open = state.merged.submission().is_none() && !state.merged.is_paused();
    (is_open && deadline::is_expired(now, deadline)).then(|| {
        Event::Submitted(submission(
            &state.unpack(),
            deadline_submission(state),
            SubmittedBy::Deadline,
        ))
    })
}

fn submission(attempt: &MergedAttempt, id: SubmissionId, by: SubmittedBy) -> Submission {
    let answered = attempt.responses(LatePolicy::InTimeOnly).count();
    Submission {
        id,
        by,
        digest: attempt.digest(LatePolicy::InTimeOnly),
        answered: u16::try_from(answered).unwrap_or(u16::MAX),
    }
}

/// The same at every node, so that two nodes that submit an expired attempt mean one submission. A reopening or a later
/// deadline makes another: the old one would stay undone for ever.
fn deadline_submission(state: &AttemptState) -> SubmissionId {
    let mut input = codec::encode(&state.key).expect("an attempt's key has a fixed small size");
    for id in state.merged.reopened.keys() {
        input.extend_from_slice(&id.0.to_be_bytes());
    }
    let (first, last) = (
        state.merged.started.map(|start| start.deadline),
        state.merged.deadline(),
    );
    if let Some(moved) = last.filter(|_| last != first) {
        input.extend_from_slice(&moved.0.to_be_bytes());
    }
    let hash = Hash::blake3(&input);
    let (id, _) = hash
        .as_bytes()
        .split_first_chunk()
        .expect("a hash is longer than a submission's id");
    *id
}
