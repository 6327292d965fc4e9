//! The id of a case, in its three forms: in commands, in row keys, and as text for people.

use std::{fmt, str::FromStr};

use numbered::numbered;
use protocol::{
    hall::EntryId,
    ids::{CandidateId, DistrictId, SittingId},
};
use serde::{Deserialize, Serialize};

use crate::storage::row::Number;

const LEAD: u64 = 3;

/// The id of a case. Its text form is `sitting-district-source`, such as `7-2-5e1ca07b33d0` for a hall's incident. A
/// lead from statistical screening has `s` before those 12 digits. Other sources are a letter and a candidate number,
/// as in `7-2-n100234`: `n` means that the candidate did not begin, `t` that they began twice, and `w` that they began
/// at the wrong site.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct CaseId {
    /// The original sitting, never a reserve.
    pub sitting: SittingId,
    /// The district of the node that recorded the case or, for a screening lead, the district where its candidates sat.
    pub district: DistrictId,
    /// The case's origin, which distinguishes it from others in the same sitting and district.
    pub source: Source,
}

#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Source {
    /// An entry that a hall's staff wrote. It may name many candidates.
    Incident(EntryId) = 0,
    /// A candidate was marked present but never began.
    NotBegun(CandidateId) = 1,
    /// A candidate began at two sites.
    SatTwice(CandidateId) = 2,
    /// A suspicion raised by statistical screening of the answers: see [`super::cases::Lead`].
    Lead(EntryId) = 3,
    /// A candidate began at a site other than their registered one.
    SatElsewhere(CandidateId) = 4,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a case has a name like 7-2-5e1ca07b33d0; take it from the list of cases")]
pub struct InvalidCaseId;

impl Source {
    /// Encodes the source for a row key, with the variant's number in the highest byte.
    fn number(self) -> Number {
        Number(match self {
            Self::Incident(entry) => number_of(entry),
            Self::Lead(entry) => LEAD << 56 | number_of(entry),
            Self::NotBegun(candidate) => 1 << 56 | u64::from(candidate.0),
            Self::SatTwice(candidate) => 2 << 56 | u64::from(candidate.0),
            Self::SatElsewhere(candidate) => 4 << 56 | u64::from(candidate.0),
        })
    }

    /// Decodes the source from the key of a row in the `incidents` table, which has only incidents and leads.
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
