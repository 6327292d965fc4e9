//! The timetable: when each exam's sittings take place in each district. Build it once to check many registrations. A
//! proposed sitting can be added to it for checking.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Registration, Shift, Stay};
use protocol::{
    amendment::Replacement,
    exam::{ExamId, default_sitting},
    ids::{CandidateId, SittingId},
    site::Site,
    sitting::Sitting,
};

use super::seated_at;
use crate::{state::State, tables::registry::Terms};

/// The maximum extra time, which doubles the duration.
const EXTRA_PERMILLE_MAX: u16 = 1000;

/// The times of all exams' sittings. Reserves and resits are not listed as sittings of their own.
#[derive(Debug, Clone, Default)]
pub struct Timetable {
    /// The sittings' times for each exam and site. The bool is true if the sitting is cancelled or its paper withdrawn.
    /// A venue has an entry only if it may differ from its district.
    shifts: BTreeMap<(ExamId, Site), Vec<(Shift, bool)>>,
    /// For each exam, the time from its first opening until the last candidate with maximum extra time could finish.
    spans: BTreeMap<ExamId, Stay>,
    /// The sitting numbers of each exam's resits, oldest first. It is empty below feature level 10, where seat checks
    /// ignore resits.
    resits: BTreeMap<ExamId, Vec<SittingId>>,
}

/// When a registered candidate sits their exam, or why they have no time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Slot {
    /// The exam has no sitting in the candidate's district yet, or the candidate has no district.
    Unplanned,
    /// The exam has sittings in the candidate's district, but the candidate is assigned to none of them.
    Unassigned,
    /// The candidate's sitting is cancelled at their site, or its paper is withdrawn.
    Stopped(SittingId),
    /// The candidate sits at these times.
    In(Shift),
}

impl Slot {
    pub fn shift(self) -> Option<Shift> {
        match self {
            Self::In(shift) => Some(shift),
            Self::Unplanned | Self::Unassigned | Self::Stopped(_) => None,
        }
    }
}

impl State {
    /// Builds the timetable of all exams, including the board's changes.
    pub fn timetable(&self) -> Timetable {
        self.timetable_of(self.sittings())
    }

    /// Builds the timetable that checks in `exam` need. It leaves out other tests that are retired, so its cost does not
    /// grow over the years.
    pub fn timetable_for(&self, exam: ExamId) -> Timetable {
        self.timetable_of(self.active_sittings_with(Some(exam)))
    }

    /// Builds the timetable that checks of these people in `exam` need. A test has no seats, so only its people's
    /// other exams can clash with it, however many tests are held at the same time.
    pub fn timetable_among(&self, exam: ExamId, people: impl IntoIterator<Item = CandidateId>) -> Timetable {
        if self.level() < 13 || !self.is_examiners_exam(Some(exam)) || self.seated_count(exam) > 0 {
            return self.timetable_for(exam);
        }
        let active = &self.registry.active;
        let theirs = people.into_iter().flat_map(|id| self.exams_of(id)).copied();
        let exams: BTreeSet<ExamId> = theirs
            .filter(|other| active.tests.contains(other) || active.exams.contains(other))
            .chain([exam])
            .collect();
        self.timetable_of(exams.into_iter().flat_map(|exam| self.sittings_in(Some(exam))))
    }

    /// Builds the timetable of these sittings alone.
    pub fn timetable_of<'a>(&'a self, sittings: impl Iterator<Item = &'a Sitting>) -> Timetable {
        let mut timetable = Timetable::default();
        for sitting in sittings {
            let Some(exam) = sitting.exam() else { continue };
            let shifts = self.registry.shifts.get(&exam);
            if shifts.is_some_and(|all| all.contains(&sitting.id)) {
                for terms in self.all_terms(sitting) {
                    timetable.put(&self.selected(sitting, terms.site));
                }
            }
            let named = self.replacement(sitting.id).and_then(Replacement::candidates);
            if self.level() >= 10 && named.is_some() {
                timetable.resits.entry(exam).or_default().push(sitting.id);
            }
        }
        timetable
    }

    /// Returns the newest resit that names a candidate. A registration has only one seat, which is then the seat for
    /// that resit.
    fn resit_naming(&self, timetable: &Timetable, (exam, id): (ExamId, CandidateId)) -> Option<SittingId> {
        let names = |resit: &SittingId| {
            self.replacement(*resit)
                .and_then(Replacement::candidates)
                .is_some_and(|all| all.contains(&id))
        };
        timetable.resits.get(&exam)?.iter().copied().rfind(names)
    }

    /// Returns the sitting that a candidate's seat is for: their newest resit, or else their regular sitting.
    pub fn seated_for(
        &self,
        timetable: &Timetable,
        key: (ExamId, CandidateId),
        one: &Registration,
    ) -> Option<SittingId> {
        self.resit_naming(timetable, key)
            .or_else(|| self.sitting_of(key.0, one))
    }

    /// Returns the time during which a candidate needs their seat for a resit, if a resit names them.
    pub fn resit_stay(
        &self,
        timetable: &Timetable,
        key: (ExamId, CandidateId),
        one: &Registration,
    ) -> Option<Stay> {
        let resit = self.sitting(self.resit_naming(timetable, key)?)?;
        Some(
            self.selected(resit, seated_at(one)?)
                .shift()
                .stay(one.extra_permille),
        )
    }

    /// Like [`Self::resit_stay`], but `None` if the resit is cancelled at the candidate's site, or its paper withdrawn.
    pub fn kept_for_resit(
        &self,
        timetable: &Timetable,
        key: (ExamId, CandidateId),
        one: &Registration,
    ) -> Option<Stay> {
        let resit = self.sitting(self.resit_naming(timetable, key)?)?;
        let terms = self.selected(resit, seated_at(one)?);
        terms
            .takes_place()
            .then(|| terms.shift().stay(one.extra_permille))
    }

    /// The exams that may have a sitting or a resit at this site and time.
    pub fn exams_seated_during(&self, timetable: &Timetable, site: Site, stay: Stay) -> BTreeSet<ExamId> {
        let overlaps = |id: &SittingId| {
            self.sitting(*id).is_some_and(|resit| {
                self.selected(resit, site)
                    .shift()
                    .stay(EXTRA_PERMILLE_MAX)
                    .overlaps(stay)
            })
        };
        let resat = timetable
            .resits
            .iter()
            .filter(|(_, all)| all.iter().any(overlaps));
        resat
            .map(|(exam, _)| *exam)
            .chain(timetable.exams_during(stay))
            .collect()
    }
}

impl Timetable {
    pub(super) fn has_resits(&self) -> bool {
        !self.resits.is_empty()
    }

    /// Adds a sitting at one site, or replaces it. Does nothing for a sitting that belongs to no exam.
    pub(super) fn put(&mut self, terms: &Terms<'_>) {
        let (Some(exam), shift) = (terms.exam, terms.shift()) else {
            return;
        };
        let held = self.at(exam, terms.site).cloned().unwrap_or_default();
        let shifts = self.shifts.entry((exam, terms.site)).or_insert(held);
        shifts.retain(|(other, _)| other.sitting != shift.sitting);
        shifts.push((shift, terms.is_cancelled() || terms.is_withdrawn));
        let longest = shift.stay(EXTRA_PERMILLE_MAX);
        let span = self.spans.entry(exam).or_insert(longest);
        (span.from, span.until) = (span.from.min(longest.from), span.until.max(longest.until));
    }

    fn at(&self, exam: ExamId, site: Site) -> Option<&Vec<(Shift, bool)>> {
        let own = self.shifts.get(&(exam, site));
        own.or_else(|| self.shifts.get(&(exam, site.of_district())))
    }

    /// Returns the site under which a registration's shifts are listed. A draw calls this millions of times, so the
    /// venue's name is hashed only if some venue of the district has its own shifts.
    fn site_of(&self, exam: ExamId, registration: &Registration) -> Option<Site> {
        let district = Site::from(registration.district?);
        match self.shifts.range((exam, district)..).nth(1) {
            Some(((of, next), _)) if (*of, next.district) == (exam, district.district) => {
                seated_at(registration)
            }
            _ => Some(district),
        }
    }

    /// Whether a sitting is cancelled at a venue, or its paper there withdrawn.
    pub fn is_stopped_at(&self, exam: ExamId, venue: Site, sitting: SittingId) -> bool {
        let mut all = self.at(exam, venue).into_iter().flatten();
        all.any(|(shift, is_stopped)| *is_stopped && shift.sitting == sitting)
    }

    /// Returns a registration's slot. If its assigned sitting is not among those of its district, it does not fall back
    /// to the default sitting.
    pub fn slot(&self, exam: ExamId, registration: &Registration) -> Slot {
        let Some(shifts) = self
            .site_of(exam, registration)
            .and_then(|site| self.at(exam, site))
        else {
            return Slot::Unplanned;
        };
        let sitting = registration.sitting.or_else(|| {
            default_sitting(
                shifts
                    .iter()
                    .map(|(shift, is_stopped)| (shift.sitting, *is_stopped)),
            )
        });
        match shifts.iter().find(|(shift, _)| Some(shift.sitting) == sitting) {
            Some((shift, false)) => Slot::In(*shift),
            Some((shift, true)) => Slot::Stopped(shift.sitting),
            None => Slot::Unassigned,
        }
    }

    /// Returns the time during which a registration needs its seat, including extra time.
    pub fn stay(&self, exam: ExamId, registration: &Registration) -> Option<Stay> {
        Some(
            self.slot(exam, registration)
                .shift()?
                .stay(registration.extra_permille),
        )
    }

    /// Returns the times of an exam's sittings, once for each district and sitting. It omits those that are cancelled
    /// or whose paper is withdrawn.
    pub fn shifts(&self, exam: ExamId) -> impl Iterator<Item = Shift> {
        let own = self
            .shifts
            .iter()
            .filter(move |((of, site), _)| *of == exam && site.venue.is_none());
        own.flat_map(|(_, shifts)| shifts)
            .filter(|(_, is_stopped)| !is_stopped)
            .map(|(shift, _)| *shift)
    }

    /// Returns the time from an exam's first opening until the last candidate with maximum extra time could finish.
    pub fn span(&self, exam: ExamId) -> Option<Stay> {
        self.spans.get(&exam).copied()
    }

    /// Returns the exams in which somebody may be sitting during `stay`, ignoring resits. Other exams' registrations
    /// need not be loaded to check for clashes.
    pub fn exams_during(&self, stay: Stay) -> impl Iterator<Item = ExamId> {
        self.spans
            .iter()
            .filter(move |(_, span)| span.overlaps(stay))
            .map(|(exam, _)| *exam)
    }
}
