//! Exam centres and their halls. All exams share them.

use exams::Venue;
use serde::{Deserialize, Serialize};

use crate::{InputError, operation::operations};

operations! {
    /// Lists the venues by district and name.
    Get "/api/v1/venues", Overview,
    ListVenues {} => Vec<VenueRow>;

    /// Adds venues, and updates the address and halls of known venues. An empty address keeps the existing address.
    /// Venues that are not in the request stay. If there is any error, nothing is imported.
    Post "/api/v1/venues", Manage,
    ImportVenues {
        /// Whether only to report what would happen.
        dry_run: bool,
        /// Keeps existing halls marked as accessible. Use it for a table that has no column for accessibility.
        keep_accessible: bool,
    } with Vec<Venue> => VenuesImported;

    /// Removes a venue, unless it has its own nodes or somebody is seated there for a coming sitting.
    Post "/api/v1/venues/remove", Manage,
    RemoveVenue {
        /// The district's name or number.
        district: String,
        /// The venue's name.
        venue: String,
    } => ();
}

/// A venue with its district's name.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct VenueRow {
    /// The name of the venue's district.
    pub district_name: String,
    /// The venue, as it was imported.
    pub venue: Venue,
}

/// What an import of venues did, or would do.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct VenuesImported {
    /// The number of new venues.
    pub added: u32,
    /// The number of known venues whose address or halls change.
    pub changed: u32,
    /// The number of known venues that do not change.
    pub unchanged: u32,
    /// The errors. If there are any, nothing was imported. `line` is the venue's position in the request, from 1.
    pub errors: Vec<InputError>,
    /// How many admit cards have an address that this changes.
    pub outdated_cards: u64,
}
