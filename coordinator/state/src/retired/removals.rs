//! Candidates who were removed from the roster. The centre keeps their data, so that their attempts can be scored,
//! their results have a name, and a mistaken removal can be undone.

use protocol::{
    ids::{CandidateId, DistrictId},
    needs::Needs,
    roster::Candidate,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{FORMER_REGISTRATIONS_MAX, REASON_BYTES_MAX, REMOVED_MAX, room, text},
        effects::Changes,
        rejection::Rejection,
    },
    storage::table::{Table, Tag},
};

/// A period during which a candidate number was off the roster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Removal {
    /// The candidate's last roster entry.
    pub candidate: Candidate,
    /// The candidate's accessibility needs, other than extra time.
    pub needs: Needs,
    /// The district to which the candidate was waiting to move, if any.
    pub(crate) moves_to: Option<DistrictId>,
    pub at: Instant,
    /// Who removed the candidate, in the form that the audit log uses.
    pub by: String,
    pub reason: String,
    /// When the number was registered again, or `None` while it is still removed.
    pub(crate) until: Option<Instant>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Removals {
    /// Each number's removals, oldest first. Only the last can lack an end, and the number is then not on the roster.
    pub(crate) numbers: Table<CandidateId, Vec<Removal>>,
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

    pub(crate) fn begin(&mut self, removal: Removal, changes: &mut Changes) -> Result<(), Rejection> {
        let id = removal.candidate.id;
        let mut periods = self.numbers.get(&id).cloned().unwrap_or_default();
        text("the reason", &removal.reason, REASON_BYTES_MAX)?;
        room("removed candidates", self.numbers.len(), REMOVED_MAX)?;
        room("removals of one number", periods.len(), FORMER_REGISTRATIONS_MAX)?;
        periods.push(removal);
        self.numbers.put(changes, id, periods);
        Ok(())
    }

    /// Ends a number's current removal. Does nothing if the number is not removed.
    pub(crate) fn end(&mut self, id: CandidateId, at: Instant, changes: &mut Changes) {
        let mut periods = self.numbers.get(&id).cloned().unwrap_or_default();
        if let Some(last) = periods.last_mut().filter(|last| last.until.is_none()) {
            last.until = Some(at);
            self.numbers.put(changes, id, periods);
        }
    }
}
