//! The number by which a programme's tests, pages and certificate name a round.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use crate::storage::row::RowKey;

/// A round of a programme, written `2`, or a repeat of it, written `2.1`. A repeat takes no number of its own, so that a
/// certificate's rule can name a round before it is planned.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RoundId {
    /// Counts from 1 within the programme.
    pub number: u16,
    /// 0 for the round itself.
    pub repeat: u16,
}

impl RoundId {
    pub(crate) const MIN: Self = Self { number: 0, repeat: 0 };
    pub(crate) const MAX: Self = Self {
        number: u16::MAX,
        repeat: u16::MAX,
    };

    /// Returns the round that this one repeats, or itself.
    #[must_use]
    pub fn original(self) -> Self {
        Self { repeat: 0, ..self }
    }
}

impl fmt::Display for RoundId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.repeat {
            0 => write!(f, "{}", self.number),
            repeat => write!(f, "{}.{repeat}", self.number),
        }
    }
}

impl FromStr for RoundId {
    type Err = std::num::ParseIntError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (number, repeat) = text.split_once('.').unwrap_or((text, "0"));
        Ok(Self {
            number: number.parse()?,
            repeat: repeat.parse()?,
        })
    }
}

impl RowKey for RoundId {
    const BYTES: usize = 4;

    fn write(&self, out: &mut Vec<u8>) {
        out.extend(self.number.to_be_bytes());
        out.extend(self.repeat.to_be_bytes());
    }

    fn read(bytes: &[u8]) -> Option<Self> {
        let (number, repeat) = bytes.split_first_chunk()?;
        Some(Self {
            number: u16::from_be_bytes(*number),
            repeat: u16::from_be_bytes(repeat.try_into().ok()?),
        })
    }
}
