//! Queries on which sittings candidates have begun, and on who therefore cannot change district yet.

use std::borrow::Cow;

use protocol::{
    choices::ElectiveItems,
    deadline,
    ids::{AttemptKey, CandidateId, PaperRef},
    merge::MergedAttempt,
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
    /// Returns a candidate's attempts that have begun and not ended, according to the records that the centre has
    /// received.
    pub fn open_exams(
        &self,
        candidate: CandidateId,
        now: Instant,
    ) -> impl Iterator<Item = (&Sitting, Cow<'_, MergedAttempt>)> {
        let begun = self.begun(candidate);
        begun.filter(move |(_, attempt)| !is_over(attempt, now))
    }

    /// Returns the attempts that a candidate has begun in loaded sittings, according to the records that the centre has
    /// received.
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

    /// Returns the sitting that blocks a candidate's move to another district; `then` is their roster entry after the
    /// move. A begun sitting blocks it while the attempt is open, or while they could begin it again in the new
    /// district. Sittings that belong to an exam are ignored.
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

    /// Returns a paper's elective items, or `None` if everybody gets the whole paper.
    pub fn electives(&self, paper: PaperRef) -> Option<&ElectiveItems> {
        self.registry.electives.get(&self.paper(paper)?.blob)
    }
}
