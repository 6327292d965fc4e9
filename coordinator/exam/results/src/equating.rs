//! Equipercentile equating, unsmoothed, as in Kolen and Brennan, *Test Equating, Scaling, and Linking*, chapter 2. A
//! total on one paper is worth the mean, over the papers of the scale, of the totals that have the same percentile
//! rank.
//!
//! Totals are counted at the nearest whole mark, and each such count is spread evenly from half a mark below to half a
//! mark above. All arithmetic uses integers, and only the equated total is rounded.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::{OutOf, Points};

/// The minimum number of candidates on each paper for equating. With fewer, chance moves an equated total by whole
/// marks, so the board must decide.
pub const CANDIDATES_MIN: u32 = 1_500;

const ONE: i128 = Points::ONE.0 as i128;

/// The distribution of the ranked candidates' totals on one paper, as a publication signs it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Totals {
    /// The greatest maximum score that any of these candidates had.
    pub max: Points,
    /// The number of candidates for each total, rounded to whole marks.
    pub counts: BTreeMap<i32, u32>,
}

/// The score distributions onto which marks are equated, by paper: either all regular papers, or the base paper alone.
pub type Scale = BTreeMap<String, Totals>;

/// Turns marks on one paper into marks on a [`Scale`].
#[derive(Debug, Clone)]
pub struct Conversion {
    own: (Distribution, Points),
    scale: Vec<(Distribution, Points)>,
}

/// How many candidates have each whole mark on one paper.
#[derive(Debug, Clone)]
pub struct Distribution {
    /// The non-empty bins, in ascending order.
    bins: Vec<Bin>,
    candidates: i128,
}

#[derive(Debug, Clone, Copy)]
struct Bin {
    /// The bin's lower edge in [`Points`], which is half a mark below its whole mark.
    from: i128,
    count: i128,
    /// The number of candidates in all lower bins.
    below: i128,
}

impl Totals {
    /// Scales each total to the greatest of their maxima, and counts it at its nearest whole mark.
    pub fn of(all: impl Iterator<Item = OutOf> + Clone) -> Self {
        let max = all.clone().map(|one| one.max).max().unwrap_or_default();
        Self {
            max,
            counts: count(all.map(|one| one.scaled_to(max))),
        }
    }

    pub fn candidates(&self) -> u64 {
        self.counts.values().copied().map(u64::from).sum()
    }
}

fn count(totals: impl IntoIterator<Item = Points>) -> BTreeMap<i32, u32> {
    let mut counts = BTreeMap::new();
    for total in totals {
        *counts
            .entry((total.0 + Points::ONE.0 / 2).div_euclid(Points::ONE.0) as i32)
            .or_default() += 1;
    }
    counts
}

impl Conversion {
    /// Creates the conversion from a paper with the totals `own` to the mean of the papers in `scale`. If `scale` has
    /// only one paper, that is the base paper.
    pub fn new(own: &Totals, scale: &Scale) -> Self {
        let prepared = |one: &Totals| (Distribution::from(&one.counts), one.max);
        Self {
            own: prepared(own),
            scale: scale.values().map(prepared).collect(),
        }
    }

    /// Returns the equated value of `marks`, out of the greatest maximum in the scale.
    pub fn apply(&self, marks: OutOf) -> OutOf {
        let max = self.scale.iter().map(|(_, max)| *max).max().unwrap_or_default();
        let each = self.scale.iter().map(|(other, its_max)| {
            let total = self
                .own
                .0
                .equivalent(marks.scaled_to(self.own.1), other)
                .unwrap_or_default();
            i128::from(OutOf { total, max: *its_max }.scaled_to(max).0)
        });
        let mean = Points::quotient(each.sum(), self.scale.len().max(1) as i128);
        // Clamp the result: the extra half mark at each end of the scale is an artefact of the method.
        let least = marks.scaled_to(max).min(Points(0));
        OutOf {
            total: mean.max(least).min(max),
            max,
        }
    }
}

impl FromIterator<Points> for Distribution {
    fn from_iter<I: IntoIterator<Item = Points>>(totals: I) -> Self {
        Self::from(&count(totals))
    }
}

impl From<&BTreeMap<i32, u32>> for Distribution {
    fn from(counts: &BTreeMap<i32, u32>) -> Self {
        let mut candidates = 0;
        let bins = counts
            .iter()
            .filter(|(_, count)| **count > 0)
            .map(|(&mark, &count)| {
                let count = i128::from(count);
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
    /// Returns the total on `base` that has the same percentile rank as `total` has on this paper. Returns `None` if
    /// either distribution is empty.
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
