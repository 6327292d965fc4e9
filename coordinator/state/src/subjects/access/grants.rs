//! What one person granted alone, before the rule of two began. The engineer could make any account or token then, and
//! so keep what strict mode takes from the operators' token. In strict mode such a grant therefore does not work until
//! two officers have confirmed it.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{hash::Hash, role::Role, time::Instant};
use serde::{Deserialize, Serialize};

use super::AccessCommand;
use crate::{
    SubjectCommand,
    model::{
        act::{AccessChange, Act, Profile},
        bounds::count_within,
        effects::Changes,
        rejection::Rejection,
    },
    state::State,
    subjects::examiner_id::ExaminerId,
};

/// The maximum number of grants in one confirmation.
pub const GRANTS_AT_ONCE_MAX: usize = 200;
pub(super) const GRANTS_LEVEL: u16 = 13;

/// The roles that allow nothing beyond what the operators' token keeps in strict mode.
const KEPT_ROLES: [Role; 3] = [Role::Engineer, Role::Viewer, Role::Metrics];

/// Something that gives access to the board's data.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Grant {
    /// The account with this number. The first two officers' accounts need no confirmation.
    Account(u64) = 0,
    /// The named token whose secret has this hash.
    Token(Hash) = 1,
    /// The approval of the portal or exam server at this address.
    Link(String) = 2,
}

impl State {
    /// Whether `grant` waits for the confirmation of two officers.
    pub fn is_unconfirmed(&self, grant: &Grant) -> bool {
        let exceeds = |profile: &Profile| {
            profile.is_examiner() || profile.roles.iter().any(|role| !KEPT_ROLES.contains(role))
        };
        let lone = self.subjects.access.lone_grants.get(&());
        lone.is_some_and(|all| all.contains(grant))
            && self.has_officers()
            && match grant {
                Grant::Account(number) => self
                    .account_by_number(*number)
                    .is_some_and(|one| !one.profile.is_officer() && exceeds(&one.profile)),
                Grant::Token(hash) => self.token(hash).is_some_and(|one| exceeds(&one.profile)),
                Grant::Link(url) => self.has_approved_link(url),
            }
    }

    /// Whether `grant` must not work now.
    pub fn is_suspended(&self, grant: &Grant) -> bool {
        self.is_strict() && self.is_unconfirmed(grant)
    }

    /// Returns the grants that wait for the confirmation of two officers.
    pub fn unconfirmed_grants(&self) -> impl Iterator<Item = &Grant> {
        let lone = self.subjects.access.lone_grants.get(&());
        lone.into_iter().flatten().filter(|one| self.is_unconfirmed(one))
    }

    /// Finds a named token by its name, and returns it as a grant.
    pub fn token_grant(&self, name: &str) -> Option<Grant> {
        let (hash, _) = self.registry.access.token(name).ok()?;
        Some(Grant::Token(*hash))
    }

    /// Records whether one person or two officers decided on the roles that `act` has just given. A change of an account
    /// confirms nothing, because it keeps the invitation or password that one person may know.
    pub(crate) fn note_granted_roles(&mut self, act: &Act, approvers: &[&str], changes: &mut Changes) {
        let grant = match act {
            Act::Access(AccessChange::AddAccount(profile) | AccessChange::EditAccount(profile)) => {
                let account = self.account(&profile.name).ok();
                let account = account.filter(|one| !one.profile.is_officer());
                account.map(|one| Grant::Account(one.number))
            }
            Act::Access(AccessChange::AddToken(_, hash)) => Some(Grant::Token(*hash)),
            _ => None,
        };
        if approvers.len() < 2 {
            self.add_lone_grants(grant, changes);
        } else if !matches!(grant, Some(Grant::Account(_))) {
            self.remove_lone_grants(grant, changes);
        }
    }

    /// Refuses to activate an account that is suspended, or whose confirmation has been requested. The officers confirm it
    /// as one that nobody has taken, and the person who made it knows its invitation.
    pub(crate) fn check_activation(&self, name: &str, at: Instant) -> Result<(), Rejection> {
        let account = self.account(name)?;
        let grant = Grant::Account(account.number);
        if account.credentials.is_some() || !self.is_unconfirmed(&grant) {
            return Ok(());
        }
        let confirms = |act: &Act| matches!(act, Act::Subject(SubjectCommand::Access(AccessCommand::Confirm(all))) if all.contains(&grant));
        if self.is_strict() || self.pending_requests(at).any(|row| confirms(&row.act)) {
            return Err(Rejection::NotPossible(format!(
                "one person alone gave {} access; ask two officers to confirm it under People, and to give you the new invitation",
                account.profile.name
            )));
        }
        Ok(())
    }

    /// Returns the names of the present officers.
    pub(crate) fn officer_names(&self) -> Vec<String> {
        self.registry
            .consent
            .active()
            .map(|row| row.name.clone())
            .collect()
    }

    /// Returns the two officers whom `by` names as an act's approvers. It is empty if one person decided alone.
    pub(crate) fn officers_in(&self, by: &str) -> Vec<String> {
        let mut names = self.officer_names();
        names.retain(|name| by.starts_with(&format!("{name} and ")) || by.ends_with(&format!(" and {name}")));
        names
    }

    /// Records the accounts and tokens of an upgraded cluster that one person may have made. Older levels did not store
    /// who decided. One person could do so only while there was no officer, or on one PC. `before` is the level before
    /// the upgrade.
    pub(crate) fn doubt_older_grants(&mut self, before: u16, changes: &mut Changes) {
        if before >= GRANTS_LEVEL {
            return;
        }
        let officers = self.registry.consent.active().map(|row| row.since);
        let until = officers.min().filter(|_| !self.is_one_pc());
        let others = self
            .accounts()
            .filter(|one| !one.is_removed && !one.profile.is_officer());
        let tokens = self.registry.access.tokens.iter();
        let older: Vec<_> = others
            .map(|one| (Grant::Account(one.number), one.since))
            .chain(tokens.map(|(hash, one)| (Grant::Token(*hash), one.since)))
            .filter(|(_, since)| until.is_none_or(|until| *since <= until))
            .map(|(grant, _)| grant)
            .collect();
        self.add_lone_grants(older, changes);
    }

    pub(crate) fn add_lone_grants(&mut self, new: impl IntoIterator<Item = Grant>, changes: &mut Changes) {
        self.edit_lone_grants(changes, |all| all.extend(new));
    }

    pub(crate) fn remove_lone_grants(&mut self, old: impl IntoIterator<Item = Grant>, changes: &mut Changes) {
        self.edit_lone_grants(changes, |all| {
            for grant in old {
                all.remove(&grant);
            }
        });
    }

    fn edit_lone_grants(&mut self, changes: &mut Changes, edit: impl FnOnce(&mut BTreeSet<Grant>)) {
        let held = self
            .subjects
            .access
            .lone_grants
            .get(&())
            .cloned()
            .unwrap_or_default();
        let mut all = held.clone();
        edit(&mut all);
        if all != held && self.level() >= GRANTS_LEVEL {
            // Removed tokens are dropped here, so that the row stays bounded.
            all.retain(|grant| !matches!(grant, Grant::Token(hash) if self.token(hash).is_none()));
            self.subjects.access.lone_grants.put(changes, (), all);
        }
    }

    pub(super) fn check_confirmation(&self, grants: &BTreeSet<Grant>) -> Result<(), Rejection> {
        count_within("confirmations at once", grants.len(), GRANTS_AT_ONCE_MAX)?;
        if grants.is_empty() || !grants.iter().all(|one| self.is_unconfirmed(one)) {
            return Err(Rejection::NotPossible(
                "no such account or token waits for a confirmation".into(),
            ));
        }
        Ok(())
    }

    /// Confirms `grants`. One person knows the code of each open invitation, so the officers `by` get a new one.
    pub(super) fn confirm_grants(
        &mut self,
        grants: &BTreeSet<Grant>,
        (by, at): (&str, Instant),
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let officers = self.officers_in(by);
        let officers: Vec<_> = officers.iter().map(String::as_str).collect();
        let invited = self
            .accounts()
            .filter(|one| one.invitation.is_some() && grants.contains(&Grant::Account(one.number)));
        for name in invited.map(|one| one.profile.name.clone()).collect::<Vec<_>>() {
            self.carry_out(
                &Act::Access(AccessChange::ResetAccount(name)),
                &officers,
                at,
                changes,
            )?;
        }
        self.remove_lone_grants(grants.iter().cloned(), changes);
        Ok(())
    }

    pub(super) fn describe_grants(&self, grants: &BTreeSet<Grant>) -> String {
        let named =
            |kind, profile: &Profile| format!("{kind} {} ({})", profile.name, profile.roles_in_words());
        let described = grants.iter().filter_map(|grant| match grant {
            Grant::Account(number) if self.programme(ExaminerId(*number)).is_some() => {
                Some(format!("programme {}", self.examiner_name(ExaminerId(*number))))
            }
            Grant::Account(number) => Some(named("account", &self.account_by_number(*number)?.profile)),
            Grant::Token(hash) => Some(named("token", &self.token(hash)?.profile)),
            Grant::Link(url) => Some(format!("link to {url}")),
        });
        described.collect::<Vec<_>>().join("; ")
    }
}
