//! The state of an upgrade, and the header and problem type by which clients follow changes to the set of coordinators.

use serde::{Deserialize, Serialize};

/// The response header that lists the ops API's URL at every coordinator, separated by spaces.
pub const COORDINATORS_HEADER: &str = "pariksha-coordinators";

/// The last part of the problem type with which a removed coordinator answers. It has done nothing, so the client
/// should retry at another coordinator.
pub const REMOVED: &str = "coordinator-removed";

/// The state of an upgrade: whether the centre uses all features of its version.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct UpgradeState {
    /// Whether the upgrade is finished. Until then the main server can go back to the previous version.
    pub finished: bool,
    /// What the finish waits for, in sentences. Empty once it is finished.
    #[serde(default)]
    pub waits_for: Vec<String>,
    /// The coordinators, all of which must be ready before the upgrade can be finished.
    pub coordinators: Vec<UpgradeRow>,
    /// Every node that has joined.
    #[serde(default)]
    pub nodes: Vec<UpgradeNode>,
}

/// A node in an upgrade.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct UpgradeNode {
    /// The node's name.
    pub name: String,
    /// The version that the node last reported.
    pub version: Option<String>,
}

/// A coordinator in an upgrade.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct UpgradeRow {
    /// The coordinator's Raft id.
    pub id: u64,
    /// Whether this coordinator is reachable, and supports all features of the coordinator that served this request.
    pub ready: bool,
    /// Its program's version. Null if it does not answer.
    #[serde(default)]
    pub version: Option<String>,
}
