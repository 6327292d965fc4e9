//! The summary of one attempt that a reconciliation needs. It has digests instead of answers, so a whole sitting's
//! summaries fit into memory.

use protocol::{
    digest,
    hash::Hash,
    ids::{AttemptKey, ItemNo, NodeId},
    merge::{LatePolicy, MergedAttempt, Register},
    response::Response,
};

use crate::{state::State, tables::attempt::PackedAttempt};

const POLICIES: [LatePolicy; 2] = [LatePolicy::InTimeOnly, LatePolicy::CountLate];

/// Whether a candidate took part, and at which nodes. It is known without unpacking their answers.
pub(super) struct Participation {
    pub(super) has_started: bool,
    pub(super) has_items: bool,
    /// The number of answers that each node acknowledged, ordered by node.
    pub(super) answers: Vec<(NodeId, u32)>,
}

/// The summary of an attempt according to its records alone.
pub(super) struct AttemptSummary {
    pub(super) recorded: AnswerDigests,
    pub(super) is_submitted: bool,
    pub(super) differences: Vec<String>,
}

/// Digests of the answers that count, taken either from the records or from the answer sheet.
pub(super) struct AnswerDigests {
    pub(super) has_started: bool,
    /// One digest for each policy in [`POLICIES`].
    pub(super) digests: [Hash; 2],
    /// The items for which devices sent conflicting answers, each with those answers.
    pub(super) disputed: Vec<(ItemNo, Register)>,
}

impl Participation {
    pub(super) fn of(packed: &PackedAttempt) -> Self {
        Self {
            has_started: packed.milestones().started.is_some(),
            has_items: packed.has_items(),
            answers: packed.answers().collect(),
        }
    }
}

impl AttemptSummary {
    pub(super) fn of(packed: &PackedAttempt) -> Self {
        let remainder = &*packed.remainder().get();
        let has_started = remainder.started.is_some();
        let mut differences = Vec::new();
        let recorded = if let Some(responses) = packed.ordinary_responses() {
            differences.extend(uncounted(remainder));
            AnswerDigests {
                has_started,
                digests: [digest_of(&responses); 2],
                disputed: Vec::new(),
            }
        } else {
            let attempt = packed.unpack();
            differences.extend(uncounted(&attempt));
            AnswerDigests::of(&attempt)
        };
        if !has_started && packed.has_items() {
            differences.push("has answers but no start".to_owned());
        }
        if let Some(submitted) = remainder.submission() {
            let is_known = remainder.handed_in().is_some();
            if !is_known && submitted.submission.digest != recorded.digest(LatePolicy::InTimeOnly) {
                let what = "handed in other responses (by the receipt's digest) than were merged";
                differences.push(what.to_owned());
            }
        } else if has_started {
            differences.push("started but has not handed in".to_owned());
        }
        Self {
            recorded,
            is_submitted: remainder.submission().is_some(),
            differences,
        }
    }
}

impl AnswerDigests {
    fn of(attempt: &MergedAttempt) -> Self {
        let mut disputed = Vec::new();
        for item in attempt.under_review() {
            for policy in POLICIES {
                let register = attempt.counting(policy).register(item);
                let undecided = register.filter(|register| register.decided().is_none());
                disputed.extend(undecided.map(|register| (item, register.clone())));
            }
        }
        Self {
            has_started: attempt.started.is_some(),
            digests: POLICIES.map(|policy| attempt.digest(policy)),
            disputed,
        }
    }

    /// Computes the digests from the candidate's answer sheet. An attempt that is on no sheet counts as empty.
    pub(super) fn on_sheet(state: &State, key: AttemptKey) -> Self {
        match state.sheet_attempt(key).filter(|one| !one.is_disputed()) {
            Some(attempt) => Self {
                has_started: attempt.time.is_some(),
                digests: [digest_of(&attempt.responses()); 2],
                disputed: Vec::new(),
            },
            None => Self::of(&state.attempt_on_sheet(key).unwrap_or_default()),
        }
    }

    pub(super) fn digest(&self, policy: LatePolicy) -> Hash {
        match policy {
            LatePolicy::InTimeOnly => self.digests[0],
            LatePolicy::CountLate => self.digests[1],
        }
    }
}

fn digest_of(responses: &[(ItemNo, Response)]) -> Hash {
    digest::of_responses(responses.iter().map(|(item, response)| (*item, response)))
}

/// Describes the answers that are stored but do not count without a person's decision, with one sentence for each
/// reason.
fn uncounted(attempt: &MergedAttempt) -> impl Iterator<Item = String> {
    let aside = attempt.set_aside();
    let after = named(aside.after)
        .map(|items| format!("answered question {items} after handing in; what was handed in counts"));
    let before = named(aside.before).map(|items| {
        format!(
            "answered question {items} otherwise on a device that was out of reach when they handed in; \
             what was handed in counts, a person must look"
        )
    });
    let overtaken = named(attempt.overtaken()).map(|items| {
        format!(
            "answered question {items} otherwise on an earlier device, which came back after the exam had ended; \
             that answer does not count, a person must look"
        )
    });
    [after, before, overtaken].into_iter().flatten()
}

pub(super) fn named(items: impl IntoIterator<Item = ItemNo>) -> Option<String> {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    (!items.is_empty()).then(|| items.join(", "))
}
