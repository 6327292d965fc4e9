//! Queries on the roster and on the candidates who were removed from it.

use std::ops::Bound;

use protocol::{
    choices::Choices,
    hall::Seat,
    ids::{CandidateId, DistrictId},
    needs::Needs,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use super::removals::Removal;
use crate::state::State;

impl State {
    /// Returns the roster's name for a candidate, below feature level 13. A new registration without a name then takes
    /// it before any exam's. From that level the roster is never corrected, so the exams come first.
    pub(crate) fn name_from_roster(&self, id: CandidateId) -> Option<&str> {
        let listed = self.roster_entry(id).filter(|_| self.level() < 13);
        listed.map(|one| one.name.as_str())
    }

    /// Returns a candidate's current roster entry. A past sitting may have kept an older entry.
    pub fn candidate(&self, id: CandidateId) -> Option<&Candidate> {
        self.retired.roster.candidates.get(&id).map(|row| &row.candidate)
    }

    /// How many candidates are on the roster, those of past years included. Exams' registrations do not count.
    pub fn candidate_count(&self) -> usize {
        self.retired.roster.candidates.len()
    }

    /// Returns the roster's candidates with a number greater than `id`, in ascending order, for pagination.
    pub fn candidates_after(&self, id: CandidateId) -> impl Iterator<Item = &Candidate> {
        let after = (Bound::Excluded(id), Bound::Unbounded);
        self.retired
            .roster
            .candidates
            .range(after)
            .map(|(_, row)| &row.candidate)
    }

    /// Returns the sittings that have closed or were scored. Roster changes no longer affect them.
    pub fn past_sittings(&self, now: Instant) -> impl Iterator<Item = &Sitting> {
        self.sittings()
            .filter(move |sitting| self.last_close(sitting) < now || self.retired.scores.has_any(sitting.id))
    }

    /// Returns a candidate's removal, unless they have since been registered again.
    pub fn removal(&self, candidate: CandidateId) -> Option<&Removal> {
        self.retired.removals.current(candidate)
    }

    /// Returns the roster entry with this number or, if the candidate was removed, their last entry.
    pub fn roster_entry(&self, candidate: CandidateId) -> Option<&Candidate> {
        self.candidate(candidate)
            .or_else(|| Some(&self.removal(candidate)?.candidate))
    }

    /// Returns a roster candidate's accessibility needs other than extra time, if they have any.
    pub fn needs(&self, candidate: CandidateId) -> Option<&Needs> {
        self.retired.roster.needs.get(&candidate)
    }

    /// Returns a roster candidate's seat in `district`, which may be their current district, the one they were removed
    /// from, or the one they are waiting to move to.
    pub fn seat(&self, candidate: CandidateId, district: DistrictId) -> Option<&Seat> {
        self.retired.roster.seats.get(&(candidate, district))
    }

    /// Returns a roster candidate's medium and electives, which are kept after a removal.
    pub fn choices(&self, candidate: CandidateId) -> &Choices {
        self.retired
            .roster
            .choices
            .get(&candidate)
            .unwrap_or(Choices::NONE)
    }

    /// Returns the district to which a candidate will move when their exam is over.
    pub fn waiting_move(&self, candidate: CandidateId) -> Option<DistrictId> {
        self.retired.roster.moves.get(&candidate).map(|row| row.to)
    }
}
