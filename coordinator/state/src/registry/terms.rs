//! A sitting as it stands in one district: its plan, with all that was changed since. Whoever asks when a sitting is open, or for whom,
//! asks here and not the plan.

use std::collections::BTreeSet;

use protocol::{
    amendment::{Amendment, Replacement},
    ids::{CandidateId, DistrictId, SittingId},
    sitting::Sitting,
    time::Instant,
};

use super::Registry;

/// One sitting in one district.
#[derive(Debug, Clone, Copy)]
pub struct Terms<'a> {
    /// As it was planned; its times may no longer hold.
    pub planned: &'a Sitting,
    /// It need not be one of the sitting's.
    pub district: DistrictId,
    /// What the board has changed here.
    pub amendment: &'a Amendment,
    /// The sitting that this is a reserve of, or else itself.
    pub original: SittingId,
    /// Whether its paper was withdrawn.
    pub is_withdrawn: bool,
    /// The candidates of a resit.
    pub named: Option<&'a BTreeSet<CandidateId>>,
}

impl Terms<'_> {
    /// From when an attempt may begin.
    pub fn opens(&self) -> Instant {
        self.amendment.opens(self.planned)
    }

    /// Until when an attempt may begin.
    pub fn closes(&self) -> Instant {
        self.amendment.closes(self.planned)
    }

    /// The latest deadline of somebody who has no extra time of their own.
    pub fn ends(&self) -> Instant {
        self.closes().plus_ms(self.amendment.time.more_ms.into())
    }

    /// Whether this is the paper that the district sits, among an original and its reserves.
    pub fn is_selected(&self) -> bool {
        self.amendment.selects(self.original, self.planned.id)
    }

    /// Whether the board has cancelled it in this district.
    pub fn is_cancelled(&self) -> bool {
        self.amendment.cancelled.is_some()
    }

    /// Whether candidates can begin it while it is open.
    pub fn takes_place(&self) -> bool {
        self.is_selected() && !self.is_cancelled() && !self.is_withdrawn
    }

    /// Whether the exam is meant for this candidate of the district, on whichever paper.
    pub fn includes(&self, candidate: CandidateId, batch: &str) -> bool {
        self.planned.includes(self.district, batch)
            && self.named.is_none_or(|named| named.contains(&candidate))
    }
}

impl Registry {
    pub(crate) fn terms<'a>(&'a self, planned: &'a Sitting, district: DistrictId) -> Terms<'a> {
        let original = self.original_of(planned.id);
        let row = self.amendments.by_district.get(&(original, district));
        Terms {
            planned,
            district,
            amendment: row.map_or(Amendment::NONE, |row| &row.amendment),
            original,
            is_withdrawn: self.consent.withdrawals.contains(&planned.paper),
            named: self
                .amendments
                .replacements
                .get(&original)
                .and_then(Replacement::candidates),
        }
    }

    /// The terms of a sitting in each of its districts.
    pub(crate) fn all_terms<'a>(&'a self, planned: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        planned
            .districts
            .iter()
            .map(|district| self.terms(planned, *district))
    }

    /// The terms of each sitting of a district.
    pub(crate) fn terms_in(&self, district: DistrictId) -> impl Iterator<Item = Terms<'_>> {
        self.sittings_in(district)
            .map(move |row| self.terms(&row.sitting, district))
    }

    /// See [`Terms::original`].
    pub(crate) fn original_of(&self, sitting: SittingId) -> SittingId {
        self.amendments
            .replacements
            .get(&sitting)
            .and_then(Replacement::reserve_of)
            .unwrap_or(sitting)
    }
}
