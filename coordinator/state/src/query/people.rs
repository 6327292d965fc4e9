//! Queries on who the candidates of a sitting are. Later roster changes do not affect a past sitting.

use protocol::{
    ids::{AttemptKey, CandidateId, SittingId},
    sitting::Sitting,
    time::Instant,
};
use roaring::RoaringBitmap;

use crate::{
    state::State,
    tables::{
        cohorts::{Cohorts, Group},
        person::Person,
    },
};

impl State {
    /// Returns every candidate number that is or was in the roster or an exam, in ascending order. Looking them all up
    /// loads the rosters of all years.
    pub fn candidate_ids(&self) -> Vec<CandidateId> {
        self.candidate_ids_since(Instant(i64::MIN))
    }

    /// Like [`Self::candidate_ids`], but leaves out finished batches and exams. One is finished if it has had a sitting
    /// of its own, and all its sittings closed before `since`.
    pub fn candidate_ids_since(&self, since: Instant) -> Vec<CandidateId> {
        let is_over = |sitting: &&Sitting| self.last_close(sitting) < since;
        let all: (Vec<_>, Vec<_>) = self.sittings().partition(is_over);
        let mut ids = self.registry.cohorts.select(|cohort| {
            let of_exam = cohort
                .group
                .exam()
                .map(|exam| self.sittings_in(Some(exam)).partition(is_over));
            let (over, recent) = of_exam.as_ref().unwrap_or(&all);
            let is_theirs = |sitting: &&Sitting| cohort.may_sit(sitting);
            let is_own = |sitting: &Sitting| {
                cohort.group.exam().is_some() || cohort.group == Group::Batch(&sitting.batch)
            };
            recent.iter().any(is_theirs) || !over.iter().any(|sitting| is_own(sitting) && is_theirs(sitting))
        });
        ids.extend(self.retired.removals.numbers.iter().map(|(id, _)| id.0));
        ids |= self.removed_from_exams();
        ids.into_iter().map(CandidateId).collect()
    }

    /// Returns the subset of [`Self::candidate_ids`] who may be involved in these sittings or their reserves. They
    /// belong or belonged to a sitting's districts and batch, or have an attempt in memory.
    pub fn candidates_of(&self, sittings: impl IntoIterator<Item = SittingId>) -> Vec<CandidateId> {
        let mut ids = RoaringBitmap::new();
        let with_reserves = |id| self.sitting(id).into_iter().chain(self.reserves_of(id));
        for sitting in sittings.into_iter().flat_map(with_reserves) {
            ids |= self.ever_in_cohorts_of(sitting);
            let exam = sitting.exam();
            // A closed sitting's attempts may be evicted, so look for removed candidates on its answer sheets.
            if exam.is_some() && self.is_closed(sitting.id) {
                let removed = self.removed_from_exams().into_iter();
                ids.extend(removed.filter(|id| {
                    self.attempt_on_sheet(AttemptKey {
                        sitting: sitting.id,
                        candidate: CandidateId(*id),
                    })
                    .is_some()
                }));
            }
            for (id, _) in self.attempts.of(sitting.id).into_iter().flatten() {
                if !ids.contains(id.0) && self.entrant(exam, *id).is_some() {
                    ids.insert(id.0);
                }
            }
        }
        ids.into_iter().map(CandidateId).collect()
    }

    fn ever_in_cohorts_of(&self, sitting: &Sitting) -> RoaringBitmap {
        if sitting.exam_name().is_some() {
            return self.registry.rostered(sitting);
        }
        let of = |cohorts: &Cohorts| cohorts.select(|cohort| cohort.may_sit(sitting));
        let mut ids = of(&self.registry.cohorts) | of(&self.retired.roster_history.former_cohorts);
        let removed = self
            .retired
            .removals
            .numbers
            .values()
            .flatten()
            .map(|removal| &removal.candidate);
        ids.extend(
            removed
                .filter(|one| sitting.includes(one.district, &one.batch))
                .map(|one| one.id.0),
        );
        ids
    }

    /// Returns a candidate's name, roll number, district and group as they apply to a sitting and its results,
    /// unaffected by later roster changes.
    pub fn person(&self, sitting: SittingId, candidate: CandidateId) -> Option<Person<'_>> {
        Some(match self.sitting(sitting).and_then(Sitting::exam) {
            None => self
                .retired
                .roster_history
                .person(sitting, self.roster_entry(candidate)?),
            exam => self.retired.roster_history.corrected(
                sitting,
                candidate,
                self.entrant(exam, candidate)?.into(),
            ),
        })
    }

    /// Like [`Self::person`], but returns `None` unless the sitting admits or admitted the candidate.
    pub fn rostered_person(&self, sitting: &Sitting, candidate: CandidateId) -> Option<Person<'_>> {
        self.person(sitting.id, candidate).filter(|person| {
            let terms = self.terms_for(sitting, candidate, person.district);
            let is_out = match terms.exam {
                Some(exam) => self
                    .registered(exam, candidate)
                    .is_none_or(|row| row.removed.is_some()),
                None => {
                    self.retired.roster_history.is_later(sitting.id, candidate)
                        || self.retired.removals.was_removed_at(candidate, terms.closes())
                }
            };
            terms.is_selected() && terms.includes(candidate, person.group) && !is_out
        })
    }

    /// Returns everybody whom a sitting admits or admitted, in ascending order.
    pub fn rostered_people(&self, sitting: &Sitting) -> impl Iterator<Item = (CandidateId, Person<'_>)> {
        let ids = self.ever_in_cohorts_of(sitting).into_iter().map(CandidateId);
        ids.filter_map(|id| Some((id, self.rostered_person(sitting, id)?)))
    }
}
