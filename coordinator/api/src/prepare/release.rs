//! The JSON bodies for releasing and withdrawing papers, for key shares and for officers.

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
    /// The officer who gave the first approval. Null unless the act is waiting.
    pub first: Option<String>,
    /// The id of the pending request, with which a second officer approves it. Absent unless the act is waiting, and
    /// until the upgrade to 0.2.0 is finished.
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

/// An officer to be added.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct AddOfficer {
    /// The officer's name. It must differ from other officers' names by more than letter case and spaces.
    pub name: String,
    /// The BLAKE3 hash of a secret that the officer generated, as `parikshactl officer secret` prints it. If it is
    /// omitted, the centre generates a secret and returns it to the caller. That is possible only for the first two
    /// officers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_hash: Option<String>,
}

/// A person who may approve releases, or once could.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OfficerRow {
    /// The name that appears in approvals and in the audit log.
    pub name: String,
    /// When they were added.
    pub since: i64,
    /// Whether they were removed.
    pub removed: bool,
    /// The officer's token. It is present only in the response to the request that created it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
    /// The first 20 digits of the hash of the officer's secret, by which people recognise the secret. Empty if the
    /// officer has no such secret.
    #[serde(default)]
    pub fingerprint: String,
}

impl std::fmt::Debug for OfficerRow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "OfficerRow({}, token not shown)", self.name)
    }
}
