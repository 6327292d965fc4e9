//! Reopening a candidate's attempt from the centre.

use serde::{Deserialize, Serialize};

/// A request to reopen one candidate's attempt in a sitting.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Reopen {
    /// The number on the admit card.
    pub candidate: u32,
    /// The minimum time that the candidate gets, in minutes. With 0, they get what is left of their time.
    #[serde(default)]
    pub minutes: u16,
    /// The reason, for the record.
    pub why: String,
}

/// The result of an order to reopen an attempt.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReopenOrdered {
    /// The candidate's name, to check that the number was right.
    pub name: String,
    /// The attempt's new deadline. Null if no node confirmed the reopening in time for this reply.
    pub deadline: Option<i64>,
    /// When the order expires if it has not reached the candidate's nodes.
    pub lapses: i64,
}
