//! Exams and their registrations. An exam's sittings are ordinary sittings whose batch names the exam
//! ([`protocol::exam`]).
//!
//! Commands that assign a seat or a time keep two invariants, with extra time included: nobody sits two exams at once,
//! and no seat has two people at once. A late start or more time on the day can break them, because a clash must never
//! block those changes. Planning a resit checks no seats: see `resit_seats`.

mod cards;
mod clashes;
mod command;
mod frozen;
#[cfg(test)]
mod golden;
mod index;
mod namesakes;
mod pages;
mod registrations;
mod resit_seats;
mod timetable;

use std::ops::Bound;

use exams::{Corrections, Meaning, Registration, Topic, fold};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId, Revision, SittingId},
    site::{Site, VenueId},
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::{GOLDEN_SITTING, golden};
pub use self::{
    clashes::seat_in_words,
    command::{DrawnSeat, Entry, ExamCommand},
    namesakes::Namesakes,
    timetable::{Slot, Timetable},
};
use self::{index::Index, pages::EntrantsRow};
use crate::{
    model::{effects::Changes, rejection::Rejection},
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, Offset},
        table::Table,
    },
};

pub(crate) const REGISTRATIONS_TAG: u8 = 73;

tables! {
    pub(crate) struct Exams {
        all: Table<ExamId, Exam> = Table::new(72_u8),
        registrations: PagedTable<(ExamId, CandidateId), RegistrationRow> = PagedTable::keeping_old_values(REGISTRATIONS_TAG),
        /// One row for each person. Rows are never removed, so that no number is given out twice.
        people: PagedTable<CandidateId, PersonRow> = PagedTable::keeping_old_values(74_u8),
        /// The candidate number of each application, keyed by the hash of the application number.
        applications: PagedTable<Hash, CandidateId> = PagedTable::new(75_u8),
        /// The feed documents (pages) in which sites receive their registrations. An emptied page is kept, so that
        /// nodes empty their copy too.
        pages: Table<((Site, ExamId), Offset), EntrantsRow> = Table::new(76_u8),
        /// The fingerprint of the contents of each candidate's newest admit card.
        cards: PagedTable<(ExamId, CandidateId), u64> = PagedTable::new(77_u8),
        meanings: Table<Hash, Meaning> = Table::new(78_u8),
        /// The lowest candidate number that was never reserved.
        next_number: Table<(), CandidateId> = Table::new(79_u8),
        /// The seat draws, numbered from 1 within each exam.
        draws: Table<(ExamId, Number), Draw> = Table::new(80_u8),
        corrections: PagedTable<(ExamId, CandidateId), Corrections> = PagedTable::new(81_u8),
        index: Index = Index::default(),
    }
}

/// An exam, for which people register and in which each gets one result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exam {
    /// The exam's short name, such as `tet-1`. It never changes.
    pub name: String,
    pub settings: ExamSettings,
    /// The exam's position in the order of creation, starting at 1.
    pub serial: u32,
    /// The number of its registrations for which an admit card was made.
    pub cards: u32,
    /// The feed revision of the document with the exam's title.
    revision: Revision,
}

/// The editable settings of an exam, which its admit cards show.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExamSettings {
    pub title: String,
    /// The name of the examination board, as admit cards print it.
    pub board: String,
    /// How long before a sitting opens its candidates must be at the venue.
    pub report_before_minutes: u16,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrationRow {
    /// The registration's details, from imported lists and later corrections.
    pub registration: Registration,
    /// Set if the candidate was removed from the exam. They then have no seat, but the row is kept for the results of
    /// sittings that they had begun.
    pub removed: Option<Box<Removed>>,
    /// The number of the page, in its site's feed, that contains this registration.
    page: u32,
    /// The venue of the candidate's seat, if that venue has its own nodes.
    venue: Option<VenueId>,
}

impl RegistrationRow {
    /// Returns the site whose nodes serve this registration, or `None` while it has no district.
    pub fn site(&self) -> Option<Site> {
        Some(Site {
            district: self.registration.district?,
            venue: self.venue,
        })
    }

    /// Returns the seat's venue, whether or not it has its own nodes, or the district's own site if the seat names no
    /// venue. Returns `None` while there is no district.
    pub fn seated_at(&self) -> Option<Site> {
        seated_at(&self.registration)
    }
}

/// Like [`RegistrationRow::seated_at`], for a registration that need not be stored.
pub fn seated_at(one: &Registration) -> Option<Site> {
    Some(exams::Venue::site_named(one.district?, &one.seat.hall.centre))
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removed {
    pub at: Instant,
    /// Who removed the candidate, in the form that the audit log uses.
    pub by: String,
    pub reason: String,
}

/// The data about a person that is common to all their exams.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct PersonRow {
    /// The hash of the person's access code. If the roster also has this number, it has the same hash.
    code_hash: Hash,
    /// The person's exams, in the order of registration.
    exams: Vec<ExamId>,
}

/// One seat draw, which assigns seats by lot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draw {
    pub seed: u64,
    /// The percentage of computers that the draw kept spare.
    pub spare_percent: u8,
    /// When the draw was recorded, before its seats were written.
    pub at: Instant,
    pub by: String,
}

impl Exam {
    pub fn id(&self) -> ExamId {
        ExamId::of(&self.name)
    }
}

fn meaning_key(topic: Topic, exam: &str, value: &str) -> Hash {
    Hash::blake3(format!("{}\n{exam}\n{}", topic as u8, fold(value)).as_bytes())
}

fn application_key(application: &str) -> Hash {
    Hash::blake3(application.trim_ascii().to_ascii_uppercase().as_bytes())
}

impl State {
    pub fn exam(&self, id: ExamId) -> Option<&Exam> {
        self.subjects.exams.all.get(&id)
    }

    /// Finds an exam by name, ignoring case.
    pub fn exam_named(&self, name: &str) -> Result<&Exam, Rejection> {
        let found = self.exam(ExamId::of(&name.to_ascii_lowercase()));
        found.ok_or_else(|| Rejection::NotFound(format!("there is no exam {}", name.escape_debug())))
    }

    pub(crate) fn known_exam(&self, id: ExamId) -> Result<&Exam, Rejection> {
        self.exam(id)
            .ok_or_else(|| Rejection::NotFound("there is no such exam".into()))
    }

    pub(crate) fn exam_name(&self, id: ExamId) -> &str {
        self.exam(id).map_or("", |exam| &exam.name)
    }

    /// All exams, the newest first.
    pub fn exams(&self) -> Vec<&Exam> {
        self.exams_where(|_| true)
    }

    /// Returns the exams whose id passes the filter, the newest first. This is faster than filtering the result of [`Self::exams`].
    pub fn exams_where(&self, is_wanted: impl Fn(ExamId) -> bool) -> Vec<&Exam> {
        let mut all: Vec<_> = self
            .subjects
            .exams
            .all
            .iter()
            .filter_map(|(id, exam)| is_wanted(*id).then_some(exam))
            .collect();
        all.sort_by_key(|exam| std::cmp::Reverse(exam.serial));
        all
    }

    /// Returns all exams in no meaningful order, which is cheaper than [`Self::exams`].
    pub fn unsorted_exams(&self) -> impl Iterator<Item = &Exam> {
        self.subjects.exams.all.values()
    }

    /// An exam's sittings, with their reserves and resits.
    pub fn sittings_of<'a>(&'a self, exam: &'a Exam) -> impl Iterator<Item = &'a Sitting> {
        self.sittings_in(Some(exam.id()))
    }

    /// Returns a candidate's registration in an exam, even if they were removed.
    pub fn registered(&self, exam: ExamId, id: CandidateId) -> Option<&RegistrationRow> {
        self.subjects.exams.registrations.get(&(exam, id))
    }

    /// Returns the exam's candidate numbers after `id` in ascending order, including removed candidates.
    pub fn registered_after(&self, exam: ExamId, id: CandidateId) -> impl Iterator<Item = CandidateId> {
        let rest = (
            Bound::Excluded((exam, id)),
            Bound::Included((exam, CandidateId(u32::MAX))),
        );
        self.subjects
            .exams
            .registrations
            .range(rest)
            .map(|((_, id), _)| *id)
    }

    /// Returns the manual corrections to a registration, with the values that they replaced.
    pub fn corrections(&self, exam: ExamId, id: CandidateId) -> Option<&Corrections> {
        self.subjects.exams.corrections.get(&(exam, id))
    }

    /// Returns an exam's candidate numbers in ascending order, excluding removed candidates. If `district` is given,
    /// returns only those who sit there.
    pub fn candidates_in(&self, exam: ExamId, district: Option<DistrictId>) -> Vec<CandidateId> {
        let is_there = |cohort: &crate::Cohort<'_>| district.is_none_or(|one| one == cohort.district);
        let ids = self.registry.cohorts.select_in(exam, is_there);
        ids.into_iter().map(CandidateId).collect()
    }

    /// Returns the number of an exam's registrations, excluding removed ones.
    pub fn registration_count(&self, exam: ExamId) -> u64 {
        let own = self.registry.cohorts.of_exam(exam);
        own.map(|cohort| cohort.size() as u64).sum()
    }

    pub(crate) fn registrations_ever(&self) -> usize {
        self.subjects.exams.registrations.len()
    }

    /// How many people are or were in any exam.
    pub fn exam_people_count(&self) -> usize {
        self.subjects.exams.people.len()
    }

    /// Returns the exams in which a candidate is or was registered, in the order of registration.
    pub fn exams_of(&self, id: CandidateId) -> &[ExamId] {
        self.subjects
            .exams
            .people
            .get(&id)
            .map_or(&[], |person| &person.exams)
    }

    /// Returns the candidate who has this application number in any exam.
    pub fn number_of_application(&self, application: &str) -> Option<CandidateId> {
        self.subjects
            .exams
            .applications
            .get(&application_key(application))
            .copied()
    }

    /// Returns the hash of a candidate's access code, which is the same in all their exams and in the roster.
    pub fn code_hash(&self, id: CandidateId) -> Option<Hash> {
        let in_exams = self.subjects.exams.people.get(&id).map(|person| person.code_hash);
        in_exams.or_else(|| Some(self.roster_entry(id)?.code_hash))
    }

    /// Returns the exam's registrations that the current command has written, each with its earlier value (`None` if it
    /// is new).
    pub(crate) fn overwritten_registrations(
        &self,
        exam: ExamId,
        changes: &Changes,
    ) -> impl Iterator<Item = (CandidateId, Option<RegistrationRow>)> {
        let all = self.subjects.exams.registrations.overwritten(changes);
        all.filter_map(move |((of, id), old)| (of == exam).then_some((id, old)))
    }

    /// Returns the exam of each registration that the current command has written.
    pub(crate) fn exams_with_overwritten(&self, changes: &Changes) -> impl Iterator<Item = ExamId> {
        let all = self.subjects.exams.registrations.overwritten(changes);
        all.map(|((exam, _), _)| exam)
    }

    /// The people whose access code the current command has replaced.
    pub(crate) fn replaced_codes(&self, changes: &Changes) -> impl Iterator<Item = CandidateId> {
        let all = self.subjects.exams.people.overwritten(changes);
        all.filter_map(|(id, old)| (Some(old?.code_hash) != self.code_hash(id)).then_some(id))
    }

    /// Returns a registration's sitting: the assigned one, or by default the exam's only sitting at its site.
    pub fn sitting_of(&self, exam: ExamId, registration: &Registration) -> Option<SittingId> {
        let site = seated_at(registration)?;
        registration
            .sitting
            .or_else(|| protocol::exam::default_sitting(self.registry.shifts_in(exam, site)))
    }

    /// Returns an exam's seat draws, oldest first.
    pub fn draws(&self, exam: ExamId) -> impl Iterator<Item = &Draw> {
        let all = self
            .subjects
            .exams
            .draws
            .range((exam, Number(0))..=(exam, Number(u64::MAX)));
        all.map(|(_, draw)| draw)
    }

    /// Returns the board's mappings from words in imported lists to known values, in no meaningful order.
    pub fn meanings(&self) -> impl Iterator<Item = &Meaning> {
        self.subjects.exams.meanings.values()
    }
}
