//! First approvals as requests with an id, which a second officer approves or rejects without typing the act again.

use protocol::{hash::Hash, time::Instant};

use super::{ApprovalRow, Registry};
use crate::{
    act::{Act, Decision},
    bounds::{REASON_BYTES_MAX, text},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

/// Short enough to read out. Its officer does not choose a request's time, so cannot make a second one with the same id.
const ID_DIGITS: usize = 10;

impl ApprovalRow {
    /// Names this request alone: asking for the same act again gives another id. Ids stand in Raft's log, so the formula is fixed.
    pub fn id(&self) -> String {
        let text = format!("{} {} {}", self.act.subject(), self.at.0, self.officer);
        let mut id = Hash::blake3(text.as_bytes()).to_string();
        id.truncate(ID_DIGITS);
        id
    }
}

impl Registry {
    /// The requests that a second officer could approve now.
    pub(crate) fn pending_requests(&self, at: Instant) -> impl Iterator<Item = &ApprovalRow> {
        self.consent.approvals.values().filter(move |row| {
            // Only older versions ask for these, and each lets one officer get round the rule of two: see `Act`.
            let is_superseded = matches!(
                row.act,
                Act::AddOfficer { .. } | Act::RemoveOfficer { .. } | Act::Deal(_)
            );
            !is_superseded && self.consent.counts(row, at) && self.check_act(&row.act, at).is_ok()
        })
    }

    pub(crate) fn pending_request(&self, id: &str, at: Instant) -> Result<&ApprovalRow, Rejection> {
        let found = self.pending_requests(at).find(|row| row.id() == id);
        found.ok_or_else(|| Rejection::UnknownRequest(id.into()))
    }

    pub(crate) fn approve(
        &mut self,
        request: &str,
        officer: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let act = self.pending_request(request, at)?.act.clone();
        self.decide(&act, Some(officer), at, changes)
    }

    pub(crate) fn reject(
        &mut self,
        request: &str,
        officer: &str,
        reason: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.consent.require_active(officer)?;
        text("the reason", reason, REASON_BYTES_MAX)?;
        let act = self.pending_request(request, at)?.act.clone();
        self.consent.approvals.remove(changes, &act.subject());
        let what = format!("the rejection of {} ({reason})", self.describe(&act));
        Ok(Outcome::Decided(Decision::Done { what }))
    }
}
