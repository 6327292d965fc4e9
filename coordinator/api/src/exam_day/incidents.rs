//! Incidents: events that the centre keeps for ever. Each is an alarm until a person has seen it.

use serde::{Deserialize, Serialize};

use crate::Alarm;

/// A fault in a node's log, something that staff did at a node, or an irregularity such as a change that one person
/// made alone.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct IncidentRow {
    /// The id with which the incident is marked as seen. A fault that recurs gets a new id.
    pub id: String,
    /// What happened, in English.
    pub what: String,
    /// Whether a person has seen it. Until then it is an alarm.
    pub seen: bool,
    /// Its kind, data, place, time and severity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub details: Option<Alarm>,
}

/// Incidents that a person has seen.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SeeIncidents {
    /// The ids of the incidents. Ids that are unknown or already marked as seen are ignored.
    pub ids: Vec<String>,
}

impl IncidentRow {
    pub fn new(id: String, seen: bool, details: Alarm) -> Self {
        Self {
            id,
            what: details.to_string(),
            seen,
            details: Some(details),
        }
    }
}
