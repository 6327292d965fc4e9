//! A candidate who comes to the wrong exam centre is told the right one. The node holds nothing of other sites, so it asks the centre.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Where somebody sits their nearest sitting. A text is empty where nothing is known.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Whereabouts {
    /// The district's name.
    pub district: String,
    /// The exam centre's name.
    pub venue: String,
    /// Its postal address.
    pub address: String,
    /// The room in it.
    pub hall: String,
    /// The seat's label.
    pub seat: String,
}
