//! A venue (exam centre) and its halls.

use protocol::{
    hall::Hall,
    ids::DistrictId,
    site::{Site, VenueId},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::fold;

/// A school or college where exams are sat. Its district and name identify it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Venue {
    /// The venue's district. The district's exam servers serve the venue unless it has its own.
    pub district: DistrictId,
    /// The venue's name, as it is printed on admit cards and hall sheets.
    pub name: String,
    /// The postal address for admit cards. It may be empty.
    pub address: String,
    /// The venue's halls, in the order in which they are filled.
    pub halls: Vec<VenueHall>,
}

/// A room with computers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct VenueHall {
    /// The hall's name, which is unique within its venue. A venue's only hall needs no name.
    pub name: String,
    /// The number of computers, including spare ones. They are numbered from 1.
    pub seats: u16,
    /// Whether the hall suits candidates with a disability.
    pub accessible: bool,
}

impl Venue {
    /// Hashes a venue's name for use in stored keys. The algorithm must never change.
    pub fn key(name: &str) -> u64 {
        let mut first = [0; 8];
        first.copy_from_slice(&blake3::hash(fold(name).as_bytes()).as_bytes()[..8]);
        u64::from_be_bytes(first)
    }

    /// Returns the site of the venue called `name`, whether or not it has its own nodes. An empty name yields the
    /// district's own site.
    pub fn site_named(district: DistrictId, name: &str) -> Site {
        Site {
            district,
            venue: (!name.is_empty()).then(|| VenueId(Self::key(name))),
        }
    }

    /// Returns the venue's site, whether or not it has its own nodes.
    pub fn site(&self) -> Site {
        Self::site_named(self.district, &self.name)
    }

    /// Finds a hall by name, ignoring case and spacing.
    pub fn hall(&self, name: &str) -> Option<&VenueHall> {
        let name = fold(name);
        self.halls.iter().find(|hall| fold(&hall.name) == name)
    }

    /// Returns the [`Hall`] value by which seats refer to one of this venue's halls.
    pub fn named(&self, hall: &VenueHall) -> Hall {
        Hall {
            centre: self.name.clone(),
            name: hall.name.clone(),
        }
    }

    pub fn seats(&self) -> u32 {
        self.halls.iter().map(|hall| u32::from(hall.seats)).sum()
    }
}
