//! Percentile normalisation across slots (sittings), which puts candidates who sat papers of different difficulty on
//! one merit list. The ops API calls it with the totals of several sittings. It uses exact integer arithmetic, so that
//! anybody can reproduce the result from the export.
//!
//! For a candidate in a slot with `n` scored candidates, `m` of whom have a total of at most the candidate's own:
//! percentile = 100 × m ÷ n, to seven decimal places, with halves rounded up. Equal totals have equal percentiles, and
//! the best of a slot has 100.
//!
//! The merit list is ordered by percentile (as published, seven places), then by fewer wrong responses. Candidates who
//! are equal in both share a rank, and the following ranks are skipped (1, 2, 2, 4). Within a rank, they are ordered by
//! candidate number.

use std::{cmp::Reverse, collections::BTreeMap};

use protocol::ids::{CandidateId, SittingId};
use rust_decimal::Decimal;

/// Decimal places of a percentile.
pub const PERCENTILE_PLACES: u32 = 7;

/// The maximum number of candidates in all slots together, which is the limit of one roster file.
pub const CANDIDATES_MAX: usize = 1_000_000;

/// One candidate's total.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Sat {
    /// The candidate who sat the attempt.
    pub candidate: CandidateId,
    /// The candidate's marks over all items.
    pub total: Decimal,
    /// The candidate's number of wrong responses.
    pub wrong: u16,
}

/// One candidate's entry in the merit list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Placed {
    /// The rank, counted from 1. Tied candidates share a rank.
    pub rank: u32,
    /// The sitting (slot) in which the candidate was scored.
    pub sitting: SittingId,
    /// The candidate's number and raw score.
    pub sat: Sat,
    /// The number of scored candidates in the slot.
    pub slot: u32,
    /// The number of candidates in the slot whose total is at most this candidate's.
    pub at_most: u32,
    /// The candidate's percentile within their own slot.
    pub percentile: Percentile,
}

/// A percentile in steps of a ten-millionth.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Percentile(u32);

/// Why a merit list cannot be made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NormaliseError {
    /// A candidate appears in two slots.
    #[error(
        "candidate {candidate} was scored in sittings {one} and {other}; a merit list has everybody once: leave one of the sittings out"
    )]
    Twice {
        /// The candidate who was scored in both sittings.
        candidate: CandidateId,
        /// The first of the two sittings.
        one: SittingId,
        /// The second of the two sittings.
        other: SittingId,
    },
    /// There are more than [`CANDIDATES_MAX`] candidates.
    #[error(
        "{0} candidates are more than the {CANDIDATES_MAX} of one list; normalise fewer sittings at once"
    )]
    TooMany(usize),
}

impl Percentile {
    /// Computes 100 × `at_most` ÷ `slot`. `slot` must not be 0.
    pub fn of(at_most: u32, slot: u32) -> Self {
        let all = 100 * 10u64.pow(PERCENTILE_PLACES);
        let (at_most, slot) = (u64::from(at_most), u64::from(slot));
        // Rounds a ÷ n half up, as the integer quotient (2a + n) ÷ 2n.
        Self(((2 * all * at_most + slot) / (2 * slot)) as u32)
    }

    /// Formats the percentile with exactly seven decimal places.
    pub fn text(self) -> String {
        Decimal::new(i64::from(self.0), PERCENTILE_PLACES).to_string()
    }
}

/// Computes the merit list of all `slots`, best first.
pub fn normalise(slots: &BTreeMap<SittingId, Vec<Sat>>) -> Result<Vec<Placed>, NormaliseError> {
    let count = slots.values().map(Vec::len).sum();
    if count > CANDIDATES_MAX {
        return Err(NormaliseError::TooMany(count));
    }
    let mut list: Vec<Placed> = Vec::with_capacity(count);
    for (sitting, slot) in slots {
        list.extend(placed_in_slot(*sitting, slot));
    }
    refuse_twice(&mut list)?;
    list.sort_unstable_by_key(|one| (merit(one), one.sat.candidate));
    let mut rank = (0, None);
    for (place, one) in (1..).zip(&mut list) {
        let merit = merit(one);
        if rank.1 != Some(merit) {
            rank = (place, Some(merit));
        }
        one.rank = rank.0;
    }
    Ok(list)
}

fn merit(one: &Placed) -> (Reverse<Percentile>, u16) {
    (Reverse(one.percentile), one.sat.wrong)
}

fn placed_in_slot(sitting: SittingId, slot: &[Sat]) -> Vec<Placed> {
    let mut totals: Vec<Decimal> = slot.iter().map(|sat| sat.total).collect();
    totals.sort_unstable();
    let count = slot.len() as u32;
    let place = |sat: &Sat| {
        let at_most = totals.partition_point(|total| *total <= sat.total) as u32;
        Placed {
            rank: 0,
            sitting,
            sat: *sat,
            slot: count,
            at_most,
            percentile: Percentile::of(at_most, count),
        }
    };
    slot.iter().map(place).collect()
}

fn refuse_twice(list: &mut [Placed]) -> Result<(), NormaliseError> {
    list.sort_unstable_by_key(|one| (one.sat.candidate, one.sitting));
    let twice = list
        .windows(2)
        .find(|pair| pair[0].sat.candidate == pair[1].sat.candidate);
    twice.map_or(Ok(()), |pair| {
        Err(NormaliseError::Twice {
            candidate: pair[0].sat.candidate,
            one: pair[0].sitting,
            other: pair[1].sitting,
        })
    })
}

#[cfg(test)]
mod tests;
