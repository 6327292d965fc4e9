//! Candidates who were taken off the roster. The centre keeps who they were, so that their attempts are scored and their results have a
//! name. It keeps neither their access code nor their needs.

use protocol::{ids::CandidateId, roster::Candidate, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    bounds::{CANDIDATES_MAX, FORMER_REGISTRATIONS_MAX, REASON_BYTES_MAX, room, text},
    command::Stamped,
    effects::Changes,
    rejection::Rejection,
    roster_history::{Person, Registration},
    table::{Table, Tag},
};

/// A period in which a number was off the roster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removal {
    registration: Registration,
    /// When the candidate was removed.
    pub at: Instant,
    /// Who removed them, as the audit log names callers.
    pub by: String,
    /// In that caller's words.
    pub reason: String,
    /// When a roster registered the number again.
    until: Option<Instant>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Removals {
    /// The oldest period comes first. Only the last can lack an end, and then the roster lacks the number.
    pub(crate) numbers: Table<CandidateId, Vec<Removal>>,
}

impl Removal {
    /// The candidate as they were last registered.
    pub fn person(&self) -> Person<'_> {
        self.registration.person()
    }
}

impl Removals {
    pub(crate) fn new() -> Self {
        Self {
            numbers: Table::new(Tag::Removals),
        }
    }

    pub(crate) fn current(&self, id: CandidateId) -> Option<&Removal> {
        self.numbers.get(&id)?.last().filter(|last| last.until.is_none())
    }

    pub(crate) fn was_removed_at(&self, id: CandidateId, at: Instant) -> bool {
        let mut periods = self.numbers.get(&id).into_iter().flatten();
        periods.any(|period| period.at <= at && period.until.is_none_or(|until| at < until))
    }

    pub(crate) fn begin(
        &mut self,
        candidate: &Candidate,
        reason: &str,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let mut periods = self.numbers.get(&candidate.id).cloned().unwrap_or_default();
        text("the reason", reason, REASON_BYTES_MAX)?;
        room("removed candidates", self.numbers.len(), CANDIDATES_MAX)?;
        room("removals of one number", periods.len(), FORMER_REGISTRATIONS_MAX)?;
        periods.push(Removal {
            registration: Person::from(candidate).into(),
            at: stamped.at,
            by: stamped.by.clone(),
            reason: reason.to_owned(),
            until: None,
        });
        self.numbers.put(changes, candidate.id, periods);
        Ok(())
    }

    /// Does nothing for a number that is not removed.
    pub(crate) fn end(&mut self, id: CandidateId, at: Instant, changes: &mut Changes) {
        let mut periods = self.numbers.get(&id).cloned().unwrap_or_default();
        if let Some(last) = periods.last_mut().filter(|last| last.until.is_none()) {
            last.until = Some(at);
            self.numbers.put(changes, id, periods);
        }
    }
}
