//! Operations for the cluster's engineer: districts, nodes and coordinators, their TLS certificates and logs, upgrades,
//! the time zone, and one-PC installations.

pub mod backups;
pub mod districts;
pub(crate) mod invitation;
pub mod lan;
pub mod logs;
pub mod members;
pub mod one_pc;
pub(crate) mod tls;
pub(crate) mod upgrade;
pub(crate) mod web_certificates;
pub mod zone;

use serde::{Deserialize, Serialize};

/// The result of a set-up request, which may be repeated.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename = "Settled{T}"))]
pub struct Settled<T> {
    /// How things are now.
    #[serde(flatten)]
    pub now: T,
    /// False if they were so already.
    #[serde(default)]
    pub changed: bool,
}
