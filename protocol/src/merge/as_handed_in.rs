//! Reduces an attempt to one of its hand-ins, for a test in which that hand-in is final ([`crate::total`]).

use std::collections::BTreeMap;

use super::{ItemState, LatePolicy, MergedAttempt, Register};
use crate::{ids::ItemNo, record::SubmittedBy, total::HandIn};

impl MergedAttempt {
    /// Returns whether the candidate has ever handed in by themselves, even if a reopening followed.
    pub fn has_own_hand_in(&self) -> bool {
        let mut all = self.submissions.values();
        all.any(|one| one.submission.by == SubmittedBy::Candidate)
    }

    /// Returns the attempt with nothing in time but the answers that the receipt of `hand_in` covers. Returns `None`
    /// unless the merged hand-in has exactly the receipt's digest, so no other record can change those answers.
    ///
    /// An answer that another node acknowledged before the hand-in, and that the hand-in lacks, becomes a late answer.
    /// The examiner then decides whether it counts.
    pub fn as_handed_in(&self, HandIn { submission, digest }: HandIn) -> Option<Self> {
        let submitted = self.submissions.get(&submission)?;
        let handed_in = self.handed_in.get(&(submission, digest))?.expanded(&self.items);
        let given: BTreeMap<_, _> = handed_in.answers().collect();
        let rank = |register: &Register| (register.epoch, register.seq);
        let items = self.items.iter().filter_map(|(item, held)| {
            let given = given.get(item).and_then(|given| given.in_time.as_ref());
            let in_time = given.map(|given| self.with_own_time(*item, given));
            let lacked = held.register_by(handed_in.at, LatePolicy::InTimeOnly);
            let lacked = lacked.filter(|one| given.map(rank) < Some(rank(one)));
            let state = ItemState {
                latest: Some(lacked.or(in_time)?.clone()),
                in_time: in_time.cloned(),
                left: BTreeMap::new(),
            };
            Some((*item, state))
        });
        let reduced = Self {
            items: items.collect(),
            submissions: BTreeMap::from([(submission, submitted.clone())]),
            reopened: BTreeMap::new(),
            handed_in: BTreeMap::new(),
            ..self.clone()
        };
        (reduced.digest(LatePolicy::InTimeOnly) == digest).then_some(reduced)
    }

    /// Returns the attempt's copy of `given` if it has the same contents, because a hand-in lacks the answers' times.
    fn with_own_time<'a>(&'a self, item: ItemNo, given: &'a Register) -> &'a Register {
        let held = self.items.get(&item).and_then(|state| state.in_time.as_ref());
        let is_same = |held: &&Register| {
            let contents = held.versions.iter().map(|one| &one.content);
            contents.eq(given.versions.iter().map(|one| &one.content))
        };
        held.filter(is_same).unwrap_or(given)
    }
}
