//! The JSON bodies for releasing and withdrawing papers, and for key shares.

use serde::{Deserialize, Serialize};

/// The outcome of requesting or approving an act that officers decide.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Decided {
    /// What the act does.
    #[serde(default)]
    pub kind: crate::ActKind,
    /// The paper's version, if the act concerns a paper.
    pub paper: Option<String>,
    /// A description of the act, in English.
    pub what: String,
    /// Whether the act has taken effect. If not, it waits for another officer.
    pub done: bool,
    /// False if nothing was recorded, because the act was in force or had the caller's approval already.
    #[serde(default)]
    pub changed: bool,
    /// The officer who gave the first approval. Null unless the act is waiting.
    pub first: Option<String>,
    /// The id of the pending request, with which a second officer approves it. Absent unless the act is waiting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// The outcome in each other exam that the request included.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub also: Vec<Decided>,
}

/// When a paper is to be released.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ScheduleRequest {
    /// The time of the release.
    pub at: i64,
}

/// Why a paper is to be withdrawn.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct WithdrawRequest {
    /// The reason, which candidates see.
    pub reason: String,
}

/// One officer's share of a paper's key. It is secret.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ShareRow {
    /// The share's number, from 1.
    pub number: u8,
    /// What the officer types to open the paper.
    pub words: String,
}

impl std::fmt::Debug for ShareRow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "ShareRow({}, words not shown)", self.number)
    }
}
