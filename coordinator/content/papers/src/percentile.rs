//! The percentile of a total among those of an exam. It uses exact integer arithmetic, so that anybody can reproduce it.

use rust_decimal::Decimal;

/// Decimal places of a percentile.
const PERCENTILE_PLACES: u32 = 7;

/// A percentile in steps of a ten-millionth.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Percentile(u32);

impl Percentile {
    /// Computes 100 × `at_most` ÷ `ranked`. `ranked` must not be 0.
    pub fn of(at_most: u32, ranked: u32) -> Self {
        let all = 100 * 10u64.pow(PERCENTILE_PLACES);
        let (at_most, ranked) = (u64::from(at_most), u64::from(ranked));
        // Rounds a ÷ n half up, as the integer quotient (2a + n) ÷ 2n.
        Self(((2 * all * at_most + ranked) / (2 * ranked)) as u32)
    }

    /// Formats the percentile with exactly seven decimal places.
    pub fn text(self) -> String {
        Decimal::new(i64::from(self.0), PERCENTILE_PLACES).to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_half_of_the_last_place_is_rounded_up() {
        // 100 ÷ 128 = 0.78125 exactly.
        assert_eq!(Percentile::of(1, 128).text(), "0.7812500");
        // 100 × 1 ÷ 400,000 = 0.00025; 100 ÷ 3 = 33.33333333…
        assert_eq!(Percentile::of(1, 400_000).text(), "0.0002500");
        assert_eq!(Percentile::of(1, 3).text(), "33.3333333");
        // 10^9 ÷ 1024 = 976,562.5: the half goes up.
        assert_eq!(Percentile::of(1, 1024).text(), "0.0976563");
    }
}
