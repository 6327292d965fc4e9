//! Lets an exam adopt finished sittings that were planned by batch, outside any exam. Their candidates get
//! registrations, and the sittings are then changed to name the exam, as its own sittings do. No other code therefore
//! needs to know about adoption.

use std::collections::BTreeSet;

use exams::Registration;
use protocol::{
    amendment::Replacement,
    exam::{ExamId, batch_of},
    ids::{CandidateId, SittingId},
    sitting::Sitting,
    time::Instant,
};

use crate::{
    model::{effects::Changes, rejection::Rejection},
    state::State,
};

/// From this level, a sitting that was cancelled or whose paper was withdrawn can be adopted before its planned close.
const CALLED_OFF_LEVEL: u16 = 13;

impl State {
    pub fn adopting(&self, exam: ExamId) -> impl Iterator<Item = SittingId> {
        let all = self.subjects.closings.adopting.iter();
        all.filter(move |(_, by)| **by == exam)
            .map(|(sitting, _)| *sitting)
    }

    /// Returns an exam that is currently adopting sittings, if there is one.
    pub fn adopting_exam(&self) -> Option<ExamId> {
        self.subjects.closings.adopting.values().next().copied()
    }

    /// Extends `sittings` with all that must be adopted together with them: their originals, reserves and resits, and
    /// all sittings of the same papers.
    pub fn with_related(&self, mut sittings: BTreeSet<SittingId>) -> BTreeSet<SittingId> {
        loop {
            let known = || sittings.iter().filter_map(|id| self.sitting(*id));
            let is_related = |one: &&Sitting| {
                known().any(|held| held.paper == one.paper || self.first_of(held.id) == self.first_of(one.id))
            };
            let more: Vec<_> = self
                .sittings()
                .filter(is_related)
                .map(|one| one.id)
                .filter(|id| !sittings.contains(id))
                .collect();
            if more.is_empty() {
                return sittings;
            }
            sittings.extend(more);
        }
    }

    /// Follows a chain of reserves and resits back to the first sitting. Any other sitting is returned unchanged.
    fn first_of(&self, sitting: SittingId) -> SittingId {
        match self.replacement(sitting) {
            Some(Replacement::Reserve { original } | Replacement::Resit { original, .. }) => {
                self.first_of(*original)
            }
            None => sitting,
        }
    }

    pub(super) fn check_adoption(
        &self,
        exam: ExamId,
        sittings: &BTreeSet<SittingId>,
        at: Instant,
    ) -> Result<(), Rejection> {
        let name = &self.known_exam(exam)?.name;
        let refused = |why: String| {
            Err(Rejection::NotPossible(format!(
                "exam {name} cannot adopt these sittings: {why}"
            )))
        };
        if self.editions(exam).next().is_some() {
            return refused("it is closed; create another exam for them".into());
        }
        if sittings.is_empty() || self.with_related(sittings.clone()) != *sittings {
            return refused(
                "name at least one, with its reserves, resits and all sittings of its paper".into(),
            );
        }
        for id in sittings {
            let sitting = self.registry.known_sitting(*id)?;
            if sitting.exam().is_some() || self.subjects.closings.adopting.contains(id) {
                return refused(format!("sitting {id} is in an exam already"));
            }
            let is_called_off =
                self.level() >= CALLED_OFF_LEVEL && !self.all_terms(sitting).any(|terms| terms.takes_place());
            if at < self.last_close(sitting) && !is_called_off {
                return refused(format!("sitting {id} has not closed yet"));
            }
        }
        Ok(())
    }

    pub(super) fn enlist(&mut self, sitting: SittingId, ids: &[CandidateId], changes: &mut Changes) {
        let Some(exam) = self.subjects.closings.adopting.get(&sitting).copied() else {
            return;
        };
        let registration = |id: &CandidateId| {
            let (person, listed) = (self.person(sitting, *id)?, self.roster_entry(*id)?);
            let one = Registration {
                name: person.name.into(),
                roll: person.roll.into(),
                preferences: vec![person.district],
                district: Some(person.district),
                sitting: Some(self.first_of(sitting)),
                choices: self.choices(*id).clone(),
                extra_permille: listed.extra_permille,
                ..Registration::default()
            };
            Some((*id, one))
        };
        let new = ids.iter().filter_map(registration).collect();
        self.add_registrations(exam, new, changes);
        // Drop the name corrections: the registration now has the corrected name.
        for id in ids {
            self.retired
                .roster_history
                .corrections
                .remove(changes, &(sitting, *id));
        }
    }

    pub(super) fn finish_adoption(&mut self, exam: ExamId, changes: &mut Changes) {
        let batch = batch_of(self.exam_name(exam));
        for id in self.adopting(exam).collect::<Vec<_>>() {
            self.subjects.closings.adopting.remove(changes, &id);
            if let Some(held) = self.sitting(id) {
                let adopted = Sitting {
                    batch: batch.clone(),
                    ..held.clone()
                };
                let versions = self.versions_of(id).cloned().unwrap_or_default();
                self.registry.place_planned(adopted, versions, changes);
            }
        }
    }
}
