//! What an answer earns, as a percentage of the question's marks: an exact decimal from -100 to 100. A third is stored
//! as the file writes it (33.33333), never as a binary floating-point number.

use std::{fmt, str::FromStr};

use papers::answer_key::Share;
use rust_decimal::Decimal;

/// The maximum length of a fraction that is kept exactly as written.
const CHARS_MAX: usize = 16;
/// The maximum length of a floating-point number as programs print it, such as 33.333333333333336.
const PRINTED_CHARS_MAX: usize = 24;
/// The number of decimal places to which such a floating-point number is rounded. It matches how Moodle writes a third.
const PRINTED_PLACES: u32 = 5;

/// What an answer earns, as a percentage of the question's marks from -100 to 100.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fraction(Decimal);

/// The error for a text that is not a valid [`Fraction`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a percentage; write a number from -100 to 100, e.g. 50 or -33.33333")]
pub struct NotAFraction(String);

impl Fraction {
    /// 0 %: the answer earns nothing.
    pub const NONE: Self = Self(Decimal::ZERO);
    /// 100 %: the answer earns full marks.
    pub const ALL: Self = Self(Decimal::ONE_HUNDRED);

    /// Returns the percentage, from -100 to 100.
    pub fn percent(self) -> Decimal {
        self.0
    }

    /// Returns whether the answer earns any marks.
    pub fn is_positive(self) -> bool {
        self.0 > Decimal::ZERO
    }
}

impl From<Share> for Fraction {
    fn from(share: Share) -> Self {
        Self(share.percent())
    }
}

impl FromStr for Fraction {
    type Err = NotAFraction;

    fn from_str(text: &str) -> Result<Self, NotAFraction> {
        let refused = || NotAFraction(text.chars().take(CHARS_MAX).collect());
        let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
        let is_plain = digits.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
        // Refuse long values below 1 % instead of rounding them, which could turn them into zero.
        let chars_max = if digits.starts_with('0') {
            CHARS_MAX
        } else {
            PRINTED_CHARS_MAX
        };
        if text.len() > chars_max || !is_plain || digits.is_empty() {
            return Err(refused());
        }
        let value = Decimal::from_str_exact(text).map_err(|_| refused())?;
        let value = if text.len() >= CHARS_MAX {
            value.round_dp(PRINTED_PLACES)
        } else {
            value
        }
        .normalize();
        if value.abs() > Decimal::ONE_HUNDRED {
            return Err(refused());
        }
        Ok(Self(value))
    }
}

impl fmt::Display for Fraction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} %", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fractions_are_exact_percentages() {
        for (text, shown) in [
            ("50", "50 %"),
            ("-100", "-100 %"),
            ("33.33333", "33.33333 %"),
            ("+5.0", "5 %"),
        ] {
            assert_eq!(text.parse::<Fraction>().unwrap().to_string(), shown);
        }
        for text in ["", "-", ".", "101", "-100.1", "1e2", "५०", "0.00000000000000001"] {
            assert!(text.parse::<Fraction>().is_err(), "{text}");
        }
    }
}
