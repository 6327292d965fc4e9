//! Exams and their registrations. An exam's sittings are ordinary sittings whose batch names the exam ([`protocol::exam`]).
//!
//! Two things always hold, whichever command gave a seat or a time: nobody sits two exams at once, and no seat has two people at once,
//! with extra time counted. Only a late start or more time on the day can break them, because those must never be refused.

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
        /// Never removed, so that no number is given out twice.
        people: PagedTable<CandidateId, PersonRow> = PagedTable::keeping_old_values(74_u8),
        /// By the hash of an application number.
        applications: PagedTable<Hash, CandidateId> = PagedTable::new(75_u8),
        /// The documents in which sites get their registrations. Emptied ones stay, so that nodes empty them too.
        pages: Table<((Site, ExamId), Offset), EntrantsRow> = Table::new(76_u8),
        /// The fingerprint of what the newest admit card says.
        cards: PagedTable<(ExamId, CandidateId), u64> = PagedTable::new(77_u8),
        meanings: Table<Hash, Meaning> = Table::new(78_u8),
        /// The lowest candidate number that was never reserved.
        next_number: Table<(), CandidateId> = Table::new(79_u8),
        /// Numbered from 1 within each exam.
        draws: Table<(ExamId, Number), Draw> = Table::new(80_u8),
        corrections: PagedTable<(ExamId, CandidateId), Corrections> = PagedTable::new(81_u8),
        index: Index = Index::default(),
    }
}

/// What people register for, and get one result in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exam {
    /// Such as `tet-1`. It never changes.
    pub name: String,
    /// What its cards say.
    pub settings: ExamSettings,
    /// Its place among the exams, from 1.
    pub serial: u32,
    /// For how many of its registrations an admit card was made.
    pub cards: u32,
    /// The place of its title in the feed.
    revision: Revision,
}

/// What can be changed of an exam.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExamSettings {
    /// What candidates see it called.
    pub title: String,
    /// The name of the examination board, as admit cards print it.
    pub board: String,
    /// How long before a sitting opens its candidates must be at the venue.
    pub report_before_minutes: u16,
}

/// A registration as it is stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistrationRow {
    /// What the lists and corrections have said.
    pub registration: Registration,
    /// Somebody who was removed has no seat. Their row stays for the results of what they had begun.
    pub removed: Option<Box<Removed>>,
    /// In which of its site's documents it travels.
    page: u32,
    /// The venue of its seat, while that has its own nodes.
    venue: Option<VenueId>,
}

impl RegistrationRow {
    /// The site whose nodes serve it; `None` while it has no district.
    pub fn site(&self) -> Option<Site> {
        Some(Site {
            district: self.registration.district?,
            venue: self.venue,
        })
    }

    /// The venue that its seat names, whether or not that has its own nodes; the district's own site if it names none.
    pub fn seated_at(&self) -> Option<Site> {
        seated_at(&self.registration)
    }
}

/// As [`RegistrationRow::seated_at`], of a registration that need not be stored.
pub fn seated_at(one: &Registration) -> Option<Site> {
    Some(exams::Venue::site_named(one.district?, &one.seat.hall.centre))
}

/// Why somebody is out of an exam.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removed {
    /// When they were removed.
    pub at: Instant,
    /// By whom, as the audit log names callers.
    pub by: String,
    /// In that caller's words.
    pub reason: String,
}

/// What is the same in all of somebody's exams.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct PersonRow {
    /// The roster has the same, if it has the number.
    code_hash: Hash,
    /// In the order in which they were registered.
    exams: Vec<ExamId>,
}

/// One run of the lot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draw {
    /// What it was made with.
    pub seed: u64,
    /// The share of computers that it kept spare.
    pub spare_percent: u8,
    /// When the draw was recorded, before its seats were written.
    pub at: Instant,
    /// Who asked for it.
    pub by: String,
}

impl Exam {
    /// What stands for it in keys.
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
    /// The exam with this id.
    pub fn exam(&self, id: ExamId) -> Option<&Exam> {
        self.subjects.exams.all.get(&id)
    }

    /// The exam with this name, whatever its case.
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

    /// All exams in no order, which is cheaper.
    pub fn unsorted_exams(&self) -> impl Iterator<Item = &Exam> {
        self.subjects.exams.all.values()
    }

    /// An exam's sittings, with their reserves and resits.
    pub fn sittings_of<'a>(&'a self, exam: &'a Exam) -> impl Iterator<Item = &'a Sitting> {
        self.sittings_in(Some(exam.id()))
    }

    /// Somebody's registration in an exam, also after their removal.
    pub fn registered(&self, exam: ExamId, id: CandidateId) -> Option<&RegistrationRow> {
        self.subjects.exams.registrations.get(&(exam, id))
    }

    /// The numbers in an exam after this one, in ascending order and with those who were removed.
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

    /// What was corrected by hand in a registration, if anything was.
    pub fn corrections(&self, exam: ExamId, id: CandidateId) -> Option<&Corrections> {
        self.subjects.exams.corrections.get(&(exam, id))
    }

    /// The numbers in an exam, in ascending order and without those who were removed. With a district, only those who sit there.
    pub fn candidates_in(&self, exam: ExamId, district: Option<DistrictId>) -> Vec<CandidateId> {
        let ids = self.registry.cohorts.select(|cohort| {
            cohort.group.exam() == Some(exam) && district.is_none_or(|district| district == cohort.district)
        });
        ids.into_iter().map(CandidateId).collect()
    }

    /// How many an exam has, without those who were removed.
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

    /// The exams that somebody is or was in, in the order in which they were registered.
    pub fn exams_of(&self, id: CandidateId) -> &[ExamId] {
        self.subjects
            .exams
            .people
            .get(&id)
            .map_or(&[], |person| &person.exams)
    }

    /// Whose application number this is, in any exam.
    pub fn number_of_application(&self, application: &str) -> Option<CandidateId> {
        self.subjects
            .exams
            .applications
            .get(&application_key(application))
            .copied()
    }

    /// The hash of the one access code that a number has, in its exams and in the roster.
    pub fn code_hash(&self, id: CandidateId) -> Option<Hash> {
        let in_exams = self.subjects.exams.people.get(&id).map(|person| person.code_hash);
        in_exams.or_else(|| Some(self.roster_entry(id)?.code_hash))
    }

    /// The registrations in an exam that the current command has written, as they were before it.
    pub(crate) fn overwritten_registrations(
        &self,
        exam: ExamId,
        changes: &Changes,
    ) -> impl Iterator<Item = (CandidateId, Option<RegistrationRow>)> {
        let all = self.subjects.exams.registrations.overwritten(changes);
        all.filter_map(move |((of, id), old)| (of == exam).then_some((id, old)))
    }

    /// The people whose access code the current command has replaced.
    pub(crate) fn replaced_codes(&self, changes: &Changes) -> impl Iterator<Item = CandidateId> {
        let all = self.subjects.exams.people.overwritten(changes);
        all.filter_map(|(id, old)| (Some(old?.code_hash) != self.code_hash(id)).then_some(id))
    }

    /// The sitting that a registration has: its own, or the exam's only one in its district.
    pub fn sitting_of(&self, exam: ExamId, registration: &Registration) -> Option<SittingId> {
        let site = seated_at(registration)?;
        registration
            .sitting
            .or_else(|| protocol::exam::default_sitting(self.registry.shifts_in(exam, site)))
    }

    /// An exam's draws, the oldest first.
    pub fn draws(&self, exam: ExamId) -> impl Iterator<Item = &Draw> {
        let all = self
            .subjects
            .exams
            .draws
            .range((exam, Number(0))..=(exam, Number(u64::MAX)));
        all.map(|(_, draw)| draw)
    }

    /// What the board has said that words mean, in no useful order.
    pub fn meanings(&self) -> impl Iterator<Item = &Meaning> {
        self.subjects.exams.meanings.values()
    }
}
