//! The name of a case: in commands, in rows, and as the text that people pass on.

use std::{fmt, str::FromStr};

use numbered::numbered;
use protocol::{
    hall::EntryId,
    ids::{CandidateId, DistrictId, SittingId},
};
use serde::{Deserialize, Serialize};

use crate::storage::row::Number;

const LEAD: u64 = 3;

/// Written as `7-2-5e1ca07b33d0`, or with `s` before those digits for a lead from screening. `7-2-n100234` is somebody who did not begin,
/// with `t` somebody who began twice, and with `w` somebody who began at the wrong place.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CaseId {
    /// Never a reserve.
    pub sitting: SittingId,
    /// Of the node that wrote it down.
    pub district: DistrictId,
    /// Tells it from the other cases there.
    pub source: Source,
}

/// What a case is derived from.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Source {
    /// An entry, which may name many candidates.
    Incident(EntryId) = 0,
    /// A mark of attendance that no start followed.
    NotBegun(CandidateId) = 1,
    /// Starts at two sites.
    SatTwice(CandidateId) = 2,
    /// A [`super::cases::Lead`].
    Lead(EntryId) = 3,
    /// A start at another site than the registered one.
    SatElsewhere(CandidateId) = 4,
}

/// A text that names no case.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a case has a name like 7-2-5e1ca07b33d0; take it from the list of cases")]
pub struct InvalidCaseId;

impl Source {
    /// The variant's number stands in the highest byte.
    fn number(self) -> Number {
        Number(match self {
            Self::Incident(entry) => number_of(entry),
            Self::Lead(entry) => LEAD << 56 | number_of(entry),
            Self::NotBegun(candidate) => 1 << 56 | u64::from(candidate.0),
            Self::SatTwice(candidate) => 2 << 56 | u64::from(candidate.0),
            Self::SatElsewhere(candidate) => 4 << 56 | u64::from(candidate.0),
        })
    }

    /// The source of a row in the table of incidents.
    fn of_row(number: u64) -> Self {
        let [_, _, bytes @ ..] = number.to_be_bytes();
        match number >> 56 {
            LEAD => Self::Lead(EntryId(bytes)),
            _ => Self::Incident(EntryId(bytes)),
        }
    }
}

fn number_of(EntryId(bytes): EntryId) -> u64 {
    bytes.iter().fold(0, |all, byte| all << 8 | u64::from(*byte))
}

impl CaseId {
    pub(super) fn of_incident((sitting, district): (SittingId, DistrictId), number: Number) -> Self {
        Self {
            sitting,
            district,
            source: Source::of_row(number.0),
        }
    }

    pub(super) fn key(self) -> ((SittingId, DistrictId), Number) {
        ((self.sitting, self.district), self.source.number())
    }
}

impl fmt::Display for CaseId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}-", self.sitting.0, self.district.0)?;
        match self.source {
            Source::Incident(entry) => write!(f, "{:012x}", number_of(entry)),
            Source::Lead(entry) => write!(f, "s{:012x}", number_of(entry)),
            Source::NotBegun(candidate) => write!(f, "n{}", candidate.0),
            Source::SatTwice(candidate) => write!(f, "t{}", candidate.0),
            Source::SatElsewhere(candidate) => write!(f, "w{}", candidate.0),
        }
    }
}

impl FromStr for CaseId {
    type Err = InvalidCaseId;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let read = || {
            let (sitting, rest) = text.trim().split_once('-')?;
            let (district, source) = rest.split_once('-')?;
            let source = match source.split_at_checked(1)? {
                ("n", number) => Source::NotBegun(CandidateId(number.parse().ok()?)),
                ("t", number) => Source::SatTwice(CandidateId(number.parse().ok()?)),
                ("w", number) => Source::SatElsewhere(CandidateId(number.parse().ok()?)),
                ("s", digits) if digits.len() == 12 => {
                    Source::of_row(LEAD << 56 | u64::from_str_radix(digits, 16).ok()?)
                }
                _ if source.len() == 12 => Source::of_row(u64::from_str_radix(source, 16).ok()?),
                _ => return None,
            };
            Some(Self {
                sitting: SittingId(sitting.parse().ok()?),
                district: DistrictId(district.parse().ok()?),
                source,
            })
        };
        read().ok_or(InvalidCaseId)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_read_as_it_is_written() {
        for text in [
            "7-2-0e1ca07b33d0",
            "7-2-n100234",
            "7-2-t100234",
            "7-2-s0e1ca07b33d0",
        ] {
            assert_eq!(text.parse::<CaseId>().unwrap().to_string(), text);
        }
        for text in ["", "7-2", "7-2-0e1c", "7-2-n", "7-70000-n1", "7-2-0e1ca07b33d0-1"] {
            assert_eq!(text.parse::<CaseId>(), Err(InvalidCaseId), "{text}");
        }
    }
}
