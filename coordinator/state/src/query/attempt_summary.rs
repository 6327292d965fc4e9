//! The summary of one attempt that a reconciliation needs. It has digests instead of answers, so a whole sitting's
//! summaries fit into memory.

use std::collections::BTreeSet;

use exams::sheet::may_have_later_answer;
use protocol::{
    digest,
    hash::Hash,
    ids::{AttemptKey, ItemNo, NodeId, SittingId},
    merge::{LatePolicy, MergedAttempt, Register, SetAside},
    record::SubmittedBy,
    response::Response,
};

use crate::{state::State, tables::attempt::PackedAttempt};

const POLICIES: [LatePolicy; 2] = [LatePolicy::InTimeOnly, LatePolicy::CountLate];
const OTHER_RESPONSES: &str = "handed in other responses (by the receipt's digest) than were merged";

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
    is_ended_by_deadline: bool,
    pub(super) differences: Vec<String>,
    pub(super) uncounted: Uncounted,
}

/// The items with answers that are stored, but that the merge does not count.
pub(super) struct Uncounted {
    aside: SetAside,
    overtaken: BTreeSet<ItemNo>,
    may_have_later_answer: bool,
}

/// Digests of the answers that count, taken either from the records or from the answer sheet.
pub(super) struct AnswerDigests {
    pub(super) has_started: bool,
    /// One digest for each policy in [`POLICIES`].
    pub(super) digests: [Hash; 2],
    /// The items for which devices sent conflicting answers, each with those answers.
    pub(super) disputed: Vec<(ItemNo, Register)>,
    /// The items that are under review because the sheet added a later answer to them. The digests include only each
    /// such item's first answer on the sheet, so that they can be compared with the digests of the recorded attempt.
    pub(super) with_later_answer: BTreeSet<ItemNo>,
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
        let (recorded, uncounted) = if let Some(responses) = packed.ordinary_responses() {
            (
                AnswerDigests::undisputed(has_started, &responses),
                Uncounted::of(remainder),
            )
        } else {
            let attempt = packed.unpack();
            (AnswerDigests::of(&attempt), Uncounted::of(&attempt))
        };
        if !has_started && packed.has_items() {
            differences.push("has answers but no start".to_owned());
        }
        if let Some(submitted) = remainder.submission() {
            let is_known = remainder.handed_in().is_some();
            if !is_known && submitted.submission.digest != recorded.digest(LatePolicy::InTimeOnly) {
                differences.push(OTHER_RESPONSES.to_owned());
            }
        } else if has_started {
            differences.push("started but has not handed in".to_owned());
        }
        Self {
            recorded,
            is_submitted: remainder.submission().is_some(),
            is_ended_by_deadline: remainder
                .submission()
                .is_some_and(|one| one.submission.by == SubmittedBy::Deadline),
            differences,
            uncounted,
        }
    }

    /// Drops the difference that is usual in an unsupervised test, where answers count after the deadline's receipt.
    pub(super) fn in_sitting(mut self, state: &State, sitting: SittingId) -> Self {
        if self.is_ended_by_deadline && state.is_unsupervised_sitting(sitting) {
            self.differences.retain(|one| one != OTHER_RESPONSES);
        }
        self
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
            with_later_answer: BTreeSet::new(),
        }
    }

    fn undisputed(has_started: bool, responses: &[(ItemNo, Response)]) -> Self {
        let responses = responses.iter().map(|(item, response)| (*item, response));
        Self {
            has_started,
            digests: [digest::of_responses(responses); 2],
            disputed: Vec::new(),
            with_later_answer: BTreeSet::new(),
        }
    }

    /// Computes the digests from the candidate's answer sheet. An attempt that is on no sheet counts as empty.
    pub(super) fn on_sheet(state: &State, key: AttemptKey, summary: &AttemptSummary) -> Self {
        let Some(attempt) = state.sheet_attempt(key) else {
            return Self::undisputed(false, &[]);
        };
        if !attempt.is_disputed() {
            return Self::undisputed(attempt.time.is_some(), &attempt.responses());
        }
        let mut digests = Self::of(&state.attempt_on_sheet(key).unwrap_or_default());
        if summary.uncounted.may_have_later_answer {
            let is_tied = |item: &ItemNo| summary.recorded.disputed.iter().any(|(tied, _)| tied == item);
            digests.with_later_answer = attempt.disputed_items().filter(|item| !is_tied(item)).collect();
            let first = digests.with_later_answer.iter().map(|item| (*item, 0));
            digests.digests = [attempt.digest_choosing(&first.collect()); 2];
        }
        digests
    }

    pub(super) fn digest(&self, policy: LatePolicy) -> Hash {
        match policy {
            LatePolicy::InTimeOnly => self.digests[0],
            LatePolicy::CountLate => self.digests[1],
        }
    }
}

impl Uncounted {
    fn of(attempt: &MergedAttempt) -> Self {
        Self {
            aside: attempt.set_aside(),
            overtaken: attempt.overtaken(),
            may_have_later_answer: may_have_later_answer(attempt),
        }
    }

    /// Describes the items with one sentence for each reason. It leaves out those in `reviewed`, whose sheet has both
    /// answers.
    pub(super) fn describe(
        &self,
        state: &State,
        sitting: SittingId,
        reviewed: &BTreeSet<ItemNo>,
    ) -> impl Iterator<Item = String> + use<> {
        let after = named(&self.aside.after - reviewed)
            .map(|items| format!("answered question {items} after handing in; what was handed in counts"));
        let before = named(&self.aside.before - reviewed).map(|items| {
            let is_exam = state.sitting(sitting).is_some_and(|one| one.exam().is_some());
            let then = if is_exam && !state.is_closed(sitting) {
                "if that was their last answer, the closing puts both under review"
            } else {
                "what was handed in counts, a person must look"
            };
            format!("answered question {items} otherwise on a device that was out of reach when they handed in; {then}")
        });
        let overtaken = named(self.overtaken.iter().copied()).map(|items| {
            format!(
                "answered question {items} otherwise on an earlier device, which came back after the exam had ended; \
                 that answer does not count, a person must look"
            )
        });
        [after, before, overtaken].into_iter().flatten()
    }
}

pub(super) fn named(items: impl IntoIterator<Item = ItemNo>) -> Option<String> {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    (!items.is_empty()).then(|| items.join(", "))
}
