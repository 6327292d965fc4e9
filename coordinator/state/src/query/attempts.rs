//! The merged attempts, sitting by sitting: all of them or none.

use std::{borrow::Cow, collections::BTreeMap};

use protocol::{
    hall::{HallId, hall_key},
    ids::{AttemptKey, CandidateId, DeviceTag, DistrictId, ItemNo, SittingId},
    merge::{Content, LatePolicy, MergedAttempt, Register, Version},
    response::Response,
    time::Instant,
};

use crate::{
    state::State,
    tables::remainder::Remainder,
    tables::{
        attempt::{OfSitting, PackedAttempt},
        decisions::{Decisions, ReviewDecision},
        milestones::Milestones,
    },
};

/// The attempts of one sitting: as its records say, or as its answer sheets do.
#[derive(Debug, Clone, Copy)]
pub struct SittingAttempts<'a> {
    sitting: SittingId,
    held: Option<&'a OfSitting>,
    decisions: &'a Decisions,
    /// In place of `held`.
    sheets: Option<&'a State>,
}

impl State {
    /// The attempts of a sitting; `None` while they are evicted.
    pub fn attempts_of(&self, sitting: SittingId) -> Option<SittingAttempts<'_>> {
        (!self.attempts.is_evicted(sitting)).then_some(SittingAttempts {
            sitting,
            held: self.attempts.of(sitting),
            decisions: &self.decisions,
            sheets: None,
        })
    }

    /// Whether any attempt of a sitting is in memory.
    pub fn holds_attempts(&self, sitting: SittingId) -> bool {
        self.attempts.of(sitting).is_some()
    }

    /// The attempts on the answer sheets of a closed sitting. They are the same under either policy, and are never evicted.
    pub fn attempts_on_sheets(&self, sitting: SittingId) -> SittingAttempts<'_> {
        SittingAttempts {
            sitting,
            held: None,
            decisions: &self.decisions,
            sheets: Some(self),
        }
    }

    /// The items of an attempt on which a person ever decided anything.
    pub fn decided_items(&self, attempt: AttemptKey) -> impl Iterator<Item = ItemNo> {
        self.decisions.items_of((attempt.sitting, attempt.candidate))
    }

    /// Everybody in a sitting about whose answers a person ever decided anything, in ascending order.
    pub fn decided_candidates(&self, sitting: SittingId) -> Vec<CandidateId> {
        let first = ((sitting, CandidateId(0)), ItemNo(0));
        let last = ((sitting, CandidateId(u32::MAX)), ItemNo(u16::MAX));
        let mut all: Vec<_> = self
            .decisions
            .items
            .range(first..=last)
            .map(|(((_, id), _), _)| *id)
            .collect();
        all.dedup();
        all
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

    /// Every decision that was made on an item of an attempt, also those that count no more, the oldest first.
    pub fn decisions_on(&self, attempt: AttemptKey, item: ItemNo) -> &[ReviewDecision] {
        let key = ((attempt.sitting, attempt.candidate), item);
        self.decisions.items.get(&key).map_or(&[], Vec::as_slice)
    }

    /// How far an attempt is: everything but its answers. Where the sitting is evicted, only what came since.
    pub fn progress(&self, key: AttemptKey) -> Option<Cow<'_, MergedAttempt>> {
        Some(self.attempts.get(key)?.remainder().get())
    }

    /// Grows with each record of a sitting, its original or their reserves. It differs between coordinators: only for caches.
    pub fn records_merged(&self, sitting: SittingId) -> u64 {
        let original = self.registry.original_of(sitting);
        let papers = self
            .reserves_of(original)
            .map(|reserve| reserve.id)
            .chain([original]);
        papers
            .filter_map(|one| self.attempts.derived.merged.get(&one))
            .sum()
    }

    /// The cheapest way to learn how far an attempt is.
    pub fn milestones(&self, key: AttemptKey) -> Milestones {
        self.attempts
            .get(key)
            .map(PackedAttempt::milestones)
            .unwrap_or_default()
    }

    /// When and by whom each hall was last reported ready for a sitting.
    pub fn ready_halls(&self, original: SittingId) -> BTreeMap<(DistrictId, HallId), &(Instant, String)> {
        let mut halls = BTreeMap::new();
        let loaded = self
            .attempts
            .get(hall_key(original))
            .into_iter()
            .flat_map(PackedAttempt::ready);
        let evicted = self
            .attempts
            .derived
            .tallies
            .get(&original)
            .into_iter()
            .flat_map(|tally| &tally.ready);
        for ((node, hall), report) in loaded.chain(evicted) {
            let Some(node) = self.node(*node) else { continue };
            let last = halls.entry((node.district, *hall)).or_insert(report);
            *last = report.max(*last);
        }
        halls
    }

    /// A cursor over a sitting's attempts, to be asked for ascending numbers from `first` on. A walk over the roster then needs no lookups.
    pub fn progress_from<'a>(
        &'a self,
        sitting: SittingId,
        first: CandidateId,
    ) -> impl FnMut(CandidateId) -> Option<(Milestones, &'a Remainder)> + use<'a> {
        let mut attempts = self
            .attempts
            .of(sitting)
            .map(|all| all.range(first..))
            .unwrap_or_default()
            .peekable();
        move |wanted| {
            while attempts.next_if(|(id, _)| **id < wanted).is_some() {}
            let (_, packed) = attempts.next_if(|(id, _)| **id == wanted)?;
            Some((packed.milestones(), packed.remainder()))
        }
    }
}

impl<'a> SittingAttempts<'a> {
    /// Everybody who has an attempt, by number, whether the roster has them or not. With sheets, everybody in the exam.
    pub fn candidates(self) -> Vec<CandidateId> {
        if let Some((state, exam)) = self
            .sheets
            .and_then(|state| Some((state, state.sitting(self.sitting)?.exam()?)))
        {
            return state.sheet_holders(exam);
        }
        self.held.into_iter().flat_map(OfSitting::keys).copied().collect()
    }

    /// A candidate's attempt without people's decisions.
    pub fn get(self, candidate: CandidateId) -> Option<MergedAttempt> {
        let sitting = self.sitting;
        match self.sheets {
            Some(state) => state.attempt_on_sheet(AttemptKey { sitting, candidate }),
            None => self.held?.get(&candidate).map(PackedAttempt::unpack),
        }
    }

    /// The same with what counts under a policy alone, and with people's decisions applied: what scoring asks for, at half the cost of the
    /// whole.
    pub fn counting(self, candidate: CandidateId, policy: LatePolicy) -> Option<MergedAttempt> {
        let attempt = match self.sheets {
            Some(_) => self.get(candidate)?,
            None => self.held?.get(&candidate)?.unpack_under(policy),
        };
        Some(self.decisions.resolve((self.sitting, candidate), attempt, policy))
    }

    /// The answers of [`Self::counting`] on which devices agree, by item. An answer on a sheet has the time 0.
    pub fn decided(self, candidate: CandidateId, policy: LatePolicy) -> Option<Vec<(ItemNo, Version)>> {
        let sitting = self.sitting;
        let on_sheet = self
            .sheets
            .and_then(|state| state.sheet_attempt(AttemptKey { sitting, candidate }));
        if let Some(on_sheet) = on_sheet.filter(|one| !one.is_disputed()) {
            let version = |(item, response)| {
                let content = Content {
                    device: DeviceTag(1),
                    response: Some(response),
                    marked: false,
                };
                (
                    item,
                    Version {
                        content,
                        at: Instant(0),
                    },
                )
            };
            return Some(on_sheet.responses().into_iter().map(version).collect());
        }
        let attempt = self.counting(candidate, policy)?;
        let counting = attempt.counting(policy);
        let decided = attempt.items.iter().filter_map(|(item, held)| {
            match counting.register_in(*item, held)?.versions.as_slice() {
                [only] => Some((*item, only.clone())),
                _ => None,
            }
        });
        Some(decided.collect())
    }

    /// One response of [`Self::counting`], if the attempt has begun.
    pub fn response(self, candidate: CandidateId, item: ItemNo, policy: LatePolicy) -> Option<Response> {
        if self.sheets.is_some() {
            let attempt = self
                .counting(candidate, policy)
                .filter(|attempt| attempt.started.is_some())?;
            return attempt.counting(policy).response(item).cloned();
        }
        let packed = self.held?.get(&candidate)?;
        packed.milestones().started?;
        let register = self
            .decisions
            .chosen(((self.sitting, candidate), item), &packed.register(item, policy)?);
        register.decided()?.response.clone()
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
        self.candidates()
            .into_iter()
            .filter_map(move |candidate| Some((candidate, self.get(candidate)?)))
    }
}
