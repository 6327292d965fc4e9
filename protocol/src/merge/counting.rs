//! What counts of an attempt: the one place that says it. Scoring, exports, digests and reconciliation ask here.

use std::collections::BTreeSet;

use super::{HandedIn, ItemState, LatePolicy, MergedAttempt, Register, Version};
use crate::{digest, hash::Hash, ids::ItemNo, record::SubmittedBy, response::Response};

/// What counts of an attempt under a policy. While it is open, or when the deadline handed it in, that is the greatest
/// register of each item. When a person handed it in, it is what they handed in.
#[derive(Debug, Clone, Copy)]
pub struct Counting<'a> {
    attempt: &'a MergedAttempt,
    policy: LatePolicy,
    handed_in: Option<&'a HandedIn>,
}

/// Items with answers that do not count because the attempt was handed in without them: a person looks at them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SetAside {
    /// Given before, while the node that took the submission could not hear of it; something else was handed in.
    pub before: BTreeSet<ItemNo>,
    /// Given after the attempt was handed in.
    pub after: BTreeSet<ItemNo>,
}

impl MergedAttempt {
    /// What a person handed in, as far as that submission stands. An attempt whose node was of a version that did not note it
    /// has none: there the greatest register of each item counts.
    pub fn handed_in(&self) -> Option<&HandedIn> {
        let current = &self.submission()?.submission;
        match current.by {
            SubmittedBy::Candidate | SubmittedBy::Invigilator => {
                self.handed_in.get(&(current.id, current.digest))
            }
            SubmittedBy::Deadline => None,
        }
    }

    /// The answers that do not count because of what was handed in.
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

/// What was given for an item without the knowledge of whoever handed in.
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

    /// The register that counts of an item.
    pub fn register(&self, item: ItemNo) -> Option<&'a Register> {
        self.register_in(item, self.attempt.items.get(&item)?)
    }

    /// The same where the item's state is kept apart from the attempt.
    pub fn register_in(&self, item: ItemNo, state: &'a ItemState) -> Option<&'a Register> {
        match self.handed_in {
            Some(handed_in) => handed_in.register(item, state, self.policy),
            None => state.register(self.policy),
        }
    }

    /// The response that counts of an item: none where it was cleared, or while devices disagree.
    pub fn response(&self, item: ItemNo) -> Option<&'a Response> {
        self.register(item)?.decided()?.response.as_ref()
    }

    /// The responses that count, by item.
    pub fn responses(self) -> impl Iterator<Item = (ItemNo, &'a Response)> {
        self.attempt.items.iter().filter_map(move |(item, state)| {
            let content = self.register_in(*item, state)?.decided()?;
            Some((*item, content.response.as_ref()?))
        })
    }

    /// Items that count though the exam was handed in without them: another node had acknowledged them before.
    pub fn besides(self) -> impl Iterator<Item = ItemNo> {
        let is_besides = move |item: &ItemNo| self.handed_in.is_some_and(|handed_in| !handed_in.has(*item));
        self.responses().map(|(item, _)| item).filter(is_besides)
    }

    /// The digest of the responses that count, as [`crate::digest`] defines it.
    pub fn digest(self) -> Hash {
        digest::of_responses(self.responses())
    }
}
