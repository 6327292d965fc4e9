//! A sitting as it stands in one district: its plan, with all that was changed since. Whoever asks when a sitting is open, or for whom,
//! asks here and not the plan.

use std::collections::BTreeSet;

use protocol::{
    amendment::{Amendment, Replacement},
    exam::{self, ExamId},
    ids::{CandidateId, DistrictId, SittingId},
    sitting::Sitting,
    time::Instant,
};

use roaring::RoaringBitmap;

use super::Registry;
use crate::cohorts::Group;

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
    /// `None` for a sitting by batch.
    pub exam: Option<ExamId>,
    /// The sitting of those in the exam and district who were given none.
    pub default_sitting: Option<SittingId>,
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

    /// Whether it is meant for this candidate of the district, on whichever paper.
    pub fn includes(&self, candidate: CandidateId, group: Group<&str>) -> bool {
        self.admits(group) && self.named.is_none_or(|named| named.contains(&candidate))
    }

    /// The same for a whole group, but for the names of a resit. That may take people from all of its exam's sittings.
    pub fn admits(&self, group: Group<&str>) -> bool {
        match group {
            Group::Batch(batch) => self.planned.includes(self.district, batch),
            Group::Exam(exam, own) => {
                self.exam == Some(exam)
                    && self.planned.districts.contains(&self.district)
                    && (self.named.is_some() || own.or(self.default_sitting) == Some(self.original))
            }
        }
    }

    /// Its times here, as seats are planned by them.
    pub fn shift(&self) -> exams::Shift {
        exams::Shift {
            sitting: self.original,
            district: self.district,
            opens: self.opens(),
            ends: self.ends(),
            duration_ms: self.planned.duration_ms,
        }
    }
}

impl Registry {
    pub(crate) fn terms<'a>(&'a self, planned: &'a Sitting, district: DistrictId) -> Terms<'a> {
        let original = self.original_of(planned.id);
        let exam = planned.exam();
        // A plan that is being checked is not among the sittings yet.
        let new = Some((original, false)).filter(|_| !self.sittings.contains(&original));
        Terms {
            planned,
            district,
            exam,
            default_sitting: exam
                .and_then(|exam| exam::default_sitting(self.shifts_in(exam, district).chain(new))),
            amendment: self.amendment(original, district),
            original,
            is_withdrawn: self.consent.withdrawals.contains(&planned.paper),
            named: self
                .amendments
                .replacements
                .get(&original)
                .and_then(Replacement::candidates),
        }
    }

    fn amendment(&self, original: SittingId, district: DistrictId) -> &Amendment {
        let row = self.amendments.by_district.get(&(original, district));
        row.map_or(Amendment::NONE, |row| &row.amendment)
    }

    /// An exam's sittings in a district, each with whether it is stopped: cancelled, or its selected paper withdrawn.
    pub(crate) fn shifts_in(
        &self,
        exam: ExamId,
        district: DistrictId,
    ) -> impl Iterator<Item = (SittingId, bool)> {
        self.shifts
            .get(&exam)
            .into_iter()
            .flatten()
            .filter_map(move |id| {
                let amendment = self.amendment(*id, district);
                let selected = amendment
                    .reserve
                    .and_then(|id| self.sittings.get(&id))
                    .or_else(|| self.sittings.get(id))?;
                let is_stopped = amendment.cancelled.is_some()
                    || self.consent.withdrawals.contains(&selected.sitting.paper);
                selected
                    .sitting
                    .districts
                    .contains(&district)
                    .then_some((*id, is_stopped))
            })
    }

    /// Everybody whose group has the sitting in this district, whether a resit names them or not.
    pub(crate) fn admitted(&self, terms: &Terms<'_>) -> RoaringBitmap {
        self.cohorts
            .select(|cohort| cohort.district == terms.district && terms.admits(cohort.group))
    }

    /// Those whom the sitting is for in this district.
    pub(crate) fn members(&self, terms: &Terms<'_>) -> RoaringBitmap {
        let all = self.admitted(terms);
        match terms.named {
            Some(named) => named
                .iter()
                .map(|id| id.0)
                .filter(|id| all.contains(*id))
                .collect(),
            None => all,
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
