//! Integer sums over a set of candidates. The analysis of a large exam adds these up for each distinct answer, and so
//! avoids decimal arithmetic for every candidate and item.

use std::ops::AddAssign;

use rust_decimal::{Decimal, prelude::ToPrimitive as _};

use super::Group;

/// Marks are summed in millionths. The sum of squares over 400,000 candidates stays far within 128 bits.
const PLACES: u32 = 6;

/// Sums over the candidates who gave the same answer to one item.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tally {
    pub(super) candidates: u32,
    pub(super) upper: u32,
    pub(super) lower: u32,
    pub(super) not_reached: u32,
    /// The sum of the candidates' total marks, in millionths (see [`steps`]).
    pub(super) totals: i128,
    /// The sum of the squares of the values that `totals` adds up.
    pub(super) squares: i128,
}

impl Tally {
    pub(super) fn of(total: Decimal, group: Group) -> Self {
        let total = steps(total);
        Self {
            candidates: 1,
            upper: (group == Group::Upper).into(),
            lower: (group == Group::Lower).into(),
            not_reached: 0,
            totals: total,
            squares: total * total,
        }
    }

    /// Records that `more` of these candidates did not reach the item.
    #[must_use]
    pub fn with_not_reached(mut self, more: u32) -> Self {
        self.not_reached += more;
        self
    }

    /// Returns whether the tally contains no candidates.
    pub fn is_empty(&self) -> bool {
        self.candidates == 0
    }

    pub(super) fn total(&self) -> Decimal {
        Decimal::from_i128_with_scale(self.totals, PLACES)
    }
}

impl AddAssign<&Self> for Tally {
    #[inline]
    fn add_assign(&mut self, other: &Self) {
        self.candidates += other.candidates;
        self.upper += other.upper;
        self.lower += other.lower;
        self.not_reached += other.not_reached;
        self.totals += other.totals;
        self.squares += other.squares;
    }
}

/// Converts `marks` to whole millionths.
pub(super) fn steps(marks: Decimal) -> i128 {
    let scaled = marks * Decimal::from(10_i64.pow(PLACES));
    scaled.round().to_i128().unwrap_or_default()
}
