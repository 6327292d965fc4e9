//! A common view of a candidate for both kinds of list: the roster, whose people sit by batch, and an exam's
//! registrations. To get a candidate's district, extra time, seat or choices for a sitting, call [`State::entrant`]
//! with [`protocol::sitting::Sitting::exam`].

use protocol::{
    choices::Choices,
    exam::ExamId,
    hall::Seat,
    ids::{CandidateId, DistrictId},
    needs::Needs,
};

use crate::{
    state::State,
    tables::{cohorts::Group, person::Person},
};

/// A candidate's entry in the roster or in one exam. For a removed candidate, it is their last entry.
#[derive(Debug, Clone, Copy)]
pub struct Entrant<'a> {
    /// The number on the admit card.
    pub id: CandidateId,
    pub name: &'a str,
    pub roll: &'a str,
    /// The candidate's district, or 0 if they are registered in an exam and have none yet.
    pub district: DistrictId,
    /// The candidate's batch, or their exam and sitting.
    pub group: Group<&'a str>,
    /// Extra time in thousandths of a sitting's duration.
    pub extra_permille: u16,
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
    /// Looks up a candidate in `exam`, or in the roster if `exam` is `None`. Removed candidates are found too.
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

    /// Returns a candidate's entry in each list that has or had them: their exams, newest first, and then the roster.
    pub fn entrants(&self, id: CandidateId) -> impl Iterator<Item = Entrant<'_>> {
        let exams = self.exams_of(id).iter().rev().copied().map(Some);
        exams.chain([None]).filter_map(move |exam| self.entrant(exam, id))
    }

    /// Returns a candidate's seat, or `None` if they have neither a seat nor a hall.
    pub fn seat_of(&self, one: &Entrant<'_>) -> Option<&Seat> {
        match one.group.exam() {
            Some(exam) => Some(&self.registered(exam, one.id)?.registration.seat)
                .filter(|seat| **seat != Seat::default()),
            None => self.seat(one.id, one.district),
        }
    }

    /// Returns a candidate's medium and electives.
    pub fn choices_of(&self, one: &Entrant<'_>) -> &Choices {
        match one.group.exam() {
            Some(exam) => self
                .registered(exam, one.id)
                .map_or(Choices::NONE, |row| &row.registration.choices),
            None => self.choices(one.id),
        }
    }

    /// Returns a candidate's accessibility needs, other than extra time.
    pub fn needs_of(&self, one: &Entrant<'_>) -> Needs {
        let needs = match one.group.exam() {
            Some(exam) => self.registered(exam, one.id).map(|row| &row.registration.needs),
            None => self.needs(one.id).or_else(|| Some(&self.removal(one.id)?.needs)),
        };
        needs.cloned().unwrap_or_default()
    }
}
