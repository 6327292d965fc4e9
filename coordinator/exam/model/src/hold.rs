//! Orders by which the board withholds, disqualifies or reinstates a candidate's result.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

use numbered::numbered;
use protocol::ids::CandidateId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The kind of an order. Each order needs two officers and a reason.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Hold {
    /// The candidate's result is not declared yet, and they keep their place in the ranking. This does not end a
    /// disqualification.
    Withhold = 0,
    /// The candidate gets no result, and does not count towards anybody's rank or percentile.
    Disqualify = 1,
    /// Ends a withholding or a disqualification, and also a removal from the exam before its closing.
    Reinstate = 2,
}

/// The withholding, disqualification or reinstatement in force for each candidate. `T` is the caller's reference to an
/// order, which differs between results, cases and warnings.
#[derive(Debug, Clone)]
pub struct StandingOrders<T>(BTreeMap<CandidateId, (Hold, T)>);

impl<T> Default for StandingOrders<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T: Copy> StandingOrders<T> {
    /// Returns whether a new order of this `kind` would take effect for the candidate. The newest order wins, except
    /// that a withholding does not end a disqualification.
    pub fn would_stand(&self, kind: Hold, candidate: CandidateId) -> bool {
        match kind {
            Hold::Withhold => self.kind(candidate) != Some(Hold::Disqualify),
            Hold::Disqualify | Hold::Reinstate => true,
        }
    }

    /// Adds an order, which must be newer than all that were added before.
    pub fn add(&mut self, kind: Hold, candidates: &BTreeSet<CandidateId>, order: T) {
        for id in candidates {
            if self.would_stand(kind, *id) {
                self.0.insert(*id, (kind, order));
            }
        }
    }

    /// Returns the order in force, or `None` if no order names the candidate.
    pub fn get(&self, candidate: CandidateId) -> Option<T> {
        self.0.get(&candidate).map(|(_, order)| *order)
    }

    pub fn kind(&self, candidate: CandidateId) -> Option<Hold> {
        self.0.get(&candidate).map(|(kind, _)| *kind)
    }
}

/// Formats the kind as a noun, for phrases such as `the withholding of 20 results`.
impl fmt::Display for Hold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Withhold => "withholding",
            Self::Disqualify => "disqualification",
            Self::Reinstate => "reinstatement",
        })
    }
}
