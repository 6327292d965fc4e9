//! Marks: an exact decimal from 0 to 1000 with at most four places, used by importers and answer keys. These bounds let
//! scoring add up a whole paper without rounding or overflow.

use std::{fmt, str::FromStr};

use protocol::response::is_number;
use rust_decimal::{Decimal, RoundingStrategy};

/// The maximum marks, or penalty, of one item.
pub const MARKS_MAX: u32 = 1000;

/// The maximum number of decimal places in marks: a third of a mark is written 0.3333.
pub const MARKS_PLACES_MAX: u32 = 4;

/// The marks for one item, or the penalty for a wrong response. Never negative.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct Marks(Decimal);

/// The error for text that is not valid [`Marks`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "`{0}` is not marks; write a number from 0 to {MARKS_MAX} without a sign, at most {MARKS_PLACES_MAX} decimal places, e.g. 0.25"
)]
pub struct NotMarks(String);

impl Marks {
    /// Zero marks, the lowest valid value.
    pub const ZERO: Self = Self(Decimal::ZERO);
    /// One mark.
    pub const ONE: Self = Self(Decimal::ONE);

    /// Returns the exact value, from 0 to 1000.
    pub fn decimal(self) -> Decimal {
        self.0
    }
}

/// Rounds `marks` as a result states them: to four decimal places, with halves away from zero. Sum the exact values
/// first, and round only once.
pub fn rounded(marks: Decimal) -> Decimal {
    let rounded = marks.round_dp_with_strategy(MARKS_PLACES_MAX, RoundingStrategy::MidpointAwayFromZero);
    rounded.normalize()
}

impl FromStr for Marks {
    type Err = NotMarks;

    fn from_str(text: &str) -> Result<Self, NotMarks> {
        let refused = || NotMarks(text.chars().take(20).collect());
        if !is_number(text) || text.starts_with(['-', '+']) {
            return Err(refused());
        }
        let value = Decimal::from_str_exact(text).map_err(|_| refused())?.normalize();
        if value > Decimal::from(MARKS_MAX) || value.scale() > MARKS_PLACES_MAX {
            return Err(refused());
        }
        Ok(Self(value))
    }
}

impl fmt::Display for Marks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

stored_as_text!(Marks);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_are_plain_decimals_within_their_bounds() {
        for (text, shown) in [
            ("1", "1"),
            ("0.250", "0.25"),
            ("1000", "1000"),
            (".5", "0.5"),
            ("2.", "2"),
        ] {
            assert_eq!(text.parse::<Marks>().unwrap().to_string(), shown, "{text}");
        }
        for text in ["", "-1", "+1", "1e3", "1000.1", "0.00001", "एक", "NaN"] {
            assert!(text.parse::<Marks>().is_err(), "{text}");
        }
    }
}
