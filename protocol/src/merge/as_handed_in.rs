//! Reduces an attempt to one of its hand-ins, for a test in which that hand-in is final ([`crate::total`]).

use std::collections::BTreeMap;

use super::{ItemState, MergedAttempt, Register};
use crate::{
    ids::ItemNo,
    record::{SubmissionId, SubmittedBy},
};

impl MergedAttempt {
    /// Returns whether the candidate has ever handed in by themselves, even if a reopening followed.
    pub fn has_own_hand_in(&self) -> bool {
        let mut all = self.submissions.values();
        all.any(|one| one.submission.by == SubmittedBy::Candidate)
    }

    /// Returns the attempt with nothing but the submission `id` and the answers that its receipt covers. No other
    /// record can change those answers. Returns `None` if that hand-in has not been merged.
    pub fn as_handed_in(&self, id: SubmissionId) -> Option<Self> {
        let submitted = self.submissions.get(&id)?;
        let handed_in = self.handed_in.get(&(id, submitted.submission.digest))?;
        let handed_in = handed_in.expanded(&self.items);
        let items = handed_in.answers().filter_map(|(item, given)| {
            let register = self.with_own_time(item, given.in_time.as_ref()?);
            let state = ItemState {
                latest: Some(register.clone()),
                in_time: Some(register.clone()),
                left: BTreeMap::new(),
            };
            Some((item, state))
        });
        Some(Self {
            items: items.collect(),
            submissions: BTreeMap::from([(id, submitted.clone())]),
            reopened: BTreeMap::new(),
            handed_in: BTreeMap::new(),
            ..self.clone()
        })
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
