//! The body of every error response.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{Awaited, InputError};

/// An error in the format of RFC 9457.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ProblemBody {
    /// `urn:pariksha:problem:<slug>`, by which programs tell errors apart.
    #[serde(rename = "type")]
    pub kind: String,
    /// The reason phrase of the status.
    pub title: String,
    /// The HTTP status code of the response.
    pub status: u16,
    /// What happened and what to do.
    pub detail: String,
    /// The lines of the input at fault, where there are any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub errors: Vec<InputError>,
    /// For `awaits-approval`, the approval requests that the call created.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub awaited: Option<Box<Awaited>>,
    /// How long to wait before retrying, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retry_after_ms: Option<u64>,
    /// Any further fields that a newer server sends.
    #[serde(flatten)]
    pub more: BTreeMap<String, serde_json::Value>,
}
