//! The rules of an attempt, as pure functions from the attempt's state, a request and the time to events or a refusal.
//! They change nothing and read no clock. The handle makes the events durable.

mod carried;
mod extend;
mod handed_in;
mod lock;
mod reopen;
mod save;
mod staff_time;
mod start;
mod submit;

pub use carried::compare_answers;
pub use extend::{
    ExtendRefusal, MINUTES_MAX, MoreTime, decide_board_time, decide_extension, due_by_registration,
};
pub use lock::{LockCheck, LockVerdict, decide_lock, decide_page_left};
pub use reopen::{ReopenRefusal, decide_reopening, is_order_due, undo_what_is_ahead};
pub use save::{AnswerRefusal, AnswerRequest, Decision, SaveRefusal, Sender, Verdict, decide_answers};
pub use staff_time::{Amount, Extension, TimeDecision, TimeRequest, decide_time};
pub use start::{Elsewhere, ReleaseState, StartRefusal, StartRequest, decide_start, sees_questions};
pub use submit::{
    SubmitOutcome, SubmitRefusal, SubmitRequest, decide_expiry, decide_staff_submit, decide_submit,
};

use protocol::{merge::MergedAttempt, record::SubmittedBy};

/// Returns whether the candidate or an invigilator submitted the attempt. An attempt that was auto-submitted at its
/// deadline still accepts responses that were in transit: they are stored and marked late, and the scoring policy
/// decides whether they count.
pub fn is_closed_by_person(merged: &MergedAttempt) -> bool {
    merged
        .submission()
        .is_some_and(|submitted| match submitted.submission.by {
            SubmittedBy::Candidate | SubmittedBy::Invigilator => true,
            SubmittedBy::Deadline => false,
        })
}

#[cfg(test)]
mod tests;
