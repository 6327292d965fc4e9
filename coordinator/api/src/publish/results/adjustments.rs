//! The orders that annul attempts, award marks, or revoke one such order.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use exams::Hold;
use protocol::ids::{CandidateId, SittingId};
use results::{Effect, Points};
use serde::{Deserialize, Serialize};

/// The kind of any order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum OrderKind {
    /// Withholds candidates' results.
    Withhold,
    /// Gives candidates no result.
    Disqualify,
    /// Ends a withholding or a disqualification.
    Reinstate,
    /// Annuls attempts, so that they no longer count for anybody's result.
    Annul,
    /// Adds marks to the named candidates' totals, after equating.
    Award,
    /// Ends one annulment or award.
    Revoke,
}

/// A request for an annulment, an award or a revocation.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewAdjustment {
    /// What the order is to do.
    pub effect: NewEffect,
    /// The reason, as one line of at most 390 bytes. Each of the candidates, and the auditor, may read it.
    pub reason: String,
}

/// What a new order is to do.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum NewEffect {
    /// Annuls attempts, so that they no longer count for anybody's result.
    Annul(NewAnnulment),
    /// Adds marks after equating.
    Award(NewAward),
    /// Ends the annulment or award with this number.
    Revoke(u32),
}

/// Whose attempts to annul. It names either a venue or candidates.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewAnnulment {
    /// The sitting. Attempts on its reserve papers are annulled too, but those in its resits are not.
    pub sitting: SittingId,
    /// The venue's district. It is needed only if several districts have a venue of that name.
    pub district: Option<String>,
    /// Selects everybody who had a seat at this venue at any time while the sitting ran.
    pub venue: Option<String>,
    /// Narrows the venue to one of its halls.
    pub hall: Option<String>,
    /// Candidates by the numbers on their admit cards.
    #[serde(default)]
    pub candidates: BTreeSet<CandidateId>,
    /// Further candidates, by their application numbers.
    #[serde(default)]
    pub applications: BTreeSet<String>,
}

/// A request to award extra marks. Either `marks` is given for all, or each candidate has their own marks.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewAward {
    /// The marks that each candidate gets.
    pub marks: Option<Points>,
    /// The numbers on the admit cards, each with its own marks or null.
    #[serde(default)]
    pub candidates: BTreeMap<CandidateId, Option<Points>>,
    /// Further candidates by their application numbers, each with its own marks or null.
    #[serde(default)]
    pub applications: BTreeMap<String, Option<Points>>,
}

/// Somebody whom an order names.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NamedInOrder {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The name on their sheet, or in their registration while the exam is open.
    pub name: String,
    /// The extra marks that the order awards to the candidate, or that a revocation takes back. Null for other orders.
    pub award: Option<Points>,
}

impl From<Hold> for OrderKind {
    fn from(kind: Hold) -> Self {
        match kind {
            Hold::Withhold => Self::Withhold,
            Hold::Disqualify => Self::Disqualify,
            Hold::Reinstate => Self::Reinstate,
        }
    }
}

impl From<&Effect> for OrderKind {
    fn from(effect: &Effect) -> Self {
        match effect {
            Effect::Annul { .. } => Self::Annul,
            Effect::Award(_) => Self::Award,
            Effect::Revoke(_) => Self::Revoke,
        }
    }
}

/// Writes the kind as a noun, such as `annulment`.
impl fmt::Display for OrderKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Withhold => Hold::Withhold.fmt(f),
            Self::Disqualify => Hold::Disqualify.fmt(f),
            Self::Reinstate => Hold::Reinstate.fmt(f),
            Self::Annul => f.write_str("annulment"),
            Self::Award => f.write_str("award"),
            Self::Revoke => f.write_str("revocation"),
        }
    }
}
