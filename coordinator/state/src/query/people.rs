//! Who the candidates of a sitting are. For a sitting that is past, later rosters do not change that.

use protocol::{
    ids::{CandidateId, SittingId},
    sitting::Sitting,
    time::Instant,
};

use crate::{roster_history::Person, state::State};

impl State {
    /// The sittings that have closed or were scored. A roster change no longer reaches them.
    pub fn past_sittings(&self, now: Instant) -> impl Iterator<Item = &Sitting> {
        self.sittings()
            .filter(move |sitting| sitting.closes < now || self.scores.has_any(sitting.id))
    }

    /// Who has this number in a sitting and its results.
    pub fn person(&self, sitting: SittingId, candidate: CandidateId) -> Option<Person<'_>> {
        Some(self.roster_history.person(sitting, self.candidate(candidate)?))
    }

    /// Whether somebody corrected how the results of a sitting name this candidate.
    pub fn is_name_corrected(&self, sitting: SittingId, candidate: CandidateId) -> bool {
        self.roster_history.corrections.contains(&(sitting, candidate))
    }

    /// The same as [`Self::person`], if the sitting is or was for them.
    pub fn rostered_person(&self, sitting: &Sitting, candidate: CandidateId) -> Option<Person<'_>> {
        self.person(sitting.id, candidate).filter(|person| {
            sitting.includes(person.district, person.batch)
                && !self.roster_history.is_later(sitting.id, candidate)
        })
    }

    /// Everybody whom a sitting is or was for, by number.
    pub fn rostered_people(&self, sitting: &Sitting) -> impl Iterator<Item = (CandidateId, Person<'_>)> {
        self.candidates()
            .filter_map(|candidate| Some((candidate.id, self.rostered_person(sitting, candidate.id)?)))
    }
}
