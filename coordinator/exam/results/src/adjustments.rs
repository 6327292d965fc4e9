//! The orders that annul attempts, award marks, or revoke one such order. They are numbered from 1 by their place in the list.
//!
//! Unlike the orders that withhold or disqualify, they add up: a later one never replaces an earlier one, and only a revocation ends one.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    hash::Hash,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize, Serializer};

use crate::{Error, Points, json::json};

/// An annulment, an award or a revocation that two officers approved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Adjustment {
    /// What the order does, and to whom.
    pub effect: Effect,
    /// Each candidate whom the order concerns may read this.
    pub reason: String,
    /// The officers, or `ops`.
    pub by: String,
    /// When the second officer approved.
    pub at: Instant,
}

/// What an [`Adjustment`] does.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Effect {
    /// These candidates' attempts in a sitting and in its reserves count for nobody.
    Annul {
        /// The planned sitting or a resit, and never a reserve.
        sitting: SittingId,
        /// The venue or hall in words, or empty if the officers gave numbers. No result depends on it.
        place: String,
        /// Everybody whom the order covers, absentees included.
        candidates: BTreeSet<CandidateId>,
    },
    /// Each candidate gets these marks, which are more than 0, after equating.
    Award(BTreeMap<CandidateId, Points>),
    /// Ends the earlier annulment or award with this number.
    Revoke(u32),
}

/// An exam's adjustments, the oldest first, with an index by candidate. In JSON it is the plain list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Vec<Adjustment>")]
pub struct Adjustments {
    list: Vec<Adjustment>,
    /// Each candidate with the number of each annulment and award that names them.
    named: BTreeSet<(CandidateId, u32)>,
    /// The number of each revoked order, and that of its first revocation.
    revoked: BTreeMap<u32, u32>,
}

/// An adjustment with what the rest of the list says about it.
#[derive(Debug, Clone, Copy)]
pub struct ListedAdjustment<'a> {
    /// The order's place in the list, from 1.
    pub number: u32,
    /// The order as it was approved.
    pub order: &'a Adjustment,
    /// The revocation that ended the order, or `None` while it stands.
    pub revocation: Option<&'a Adjustment>,
}

impl Adjustment {
    /// Identifies an annulment or an award whatever its number, which can change when a restored centre takes a publication back.
    pub fn digest(&self) -> Hash {
        Hash::sha256(json(self).as_bytes())
    }
}

impl Effect {
    /// The candidates whom an annulment or an award names. A revocation names an order instead.
    pub fn candidates(&self) -> BTreeSet<CandidateId> {
        match self {
            Self::Annul { candidates, .. } => candidates.clone(),
            Self::Award(marks) => marks.keys().copied().collect(),
            Self::Revoke(_) => BTreeSet::new(),
        }
    }

    /// The marks that an award orders for a candidate.
    pub fn marks_for(&self, candidate: CandidateId) -> Option<Points> {
        match self {
            Self::Award(marks) => marks.get(&candidate).copied(),
            Self::Annul { .. } | Self::Revoke(_) => None,
        }
    }
}

impl Adjustments {
    /// Appends an order. Refuses an award that is not positive, and a revocation of anything but an earlier annulment or award.
    pub fn push(&mut self, order: Adjustment) -> Result<(), Error> {
        let number = self.list.len() as u32 + 1;
        match &order.effect {
            Effect::Annul { .. } => {}
            Effect::Award(marks) => {
                if let Some((id, marks)) = marks.iter().find(|(_, marks)| marks.0 <= 0) {
                    return Err(Error(format!(
                        "order {number} awards {marks} marks to candidate {id}; an award must be more than 0"
                    )));
                }
            }
            Effect::Revoke(target) => {
                if self
                    .get(*target)
                    .is_none_or(|one| matches!(one.order.effect, Effect::Revoke(_)))
                {
                    return Err(Error(format!(
                        "order {number} revokes order {target}, which is no earlier annulment or award"
                    )));
                }
                self.revoked.entry(*target).or_insert(number);
            }
        }
        self.named
            .extend(order.effect.candidates().into_iter().map(|id| (id, number)));
        self.list.push(order);
        Ok(())
    }

    /// Whether the exam has no such order.
    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// The orders as they are signed.
    pub fn as_slice(&self) -> &[Adjustment] {
        &self.list
    }

    /// The order with this number.
    pub fn get(&self, number: u32) -> Option<ListedAdjustment<'_>> {
        let at = |number: u32| self.list.get(number.checked_sub(1)? as usize);
        Some(ListedAdjustment {
            number,
            order: at(number)?,
            revocation: self.revoked.get(&number).and_then(|by| at(*by)),
        })
    }

    /// Every order, the oldest first.
    pub fn all(&self) -> impl Iterator<Item = ListedAdjustment<'_>> {
        (1..=u32::MAX).map_while(|number| self.get(number))
    }

    /// The annulments and awards that name a candidate, the oldest first. Revoked ones are among them.
    pub fn naming(&self, candidate: CandidateId) -> impl Iterator<Item = ListedAdjustment<'_>> {
        let own = self.named.range((candidate, 0)..=(candidate, u32::MAX));
        own.filter_map(|(_, number)| self.get(*number))
    }

    /// The effect that a revocation ends. For an annulment or an award it is the same effect.
    pub fn target_of<'a>(&'a self, effect: &'a Effect) -> &'a Effect {
        match effect {
            Effect::Revoke(number) => self.get(*number).map_or(effect, |one| &one.order.effect),
            Effect::Annul { .. } | Effect::Award(_) => effect,
        }
    }

    /// The oldest standing order that annuls a sitting for a candidate. [`crate::Decisions::annulment`] also takes a reserve's number.
    pub fn annulment(&self, original: SittingId, candidate: CandidateId) -> Option<&Adjustment> {
        self.standing(candidate)
            .find(|one| matches!(one.effect, Effect::Annul { sitting, .. } if sitting == original))
    }

    /// The sum of a candidate's standing awards, before the maximum limits it.
    pub fn marks_for(&self, candidate: CandidateId) -> Option<Points> {
        self.standing(candidate)
            .filter_map(|one| one.effect.marks_for(candidate))
            .reduce(|sum, marks| Points(sum.0.saturating_add(marks.0)))
    }

    fn standing(&self, candidate: CandidateId) -> impl Iterator<Item = &Adjustment> {
        self.naming(candidate)
            .filter(|one| one.revocation.is_none())
            .map(|one| one.order)
    }
}

impl TryFrom<Vec<Adjustment>> for Adjustments {
    type Error = Error;

    fn try_from(list: Vec<Adjustment>) -> Result<Self, Error> {
        let mut all = Self::default();
        list.into_iter().try_for_each(|one| all.push(one))?;
        Ok(all)
    }
}

impl Serialize for Adjustments {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.list.serialize(serializer)
    }
}
