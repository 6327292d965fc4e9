//! Tells a candidate who has come to the wrong venue where to go. A node knows nothing about other sites, so it asks
//! the centre.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The venue and seat of the earliest sitting that a candidate can still begin. A field is empty if it is not known.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Whereabouts {
    /// The district's name.
    pub district: String,
    /// The exam centre's name.
    pub venue: String,
    /// The exam centre's postal address.
    pub address: String,
    /// The room within the exam centre.
    pub hall: String,
    /// The seat's label.
    pub seat: String,
}
