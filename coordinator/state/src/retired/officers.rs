//! The acts that added and removed officers who had a secret instead of an account. Such an officer's row stays in the
//! registry's table of officers, and the secret still activates their account.

use protocol::{hash::Hash, role::Role, time::Instant};

use crate::{
    model::{
        act::{Act, Profile},
        bounds::{NAME_BYTES_MAX, room, text},
        effects::Changes,
        rejection::Rejection,
    },
    tables::registry::{Access, Account, Registry},
};

impl Registry {
    /// Checks an act that adds or removes an officer. Any other act passes.
    pub(crate) fn check_officers_act(&self, act: &Act) -> Result<(), Rejection> {
        match act {
            Act::AddOfficer { name, .. } => self.check_officer(name)?,
            Act::AppointOfficer { name, secret_hash } => {
                self.check_officer(name)?;
                self.check_secret(secret_hash)?;
            }
            Act::RemoveOfficer { name } | Act::DismissOfficer { name }
                if !self.consent.active().any(|row| row.name == *name) =>
            {
                return Err(Rejection::UnknownOfficer(name.clone()));
            }
            Act::DismissOfficer { name }
                if self.consent.active().count() == 2
                    || (self.has_accounts()
                        && self.consent.active().count() > 2
                        && self.other_officers(name) < 2) =>
            {
                return Err(Rejection::TwoOfficersStay(name.clone()));
            }
            // This rule applies only below feature level 10: see `State::removes_lone_officer`.
            Act::DismissOfficer { name }
                if self.consent.active().count() == 1
                    && self
                        .access
                        .account(name)
                        .is_ok_and(|one| one.credentials.is_some()) =>
            {
                return Err(Rejection::NotPossible(format!(
                    "{name} is the only officer; add two more, who can then remove {name}"
                )));
            }
            _ => {}
        }
        Ok(())
    }

    fn check_officer(&self, name: &str) -> Result<(), Rejection> {
        text("the officer's name", name, NAME_BYTES_MAX)?;
        room("officers", self.consent.officers.len(), self.capacity().officers)?;
        let folded = name.to_lowercase();
        let mut names = self.consent.officers.values().map(|row| row.name.to_lowercase());
        if names.any(|known| known == folded) {
            return Err(Rejection::OfficerNameTaken(name.into()));
        }
        self.access.check_name_is_free(name)
    }

    pub(crate) fn add_officer(&mut self, name: &str, token_hash: Hash, at: Instant, changes: &mut Changes) {
        self.consent.appoint(name, token_hash, at, changes);
        self.add_officers_accounts(changes);
    }

    pub(crate) fn remove_officer(&mut self, name: &str, changes: &mut Changes) {
        self.consent.dismiss(name, changes);
        self.access.dismiss(name, changes);
    }

    /// Creates an account for each officer who was added by a secret and has none. Does nothing below feature level 7.
    pub(crate) fn add_officers_accounts(&mut self, changes: &mut Changes) {
        if !self.has_accounts() {
            return;
        }
        for officer in self.consent.officers.values() {
            if self
                .access
                .accounts
                .values()
                .all(|one| one.profile.name != officer.name)
            {
                let profile = Profile {
                    name: officer.name.clone(),
                    roles: [Role::Officer].into(),
                    ..Profile::default()
                };
                self.access.add(
                    Account {
                        profile,
                        since: officer.since,
                        is_removed: officer.is_removed,
                        ..Account::default()
                    },
                    changes,
                );
            }
        }
    }
}

impl Access {
    /// Removes the officer role from a dismissed officer's account, and closes the account if that was its only role.
    fn dismiss(&mut self, name: &str, changes: &mut Changes) {
        // Ignore the error: below feature level 7 an officer has no account.
        let _ = self.update(name, changes, |account| {
            account.profile.roles.remove(&Role::Officer);
            account.is_removed = account.profile.roles.is_empty();
        });
    }
}
