//! Which exams candidates have begun, and who must therefore stay in their district for now.

use std::borrow::Cow;

use protocol::{
    choices::{Choices, ElectiveItems},
    deadline,
    hall::Seat,
    ids::{AttemptKey, CandidateId, DistrictId, PaperRef},
    merge::MergedAttempt,
    needs::Needs,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use crate::{state::State, tables::cohorts::Group};

fn is_over(attempt: &MergedAttempt, now: Instant) -> bool {
    let ended = attempt
        .deadline()
        .is_none_or(|deadline| deadline::is_expired(now, deadline));
    attempt.submission().is_some() || ended
}

impl State {
    /// The exams that a candidate has begun and not ended, as far as the centre has heard.
    pub fn open_exams(
        &self,
        candidate: CandidateId,
        now: Instant,
    ) -> impl Iterator<Item = (&Sitting, Cow<'_, MergedAttempt>)> {
        let begun = self.begun(candidate);
        begun.filter(move |(_, attempt)| !is_over(attempt, now))
    }

    /// The exams that a candidate has begun, as far as the centre has heard.
    pub fn begun(&self, candidate: CandidateId) -> impl Iterator<Item = (&Sitting, Cow<'_, MergedAttempt>)> {
        self.attempts.loaded().filter_map(move |id| {
            let sitting = self.sitting(id)?;
            let key = AttemptKey {
                sitting: sitting.id,
                candidate,
            };
            let attempt = self.progress(key)?;
            attempt.started.is_some().then_some((sitting, attempt))
        })
    }

    /// The sitting for which a candidate must stay where they are: they sit it, or could begin it anew as `then`.
    pub fn held_by(&self, then: &Candidate, now: Instant) -> Option<&Sitting> {
        let mut begun = self
            .begun(then.id)
            .filter(|(sitting, _)| sitting.exam_name().is_none());
        let held = begun.find(|(sitting, attempt)| {
            let terms = self.terms(sitting, then.district);
            let begins_anew = now < terms.closes()
                && !terms.is_cancelled()
                && terms.includes(then.id, Group::Batch(&then.batch));
            begins_anew || !is_over(attempt, now)
        });
        held.map(|(sitting, _)| sitting)
    }

    /// A candidate's needs beside extra time, if they have any.
    pub fn needs(&self, candidate: CandidateId) -> Option<&Needs> {
        self.registry.needs.get(&candidate)
    }

    /// A candidate's seat in the district that they are in, were removed from, or wait to move to.
    pub fn seat(&self, candidate: CandidateId, district: DistrictId) -> Option<&Seat> {
        self.registry.seats.get(&(candidate, district))
    }

    /// A candidate's medium and electives, also after a removal.
    pub fn choices(&self, candidate: CandidateId) -> &Choices {
        self.registry.choices.get(&candidate).unwrap_or(Choices::NONE)
    }

    /// `None` if everybody gets the whole paper.
    pub fn electives(&self, paper: PaperRef) -> Option<&ElectiveItems> {
        self.registry.electives.get(&self.paper(paper)?.blob)
    }

    /// Where a candidate will be registered when their exam is over.
    pub fn waiting_move(&self, candidate: CandidateId) -> Option<DistrictId> {
        self.registry.moves.get(&candidate).map(|row| row.to)
    }

    /// Candidates whose change of district need not wait any more, as they will be registered.
    pub fn due_moves(&self, now: Instant) -> Vec<Candidate> {
        let waiting = self.registry.moves.iter().filter_map(|(candidate, row)| {
            Some(Candidate {
                district: row.to,
                ..self.candidate(*candidate)?.clone()
            })
        });
        waiting.filter(|then| self.held_by(then, now).is_none()).collect()
    }
}
