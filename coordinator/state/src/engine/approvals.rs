//! The rule of two: in a cluster with officers, an [`Act`] is carried out only when two of them have approved it. One
//! person acts alone if there are no officers, in one-officer mode, and to add or remove an officer while there are
//! fewer than two. An examiner acts alone in her tests. The caller has already authenticated the officers.
//!
//! The first approval creates a request with an id, which a second officer approves or rejects without entering the act
//! again.

use std::collections::BTreeSet;

use protocol::time::Instant;

use crate::{
    SubjectCommand,
    model::{
        act::{AccessChange, Act, Change, Decision},
        bounds::{APPROVALS_MAX, REASON_BYTES_MAX, room, text},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules as _,
    state::State,
    tables::registry::ApprovalRow,
};

/// The level from which each approval of a move checks for clashes.
const CHECKED_MOVES_LEVEL: u16 = 13;
/// The level from which the reset of an account ends its requests.
const DROPPED_REQUESTS_LEVEL: u16 = 13;

/// An approval that has passed its checks.
pub(super) enum Approval<'a> {
    /// The act needs no second approval.
    Alone,
    /// The first approval, by the named officer. It creates a request.
    First(&'a str),
    /// The second approval of this waiting request, by the named officer.
    Second(Box<ApprovalRow>, &'a str),
}

impl State {
    /// Records an approval of `act`, and carries the act out if it now has enough approvals.
    pub(crate) fn decide_act(
        &mut self,
        act: &Act,
        officer: Option<&str>,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let approval = self.check_approval(act, officer, at)?;
        let (what, subject) = (self.describe(act), act.subject());
        match approval {
            Approval::Alone => {
                self.carry_out(act, &[officer.unwrap_or("ops")], at, changes)?;
                Ok(Outcome::Decided(Decision::Done { what }))
            }
            Approval::Second(first, name) => {
                self.carry_out(&first.act, &[&first.officer, name], at, changes)?;
                self.registry.consent.approvals.remove(changes, &subject);
                Ok(Outcome::Decided(Decision::Done { what }))
            }
            Approval::First(name) => {
                for subject in self.registry.old_approvals(at) {
                    self.registry.consent.approvals.remove(changes, &subject);
                }
                let row = ApprovalRow {
                    act: act.clone(),
                    officer: name.into(),
                    at,
                };
                self.registry.consent.approvals.put(changes, subject, row);
                let first = name.into();
                Ok(Outcome::Decided(Decision::Waits { what, first }))
            }
        }
    }

    /// Carries out an examiner's act without an approval. The wall has already checked that it concerns only her tests.
    pub(crate) fn decide_as_examiner(
        &mut self,
        act: &Act,
        name: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.check_act(act, at)?;
        let what = self.describe(act);
        self.carry_out(act, &[name], at, changes)?;
        // An officer may have asked for the same act, and her request must not outlive it.
        if self.registry.consent.approvals.contains(&act.subject()) {
            self.registry.consent.approvals.remove(changes, &act.subject());
        }
        Ok(Outcome::Decided(Decision::Done { what }))
    }

    /// Returns whether this would be the only, the first or the second approval.
    /// Fails if the act is not possible, or this officer may not approve it.
    pub(super) fn check_approval<'a>(
        &self,
        act: &Act,
        officer: Option<&'a str>,
        at: Instant,
    ) -> Result<Approval<'a>, Rejection> {
        self.check_act(act, at)?;
        self.check_moved_seats(act, at)?;
        if !self.takes_two(act) {
            return Ok(Approval::Alone);
        }
        let name = officer.ok_or(Rejection::OfficerNeeded)?;
        self.registry.consent.require_active(name)?;
        // An officer may not approve the reset of their own account, because the other approver would then receive the
        // whole invitation code. That is tolerated only if there is no third officer.
        if *act == Act::Access(AccessChange::ResetAccount(name.into()))
            && self.registry.other_officers(name) >= 2
        {
            return Err(Rejection::NotPossible(
                "two other officers must reset your account".into(),
            ));
        }
        let consent = &self.registry.consent;
        match consent
            .approvals
            .get(&act.subject())
            .filter(|row| consent.counts(row, at))
        {
            Some(first) if first.officer == name => Err(Rejection::SameOfficer(name.into())),
            Some(first) => Ok(Approval::Second(Box::new(first.clone()), name)),
            None => {
                let waiting = consent.approvals.len() - self.registry.old_approvals(at).len();
                room("approvals that wait", waiting, APPROVALS_MAX)?;
                Ok(Approval::First(name))
            }
        }
    }

    /// Refuses to move a sitting onto seats or candidates that others need then, which may have been given since the
    /// request. It reads all the sitting's registrations, so [`Self::pending_requests`] does not call it.
    fn check_moved_seats(&self, act: &Act, at: Instant) -> Result<(), Rejection> {
        let (asked, venues) = match act {
            Act::ChangeSitting(asked) => (asked, const { &BTreeSet::new() }),
            Act::ChangeVenues(asked, venues) => (asked, venues),
            _ => return Ok(()),
        };
        if self.level() >= CHECKED_MOVES_LEVEL && matches!(asked.change, Change::Move(_)) {
            self.plan_change(asked, venues, at)?;
        }
        Ok(())
    }

    /// Returns the requests that a second officer could approve at time `at`: they have not lapsed, and their act is
    /// still possible.
    pub fn pending_requests(&self, at: Instant) -> impl Iterator<Item = &ApprovalRow> {
        self.registry.consent.approvals.values().filter(move |row| {
            // Only older versions request these acts, and each lets a single officer bypass the rule of two: see `Act`.
            let is_superseded = matches!(
                row.act,
                Act::AddOfficer { .. } | Act::RemoveOfficer { .. } | Act::Deal(_)
            );
            !is_superseded && self.registry.consent.counts(row, at) && self.check_act(&row.act, at).is_ok()
        })
    }

    pub fn pending_request(&self, id: &str, at: Instant) -> Result<&ApprovalRow, Rejection> {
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
        self.decide_act(&act, Some(officer), at, changes)
    }

    pub(crate) fn reject(
        &mut self,
        request: &str,
        officer: &str,
        reason: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.registry.consent.require_active(officer)?;
        text("the reason", reason, REASON_BYTES_MAX)?;
        let act = self.pending_request(request, at)?.act.clone();
        self.registry.consent.approvals.remove(changes, &act.subject());
        let what = format!("the rejection of {} ({reason})", self.describe(&act));
        Ok(Outcome::Decided(Decision::Done { what }))
    }

    /// Describes an act for people to read, with its districts' names instead of their ids.
    pub fn describe(&self, act: &Act) -> String {
        match act {
            Act::Subject(SubjectCommand::Closing(command)) => command.describe(self),
            Act::Subject(SubjectCommand::Debarments(command)) => command.describe(self),
            Act::Subject(SubjectCommand::Results(command)) => command.describe(self),
            Act::Subject(SubjectCommand::Shifts(command)) => command.describe(self),
            Act::Subject(command) => format!(
                "{act}: {}{}",
                command.rules().describe(self),
                self.describe_lapsing_tokens(act)
            ),
            _ => {
                self.registry.describe(act)
                    + &self.describe_revoked_tokens(act)
                    + &self.describe_lapsing_tokens(act)
            }
        }
    }

    pub(super) fn check_act(&self, act: &Act, at: Instant) -> Result<(), Rejection> {
        self.check_open_dealing(act)?;
        match act {
            Act::Subject(command) => command.rules().check(self, at),
            _ if self.removes_lone_officer(act) => Ok(()),
            Act::Access(AccessChange::EditAccount(profile))
                if !profile.is_officer()
                    && self.removes_lone_officer(&Act::DismissOfficer {
                        name: profile.name.clone(),
                    }) =>
            {
                Err(Rejection::NotPossible(format!(
                    "{} must keep the role officer; remove the account instead",
                    profile.name
                )))
            }
            _ => self
                .check_exam_act(act)
                .and_then(|()| self.check_final_hand_ins(act))
                .and_then(|()| self.registry.check_act(act, at))
                .and_then(|()| self.check_changed_batch(act, at)),
        }
    }

    pub(crate) fn carry_out(
        &mut self,
        act: &Act,
        approvers: &[&str],
        at: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        if let Act::Subject(command) = act {
            return command
                .rules()
                .apply(self, &approvers.join(" and "), at, changes)
                .map(drop);
        }
        let (left, officers) = (self.tests_left_by(act), self.officer_names());
        self.end_duties(act, at, changes);
        self.registry.carry_out(act, approvers, at, changes)?;
        self.end_known_secrets(act, approvers, &officers, changes);
        for test in left {
            self.expose_slips(test, at, changes);
        }
        self.update_shares_after(act, changes);
        self.drop_settled_resets(act, changes);
        self.pass_mark_on(act, changes);
        self.note_granted_roles(act, approvers, changes);
        if let Act::Access(AccessChange::ResetAccount(name)) = act {
            self.drop_requests_of(name, changes);
        }
        Ok(())
    }

    /// Drops the waiting requests of an account that was reset, because whoever took its phone may have made them.
    fn drop_requests_of(&mut self, name: &str, changes: &mut Changes) {
        let Some(account) = self
            .account(name)
            .ok()
            .filter(|_| self.level() >= DROPPED_REQUESTS_LEVEL)
        else {
            return;
        };
        let all = self.registry.consent.approvals.iter();
        let own = all.filter(|(_, row)| account.profile.is_named(&row.officer));
        for subject in own.map(|(subject, _)| *subject).collect::<Vec<_>>() {
            self.registry.consent.approvals.remove(changes, &subject);
        }
    }
}
