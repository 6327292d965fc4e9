//! The commands that confirm a sitting's deliveries or write them off.

use numbered::numbered;
use protocol::{
    ids::{NodeId, SittingId},
    site::Site,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::Shortfall;
use crate::{
    model::{
        bounds::{NODES_MAX, REASON_BYTES_MAX, count_within, text},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::time,
    },
    rules::Rules,
    state::State,
    subjects::results::Approved,
};

/// The commands that change a site's delivery status. Each names an original sitting, never a reserve.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryCommand {
    /// Confirms that the centre has all records of each node up to the given time. The proposer gets the list from
    /// [`State::due_confirmations`].
    Confirm(SittingId, Vec<(NodeId, Instant)>) = 0,
    /// Like `Confirm`, for one node whose exported logs were imported from a file.
    ConfirmCarried(SittingId, NodeId, Instant) = 1,
    /// Stops waiting for a site, for this reason, with two officers' approval.
    WriteOff(SittingId, Site, String) = 2,
    /// Marks the sitting as settled if it is over and no site is waiting. Otherwise it does nothing.
    Settle(SittingId) = 3,
}

impl DeliveryCommand {
    fn sitting(&self) -> SittingId {
        let (Self::Confirm(id, _) | Self::ConfirmCarried(id, ..) | Self::WriteOff(id, ..) | Self::Settle(id)) =
            self;
        *id
    }
}

impl State {
    /// Checks that officers may write off a site, and returns its shortfall.
    pub fn check_write_off(
        &self,
        original: SittingId,
        site: Site,
        at: Instant,
    ) -> Result<Shortfall<'_>, Rejection> {
        let (sitting, name) = (self.original_of(original)?, self.site_name(site));
        let why = match self.shortfalls(sitting, |terms| terms.site == site).pop() {
            None if site.venue.is_none()
                && !self
                    .shortfalls(sitting, |terms| terms.district == site.district)
                    .is_empty() =>
            {
                format!(
                    "no answers of sitting {original} are awaited from the district's own exam servers in {name}. Its exam centres are written off one by one, by their names"
                )
            }
            None => format!("no answers of sitting {original} are awaited from {name}"),
            Some(one) if one.write_off.is_some() => {
                format!("{name} is written off in sitting {original} already")
            }
            Some(one) if at < one.terms.ends() && self.closing_of(original).is_none() => format!(
                "sitting {original} ends at {name} on {}; until then its answers may yet come",
                time(one.terms.ends())
            ),
            Some(one) => return Ok(one),
        };
        Err(Rejection::NotPossible(why))
    }

    fn confirm(&mut self, key: (SittingId, NodeId), until: Instant, changes: &mut Changes) {
        let confirmed = &mut self.subjects.deliveries.confirmed;
        if self.registry.nodes.contains(&key.1) && confirmed.get(&key) < Some(&until) {
            confirmed.put(changes, key, until);
        }
    }
}

impl Rules for DeliveryCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::Confirm(..) => ("confirm deliveries", Idempotent, Unaudited),
            Self::ConfirmCarried(..) => ("confirm carried logs", Idempotent, Audited),
            Self::WriteOff(..) => ("write off answers", AtMostOnce, Audited),
            Self::Settle(_) => ("settle deliveries", Idempotent, Unaudited),
        };
        CommandSpec::new(name, 10, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(self, Self::WriteOff(..))
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let id = self.sitting();
        let original = state.original_of(id)?.id;
        if original != id {
            return Err(Rejection::Invalid(format!(
                "sitting {id} is a reserve; name sitting {original}"
            )));
        }
        match self {
            Self::Confirm(_, nodes) => count_within("exam servers at once", nodes.len(), NODES_MAX),
            Self::WriteOff(_, site, reason) => {
                text("the reason", reason, REASON_BYTES_MAX)?;
                state.check_write_off(id, *site, at).map(drop)
            }
            Self::ConfirmCarried(..) | Self::Settle(_) => Ok(()),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::Confirm(id, nodes) => {
                for (node, until) in nodes {
                    state.confirm((*id, *node), *until, changes);
                }
            }
            Self::ConfirmCarried(id, node, until) => state.confirm((*id, *node), *until, changes),
            Self::WriteOff(id, site, reason) => {
                let exam = state.sitting(*id).and_then(protocol::sitting::Sitting::exam);
                let by = exam.map_or_else(|| by.to_owned(), |exam| state.signed_by(exam, by));
                let value = reason.clone();
                let write_offs = &mut state.subjects.deliveries.write_offs;
                write_offs.put(changes, (*id, *site), Approved { value, by, at });
            }
            Self::Settle(id) => {
                if state.can_settle(state.original_of(*id)?, at) {
                    state.subjects.deliveries.settled.put(changes, *id, at);
                }
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::WriteOff(id, site, _) => {
                format!(
                    "writing off the undelivered answers of {} in sitting {id}",
                    state.site_name(*site)
                )
            }
            Self::ConfirmCarried(id, node, until) => {
                let name = state.node(*node).map_or("", |row| &row.name);
                format!(
                    "sitting {id}: all logs of node {name}, as exported on {}",
                    time(*until)
                )
            }
            Self::Confirm(id, _) | Self::Settle(id) => format!("sitting {id}"),
        }
    }

    fn reason(&self) -> Option<&str> {
        let Self::WriteOff(_, _, reason) = self else {
            return None;
        };
        Some(reason)
    }
}
