//! The board's orders as one candidate reads them. They name no other candidate and no officer.

use protocol::{
    ids::{CandidateId, SittingId},
    time::Instant,
};
use results::{Adjustment, Decisions, Effect, ListedAdjustment, Points, Status};
use serde::{Deserialize, Serialize};

/// An order that annuls the candidate's attempt, or awards them extra marks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnOrder {
    /// The order's number in the exam, which stays the same in every later publication.
    pub number: u32,
    pub effect: OwnEffect,
    /// When and why the board gave the order.
    pub given: Approval,
    /// When and why the board revoked the order, or `None` while it is in force.
    pub revoked: Option<Approval>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum OwnEffect {
    /// Attempts in these sittings do not count: the annulled sitting and its reserve sittings.
    Annul(Vec<SittingId>),
    /// The marks that were awarded. Fewer may be added if the total would exceed the maximum.
    Award(Points),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Approval {
    /// When the second officer approved.
    pub at: Instant,
    /// The reason in the board's words.
    pub reason: String,
}

/// Why a provisional key shows no total for a candidate. It is stored separately, because the Merkle leaves of a
/// provisional key have no status.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnHold {
    /// Either withheld or disqualified.
    pub status: Status,
    /// The reason in the board's words. It is empty for a candidate who was removed from the exam.
    pub reason: String,
}

impl OwnOrder {
    pub fn annuls(&self, sitting: SittingId) -> bool {
        self.revoked.is_none() && matches!(&self.effect, OwnEffect::Annul(all) if all.contains(&sitting))
    }

    /// Returns the awarded marks, if the order is an award that is in force.
    pub fn award(&self) -> Option<Points> {
        match self.effect {
            OwnEffect::Award(marks) if self.revoked.is_none() => Some(marks),
            OwnEffect::Award(_) | OwnEffect::Annul(_) => None,
        }
    }

    /// Returns the orders that name `candidate`, oldest first.
    pub(super) fn all(decisions: &Decisions, candidate: CandidateId) -> Vec<Self> {
        let approval = |order: &Adjustment| Approval {
            at: order.at,
            reason: order.reason.clone(),
        };
        let own = |listed: ListedAdjustment<'_>| {
            let effect = match &listed.order.effect {
                Effect::Annul { sitting, .. } => {
                    let reserves = decisions
                        .sittings
                        .iter()
                        .filter(|(_, one)| one.reserve_of == Some(*sitting));
                    OwnEffect::Annul(
                        [*sitting]
                            .into_iter()
                            .chain(reserves.map(|(id, _)| *id))
                            .collect(),
                    )
                }
                Effect::Award(marks) => OwnEffect::Award(*marks.get(&candidate)?),
                Effect::Revoke(_) => return None,
            };
            Some(Self {
                number: listed.number,
                effect,
                given: approval(listed.order),
                revoked: listed.revocation.map(approval),
            })
        };
        decisions.adjustments.naming(candidate).filter_map(own).collect()
    }
}
