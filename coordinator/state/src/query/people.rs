//! Who the candidates of a sitting are. For a sitting that is past, later rosters do not change that.

use protocol::{
    ids::{CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use crate::{removals::Removal, roster_history::Person, state::State};

impl State {
    /// The sittings that have closed or were scored. A roster change no longer reaches them.
    pub fn past_sittings(&self, now: Instant) -> impl Iterator<Item = &Sitting> {
        self.sittings()
            .filter(move |sitting| self.last_close(sitting) < now || self.scores.has_any(sitting.id))
    }

    /// The removal of a candidate whom no later roster has registered again.
    pub fn removal(&self, candidate: CandidateId) -> Option<&Removal> {
        self.removals.current(candidate)
    }

    /// Who has this number, or had it until they were removed.
    pub fn registration(&self, candidate: CandidateId) -> Option<&Candidate> {
        self.candidate(candidate)
            .or_else(|| Some(&self.removal(candidate)?.candidate))
    }

    /// Every number that has a [`Self::registration`], in ascending order.
    pub fn candidate_ids(&self) -> Vec<CandidateId> {
        let removed = self.removals.numbers.iter().map(|(id, _)| *id);
        let mut ids: Vec<_> = self.candidates().map(|one| one.id).chain(removed).collect();
        // The stable sort merges two ascending runs in linear time.
        ids.sort();
        ids.dedup();
        ids
    }

    /// Who has this number in a sitting and its results.
    pub fn person(&self, sitting: SittingId, candidate: CandidateId) -> Option<Person<'_>> {
        Some(self.roster_history.person(sitting, self.registration(candidate)?))
    }

    /// Whether somebody corrected how the results of a sitting name this candidate.
    pub fn is_name_corrected(&self, sitting: SittingId, candidate: CandidateId) -> bool {
        self.roster_history.corrections.contains(&(sitting, candidate))
    }

    /// The same as [`Self::person`], if the sitting is or was for them.
    pub fn rostered_person(&self, sitting: &Sitting, candidate: CandidateId) -> Option<Person<'_>> {
        self.person(sitting.id, candidate).filter(|person| {
            let terms = self.terms(sitting, person.district);
            terms.is_selected()
                && terms.includes(candidate, person.batch)
                && !self.roster_history.is_later(sitting.id, candidate)
                && !self.removals.was_removed_at(candidate, terms.closes())
        })
    }

    /// Everybody whom a sitting is or was for, by number.
    pub fn rostered_people(&self, sitting: &Sitting) -> impl Iterator<Item = (CandidateId, Person<'_>)> {
        let ids = self.candidate_ids().into_iter();
        ids.filter_map(|id| Some((id, self.rostered_person(sitting, id)?)))
    }
}
