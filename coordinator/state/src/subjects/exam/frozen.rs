//! The rules for changing registrations once an exam has begun or is closed. A closing freezes them: only an exception
//! that officers approve can change personal details, and only the candidates of a resit can get another seat. Access
//! codes are not part of a registration, and can always be replaced.

use exams::{Patch, Registration, sheet::is_same_person};
use protocol::{
    amendment::Replacement,
    exam::ExamId,
    ids::{CandidateId, SittingId},
    limits::ROSTER_PAGE_MAX,
    time::Instant,
};

use super::{Entry, ExamCommand, PersonRow, application_key, pages::Touched, registrations::check_bounds};
use crate::{
    model::{bounds::count_within, effects::Changes, rejection::Rejection},
    state::State,
};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Altered {
    /// The change affects only where, when or how the candidate sits, but not their medium.
    Place,
    /// The change affects who the candidate is, their medium, or whether they are in the exam.
    Person,
}

impl ExamCommand {
    /// Returns the exam whose registrations this command may change, if any.
    fn registrations_of(&self) -> Option<ExamId> {
        match self {
            Self::Register(exam, _)
            | Self::Correct(exam, _)
            | Self::Remove(exam, ..)
            | Self::Restore(exam, _)
            | Self::Seat(exam, _) => Some(*exam),
            Self::Create(..)
            | Self::Update(..)
            | Self::ReserveNumbers(_)
            | Self::SetMeanings(_)
            | Self::Draw { .. }
            | Self::NoteCards(..) => None,
        }
    }
}

impl State {
    fn altered_by(&self, exam: ExamId, command: &ExamCommand) -> Vec<(CandidateId, Altered)> {
        let of_entry = |entry: &Entry| {
            let Some(held) = self.registered(exam, entry.id).map(|row| &row.registration) else {
                return Some((entry.id, Altered::Person));
            };
            let new = entry.patch.apply(held);
            let altered = if is_same_person(held, &new) {
                Altered::Place
            } else {
                Altered::Person
            };
            (new != *held).then_some((entry.id, altered))
        };
        match command {
            ExamCommand::Register(_, entries) => entries.iter().filter_map(of_entry).collect(),
            ExamCommand::Correct(_, entry) => of_entry(entry).into_iter().collect(),
            ExamCommand::Remove(_, id, _) | ExamCommand::Restore(_, id) => vec![(*id, Altered::Person)],
            ExamCommand::Seat(_, seats) => seats.iter().map(|seat| (seat.id, Altered::Place)).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the name under which a number is registered in a closed exam, unless `name` or `date_of_birth` is as
    /// that exam has it. The number must not go to somebody else, because its access code opens that exam's
    /// records.
    pub fn other_holder(&self, id: CandidateId, name: &str, date_of_birth: &str) -> Option<&str> {
        let closed = self
            .exams_of(id)
            .iter()
            .filter(|exam| self.editions(**exam).next().is_some());
        let mut held = closed.filter_map(|exam| Some(&self.registered(*exam, id)?.registration));
        let first = held.clone().next()?;
        (!held.any(|one| one.confirms(name, date_of_birth))).then_some(first.name.as_str())
    }

    pub(crate) fn check_not_frozen(&self, command: &ExamCommand) -> Result<(), Rejection> {
        let Some((exam, last)) = command
            .registrations_of()
            .and_then(|exam| Some((exam, self.editions(exam).next_back()?)))
        else {
            return Ok(());
        };
        let resits: Vec<_> = self
            .unclosed_sittings(exam)
            .filter_map(|one| self.replacement(one.id).and_then(Replacement::candidates))
            .collect();
        let is_allowed = |(id, altered): &(CandidateId, Altered)| {
            *altered == Altered::Place
                && last.signature().is_some()
                && resits.iter().any(|named| named.contains(id))
        };
        match self
            .altered_by(exam, command)
            .into_iter()
            .find(|one| !is_allowed(one))
        {
            Some((id, _)) => Err(Rejection::NotPossible(format!(
                "exam {} is closed, so the registration of candidate {id} stays as it is; an exception can admit another name or category",
                self.exam_name(exam)
            ))),
            None => Ok(()),
        }
    }

    /// If the exam has begun, returns its first opened sitting and the candidates whose identity `command` changes.
    /// Returns `None` if there are no such candidates. This is the rule at feature level 9.
    pub(crate) fn changed_after_opening(
        &self,
        command: &ExamCommand,
        at: Instant,
    ) -> Option<(SittingId, Vec<CandidateId>)> {
        let exam = command.registrations_of()?;
        let opened = self
            .sittings_in(Some(exam))
            .find(|one| one.opens <= at && self.is_released(one.paper))?;
        let altered = self.altered_by(exam, command).into_iter();
        let changed: Vec<_> = altered
            .filter(|(_, how)| *how == Altered::Person)
            .map(|(id, _)| id)
            .collect();
        (!changed.is_empty()).then_some((opened.id, changed))
    }

    /// Validates patches for [`Self::patch_persons`].
    pub(crate) fn check_personal_patches(
        &self,
        exam: ExamId,
        patches: &[(CandidateId, Patch)],
    ) -> Result<(), Rejection> {
        count_within("changed registrations at once", patches.len(), ROSTER_PAGE_MAX)?;
        patches.iter().try_for_each(|(id, patch)| {
            let held = self.registered(exam, *id).ok_or_else(|| {
                Rejection::NotFound(format!("exam {} has no candidate {id}", self.exam_name(exam)))
            })?;
            check_bounds(&personal(patch, &held.registration))
                .map_err(|why| Rejection::Invalid(format!("candidate {id}: {why}")))
        })
    }

    /// Applies only the personal details and the medium from `patches`. Seats and sittings stay unchanged.
    pub(crate) fn patch_persons(
        &mut self,
        exam: ExamId,
        patches: &[(CandidateId, Patch)],
        changes: &mut Changes,
    ) {
        let mut touched = Touched::default();
        for (id, patch) in patches {
            if let Some(held) = self.registered(exam, *id) {
                let (new, removed) = (personal(patch, &held.registration), held.removed.clone());
                if !new.application.is_empty() && self.number_of_application(&new.application).is_none() {
                    self.subjects
                        .exams
                        .applications
                        .put(changes, application_key(&new.application), *id);
                }
                self.put_registration((exam, *id), new, removed, (&mut touched, changes));
            }
        }
        self.send_entrants(touched, changes);
    }

    /// Registers people from the roster in an exam, with their existing access codes. Anybody who is already in the
    /// exam keeps their registration.
    pub(crate) fn add_registrations(
        &mut self,
        exam: ExamId,
        new: Vec<(CandidateId, Registration)>,
        changes: &mut Changes,
    ) {
        let mut touched = Touched::default();
        for (id, one) in new {
            if let Some(code_hash) = self.code_hash(id).filter(|_| self.registered(exam, id).is_none()) {
                let exams = [self.exams_of(id), &[exam]].concat();
                self.subjects
                    .exams
                    .people
                    .put(changes, id, PersonRow { code_hash, exams });
                self.put_registration((exam, id), one, None, (&mut touched, changes));
            }
        }
        self.send_entrants(touched, changes);
    }
}

fn personal(patch: &Patch, held: &Registration) -> Registration {
    let new = patch.apply(held);
    let mut one = Registration {
        name: new.name,
        application: new.application,
        roll: new.roll,
        details: new.details,
        ..held.clone()
    };
    one.choices.medium = new.choices.medium;
    one
}
