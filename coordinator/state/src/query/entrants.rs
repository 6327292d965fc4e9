//! One view of a candidate for both kinds of list: the roster, whose people sit by batch, and an exam's registrations. Whoever needs a
//! candidate's district, time, seat or choices for a sitting asks here, with [`protocol::sitting::Sitting::exam`].

use protocol::{
    choices::Choices,
    exam::ExamId,
    hall::Seat,
    ids::{CandidateId, DistrictId},
    needs::Needs,
};

use crate::{
    state::State,
    tables::{cohorts::Group, roster_history::Person},
};

/// A candidate as one list has them now, or had them until they were removed.
#[derive(Debug, Clone, Copy)]
pub struct Entrant<'a> {
    /// The number on the admit card.
    pub id: CandidateId,
    /// The name as it is shown.
    pub name: &'a str,
    /// The roll number as it is shown; may be empty.
    pub roll: &'a str,
    /// 0 for somebody in an exam who has no district yet.
    pub district: DistrictId,
    /// Their batch, or their exam and sitting.
    pub group: Group<&'a str>,
    /// Extra time in thousandths of a sitting's duration.
    pub extra_permille: u16,
    /// Whether they were taken off this list.
    pub is_removed: bool,
}

impl<'a> From<Entrant<'a>> for Person<'a> {
    fn from(one: Entrant<'a>) -> Self {
        Self {
            name: one.name,
            roll: one.roll,
            district: one.district,
            group: one.group,
        }
    }
}

impl State {
    /// A candidate in an exam or, without one, in the roster.
    pub fn entrant(&self, exam: Option<ExamId>, id: CandidateId) -> Option<Entrant<'_>> {
        let Some(exam) = exam else {
            let one = self.roster_entry(id)?;
            return Some(Entrant {
                id,
                name: &one.name,
                roll: &one.roll,
                district: one.district,
                group: Group::Batch(&one.batch),
                extra_permille: one.extra_permille,
                is_removed: self.removal(id).is_some(),
            });
        };
        let row = self.registered(exam, id)?;
        let one = &row.registration;
        Some(Entrant {
            id,
            name: &one.name,
            roll: one.shown_roll(),
            district: one.district.unwrap_or_default(),
            group: Group::Exam(exam, one.sitting),
            extra_permille: one.extra_permille,
            is_removed: row.removed.is_some(),
        })
    }

    /// A candidate in each list that has or had them: the roster first, then their exams from the newest on.
    pub fn entrants(&self, id: CandidateId) -> impl Iterator<Item = Entrant<'_>> {
        let exams = self.exams_of(id).iter().rev().copied().map(Some);
        std::iter::once(None)
            .chain(exams)
            .filter_map(move |exam| self.entrant(exam, id))
    }

    /// Their seat in that list, if they have a seat or a hall.
    pub fn seat_of(&self, one: &Entrant<'_>) -> Option<&Seat> {
        match one.group.exam() {
            Some(exam) => Some(&self.registered(exam, one.id)?.registration.seat)
                .filter(|seat| **seat != Seat::default()),
            None => self.seat(one.id, one.district),
        }
    }

    /// Their medium and electives in that list.
    pub fn choices_of(&self, one: &Entrant<'_>) -> &Choices {
        match one.group.exam() {
            Some(exam) => self
                .registered(exam, one.id)
                .map_or(Choices::NONE, |row| &row.registration.choices),
            None => self.choices(one.id),
        }
    }

    /// Their needs beside extra time in that list.
    pub fn needs_of(&self, one: &Entrant<'_>) -> Needs {
        let needs = match one.group.exam() {
            Some(exam) => self.registered(exam, one.id).map(|row| &row.registration.needs),
            None => self.needs(one.id).or_else(|| Some(&self.removal(one.id)?.needs)),
        };
        needs.cloned().unwrap_or_default()
    }
}
