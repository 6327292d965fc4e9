//! Halls, seats, and the code with which an invigilator signs in. The centre that prints a code and the node that
//! checks it derive it independently, so it works without a connection. The actions of hall staff are recorded as
//! [`FullEntry`] values.

mod correction;
mod door;
mod entry;
mod extra_digits;
mod full_entry;
mod placement;
mod time_parts;

use std::{collections::BTreeMap, fmt};

use serde::{Deserialize, Serialize};

pub use self::{
    correction::Correction,
    door::{DoorCase, Progress},
    entry::{Act, Entry, EntryId, IncidentKind, NAME_CHARS_MAX, hall_key, is_present, silent_ms},
    extra_digits::extra_digits,
    full_entry::{
        Deed, FullEntry, Report, TEXT_CHARS_MAX, TooLong, WITNESS_CHARS_MAX, WITNESSES_MAX,
        standing_incidents,
    },
    placement::corrected,
    time_parts::TimeParts,
};
use crate::{hash::Hash, ids::CandidateId, india, time::Instant};

const DAY_MS: i64 = 86_400_000;

/// How many generations a hall's sign-in code may be ahead of the latest one that a node knows. This lets the board
/// give out a replacement code by telephone.
pub const GENERATIONS_AHEAD: u32 = 3;

/// A room in a district. The default value is the hall of everybody for whom the list names neither a venue nor a
/// hall.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Hall {
    /// The name of the venue, a school or college. May be empty.
    pub centre: String,
    /// The name of the room. May be empty.
    pub name: String,
}

/// A short id for a hall within one district, for records and tokens, where its names would be too long.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct HallId(#[serde(with = "hex::serde")] [u8; 6]);

/// A candidate's hall and seat.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seat {
    /// The hall. The candidate is listed for invigilators who sign in with this hall's code.
    pub hall: Hall,
    /// The seat's label, such as `D7`, where the letters are the row. May be empty.
    pub label: String,
}

/// The seats of the candidates on one [`crate::feed::RosterPage`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatsPage {
    /// The number of the roster page.
    pub page: u32,
    /// The candidates on that page who have a seat or a hall.
    pub candidates: Vec<(CandidateId, Seat)>,
}

/// How often the board has replaced the invigilators' sign-in codes for a district's halls.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HallCodes {
    /// The generation (number of replacements) of each hall's code on each day. A pair that is not listed has
    /// generation 0.
    pub generations: BTreeMap<(HallId, Day), u32>,
}

/// A calendar day, counted from 1970-01-01. Convert instants with the installation's [`Zone`](crate::zone::Zone),
/// because this type's own methods assume India's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Day(pub i64);

impl FromIterator<((HallId, Day), u32)> for HallCodes {
    fn from_iter<I: IntoIterator<Item = ((HallId, Day), u32)>>(generations: I) -> Self {
        Self {
            generations: generations.into_iter().collect(),
        }
    }
}

impl Day {
    /// Returns the day in India that contains `at`.
    pub fn of(at: Instant) -> Self {
        Self(at.0.saturating_add(india::OFFSET_MS).div_euclid(DAY_MS))
    }

    /// Returns the day's first instant in India.
    pub fn begins(self) -> Instant {
        Instant(self.0.saturating_mul(DAY_MS).saturating_sub(india::OFFSET_MS))
    }

    /// Returns every day in India that overlaps the period from `from` to `to`, inclusive.
    pub fn between(from: Instant, to: Instant) -> impl Iterator<Item = Self> {
        (Self::of(from).0..=Self::of(to).0).map(Self)
    }
}

/// Formats the day as, for example, `2027-01-31`.
impl fmt::Display for Day {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let last = jiff::Timestamp::MAX;
        let midnight = jiff::Timestamp::from_millisecond(self.0.saturating_mul(DAY_MS)).unwrap_or(last);
        midnight.strftime("%Y-%m-%d").fmt(f)
    }
}

impl Hall {
    /// Derives the hall's id from its names, so it is the same on every machine. Ids are stored in logs, so never
    /// change the derivation.
    pub fn id(&self) -> HallId {
        let mut id = [0; 6];
        blake3::Hasher::new()
            .update(self.centre.as_bytes())
            .update(&[0xff])
            .update(self.name.as_bytes())
            .finalize_xof()
            .fill(&mut id);
        HallId(id)
    }
}

/// Formats the hall as, for example, `Modern College, Hall 3`. The default hall gives an empty string.
impl fmt::Display for Hall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let comma = if self.centre.is_empty() || self.name.is_empty() {
            ""
        } else {
            ", "
        };
        write!(f, "{}{comma}{}", self.centre, self.name)
    }
}

impl HallId {
    /// Returns the hall's first sign-in code for `day`: twelve digits, such as `4729-1806-3355`. Eight would be too
    /// few, because one guess is tried against all halls of a site. `district_key` is the site's key for [telephone
    /// codes](crate::telephone).
    pub fn code(self, district_key: &Hash, day: Day) -> String {
        self.code_of_generation(district_key, day, 0)
    }

    /// Returns the code after it has been replaced `generation` times. Generation 0 is [`Self::code`].
    pub fn code_of_generation(self, district_key: &Hash, day: Day, generation: u32) -> String {
        let (mut mac, bytes) = ([0; 8], generation.to_be_bytes());
        blake3::Hasher::new_derive_key("pariksha 2026-12 hall code v1")
            .update(district_key.as_bytes())
            .update(&self.0)
            .update(&day.0.to_be_bytes())
            .update(if generation == 0 { &[] } else { &bytes })
            .finalize_xof()
            .fill(&mut mac);
        let group = |place| format!("{:04}", u64::from_be_bytes(mac) / 10u64.pow(place) % 10_000);
        [8, 4, 0].map(group).join("-")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_printed_code_stays_the_same_and_fits_one_district_hall_and_day() {
        let code = |key, centre: &str, name: &str, day| {
            let (centre, name) = (centre.into(), name.into());
            Hall { centre, name }.id().code(&Hash([key; 32]), Day(day))
        };
        let printed = code(1, "ab", "c", 20_800);
        assert_eq!(printed, "4315-8868-5072");
        for other in [
            Hall {
                centre: "ab".into(),
                name: "c".into(),
            }
            .id()
            .code_of_generation(&Hash([1; 32]), Day(20_800), 1),
            code(2, "ab", "c", 20_800),
            code(1, "a", "bc", 20_800),
            code(1, "ab", "c", 20_801),
        ] {
            assert_ne!(other, printed);
        }
    }
}
