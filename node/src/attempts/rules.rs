//! The rules of an attempt, pure: what is held, what is asked and the time go in; events or a refusal come out. The
//! handle makes the events durable; nothing here changes anything, and no clock is read.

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
pub use extend::{ExtendRefusal, MINUTES_MAX, MoreTime, decide_board_time, decide_extension, due_by_roster};
pub use lock::{LockCheck, LockVerdict, decide_lock, decide_page_left};
pub use reopen::{ReopenRefusal, decide_reopening, is_order_due, undo_what_is_ahead};
pub use save::{AnswerRefusal, AnswerRequest, Decision, SaveRefusal, Sender, Verdict, decide_answers};
pub use staff_time::{Amount, Extension, TimeDecision, TimeRequest, decide_time};
pub use start::{Elsewhere, ReleaseState, StartRefusal, StartRequest, decide_start, sees_questions};
pub use submit::{
    SubmitOutcome, SubmitRefusal, SubmitRequest, decide_expiry, decide_staff_submit, decide_submit,
};

use protocol::{merge::MergedAttempt, record::SubmittedBy};

/// Whether the candidate or an invigilator handed the attempt in. What the deadline handed in still takes responses that
/// were on their way: they are kept and marked late, and policy decides at scoring.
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
