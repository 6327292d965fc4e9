//! The single definition of which answers of an attempt count. Scoring, exports, digests and reconciliation all use it.

use std::collections::BTreeSet;

use super::{HandedIn, ItemState, LatePolicy, MergedAttempt, Register, Version};
use crate::{digest, hash::Hash, ids::ItemNo, record::SubmittedBy, response::Response};

/// A view of the answers of an attempt that count under a policy. While the attempt is open, or if it was submitted at
/// the deadline, each item's highest-ranked answer counts. If a person handed it in, the answers that they handed in
/// count.
#[derive(Debug, Clone, Copy)]
pub struct Counting<'a> {
    attempt: &'a MergedAttempt,
    policy: LatePolicy,
    handed_in: Option<&'a HandedIn>,
}

/// The items with answers that do not count because the attempt was handed in without them. A person should review
/// these.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SetAside {
    /// Items with an answer that differs from the one which counts, and that another node recorded before the hand-in.
    /// It had not reached the node that accepted the hand-in.
    pub before: BTreeSet<ItemNo>,
    /// Items with an answer that differs from the one which counts, and that was first recorded after the hand-in. The
    /// candidate may have given it earlier.
    pub after: BTreeSet<ItemNo>,
}

impl MergedAttempt {
    /// Returns the answers that a person handed in with the submission in force. Returns `None` if there is no such
    /// submission, or if an older node did not record its answers. In that case each item's highest-ranked answer
    /// counts.
    pub fn handed_in(&self) -> Option<&HandedIn> {
        let current = &self.submission()?.submission;
        match current.by {
            SubmittedBy::Candidate | SubmittedBy::Invigilator => {
                self.handed_in.get(&(current.id, current.digest))
            }
            SubmittedBy::Deadline => None,
        }
    }

    /// Returns the items with answers that the hand-in excludes.
    pub fn set_aside(&self) -> SetAside {
        let mut aside = SetAside::default();
        let Some(handed_in) = self.handed_in() else {
            return aside;
        };
        let counting = self.counting(LatePolicy::CountLate);
        for (item, state) in &self.items {
            let counts = counting.response(*item);
            for version in unheard(handed_in, state) {
                if version.content.response.as_ref() == counts {
                    continue;
                }
                let items = if version.at > handed_in.at {
                    &mut aside.after
                } else {
                    &mut aside.before
                };
                items.insert(*item);
            }
        }
        aside
    }
}

/// Returns an item's answers that had not reached the node when it accepted the hand-in.
fn unheard<'a>(handed_in: &HandedIn, state: &'a ItemState) -> impl Iterator<Item = &'a Version> {
    let versions = state
        .registers()
        .flat_map(|register| register.versions.iter().map(|version| (register.seq, version)));
    versions
        .filter(|(seq, version)| !handed_in.has_seen(version.content.device, *seq))
        .map(|(_, version)| version)
}

impl<'a> Counting<'a> {
    pub(super) fn of(attempt: &'a MergedAttempt, policy: LatePolicy) -> Self {
        Self {
            attempt,
            policy,
            handed_in: attempt.handed_in(),
        }
    }

    /// Returns the answer that counts for `item`, with all its versions if devices disagree.
    pub fn register(&self, item: ItemNo) -> Option<&'a Register> {
        self.register_in(item, self.attempt.items.get(&item)?)
    }

    /// Like [`Self::register`], for callers that store the item's `state` outside the attempt.
    pub fn register_in(&self, item: ItemNo, state: &'a ItemState) -> Option<&'a Register> {
        match self.handed_in {
            Some(handed_in) => handed_in.register(item, state, self.policy),
            None => state.register(self.policy),
        }
    }

    /// Returns the response that counts for `item`, or `None` if it is unanswered, cleared or under review.
    pub fn response(&self, item: ItemNo) -> Option<&'a Response> {
        self.register(item)?.decided()?.response.as_ref()
    }

    /// Returns the responses that count, in item order.
    pub fn responses(self) -> impl Iterator<Item = (ItemNo, &'a Response)> {
        self.attempt.items.iter().filter_map(move |(item, state)| {
            let content = self.register_in(*item, state)?.decided()?;
            Some((*item, content.response.as_ref()?))
        })
    }

    /// Returns the items that count although the hand-in did not include them, because their answers had been
    /// acknowledged before it.
    pub fn besides(self) -> impl Iterator<Item = ItemNo> {
        let is_besides = move |item: &ItemNo| self.handed_in.is_some_and(|handed_in| !handed_in.has(*item));
        self.responses().map(|(item, _)| item).filter(is_besides)
    }

    /// Returns the digest of the responses that count, as [`crate::digest`] defines it.
    pub fn digest(self) -> Hash {
        digest::of_responses(self.responses())
    }
}
