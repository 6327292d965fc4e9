//! The commands that open cases for screening leads, and that dismiss cases. Resits and orders to withhold a result
//! also decide cases, but have their own commands elsewhere.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::{CaseId, Kind, LEADS_AT_ONCE_MAX, Lead, Source};
use crate::{
    model::{
        bounds::{REASON_BYTES_MAX, count_within, text},
        command::{
            Audit::Audited,
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    subjects::results::Approved,
};

/// The maximum number of cases in one dismissal, because the audit entry lists them all.
pub const DISMISSED_AT_ONCE_MAX: usize = 200;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CaseCommand {
    /// Dismisses these cases without action, for this reason. It needs two officers if any is a report of unfair means,
    /// a screening lead or a start at two sites.
    Dismiss(BTreeSet<CaseId>, String) = 0,
    /// Opens a case for each screening lead that does not have one yet.
    OpenForLeads(Vec<Lead>) = 1,
}

impl State {
    /// Whether any of these cases is a report of unfair means, a screening lead or a start at two sites, so that
    /// dismissing them needs two officers.
    pub fn has_suspicion_among(&self, ids: &BTreeSet<CaseId>) -> bool {
        let sat_twice = ids.iter().any(|id| matches!(id.source, Source::SatTwice(_)));
        sat_twice || self.kinds_of(ids).any(Kind::is_suspicion)
    }

    /// Returns the kinds of the cases in `ids` that have a written account.
    fn kinds_of(&self, ids: &BTreeSet<CaseId>) -> impl Iterator<Item = Kind> {
        let rows = ids
            .iter()
            .filter_map(|id| self.subjects.cases.incidents.get(&id.key()));
        rows.filter_map(|row| Some(row.account.as_ref()?.kind))
    }

    fn check_dismissal(&self, ids: &BTreeSet<CaseId>, at: Instant) -> Result<(), Rejection> {
        count_within("cases at once", ids.len(), DISMISSED_AT_ONCE_MAX)?;
        if ids.is_empty() {
            return Err(Rejection::Invalid("name at least one case".into()));
        }
        for id in ids {
            // The case must exist already. Otherwise one officer could dismiss a report of cheating before it arrives.
            if self.undecided_case(*id, at).is_none() {
                return Err(Rejection::NotFound(format!(
                    "there is no case {id}; the hall may have crossed it out, so look at the list again"
                )));
            }
            if self.subjects.cases.dismissals.contains(&id.key()) {
                return Err(Rejection::NotPossible(format!("case {id} is dismissed already")));
            }
        }
        Ok(())
    }
}

impl Rules for CaseCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Dismiss(..) => CommandSpec::new("dismiss cases", 9, AtMostOnce, Audited),
            Self::OpenForLeads(_) => CommandSpec::new("open cases for leads", 9, Idempotent, Audited),
        }
    }

    fn needs_two_officers(&self, state: &State) -> bool {
        match self {
            Self::Dismiss(ids, _) => state.has_suspicion_among(ids),
            Self::OpenForLeads(_) => false,
        }
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::Dismiss(ids, reason) => {
                text("the reason", reason, REASON_BYTES_MAX)?;
                state.check_dismissal(ids, at)
            }
            Self::OpenForLeads(leads) => {
                count_within("leads at once", leads.len(), LEADS_AT_ONCE_MAX)?;
                leads.iter().try_for_each(|lead| lead.check(state))
            }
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
            Self::Dismiss(ids, reason) => {
                for id in ids {
                    let (value, by) = (reason.clone(), by.into());
                    let dismissals = &mut state.subjects.cases.dismissals;
                    dismissals.put(changes, id.key(), Approved { value, by, at });
                }
            }
            Self::OpenForLeads(leads) => {
                for lead in leads {
                    lead.open_case(state, by, at, changes);
                }
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let ids = match self {
            Self::Dismiss(ids, _) => ids,
            Self::OpenForLeads(leads) => &leads.iter().map(Lead::id).collect(),
        };
        let reports = state.kinds_of(ids).filter(|kind| *kind == Kind::UnfairMeans);
        let reports = match (ids.len(), reports.count()) {
            (_, 0) => String::new(),
            (1, _) => ", a report of unfair means".into(),
            (_, count) => format!(", {count} of them about unfair means"),
        };
        let plural = if ids.len() == 1 { "" } else { "s" };
        format!("case{plural} {}{reports}", list(ids))
    }

    fn reason(&self) -> Option<&str> {
        match self {
            Self::Dismiss(_, reason) => Some(reason),
            Self::OpenForLeads(_) => None,
        }
    }
}
