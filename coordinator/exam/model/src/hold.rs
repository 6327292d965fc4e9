//! What the board can do to a candidate's result.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use numbered::numbered;
use protocol::ids::CandidateId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The kind of an order. Each takes two officers and a reason.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Hold {
    /// Their result is not declared yet. They keep their place in the ranking. It does not end a disqualification.
    Withhold = 0,
    /// They get no result, and count in nobody's rank or percentile.
    Disqualify = 1,
    /// Ends either, and also a removal from the exam before its closing.
    Reinstate = 2,
}

/// The order that stands for each candidate. Results, cases and warnings all ask this type, each with its own reference `T` to an order.
#[derive(Debug, Clone)]
pub struct StandingOrders<T>(BTreeMap<CandidateId, (Hold, T)>);

impl<T> Default for StandingOrders<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T: Copy> StandingOrders<T> {
    /// Whether a new order of this kind would stand for the candidate. The newest order does, but a withholding ends no disqualification.
    pub fn would_stand(&self, kind: Hold, candidate: CandidateId) -> bool {
        match kind {
            Hold::Withhold => self.kind(candidate) != Some(Hold::Disqualify),
            Hold::Disqualify | Hold::Reinstate => true,
        }
    }

    /// Adds an order that is newer than all before it.
    pub fn add(&mut self, kind: Hold, candidates: &BTreeSet<CandidateId>, order: T) {
        for id in candidates {
            if self.would_stand(kind, *id) {
                self.0.insert(*id, (kind, order));
            }
        }
    }

    /// The order that stands, or `None` if no order names the candidate.
    pub fn get(&self, candidate: CandidateId) -> Option<T> {
        self.0.get(&candidate).map(|(_, order)| *order)
    }

    /// The kind of the order that stands.
    pub fn kind(&self, candidate: CandidateId) -> Option<Hold> {
        self.0.get(&candidate).map(|(kind, _)| *kind)
    }
}

/// As a noun: `the withholding of 20 results`.
impl fmt::Display for Hold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Withhold => "withholding",
            Self::Disqualify => "disqualification",
            Self::Reinstate => "reinstatement",
        })
    }
}
