//! Rules for responses that are carried to the node in a file. They arrive long after they were given, and the node
//! often has them already. Pure, and called by [`crate::service::answers_file`].

use protocol::outline::Outline;

use super::{AnswerRequest, Sender, Verdict, save::judge_answers};
use crate::attempts::state::AttemptState;

/// Compares responses from a file with an attempt that the candidate or an invigilator has submitted. The attempt
/// cannot change any more, but a response that it already contains need not be reported as missing. [`Verdict::Save`]
/// here means that the attempt does not contain the response.
pub fn compare_answers(
    state: &AttemptState,
    outline: &Outline,
    sender: &Sender,
    requests: &[AnswerRequest],
) -> Vec<Verdict> {
    let is_late = state.merged.submission().is_some();
    let verdicts = judge_answers(state, outline, sender, is_late, requests).verdicts;
    let after = state.unpack().set_aside().after;
    let compared = verdicts
        .into_iter()
        .zip(requests)
        .map(|(verdict, request)| match verdict {
            // An earlier import logged this response after the submission, so it was set aside and does not count.
            Verdict::AlreadySaved { late, .. } if after.contains(&request.item) => Verdict::Save { late },
            other => other,
        });
    compared.collect()
}
