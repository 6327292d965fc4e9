//! Marks as a result states them: fixed-point numbers with four decimal places, so that all comparisons are exact.

use std::{borrow::Cow, fmt};

use rust_decimal::{Decimal, RoundingStrategy};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

const PLACES: u32 = 4;

/// The number of decimal places used while summing items' marks. It is enough for a partial-credit fraction times an
/// item's marks, so only the sum is rounded.
const FINE_PLACES: u32 = 20;

/// The bound on any amount of marks. It exceeds what all items of a paper can be worth together.
const MARKS_MAX: i64 = 100_000_000;

/// An amount of marks, in ten-thousandths of a mark. In JSON it is decimal text, such as `"82.5"`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Points(pub i64);

/// Marks with the maximum that they are out of.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OutOf {
    /// The marks. They are negative if penalties outweigh the correct answers.
    pub total: Points,
    /// The marks that a faultless attempt gets.
    pub max: Points,
}

impl Points {
    /// One whole mark, which is 10,000 points.
    pub const ONE: Self = Self(10_i64.pow(PLACES));

    /// Rounds `marks` to four decimal places, with halves away from zero.
    pub fn of(marks: Decimal) -> Self {
        Self::of_fine(fine(marks))
    }

    pub(crate) fn of_fine(sum: i128) -> Self {
        const DIGITS: u32 = FINE_PLACES - PLACES;
        const STEP: u128 = 10_u128.pow(DIGITS);
        // This runs for each section of each sheet, so avoid a 128-bit division. Shifting out the power of two usually
        // leaves a 64-bit division by a constant, which compiles to a multiplication.
        match u64::try_from((sum.unsigned_abs() + STEP / 2) >> DIGITS) {
            Ok(rest) => Self((rest / 5_u64.pow(DIGITS)) as i64 * sum.signum() as i64),
            Err(_) => Self::quotient(sum, STEP as i128),
        }
    }

    /// Divides, and rounds halves away from zero. `divisor` must be positive. The result is clamped to `MARKS_MAX`,
    /// which only an absurd key reaches.
    pub(crate) fn quotient(dividend: i128, divisor: i128) -> Self {
        let bound = i128::from(MARKS_MAX * Self::ONE.0);
        let rounded = (dividend.saturating_add(dividend.signum() * (divisor / 2))) / divisor;
        Self(rounded.clamp(-bound, bound) as i64)
    }

    /// Converts to a decimal without trailing zeros.
    pub fn decimal(self) -> Decimal {
        Decimal::new(self.0, PLACES).normalize()
    }
}

impl OutOf {
    pub(crate) fn plus(self, awarded: Option<Points>) -> Self {
        let total = Points(self.total.0 + awarded.unwrap_or_default().0);
        Self { total, ..self }
    }

    /// Returns `total / max` with 24 decimal places, as a sort key. The order is exact across different maxima: a
    /// maximum is at most 10¹², so two different shares differ within these 24 places.
    pub(crate) fn share(self) -> i128 {
        const SCALE: i128 = 10_i128.pow(24);
        (i128::from(self.total.0) * SCALE)
            .checked_div_euclid(self.max.0.into())
            .unwrap_or_default()
    }

    /// Rescales the total proportionally from its own maximum to `max`.
    pub(crate) fn scaled_to(self, max: Points) -> Points {
        match self.max {
            own if own == max || own.0 <= 0 => self.total,
            own => Points::quotient(i128::from(self.total.0) * i128::from(max.0), own.0.into()),
        }
    }
}

/// Converts `marks` to an integer in units of 10⁻²⁰ marks.
pub(crate) fn fine(marks: Decimal) -> i128 {
    let marks = marks.round_dp_with_strategy(FINE_PLACES, RoundingStrategy::MidpointAwayFromZero);
    marks
        .mantissa()
        .saturating_mul(10_i128.pow(FINE_PLACES - marks.scale()))
}

impl fmt::Display for Points {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 % Self::ONE.0 {
            0 => (self.0 / Self::ONE.0).fmt(f),
            _ => self.decimal().fmt(f),
        }
    }
}

impl fmt::Display for OutOf {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {}", self.total, self.max)
    }
}

impl Serialize for Points {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Points {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Cow::<str>::deserialize(deserializer)?
            .parse()
            .map_err(D::Error::custom)
    }
}

impl std::str::FromStr for Points {
    type Err = crate::Error;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let marks = Decimal::from_str_exact(text).ok();
        let marks = marks.filter(|marks| marks.scale() <= PLACES && marks.abs() <= Decimal::from(MARKS_MAX));
        marks.map(Self::of).ok_or_else(|| {
            crate::Error("marks are a number such as 1 or 0.5, with at most four decimal places".into())
        })
    }
}

impl JsonSchema for Points {
    fn schema_name() -> Cow<'static, str> {
        "Points".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        schemars::json_schema!({ "type": "string", "description": "Marks as decimal text, with at most four places." })
    }
}
