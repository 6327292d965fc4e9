//! What a response brings, as a share of the item's marks: a percentage from -100 to 100. Importers put it into keys as the
//! file writes it, scoring multiplies what it stands for ([`Share::exact`]) with the marks; with the bounds kept here and by
//! [`Marks`] no product is ever rounded.

use std::{fmt, str::FromStr};

use qti::{marks::Marks, stored_as_text};
use rust_decimal::Decimal;

/// Decimal places of a share. With the four of marks and the two of a percentage they leave room for a paper's sum.
pub const SHARE_PLACES_MAX: u32 = 14;

/// Shares that reach this together count as all: files write a third as 33.33333.
const NEARLY_ALL: Decimal = Decimal::from_parts(999, 0, 0, false, 1);

/// Equal parts of which a share can be some: each of an item's options may bring one.
const PARTS_MAX: u32 = 26;

/// The same for a share with one decimal place, which says less: 7.7 is 7.7, and 33.3 a third.
const PARTS_MAX_BY_ONE_PLACE: u32 = 9;

/// A percentage of an item's marks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Share(Decimal);

/// A text or number that is not a share.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a percentage; write a number from -100 to 100, e.g. 50 or -33.33333")]
pub struct NotAShare(String);

impl Share {
    /// 100 percent: the item's full marks.
    pub const ALL: Self = Self(Decimal::ONE_HUNDRED);
    /// 0 percent: no marks and no penalty.
    pub const NONE: Self = Self(Decimal::ZERO);

    /// A share of so many per cent.
    pub fn of_percent(percent: Decimal) -> Result<Self, NotAShare> {
        let value = percent.normalize();
        if value.abs() > Decimal::ONE_HUNDRED || value.scale() > SHARE_PLACES_MAX {
            return Err(NotAShare(value.to_string()));
        }
        Ok(Self(value))
    }

    /// The value, from -100 to 100.
    pub fn percent(self) -> Decimal {
        self.0
    }

    /// The percentage that is meant: 33.33333, 33.33 and 33.3 are a third, to [`SHARE_PLACES_MAX`] places. A percentage stands
    /// for a part of so many equal ones where it is that part, rounded or cut to the places that were written.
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

    /// Whether shares of so many per cent together stand for all marks.
    pub fn is_nearly_all(percent: Decimal) -> bool {
        percent >= NEARLY_ALL
    }

    /// So many per cent of the marks, exactly.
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
