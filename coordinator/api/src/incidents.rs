//! What happened that a person should know of.

use serde::{Deserialize, Serialize};

/// An alarm about a log, or something that a node noted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct IncidentRow {
    /// Its name in [`SeeIncidents`].
    pub id: String,
    /// What happened.
    pub what: String,
    /// Whether a person has seen it. Until then it is an alarm.
    pub seen: bool,
}

/// A person has seen these.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SeeIncidents {
    /// Those that there are not, or no more, are passed over.
    pub ids: Vec<String>,
}
