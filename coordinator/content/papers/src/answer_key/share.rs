//! The value of a response as a share of the item's marks: a percentage from -100 to 100. Importers store it in keys as
//! the file writes it, and scoring multiplies the intended value ([`Share::exact`]) by the marks. The bounds here and
//! on [`Marks`] ensure that no product is ever rounded.

use std::{fmt, str::FromStr};

use qti::{marks::Marks, stored_as_text};
use rust_decimal::Decimal;

/// The maximum number of decimal places in a share. With the four places of marks and the two that a percentage adds, a
/// `Decimal` still has room for a paper's sum.
pub const SHARE_PLACES_MAX: u32 = 14;

/// 99.9 %. Shares that add up to at least this count as full marks, because files write a third as 33.33333.
const NEARLY_ALL: Decimal = Decimal::from_parts(999, 0, 0, false, 1);

/// The largest denominator that [`Share::exact`] recognises. An item has up to 26 options, and each may earn an equal
/// part.
const PARTS_MAX: u32 = 26;

/// The largest denominator for a share with only one decimal place, which is less precise: 7.7 stays 7.7, but 33.3 is a
/// third.
const PARTS_MAX_BY_ONE_PLACE: u32 = 9;

/// A percentage of an item's marks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Share(Decimal);

/// The error for a text or number that is not a valid [`Share`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a percentage; write a number from -100 to 100, e.g. 50 or -33.33333")]
pub struct NotAShare(String);

impl Share {
    /// 100 percent: the item's full marks.
    pub const ALL: Self = Self(Decimal::ONE_HUNDRED);
    /// 0 percent: no marks and no penalty.
    pub const NONE: Self = Self(Decimal::ZERO);

    /// Creates a share from a percentage. Fails if it is outside -100 to 100, or has more than [`SHARE_PLACES_MAX`]
    /// decimal places.
    pub fn of_percent(percent: Decimal) -> Result<Self, NotAShare> {
        let value = percent.normalize();
        if value.abs() > Decimal::ONE_HUNDRED || value.scale() > SHARE_PLACES_MAX {
            return Err(NotAShare(value.to_string()));
        }
        Ok(Self(value))
    }

    /// Returns the percentage as it was written, from -100 to 100.
    pub fn percent(self) -> Decimal {
        self.0
    }

    /// Returns the intended percentage: 33.33333, 33.33 and 33.3 all become a third, to [`SHARE_PLACES_MAX`] places. A
    /// percentage is taken as a simple fraction if it equals that fraction, rounded or truncated to the places that
    /// were written.
    pub fn exact(self) -> Decimal {
        let places = self.0.scale();
        let parts_max = match places {
            0 => 0,
            1 => PARTS_MAX_BY_ONE_PLACE,
            _ => PARTS_MAX,
        };
        let parts = (3..=parts_max).map(Decimal::from);
        let mut meant = parts.map(|parts| {
            let part = (self.0 * parts / Decimal::ONE_HUNDRED).round();
            part * Decimal::ONE_HUNDRED / parts
        });
        let found = meant.find(|meant| (meant - self.0).abs() < Decimal::new(1, places));
        found.map_or(self.0, |meant| meant.round_dp(SHARE_PLACES_MAX).normalize())
    }

    /// Returns whether `percent`, a sum of shares, is close enough to 100 to count as full marks.
    pub fn is_nearly_all(percent: Decimal) -> bool {
        percent >= NEARLY_ALL
    }

    /// Returns `percent` per cent of `marks`, exactly.
    pub fn of(percent: Decimal, marks: Marks) -> Decimal {
        percent * marks.decimal() * Decimal::new(1, 2)
    }
}

impl FromStr for Share {
    type Err = NotAShare;

    fn from_str(text: &str) -> Result<Self, NotAShare> {
        let refused = || NotAShare(text.chars().take(20).collect());
        let value = Decimal::from_str_exact(text).map_err(|_| refused())?;
        Self::of_percent(value).map_err(|_| refused())
    }
}

impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

stored_as_text!(Share);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_file_writes_short_is_the_part_that_it_stands_for() {
        for (written, meant) in [
            ("33.33333", "33.33333333333333"),
            ("33.33", "33.33333333333333"),
            ("33.34", "33.33333333333333"),
            ("33.3", "33.33333333333333"),
            ("-66.66667", "-66.66666666666667"),
            ("14.28571", "14.28571428571429"),
            ("83.33", "83.33333333333333"),
            ("12.5", "12.5"),
            ("7.7", "7.7"),
            ("33", "33"),
            ("99.75", "99.75"),
            ("0", "0"),
        ] {
            let share: Share = written.parse().unwrap();
            assert_eq!(share.exact().to_string(), meant, "{written}");
        }
    }

    #[test]
    fn a_share_is_exact_and_bounded_and_three_thirds_are_all() {
        let third: Share = "33.33333".parse().unwrap();
        let marks: Marks = "0.1001".parse().unwrap();
        assert_eq!(Share::of(third.percent(), marks).to_string(), "0.03336666333");
        assert!(Share::is_nearly_all(third.percent() * Decimal::from(3)));
        assert!(!Share::is_nearly_all("99.8".parse().unwrap()));
        for text in ["100.1", "-101", "", "a", "0.000000000000001"] {
            assert!(text.parse::<Share>().is_err(), "{text}");
        }
    }
}
