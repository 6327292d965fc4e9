//! Dismissing cases. A resit and a withholding need no command here: they are the board's usual acts.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::{CaseId, Kind};
use crate::{
    bounds::{REASON_BYTES_MAX, count_within, text},
    command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
    effects::{Changes, Outcome},
    publications::Approved,
    rejection::Rejection,
    rules::Rules,
    state::State,
    wording::list,
};

/// The audit entry names each of them.
pub const DISMISSED_AT_ONCE_MAX: usize = 200;

/// What the board decides about cases.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseCommand {
    /// Nothing follows from these cases, for this reason. It takes two officers if one is a report of unfair means.
    Dismiss(BTreeSet<CaseId>, String) = 0,
}

impl State {
    /// How many of these cases are reports of unfair means.
    pub fn reports_among(&self, ids: &BTreeSet<CaseId>) -> usize {
        let rows = ids
            .iter()
            .filter_map(|id| self.subjects.cases.incidents.get(&id.key()));
        rows.filter(|row| {
            row.account
                .as_ref()
                .is_some_and(|one| one.kind == Kind::UnfairMeans)
        })
        .count()
    }
}

impl Rules for CaseCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("dismiss cases", 9, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, state: &State) -> bool {
        let Self::Dismiss(ids, _) = self;
        state.reports_among(ids) > 0
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let Self::Dismiss(ids, reason) = self;
        text("the reason", reason, REASON_BYTES_MAX)?;
        count_within("cases at once", ids.len(), DISMISSED_AT_ONCE_MAX)?;
        if ids.is_empty() {
            return Err(Rejection::Invalid("name at least one case".into()));
        }
        for id in ids {
            // Otherwise a report could be dismissed alone before it arrives.
            if state.undecided_case(*id, at).is_none() {
                return Err(Rejection::NotFound(format!(
                    "there is no case {id}; the hall may have crossed it out, so look at the list again"
                )));
            }
            if state.subjects.cases.dismissals.contains(&id.key()) {
                return Err(Rejection::NotPossible(format!("case {id} is dismissed already")));
            }
        }
        Ok(())
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Dismiss(ids, reason) = self;
        for id in ids {
            let (value, by) = (reason.clone(), by.into());
            let dismissals = &mut state.subjects.cases.dismissals;
            dismissals.put(changes, id.key(), Approved { value, by, at });
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let Self::Dismiss(ids, _) = self;
        let reports = match (ids.len(), state.reports_among(ids)) {
            (_, 0) => String::new(),
            (1, _) => ", a report of unfair means".into(),
            (_, count) => format!(", {count} of them about unfair means"),
        };
        let plural = if ids.len() == 1 { "" } else { "s" };
        format!("case{plural} {}{reports}", list(ids))
    }

    fn reason(&self) -> Option<&str> {
        let Self::Dismiss(_, reason) = self;
        Some(reason)
    }
}
