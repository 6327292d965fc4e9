//! Equipercentile equating, unsmoothed, as in Kolen and Brennan, *Test Equating, Scaling, and Linking*, chapter 2. A total on one paper is
//! worth the total on the base paper that has the same percentile rank.
//!
//! Totals are counted at the nearest whole mark, and each such count is spread evenly from half a mark below to half a mark above. All
//! arithmetic is on whole numbers, and only the equivalent is rounded.

use std::collections::BTreeMap;

use crate::Points;

/// With fewer candidates on either paper, chance moves an equivalent by whole marks. The board must then decide.
pub const CANDIDATES_MIN: u32 = 1_500;

const ONE: i128 = Points::ONE.0 as i128;

/// How many candidates have each whole mark on one paper.
#[derive(Debug, Clone)]
pub struct Distribution {
    /// In ascending order, and none is empty.
    bins: Vec<Bin>,
    candidates: i128,
}

#[derive(Debug, Clone, Copy)]
struct Bin {
    /// Half a mark below the whole one, in points.
    from: i128,
    count: i128,
    /// Candidates in lower bins.
    below: i128,
}

impl FromIterator<Points> for Distribution {
    fn from_iter<I: IntoIterator<Item = Points>>(totals: I) -> Self {
        let mut counts = BTreeMap::<i64, i128>::new();
        for total in totals {
            *counts
                .entry((total.0 + Points::ONE.0 / 2).div_euclid(Points::ONE.0))
                .or_default() += 1;
        }
        let mut candidates = 0;
        let bins = counts.into_iter().map(|(mark, count)| {
            candidates += count;
            Bin {
                from: i128::from(mark) * ONE - ONE / 2,
                count,
                below: candidates - count,
            }
        });
        let bins = bins.collect();
        Self { bins, candidates }
    }
}

impl Distribution {
    /// What a total on this paper is worth on the base paper. `None` if nobody sat either.
    pub fn equivalent(&self, total: Points, base: &Self) -> Option<Points> {
        let total = i128::from(total.0);
        let own = self.bins.get(
            self.bins
                .partition_point(|bin| bin.from <= total)
                .saturating_sub(1),
        )?;
        // The percentile rank times the base paper's candidates is `rank ÷ per_candidate`.
        let rank = (own.below * ONE + (total - own.from).clamp(0, ONE) * own.count) * base.candidates;
        let per_candidate = self.candidates * ONE;
        let place = base
            .bins
            .partition_point(|bin| bin.below * per_candidate <= rank)
            .checked_sub(1)?;
        let bin = base.bins[place];
        let within = rank - bin.below * per_candidate;
        if let Some(lower) = place.checked_sub(1).filter(|_| within == 0) {
            // All marks between two bins have this rank, so the middle of them is taken.
            return Some(Points::quotient(base.bins[lower].from + ONE + bin.from, 2));
        }
        let divisor = self.candidates * bin.count;
        Some(Points::quotient(bin.from * divisor + within, divisor))
    }
}
