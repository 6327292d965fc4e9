//! Districts, and their feeds as files.

use serde::{Deserialize, Serialize};

use super::settled::Settled;
use crate::{Download, operation::operations};

operations! {
    /// Lists the districts.
    Get "/api/v1/districts", Overview,
    ListDistricts {} => Vec<DistrictRow>;

    /// Adds a district, unless it exists.
    Post "/api/v1/districts", Recover,
    AddDistrict {} with DistrictName => Settled<DistrictRow>;

    /// Renames a district. Lists and requests may still use its former names, so no other district can take them.
    Post "/api/v1/districts/{district}/rename", Manage,
    RenameDistrict {
        /// The district's name or number.
        district: String,
    } with DistrictName => DistrictRow;

    /// Downloads the feed of a district's own nodes, or of a venue's, as a file. Only the site's current nodes can
    /// decrypt it, and it contains a paper's key only after the release. It needs a node that has joined, and a
    /// majority of the coordinators.
    Get "/api/v1/districts/{district}/bundle", Bundles [Shows("bundle")],
    GetBundle {
        /// The district's name or number.
        district: String,
        /// The name of a venue of that district that has its own nodes.
        venue: Option<String>,
    } => Download as [BINARY];
}

/// A district's new name.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct DistrictName {
    /// The name, which must be unique in the cluster.
    pub name: String,
}

/// A district, with how many candidates and nodes it has.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictRow {
    /// The number that the centre assigned, from 1. It never changes.
    pub id: u16,
    /// The district's name, which is unique, ignoring case.
    pub name: String,
    /// The district's earlier names, the oldest first. Lists may use these too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_names: Vec<String>,
    /// How many candidates the roster and all exams have here, each counted once.
    pub candidates: u64,
    /// How many nodes have joined here, including those of its venues.
    pub nodes: u64,
}

impl DistrictRow {
    /// Returns the district's current name, and then its former names.
    pub fn names(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.name).chain(&self.former_names)
    }
}
