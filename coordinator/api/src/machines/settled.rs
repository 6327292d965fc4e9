//! The reply that says whether a set-up request has changed anything.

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
