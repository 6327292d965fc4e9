//! An exam centre and its halls.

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
    /// The district that it lies in, whose nodes serve it unless it has its own.
    pub district: DistrictId,
    /// As cards and hall sheets print it.
    pub name: String,
    /// The postal address for the cards; may be empty.
    pub address: String,
    /// In the order in which they are filled.
    pub halls: Vec<VenueHall>,
}

/// A room with computers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct VenueHall {
    /// Unique in its venue. A venue's only hall needs none.
    pub name: String,
    /// Its computers, spare ones included. They are numbered from 1.
    pub seats: u16,
    /// Whether it suits candidates with a disability.
    pub accessible: bool,
}

impl Venue {
    /// Stands for a venue's name in stored keys: never change it.
    pub fn key(name: &str) -> u64 {
        let mut first = [0; 8];
        first.copy_from_slice(&blake3::hash(fold(name).as_bytes()).as_bytes()[..8]);
        u64::from_be_bytes(first)
    }

    /// The site of the venue with this name, whether or not it has its own nodes. The district's own, for an empty name.
    pub fn site_named(district: DistrictId, name: &str) -> Site {
        Site {
            district,
            venue: (!name.is_empty()).then(|| VenueId(Self::key(name))),
        }
    }

    /// The site that it is once it has its own nodes.
    pub fn site(&self) -> Site {
        Self::site_named(self.district, &self.name)
    }

    /// The hall of this name, whatever its case.
    pub fn hall(&self, name: &str) -> Option<&VenueHall> {
        let name = fold(name);
        self.halls.iter().find(|hall| fold(&hall.name) == name)
    }

    /// One of its halls as seats name it.
    pub fn named(&self, hall: &VenueHall) -> Hall {
        Hall {
            centre: self.name.clone(),
            name: hall.name.clone(),
        }
    }

    /// The computers of all its halls.
    pub fn seats(&self) -> u32 {
        self.halls.iter().map(|hall| u32::from(hall.seats)).sum()
    }
}
