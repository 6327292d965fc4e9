//! Officers, their pending first approvals, and the effects of approved acts on the registry.
//! [`crate::engine::approvals`] counts the approvals.

use std::collections::BTreeSet;

use protocol::{
    hash::Hash,
    ids::{PaperRef, Revision},
    time::Instant,
    wording::and_more,
};
use serde::{Deserialize, Serialize};

use super::Registry;
use crate::{
    model::{
        act::{AccessChange, Act, SittingChange},
        bounds::{TITLE_BYTES_MAX, text},
        effects::Changes,
        rejection::Rejection,
        wording::list,
    },
    storage::{
        row::Number,
        table::{Table, Tag},
    },
};

/// The maximum number of venues that a change's description names. Its preview and its audit entry list all of them.
const VENUES_NAMED_MAX: usize = 5;

/// The time after which a first approval lapses if no second one has followed.
pub const APPROVAL_LIFE_MS: i64 = 24 * 3_600_000;

/// An officer: a person who may give one of the two approvals that an [`Act`] needs. A removed officer keeps the row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OfficerRow {
    /// The officer's name, which is unique.
    pub name: String,
    /// The BLAKE3 hash of the officer's token, or zero if they have only an account.
    pub token_hash: Hash,
    pub since: Instant,
    /// Whether the officer was removed. The row is kept, so that the name in the audit log never refers to anybody
    /// else.
    pub is_removed: bool,
}

/// A pending request: the first of two approvals.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApprovalRow {
    pub act: Act,
    /// The name of the officer who approved first, or of the engineer who asked for the removal of a node.
    pub officer: String,
    pub at: Instant,
}

/// The number of hexadecimal digits in a request's id, which is short enough to read out. An officer cannot choose a
/// request's time, and so cannot craft a second request with the same id.
const ID_DIGITS: usize = 10;

impl ApprovalRow {
    /// Returns the request's unique id. Requesting the same act again gives a different id. Ids appear in the Raft log,
    /// so the formula must never change.
    pub fn id(&self) -> String {
        let text = format!("{} {} {}", self.act.subject(), self.at.0, self.officer);
        let mut id = Hash::blake3(text.as_bytes()).to_string();
        id.truncate(ID_DIGITS);
        id
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuthorisedRow {
    /// The names of the approving officers, or `ops` for the operators' token.
    pub by: String,
    pub at: Instant,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScheduleRow {
    /// The earliest time of the release, by the leader's clock.
    pub at: Instant,
    /// The names of the approving officers, or `ops` for the operators' token.
    pub by: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WithdrawalRow {
    pub reason: String,
    pub at: Instant,
    /// The feed revision of the withdrawal's document.
    pub(crate) revision: Revision,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Consent {
    pub(crate) officers: Table<Number, OfficerRow>,
    pub(crate) approvals: Table<Hash, ApprovalRow>,
    pub(crate) authorised: Table<PaperRef, AuthorisedRow>,
    pub(crate) schedules: Table<PaperRef, ScheduleRow>,
    pub(crate) withdrawals: Table<PaperRef, WithdrawalRow>,
}

impl Consent {
    pub(crate) fn new() -> Self {
        Self {
            officers: Table::new(Tag::Officers),
            approvals: Table::new(Tag::Approvals),
            authorised: Table::new(Tag::Authorised),
            schedules: Table::new(Tag::Schedules),
            withdrawals: Table::new(Tag::Withdrawals),
        }
    }

    /// Returns the officers who have not been removed.
    pub(crate) fn active(&self) -> impl Iterator<Item = &OfficerRow> {
        self.officers.values().filter(|row| !row.is_removed)
    }

    pub(crate) fn require_active(&self, name: &str) -> Result<(), Rejection> {
        let found = self.active().find(|row| row.name == name);
        found
            .map(drop)
            .ok_or_else(|| Rejection::UnknownOfficer(name.into()))
    }

    /// Whether a first approval is still valid: it has not lapsed, and its author is still an officer. A request to
    /// remove a node may come from an engineer instead.
    pub(crate) fn counts(&self, approval: &ApprovalRow, at: Instant) -> bool {
        at.since_ms(approval.at) < APPROVAL_LIFE_MS
            && (approval.act.leaving_node().is_some() || self.require_active(&approval.officer).is_ok())
    }

    /// Whether an act needs two officers, ignoring the one-officer mode, which `State::takes_two` adds. One operator
    /// acts alone until there is an officer, and may add the first two officers alone.
    pub(crate) fn has_officers_for(&self, act: &Act) -> bool {
        let officers = self.active().count();
        match act {
            Act::AddOfficer { .. }
            | Act::AppointOfficer { .. }
            | Act::RemoveOfficer { .. }
            | Act::DismissOfficer { .. } => officers >= 2,
            Act::Access(AccessChange::AddAccount(profile)) if profile.is_officer() => officers >= 2,
            Act::ChangeSitting(_)
            | Act::ChangeVenues(..)
            | Act::Resit(_)
            | Act::Access(_)
            | Act::CorrectKey(_)
            | Act::Subject(_)
            | Act::Release(_)
            | Act::Schedule { .. }
            | Act::Unschedule(_)
            | Act::Withdraw { .. }
            | Act::Deal(_)
            | Act::DealShares { .. } => officers >= 1,
        }
    }

    pub(crate) fn appoint(&mut self, name: &str, token_hash: Hash, since: Instant, changes: &mut Changes) {
        let row = OfficerRow {
            name: name.into(),
            token_hash,
            since,
            is_removed: false,
        };
        self.officers
            .put(changes, Number(self.officers.len() as u64 + 1), row);
    }

    pub(crate) fn dismiss(&mut self, name: &str, changes: &mut Changes) {
        self.update(name, changes, |row| row.is_removed = true);
    }

    /// Edits the row of the active officer with this name. Does nothing if there is none.
    pub(super) fn update(&mut self, name: &str, changes: &mut Changes, edit: impl FnOnce(&mut OfficerRow)) {
        if let Some((number, row)) = self
            .officers
            .iter()
            .find(|(_, row)| row.name == name && !row.is_removed)
        {
            let mut row = row.clone();
            edit(&mut row);
            self.officers.put(changes, *number, row);
        }
    }

    /// Whether a paper's key may be released at this time. Without officers, it always may.
    pub(crate) fn may_release(&self, paper: PaperRef, at: Instant) -> bool {
        self.active().next().is_none()
            || self.authorised.contains(&paper)
            || self.schedules.get(&paper).is_some_and(|row| row.at <= at)
    }
}

impl Registry {
    /// Describes an act for people to read, with the names of its districts or venues.
    pub(crate) fn describe(&self, act: &Act) -> String {
        match act {
            Act::ChangeSitting(SittingChange { districts, .. }) => {
                format!("{act} in {}", self.district_names(districts))
            }
            Act::ChangeVenues(_, venues) => {
                let names = list(
                    venues
                        .iter()
                        .take(VENUES_NAMED_MAX)
                        .map(|site| self.place_name(*site)),
                );
                match venues.len().saturating_sub(VENUES_NAMED_MAX) {
                    0 => format!("{act} at {names}"),
                    more => format!("{act} at {names} {}", and_more(more)),
                }
            }
            Act::Access(
                AccessChange::AddAccount(profile)
                | AccessChange::EditAccount(profile)
                | AccessChange::AddToken(profile, _),
            ) if !profile.districts.is_empty() => {
                format!("{act} of {}", self.district_names(&profile.districts))
            }
            _ => act.to_string(),
        }
    }

    pub(crate) fn old_approvals(&self, at: Instant) -> Vec<Hash> {
        let rows = self.consent.approvals.iter();
        rows.filter(|(_, row)| at.since_ms(row.at) >= APPROVAL_LIFE_MS)
            .map(|(subject, _)| *subject)
            .collect()
    }

    pub(crate) fn check_act(&self, act: &Act, at: Instant) -> Result<(), Rejection> {
        if let Some(paper) = act.paper() {
            self.known_paper(paper)?;
            if self.consent.withdrawals.contains(&paper) {
                return Err(Rejection::Withdrawn(paper));
            }
        }
        match act {
            Act::Schedule { paper, at: time } => {
                if self.releases.contains(paper) {
                    return Err(Rejection::ReleasedAlready(*paper));
                }
                if *time <= at {
                    return Err(Rejection::ScheduleTime);
                }
            }
            Act::Unschedule(paper) if !self.consent.schedules.contains(paper) => {
                return Err(Rejection::NotScheduled(*paper));
            }
            Act::Withdraw { reason, .. } => text("the reason", reason, TITLE_BYTES_MAX)?,
            Act::AddOfficer { .. }
            | Act::AppointOfficer { .. }
            | Act::RemoveOfficer { .. }
            | Act::DismissOfficer { .. } => self.check_officers_act(act)?,
            Act::ChangeSitting(change) => drop(self.plan_change(change, &BTreeSet::new(), at)?),
            Act::ChangeVenues(change, venues) => drop(self.plan_change(change, venues, at)?),
            Act::Resit(resit) => drop(self.plan_resit(resit, at)?),
            Act::Access(change) => self.check_access(change)?,
            // The rules of a `SubjectCommand` need the whole state, so `engine::approvals` checks this act.
            Act::Subject(_) => return Err(Rejection::Misrouted),
            Act::CorrectKey(key) if self.known_paper(key.paper)?.key_version != key.follows => {
                return Err(Rejection::NotPossible(
                    "somebody else has corrected the key since; send this key correction again".into(),
                ));
            }
            Act::CorrectKey(_)
            | Act::Release(_)
            | Act::Unschedule(_)
            | Act::Deal(_)
            | Act::DealShares { .. } => {}
        }
        Ok(())
    }

    /// Checks that a new secret is not that of a named token, of a current or former officer, or the operators' token.
    /// That keeps one person from counting as two officers.
    pub(crate) fn check_secret(&self, secret_hash: &Hash) -> Result<(), Rejection> {
        if let Some(token) = self.access.tokens.get(secret_hash) {
            return Err(Rejection::NotPossible(format!(
                "this is the secret of the token {}; make a new one",
                token.profile.name
            )));
        }
        if let Some(row) = self
            .consent
            .officers
            .values()
            .find(|row| row.token_hash == *secret_hash)
        {
            return Err(Rejection::OfficerSecretTaken(row.name.clone()));
        }
        let is_operators = self.initialised()?.ops_token_hash == *secret_hash;
        if is_operators {
            Err(Rejection::OperatorsToken)
        } else {
            Ok(())
        }
    }

    pub(crate) fn carry_out(
        &mut self,
        act: &Act,
        approvers: &[&str],
        at: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let (consent, by) = (&mut self.consent, approvers.join(" and "));
        match act {
            // Keep the first authorisation, so that a repeated approval does not hide who let the paper out.
            Act::Release(paper) if consent.authorised.contains(paper) && self.level.get(&()) >= Some(&11) => {
            }
            Act::Release(paper) => {
                let row = AuthorisedRow { by, at };
                consent.authorised.put(changes, *paper, row);
            }
            Act::Schedule { paper, at } => {
                let row = ScheduleRow { at: *at, by };
                consent.schedules.put(changes, *paper, row);
            }
            Act::Unschedule(paper) => consent.schedules.remove(changes, paper),
            Act::Withdraw { paper, reason } => self.withdraw(*paper, reason, at, changes),
            // The ops API returns the key shares immediately, so only the audit entry is stored.
            Act::Deal(_) | Act::DealShares { .. } => {}
            Act::AddOfficer { name, token_hash }
            | Act::AppointOfficer {
                name,
                secret_hash: token_hash,
            } => self.add_officer(name, *token_hash, at, changes),
            Act::RemoveOfficer { name } | Act::DismissOfficer { name } => self.remove_officer(name, changes),
            Act::ChangeSitting(change) => {
                self.change_sitting((change, &BTreeSet::new()), &by, at, changes)?;
            }
            Act::ChangeVenues(change, venues) => self.change_sitting((change, venues), &by, at, changes)?,
            Act::Resit(resit) => self.place_resit(resit, at, changes)?,
            // The rules of a `SubjectCommand` need the whole state, so `engine::approvals` applies this act.
            Act::Subject(_) => return Err(Rejection::Misrouted),
            Act::Access(change) => {
                self.change_access(change, approvers.get(..2).unwrap_or_default(), at, changes)?;
            }
            Act::CorrectKey(correction) => {
                drop(self.correct_key(correction.paper, &correction.wrapped, at, changes)?);
            }
        }
        Ok(())
    }

    fn withdraw(&mut self, paper: PaperRef, reason: &str, at: Instant, changes: &mut Changes) {
        let revision = self.bump(changes);
        self.consent.schedules.remove(changes, &paper);
        let row = WithdrawalRow {
            reason: reason.into(),
            at,
            revision,
        };
        self.consent.withdrawals.put(changes, paper, row);
    }
}
