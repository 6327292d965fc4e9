//! The scores that versions up to 0.8.0 computed for a sitting and stored. They are read-only.

use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::{ScoreWarning, operation::operations};

operations! {
    /// Lists a sitting's sets of stored scores.
    Get "/api/v1/sittings/{sitting}/versions", Results,
    ListScoreSets { sitting: SittingId } => Vec<ScoreSetRow>;
}

/// One set of scores of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScoreSetRow {
    /// The version of the answer key that was used.
    pub key_version: u16,
    /// Whether late answers count: `in-time-only` or `count-late`.
    pub policy: String,
    /// When the set was finished. Null if its scoring broke off.
    pub finished: Option<i64>,
    /// The number of candidates with a score.
    pub rows: u32,
    /// Whether this set is in force. The set that was finished last is.
    pub stands: bool,
    /// Why the set is out of date. Absent if it is current, or is not the set in force.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outdated: Option<String>,
    /// All warnings about the set, whether it is in force or not. Empty for an unfinished set.
    #[serde(default)]
    pub warnings: Vec<ScoreWarning>,
}
