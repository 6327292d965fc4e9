//! The merged attempts, sitting by sitting: all of them or none.

use std::collections::BTreeMap;

use protocol::{
    ids::{AttemptKey, CandidateId, ItemNo, SittingId},
    merge::{LatePolicy, MergedAttempt, Register},
};

use crate::{
    attempt::{OfSitting, PackedAttempt},
    decisions::{Decisions, ReviewDecision},
    state::State,
};

/// The attempts of one sitting.
#[derive(Debug, Clone, Copy)]
pub struct SittingAttempts<'a> {
    sitting: SittingId,
    held: Option<&'a OfSitting>,
    decisions: &'a Decisions,
}

impl State {
    /// The attempts of a sitting; `None` while they are evicted.
    pub fn attempts_of(&self, sitting: SittingId) -> Option<SittingAttempts<'_>> {
        (!self.attempts.is_evicted(sitting)).then_some(SittingAttempts {
            sitting,
            held: self.attempts.of(sitting),
            decisions: &self.decisions,
        })
    }

    /// The items of an attempt on which a person ever decided anything.
    pub fn decided_items(&self, attempt: AttemptKey) -> impl Iterator<Item = ItemNo> {
        self.decisions.items_of((attempt.sitting, attempt.candidate))
    }

    /// The decision that applies to the answers in an item's register.
    pub fn decision(
        &self,
        attempt: AttemptKey,
        item: ItemNo,
        register: &Register,
    ) -> Option<&ReviewDecision> {
        self.decisions
            .on(((attempt.sitting, attempt.candidate), item), register)
    }

    /// How far an attempt is: everything but its answers. Where the sitting is evicted, only what came since.
    pub fn progress(&self, key: AttemptKey) -> Option<&MergedAttempt> {
        self.attempts.get(key).map(PackedAttempt::remainder)
    }

    /// The same for all attempts of a sitting from this number on, in order. A walk over the roster then needs no lookups.
    pub fn progress_from(
        &self,
        sitting: SittingId,
        first: CandidateId,
    ) -> impl Iterator<Item = (CandidateId, &MergedAttempt)> {
        let attempts = self
            .attempts
            .of(sitting)
            .into_iter()
            .flat_map(move |all| all.range(first..));
        attempts.map(|(id, packed)| (*id, packed.remainder()))
    }
}

impl<'a> SittingAttempts<'a> {
    /// Everybody who has an attempt, by number, whether the roster has them or not.
    pub fn candidates(self) -> Vec<CandidateId> {
        self.held.into_iter().flat_map(OfSitting::keys).copied().collect()
    }

    /// A candidate's attempt as the nodes' records say, without people's decisions.
    pub fn get(self, candidate: CandidateId) -> Option<MergedAttempt> {
        self.held?.get(&candidate).map(PackedAttempt::unpack)
    }

    /// The same with what counts under a policy alone, and with people's decisions applied: what scoring asks for, at half the cost of the
    /// whole.
    pub fn counting(self, candidate: CandidateId, policy: LatePolicy) -> Option<MergedAttempt> {
        let attempt = self.held?.get(&candidate)?.unpack_under(policy);
        Some(self.decisions.resolve((self.sitting, candidate), attempt, policy))
    }

    /// The reasons of the decisions that apply to a candidate's answers under a policy, by item.
    pub fn reasons(self, candidate: CandidateId, policy: LatePolicy) -> BTreeMap<ItemNo, String> {
        let of = (self.sitting, candidate);
        let reason = |item: ItemNo| {
            let decided = [self.counting(candidate, policy)?, self.get(candidate)?];
            let mut registers = decided
                .iter()
                .filter_map(|attempt| attempt.counting(policy).register(item));
            let made = registers.find_map(|register| self.decisions.on((of, item), register))?;
            Some((item, made.decision.reason.clone()))
        };
        self.decisions.items_of(of).filter_map(reason).collect()
    }

    /// The attempts of these candidates, with what counts under a policy alone.
    pub fn counting_of(
        self,
        candidates: &[CandidateId],
        policy: LatePolicy,
    ) -> Vec<(CandidateId, MergedAttempt)> {
        let attempt = |candidate: &CandidateId| Some((*candidate, self.counting(*candidate, policy)?));
        candidates.iter().filter_map(attempt).collect()
    }

    /// All of them by candidate, unpacked one after the other.
    pub fn iter(self) -> impl Iterator<Item = (CandidateId, MergedAttempt)> + 'a {
        let held = self.held.into_iter().flatten();
        held.map(|(candidate, packed)| (*candidate, packed.unpack()))
    }
}
