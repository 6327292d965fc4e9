//! Review decisions: people's rulings on answers that no rule can score, because two devices disagree or the key cannot
//! judge the answer.
//!
//! A decision identifies the exact answers that the person saw ([`subject`]). When another answer arrives, the decision
//! stops applying and the item is under review again. Nothing is overwritten: the newest decision on a subject counts.

use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo, SittingId},
    merge::{ItemState, LatePolicy, MergedAttempt, Register},
    response::Response,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{
            DECIDED_ITEMS_MAX, DECIMAL_BYTES_MAX, DECISIONS_PER_ITEM_MAX, NAME_BYTES_MAX, REASON_BYTES_MAX,
            room, text,
        },
        command::{NewDecision, Ruling, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::table::{Table, Tag},
};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReviewDecision {
    pub decision: NewDecision,
    /// Who made the decision, in the form that the audit log uses.
    pub by: String,
    /// When the decision was made, by the centre's clock.
    pub at: Instant,
}

/// One item of one attempt.
pub(crate) type AttemptItem = ((SittingId, CandidateId), ItemNo);

/// All decisions on each item, oldest first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Decisions {
    pub(crate) items: Table<AttemptItem, Vec<ReviewDecision>>,
}

/// Hashes the answers in a register, ignoring when they arrived. A review decision applies only while this hash is
/// unchanged.
pub fn subject(register: &Register) -> Hash {
    let mut bytes = [&register.epoch.to_be_bytes()[..], &register.seq.0.to_be_bytes()].concat();
    for version in &register.versions {
        let content = &version.content;
        let response = content.response.as_ref().map(Response::canonical);
        bytes.extend(content.device.0.to_be_bytes());
        bytes.push(content.marked.into());
        bytes.extend(Hash::blake3(response.unwrap_or_default().as_bytes()).as_bytes());
    }
    Hash::blake3(&bytes)
}

impl Decisions {
    pub(crate) fn new() -> Self {
        Self {
            items: Table::new(Tag::Decisions),
        }
    }

    /// Appends a decision to an item's history, unless it repeats the latest one. The caller has checked that the
    /// sitting has the item.
    pub(crate) fn add(
        &mut self,
        item: AttemptItem,
        decision: &NewDecision,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the reason", &decision.reason, REASON_BYTES_MAX)?;
        if let Ruling::Marks(marks) = &decision.ruling {
            text("a mark", marks, DECIMAL_BYTES_MAX)?;
        }
        let mut history = self.items.get(&item).cloned().unwrap_or_default();
        match history.last() {
            Some(last) if last.decision == *decision => return Ok(Outcome::Done),
            Some(_) => room("decisions on one answer", history.len(), DECISIONS_PER_ITEM_MAX)?,
            None => room("decided answers", self.items.len(), DECIDED_ITEMS_MAX)?,
        }
        history.push(ReviewDecision {
            decision: decision.clone(),
            by: stamped.by.chars().take(NAME_BYTES_MAX).collect(),
            at: stamped.at,
        });
        self.items.put(changes, item, history);
        Ok(Outcome::Done)
    }

    /// Returns the newest decision on exactly the answers in `register`.
    pub(crate) fn on(&self, item: AttemptItem, register: &Register) -> Option<&ReviewDecision> {
        let history = self.items.get(&item)?;
        let subject = subject(register);
        history.iter().rfind(|made| made.decision.subject == subject)
    }

    /// Returns the items of an attempt that have ever had a decision.
    pub(crate) fn items_of(&self, attempt: (SittingId, CandidateId)) -> impl Iterator<Item = ItemNo> {
        let items = self
            .items
            .range((attempt, ItemNo(0))..=(attempt, ItemNo(u16::MAX)));
        items.map(|((_, item), _)| *item)
    }

    /// Returns the number of decisions made in a sitting, which never decreases.
    pub(crate) fn count(&self, sitting: SittingId) -> u64 {
        let first = ((sitting, CandidateId(0)), ItemNo(0));
        let last = ((sitting, CandidateId(u32::MAX)), ItemNo(u16::MAX));
        let histories = self.items.range(first..=last);
        histories.map(|(_, history)| history.len() as u64).sum()
    }

    /// Applies the decisions to an attempt, so that each decided item has only the chosen answer. The result is valid
    /// only for `policy`.
    pub(crate) fn resolve(
        &self,
        of: (SittingId, CandidateId),
        attempt: MergedAttempt,
        policy: LatePolicy,
    ) -> MergedAttempt {
        if self.items_of(of).next().is_none() {
            return attempt;
        }
        let counting = attempt.counting(policy);
        let resolved = attempt.items.keys().map(|item| {
            let register = counting.register(*item);
            let register = register.map(|register| self.chosen((of, *item), register));
            let state = ItemState {
                latest: register.clone(),
                in_time: register,
                ..ItemState::default()
            };
            (*item, state)
        });
        MergedAttempt {
            items: resolved.collect(),
            // The handed-in answers are already resolved into the items.
            handed_in: std::collections::BTreeMap::new(),
            ..attempt
        }
    }

    pub(crate) fn chosen(&self, item: AttemptItem, register: &Register) -> Register {
        let mut register = register.clone();
        if let Some(Ruling::Answer(index)) = self.on(item, &register).map(|made| &made.decision.ruling)
            && let Some(version) = register.versions.get(usize::from(*index))
        {
            register.versions = vec![version.clone()];
        }
        register
    }
}
