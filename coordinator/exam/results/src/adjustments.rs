//! The orders that annul attempts, award extra marks, or revoke one such order. They are numbered from 1 by their
//! position in the list.
//!
//! Unlike the orders that withhold or disqualify, adjustments accumulate: a later adjustment never replaces an earlier
//! one, and only a revocation ends one.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    hash::Hash,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize, Serializer};

use crate::{Error, Points, json::json};

/// An order that two officers approved: an annulment of attempts, an award of extra marks, or a revocation of either.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Adjustment {
    pub effect: Effect,
    /// The reason for the order. Each candidate whom the order concerns may read it.
    pub reason: String,
    /// The officers who approved the order, or `ops` for the operators' token.
    pub by: String,
    pub at: Instant,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Effect {
    /// Annuls the attempts of `candidates` in a sitting and in its reserves, so that they no longer count for anybody's
    /// result.
    Annul {
        /// A regular sitting or a resit, never a reserve sitting.
        sitting: SittingId,
        /// A description of the venue or hall, or empty if the officers listed candidate numbers instead. No result
        /// depends on it.
        place: String,
        /// Everybody whom the order covers, absentees included.
        candidates: BTreeSet<CandidateId>,
    },
    /// Adds marks to each listed candidate's total, after equating. Every amount is greater than 0.
    Award(BTreeMap<CandidateId, Points>),
    /// Ends the earlier annulment or award with this number.
    Revoke(u32),
}

/// An exam's adjustments, the oldest first, with an index by candidate. In JSON it is the plain list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(try_from = "Vec<Adjustment>")]
pub struct Adjustments {
    list: Vec<Adjustment>,
    /// A pair of candidate and order number for each annulment or award that names the candidate.
    named: BTreeSet<(CandidateId, u32)>,
    /// Maps the number of each revoked order to the number of its first revocation.
    revoked: BTreeMap<u32, u32>,
}

#[derive(Debug, Clone, Copy)]
pub struct ListedAdjustment<'a> {
    /// The order's position in the list, from 1.
    pub number: u32,
    pub order: &'a Adjustment,
    /// The revocation that ended the order, or `None` while the order is in force.
    pub revocation: Option<&'a Adjustment>,
}

impl Adjustment {
    /// Returns a hash that identifies an annulment or an award regardless of its number. The number can change when a
    /// restored centre recovers a publication.
    pub fn digest(&self) -> Hash {
        Hash::sha256(json(self).as_bytes())
    }
}

impl Effect {
    /// Returns the candidates whom an annulment or an award names. The set is empty for a revocation, which names an
    /// order instead.
    pub fn candidates(&self) -> BTreeSet<CandidateId> {
        match self {
            Self::Annul { candidates, .. } => candidates.clone(),
            Self::Award(marks) => marks.keys().copied().collect(),
            Self::Revoke(_) => BTreeSet::new(),
        }
    }

    /// Returns the marks that this effect awards to `candidate`, or `None` if it awards them nothing.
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

    pub fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// Returns the orders in the form in which a publication signs them.
    pub fn as_slice(&self) -> &[Adjustment] {
        &self.list
    }

    /// Returns the order with this number, counted from 1.
    pub fn get(&self, number: u32) -> Option<ListedAdjustment<'_>> {
        let at = |number: u32| self.list.get(number.checked_sub(1)? as usize);
        Some(ListedAdjustment {
            number,
            order: at(number)?,
            revocation: self.revoked.get(&number).and_then(|by| at(*by)),
        })
    }

    /// Returns every order, the oldest first.
    pub fn all(&self) -> impl Iterator<Item = ListedAdjustment<'_>> {
        (1..=u32::MAX).map_while(|number| self.get(number))
    }

    /// Returns the annulments and awards that name `candidate`, the oldest first, including revoked orders.
    pub fn naming(&self, candidate: CandidateId) -> impl Iterator<Item = ListedAdjustment<'_>> {
        let own = self.named.range((candidate, 0)..=(candidate, u32::MAX));
        own.filter_map(|(_, number)| self.get(*number))
    }

    /// For a revocation, returns the effect of the order that it revokes. Otherwise returns `effect` itself.
    pub fn target_of<'a>(&'a self, effect: &'a Effect) -> &'a Effect {
        match effect {
            Effect::Revoke(number) => self.get(*number).map_or(effect, |one| &one.order.effect),
            Effect::Annul { .. } | Effect::Award(_) => effect,
        }
    }

    /// Returns the oldest order in force that annuls the sitting `original` for `candidate`. Use
    /// [`crate::Decisions::annulment`] if the sitting may be a reserve sitting.
    pub fn annulment(&self, original: SittingId, candidate: CandidateId) -> Option<&Adjustment> {
        self.standing(candidate)
            .find(|one| matches!(one.effect, Effect::Annul { sitting, .. } if sitting == original))
    }

    /// Returns the sum of the awards in force for `candidate`, not yet capped at the maximum score. Returns `None` if
    /// there are none.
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
