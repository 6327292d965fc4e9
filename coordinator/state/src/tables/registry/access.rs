//! Accounts, named tokens and strict mode. The state stores hashes and wrapped secrets, and the service verifies
//! credentials against them.
//!
//! Invariant: an account has [`Role::Officer`] if and only if the table of officers has an active row with its name.
//! Approvals are checked against that table.

use protocol::{hash::Hash, ids::DistrictId, role::Role, time::Instant};
use serde::{Deserialize, Serialize};

use super::Registry;
use crate::{
    model::{
        act::{AccessChange, Profile},
        bounds::{ACCOUNTS_MAX, NAME_BYTES_MAX, optional_text, room, text},
        command::Credentials,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::{
        row::Number,
        table::{Table, Tag},
    },
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Access {
    pub(crate) accounts: Table<Number, Account>,
    /// The named tokens, keyed by the BLAKE3 hash of their secret.
    pub(crate) tokens: Table<Hash, Token>,
    pub(crate) strict: Table<(), bool>,
}

/// The account of a person who signs in. A removed account keeps its row, so that its name in the audit log never
/// refers to anybody else.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    /// The account's number, assigned in sequence from 1.
    pub number: u64,
    pub profile: Profile,
    pub since: Instant,
    /// Whether the account was removed, which is permanent.
    pub is_removed: bool,
    /// `None` until the person has activated the account.
    pub credentials: Option<Credentials>,
    /// The open invitation that activates the account. An officer who was added by a secret has none, and presents that
    /// secret instead.
    pub invitation: Option<Invitation>,
    /// Sessions and invitations are valid for one generation, so incrementing this ends them all.
    pub generation: u32,
    /// The time step of the last accepted TOTP code. Each code is accepted only once.
    pub totp_step: u64,
}

/// An open invitation to activate an account. Its code is derived from the cluster key, and is not stored.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invitation {
    /// The two officers who approved the invitation, or empty if one person decided alone.
    pub officers: Vec<String>,
    /// When the invitation was approved.
    pub at: Instant,
}

/// A named token, with which a program calls the API.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Token {
    /// The token's name and roles. A token never counts as one of two officers.
    pub profile: Profile,
    /// When the token was approved.
    pub since: Instant,
}

impl Profile {
    pub fn is_officer(&self) -> bool {
        self.roles.contains(&Role::Officer)
    }

    pub fn is_examiner(&self) -> bool {
        self.roles.is_empty()
    }

    /// Returns the roles' names with commas, or `examiner`.
    pub(crate) fn roles_in_words(&self) -> String {
        if self.is_examiner() {
            "examiner".into()
        } else {
            Role::list(&self.roles)
        }
    }

    /// Whether an examiner may hold tests in a district. One without districts may do so in all.
    pub fn examines_in(&self, district: DistrictId) -> bool {
        self.districts.is_empty() || self.districts.contains(&district)
    }

    /// Whether `name` is this profile's name, ignoring case and spaces.
    pub fn is_named(&self, name: &str) -> bool {
        // This comparison allocates nothing and ends at the first difference, which matters among thousands of
        // accounts. It is only too lenient about sigma, whose small form depends on its place.
        fn roughly(text: &str) -> impl Iterator<Item = char> {
            let letters = text.chars().filter(|sign| !sign.is_whitespace());
            letters
                .flat_map(char::to_lowercase)
                .filter(|sign| !matches!(sign, 'σ' | 'ς'))
        }
        let letters = |text: &str| text.split_whitespace().collect::<String>().to_lowercase();
        roughly(&self.name).eq(roughly(name)) && letters(&self.name) == letters(name)
    }
}

impl Access {
    pub(crate) fn new() -> Self {
        Self {
            accounts: Table::new(Tag::Accounts),
            tokens: Table::new(Tag::Tokens),
            strict: Table::new(Tag::Strict),
        }
    }

    pub(crate) fn account(&self, name: &str) -> Result<&Account, Rejection> {
        // Prefer an exact match: officers created by early versions may have names that differ only in spaces.
        let named = self
            .accounts
            .values()
            .filter(|one| !one.is_removed && one.profile.is_named(name));
        named
            .max_by_key(|one| one.profile.name == name)
            .ok_or_else(|| Rejection::UnknownAccount(name.into()))
    }

    pub(crate) fn token(&self, name: &str) -> Result<(&Hash, &Token), Rejection> {
        let found = self.tokens.iter().find(|(_, one)| one.profile.is_named(name));
        found.ok_or_else(|| Rejection::UnknownToken(name.into()))
    }

    pub(crate) fn is_strict(&self) -> bool {
        self.strict.get(&()) == Some(&true)
    }

    fn activated_officers(&self) -> impl Iterator<Item = &Profile> {
        let activated = self
            .accounts
            .values()
            .filter(|one| !one.is_removed && one.credentials.is_some());
        activated
            .map(|one| &one.profile)
            .filter(|profile| profile.is_officer())
    }

    pub(crate) fn check_name_is_free(&self, name: &str) -> Result<(), Rejection> {
        match self.accounts.values().find(|one| one.profile.is_named(name)) {
            Some(one) if one.is_removed => Err(Rejection::NotPossible(format!(
                "a removed account had the name {}, which stays theirs in the audit log; give another",
                one.profile.name
            ))),
            Some(one) => Err(Rejection::NotPossible(format!(
                "{} has an account already; change it, or give another name",
                one.profile.name
            ))),
            None => room("accounts", self.accounts.len(), ACCOUNTS_MAX),
        }
    }

    pub(crate) fn add(&mut self, account: Account, changes: &mut Changes) {
        let number = self.accounts.len() as u64 + 1;
        self.accounts
            .put(changes, Number(number), Account { number, ..account });
    }

    pub(crate) fn update(
        &mut self,
        name: &str,
        changes: &mut Changes,
        edit: impl FnOnce(&mut Account),
    ) -> Result<Outcome, Rejection> {
        let mut account = self.account(name)?.clone();
        edit(&mut account);
        self.accounts.put(changes, Number(account.number), account);
        Ok(Outcome::Done)
    }

    /// Sets an account's credentials, and ends its sessions and invitation. `generation` is the account's generation
    /// when the proposer checked the invitation or password, and must still be current.
    pub(crate) fn set_credentials(
        &mut self,
        name: &str,
        generation: u32,
        credentials: &Credentials,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if self.account(name)?.generation != generation {
            return Err(Rejection::NotPossible(
                "the account was changed just now; try again".into(),
            ));
        }
        self.update(name, changes, |account| {
            account.reset(None);
            account.credentials = Some(credentials.clone());
        })
    }

    pub(crate) fn sign_in(
        &mut self,
        name: &str,
        totp_step: Option<u64>,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let used = self.account(name)?.totp_step;
        match totp_step {
            Some(step) if step <= used => Err(Rejection::NotPossible(
                "this code was used already; wait for the next one".into(),
            )),
            Some(step) => self.update(name, changes, |account| account.totp_step = step),
            None => Ok(Outcome::Done),
        }
    }

    pub(crate) fn sign_out(&mut self, name: &str, changes: &mut Changes) -> Result<Outcome, Rejection> {
        self.update(name, changes, |account| account.generation += 1)
    }

    /// Cancels the officers' open invitations when the two-officer rule begins. One person knew each invitation's whole
    /// code, and could otherwise act as two officers.
    pub(crate) fn void_officers_invitations(&mut self, changes: &mut Changes) {
        self.void_invitations(|profile, _| profile.is_officer(), changes);
    }

    /// Cancels the open invitations that `is_void` selects. Their accounts then need a reset.
    pub(crate) fn void_invitations(
        &mut self,
        is_void: impl Fn(&Profile, &Invitation) -> bool,
        changes: &mut Changes,
    ) {
        let invited = self.accounts.values().filter(|one| {
            one.invitation
                .as_ref()
                .is_some_and(|open| is_void(&one.profile, open))
        });
        let invited: Vec<Account> = invited.cloned().collect();
        for mut account in invited {
            account.reset(None);
            self.accounts.put(changes, Number(account.number), account);
        }
    }
}

impl Account {
    fn reset(&mut self, invitation: Option<Invitation>) {
        if invitation.is_some() {
            self.totp_step = 0;
        }
        self.credentials = None;
        self.invitation = invitation;
        self.generation += 1;
    }
}

impl Registry {
    pub(crate) fn has_accounts(&self) -> bool {
        self.level.get(&()).is_some_and(|level| *level >= 7)
    }

    /// Counts the officers other than `name` who are able to approve now, by a usable secret or an activated account.
    pub(crate) fn other_officers(&self, name: &str) -> usize {
        let others = self.consent.active().filter(|row| row.name != name);
        others
            .filter(|row| {
                (row.token_hash != NO_SECRET && !self.access.is_strict())
                    || self.access.activated_officers().any(|one| one.name == row.name)
            })
            .count()
    }

    pub(super) fn check_access(&self, change: &AccessChange) -> Result<(), Rejection> {
        let access = &self.access;
        let may_lose_role = |name: &str| {
            let held = &access.account(name)?.profile;
            if held.is_officer() && self.other_officers(&held.name) < 2 {
                return Err(Rejection::TwoOfficersStay(held.name.clone()));
            }
            Ok(())
        };
        match change {
            AccessChange::AddAccount(profile) if self.admits_examiner(profile) => self
                .check_details(profile)
                .and_then(|()| access.check_name_is_free(&profile.name)),
            AccessChange::EditAccount(profile)
                if access
                    .account(&profile.name)
                    .is_ok_and(|held| held.profile.is_examiner()) =>
            {
                if !profile.is_examiner() {
                    return Err(Rejection::NotPossible(format!(
                        "{} is an examiner, and cannot have a role; add a second account for that",
                        profile.name
                    )));
                }
                self.check_details(profile)
            }
            AccessChange::AddAccount(profile) => self
                .check_profile(profile)
                .and_then(|()| access.check_name_is_free(&profile.name)),
            AccessChange::EditAccount(profile) if profile.is_officer() => self
                .check_profile(profile)
                .and(access.account(&profile.name).map(drop)),
            AccessChange::EditAccount(profile) => self
                .check_profile(profile)
                .and_then(|()| may_lose_role(&profile.name)),
            AccessChange::ResetAccount(name) => access.account(name).map(drop),
            AccessChange::RemoveAccount(name) => may_lose_role(name),
            AccessChange::AddToken(profile, secret_hash) => {
                self.check_profile(profile)?;
                self.check_secret(secret_hash)?;
                if access.token(&profile.name).is_ok() {
                    return Err(Rejection::NotPossible(format!(
                        "a token {} exists already; remove it, or give another name",
                        profile.name
                    )));
                }
                room("tokens", access.tokens.len(), ACCOUNTS_MAX)
            }
            AccessChange::RemoveToken(name) => access.token(name).map(drop),
            AccessChange::SetStrict(is_on) => {
                if *is_on && access.activated_officers().count() < 2 {
                    return Err(Rejection::NotPossible("strict mode would lock everybody out; two officers must activate their accounts first".into()));
                }
                Ok(())
            }
        }
    }

    /// Whether this is an examiner's profile, and the cluster's level has examiners.
    fn admits_examiner(&self, profile: &Profile) -> bool {
        profile.is_examiner() && self.level.get(&()).is_some_and(|level| *level >= 12)
    }

    /// Checks what every profile has, with or without roles.
    fn check_details(&self, profile: &Profile) -> Result<(), Rejection> {
        check_texts(profile)?;
        profile
            .districts
            .iter()
            .try_for_each(|id| self.known_district(*id).map(drop))
    }

    fn check_profile(&self, profile: &Profile) -> Result<(), Rejection> {
        check_texts(profile)?;
        if profile.roles.is_empty() {
            return Err(Rejection::Invalid(format!(
                "give at least one role: {}",
                Role::list(&Role::ALL)
            )));
        }
        if profile.roles.contains(&Role::District) == profile.districts.is_empty() {
            return Err(Rejection::Invalid(
                "the role district needs districts, and no other role takes them".into(),
            ));
        }
        if profile.is_officer() {
            room("officers", self.consent.officers.len(), self.capacity().officers)?;
        }
        self.check_details(profile)
    }

    /// Applies a change to accounts, tokens or strict mode. `officers` has the two approvers, or is empty if one person
    /// decided alone.
    pub(super) fn change_access(
        &mut self,
        change: &AccessChange,
        officers: &[&str],
        at: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let invitation = Some(Invitation {
            officers: officers.iter().map(ToString::to_string).collect(),
            at,
        });
        let (access, consent) = (&mut self.access, &mut self.consent);
        match change {
            AccessChange::AddAccount(profile) => {
                if profile.is_officer() {
                    consent.appoint(&profile.name, NO_SECRET, at, changes);
                }
                access.add(
                    Account {
                        profile: profile.clone(),
                        since: at,
                        invitation,
                        ..Account::default()
                    },
                    changes,
                );
            }
            AccessChange::EditAccount(profile) => {
                let held = access.account(&profile.name)?.profile.clone();
                if profile.is_officer() && !held.is_officer() {
                    consent.appoint(&held.name, NO_SECRET, at, changes);
                    // Reset the promoted account: one officer knew the whole code of its first invitation, and could
                    // have used it.
                    access.update(&held.name, changes, |account| account.reset(invitation))?;
                } else if !profile.is_officer() {
                    consent.dismiss(&held.name, changes);
                }
                access.update(&profile.name, changes, |account| {
                    account.profile = Profile {
                        name: held.name,
                        ..profile.clone()
                    }
                })?;
            }
            AccessChange::ResetAccount(name) => {
                // Revoke the officer's secret too, because it may be on the device that was lost.
                consent.update(&access.account(name)?.profile.name, changes, |row| {
                    row.token_hash = NO_SECRET;
                });
                access.update(name, changes, |account| account.reset(invitation))?;
            }
            AccessChange::RemoveAccount(name) => {
                consent.dismiss(&access.account(name)?.profile.name, changes);
                access.update(name, changes, |account| {
                    account.reset(None);
                    account.is_removed = true;
                })?;
            }
            AccessChange::AddToken(profile, secret_hash) => access.tokens.put(
                changes,
                *secret_hash,
                Token {
                    profile: profile.clone(),
                    since: at,
                },
            ),
            AccessChange::RemoveToken(name) => {
                let secret_hash = *access.token(name)?.0;
                access.tokens.remove(changes, &secret_hash);
            }
            AccessChange::SetStrict(is_on) => access.strict.put(changes, (), *is_on),
        }
        Ok(())
    }
}

fn check_texts(profile: &Profile) -> Result<(), Rejection> {
    text("the name", &profile.name, NAME_BYTES_MAX)?;
    optional_text("the phone number", &profile.phone, NAME_BYTES_MAX)
}

/// The token hash of an officer who has only an account. No secret hashes to it.
const NO_SECRET: Hash = Hash::ZERO;
