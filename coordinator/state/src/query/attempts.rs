//! Queries on the merged attempts. A sitting's attempts are either all available or evicted together.

use std::{borrow::Cow, collections::BTreeMap};

use protocol::{
    hall::{HallId, hall_key},
    ids::{AttemptKey, CandidateId, DeviceTag, DistrictId, ItemNo, NodeId, SittingId},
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

/// A view of one sitting's attempts, read either from the merged records or from the answer sheets.
#[derive(Debug, Clone, Copy)]
pub struct SittingAttempts<'a> {
    sitting: SittingId,
    held: Option<&'a OfSitting>,
    decisions: &'a Decisions,
    /// If set, attempts are read from this state's answer sheets instead of from `held`.
    sheets: Option<&'a State>,
}

impl State {
    /// Returns a sitting's attempts as merged from its records, or `None` while they are evicted.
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

    /// Returns the attempts on a closed sitting's answer sheets. They are the same whether or not late answers count,
    /// and are available even if the sitting is evicted.
    pub fn attempts_on_sheets(&self, sitting: SittingId) -> SittingAttempts<'_> {
        SittingAttempts {
            sitting,
            held: None,
            decisions: &self.decisions,
            sheets: Some(self),
        }
    }

    /// Returns the items of an attempt that have ever had a review decision.
    pub fn decided_items(&self, attempt: AttemptKey) -> impl Iterator<Item = ItemNo> {
        self.decisions.items_of((attempt.sitting, attempt.candidate))
    }

    /// Returns the candidates of a sitting whose answers have ever had a review decision, in ascending order.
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

    /// Returns the review decision that applies to the answers now in `register`, if any.
    pub fn decision(
        &self,
        attempt: AttemptKey,
        item: ItemNo,
        register: &Register,
    ) -> Option<&ReviewDecision> {
        self.decisions
            .on(((attempt.sitting, attempt.candidate), item), register)
    }

    /// Returns all review decisions on an item of an attempt, oldest first, including those that no longer apply.
    pub fn decisions_on(&self, attempt: AttemptKey, item: ItemNo) -> &[ReviewDecision] {
        let key = ((attempt.sitting, attempt.candidate), item);
        self.decisions.items.get(&key).map_or(&[], Vec::as_slice)
    }

    /// Returns an attempt without its answers. If the sitting is evicted, it reflects only the records that arrived
    /// since.
    pub fn progress(&self, key: AttemptKey) -> Option<Cow<'_, MergedAttempt>> {
        Some(self.attempts.get(key)?.remainder().get())
    }

    /// Returns a counter that grows with each record merged into this sitting, its original sitting or any of their
    /// reserve sittings. It differs between coordinators, so use it only to invalidate caches.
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

    /// Returns an attempt's milestones, which is the cheapest way to learn its progress.
    pub fn milestones(&self, key: AttemptKey) -> Milestones {
        self.attempts.get(key).map_or_default(PackedAttempt::milestones)
    }

    /// Returns when and by whom each hall was last reported ready for a sitting.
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

    /// Returns a cursor that looks up attempts in a sitting. Call it with ascending candidate numbers, starting at
    /// `first` or later. A scan of the roster then needs no search per candidate.
    pub fn progress_from<'a>(
        &'a self,
        sitting: SittingId,
        first: CandidateId,
    ) -> impl FnMut(CandidateId) -> Option<(Milestones, &'a Remainder)> + use<'a> {
        let mut attempts = self
            .attempts
            .of(sitting)
            .map_or_default(|all| all.range(first..))
            .peekable();
        move |wanted| {
            while attempts.next_if(|(id, _)| **id < wanted).is_some() {}
            let (_, packed) = attempts.next_if(|(id, _)| **id == wanted)?;
            Some((packed.milestones(), packed.remainder()))
        }
    }
}

impl<'a> SittingAttempts<'a> {
    /// Returns the candidates who have an attempt, in ascending order, whether or not they are on the roster. When
    /// reading answer sheets, returns everybody with a sheet in the exam.
    pub fn candidates(self) -> Vec<CandidateId> {
        if let Some((state, exam)) = self
            .sheets
            .and_then(|state| Some((state, state.sitting(self.sitting)?.exam()?)))
        {
            return state.sheet_holders(exam);
        }
        self.held.into_iter().flat_map(OfSitting::keys).copied().collect()
    }

    /// Returns a candidate's attempt, without applying review decisions.
    pub fn get(self, candidate: CandidateId) -> Option<MergedAttempt> {
        let sitting = self.sitting;
        match self.sheets {
            Some(state) => state.attempt_on_sheet(AttemptKey { sitting, candidate }),
            None => self.held?.get(&candidate).map(PackedAttempt::unpack),
        }
    }

    /// Returns the nodes that acknowledged answers of a candidate. Answer sheets name none.
    pub fn answering_nodes(self, candidate: CandidateId) -> impl Iterator<Item = NodeId> {
        let packed = self.held.and_then(|held| held.get(&candidate));
        packed
            .into_iter()
            .flat_map(PackedAttempt::answers)
            .map(|(node, _)| node)
    }

    /// Returns a candidate's attempt for scoring: only the answers that count under `policy`, with review decisions
    /// applied. It costs half as much as unpacking the whole attempt.
    pub fn counting(self, candidate: CandidateId, policy: LatePolicy) -> Option<MergedAttempt> {
        let attempt = match self.sheets {
            Some(_) => self.get(candidate)?,
            None => self.held?.get(&candidate)?.unpack_under(policy),
        };
        Some(self.decisions.resolve((self.sitting, candidate), attempt, policy))
    }

    /// Returns each item's answer from [`Self::counting`], leaving out items on which devices disagree. An answer from
    /// a sheet has the time 0.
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

    /// Returns the response to one item from [`Self::counting`], or `None` if there is none or the attempt has not
    /// begun.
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

    /// Returns, by item, the reasons of the review decisions that apply to a candidate's answers under `policy`.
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

    /// Returns [`Self::counting`] for each of `candidates` who has an attempt.
    pub fn counting_of(
        self,
        candidates: &[CandidateId],
        policy: LatePolicy,
    ) -> Vec<(CandidateId, MergedAttempt)> {
        let attempt = |candidate: &CandidateId| Some((*candidate, self.counting(*candidate, policy)?));
        candidates.iter().filter_map(attempt).collect()
    }

    /// Iterates over all attempts in candidate order, unpacking one at a time.
    pub fn iter(self) -> impl Iterator<Item = (CandidateId, MergedAttempt)> + 'a {
        self.candidates()
            .into_iter()
            .filter_map(move |candidate| Some((candidate, self.get(candidate)?)))
    }
}
