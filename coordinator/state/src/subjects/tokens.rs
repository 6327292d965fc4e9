//! Owners' tokens, with which a program acts for one examiner or programme behind the same wall. One person makes such a
//! token alone, so it lives only as long as her own rights. The board's named tokens have roles instead, and are in the
//! registry.
//!
//! A token that has ended never works again. Its row stays until somebody removes or replaces it, so that its owner and
//! the program learn why it ended.

mod command;
#[cfg(test)]
mod golden;
#[cfg(test)]
mod tests;
mod wall;

use protocol::{hash::Hash, history::HistoryId, time::Instant};
use serde::{Deserialize, Serialize};

pub use self::command::{NewToken, TOKENS_PER_OWNER_MAX, TokenCommand};
#[cfg(test)]
pub(crate) use self::golden::golden;
use super::{access::Grant, examiner_id::ExaminerId, programmes::ProgrammeCommand};
use crate::{
    SubjectCommand,
    model::{
        act::{AccessChange, Act},
        actor::{Actor, Duty},
        command::Command,
        effects::Changes,
    },
    state::State,
    storage::{any_table::tables, table::Table},
};

/// The maximum number of tokens that an act's description names.
const NAMED_MAX: usize = 3;

/// A token that acts for an examiner or a programme.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnersToken {
    /// Tells the token apart from an earlier one with the same name, in commands and in the audit log.
    pub number: u64,
    /// Unique among its owner's tokens.
    pub name: String,
    pub owner: ExaminerId,
    /// The person who made it, and so has seen its secret: the owner herself, or a manager.
    pub maker: ExaminerId,
    pub is_read_only: bool,
    pub since: Instant,
    pub expires: Option<Instant>,
    /// The last use that a coordinator noted. Coordinators do not note every use.
    pub used: Option<Instant>,
    history: HistoryId,
    has_lapsed: bool,
}

/// Why an owner's token no longer works.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TokenEnd {
    Expired,
    /// Its maker lost her rights or her password, or its programme was suspended.
    Lapsed,
    /// It is older than a restore, which may have lost its revocation.
    Restored,
}

tables! {
    pub(crate) struct Tokens {
        /// Keyed by the BLAKE3 hash of the secret.
        all: Table<Hash, OwnersToken> = Table::new(98_u8),
        /// The number of the newest token.
        newest: Table<(), u64> = Table::new(99_u8),
    }
}

impl State {
    /// Returns all owners' tokens, including those that have ended, in no meaningful order.
    pub fn owners_tokens(&self) -> impl Iterator<Item = &OwnersToken> {
        self.subjects.tokens.all.values()
    }

    /// Finds an owner's token by the hash of its secret, even if it has ended.
    pub fn owners_token(&self, secret_hash: &Hash) -> Option<&OwnersToken> {
        self.subjects.tokens.all.get(secret_hash)
    }

    /// Returns `None` while `token` works.
    pub fn token_end(&self, token: &OwnersToken, now: Instant) -> Option<TokenEnd> {
        if token.has_lapsed || !self.may_hold_token(token.owner, token.maker) {
            Some(TokenEnd::Lapsed)
        } else if token.history != self.history_id() {
            Some(TokenEnd::Restored)
        } else {
            token.expires.filter(|at| *at <= now).map(|_| TokenEnd::Expired)
        }
    }

    /// Returns the stored form of `token` as a command's author, such as `program app#7 for fln, made by Meera`.
    pub fn token_actor(&self, token: &OwnersToken) -> String {
        let (owner, maker) = (self.examiner_name(token.owner), self.examiner_name(token.maker));
        let behalf = if token.owner == token.maker {
            owner.to_owned()
        } else {
            format!("{owner}, made by {maker}")
        };
        Actor::Program(&format!("{}#{}", token.name, token.number), &behalf).to_string()
    }

    /// Finds the token that [`Actor::Program`] names by `label`, even if it has ended.
    pub(crate) fn token_labelled(&self, label: &str) -> Option<&OwnersToken> {
        let number: u64 = label.split_once('#')?.1.parse().ok()?;
        self.owners_tokens().find(|one| one.number == number)
    }

    /// Whether `maker` could now sign in and do all that `owner` may.
    fn may_hold_token(&self, owner: ExaminerId, maker: ExaminerId) -> bool {
        let is_suspended = |id: ExaminerId| self.is_suspended(&Grant::Account(id.0));
        self.examiner(maker).is_some_and(|one| one.credentials.is_some())
            && !self.is_only_trainer(maker)
            && (owner == maker || self.duty_in(owner, maker) == Some(Duty::Manager))
            && !is_suspended(maker)
            && !is_suspended(owner)
    }

    /// Ends the tokens whose makers have lost their rights by `command`, which was just applied. Otherwise a token would
    /// work again when those rights return, perhaps in a thief's hands.
    pub(crate) fn end_lapsed_tokens(&mut self, command: &Command, changes: &mut Changes) {
        // Only acts take rights away, and the sign-in that begins strict mode.
        if !matches!(
            command,
            Command::Decide { .. } | Command::ApproveRequest { .. } | Command::SignIn { .. }
        ) {
            return;
        }
        let lapsed = self.subjects.tokens.all.iter().filter(|(_, one)| {
            self.examiner(one.owner).is_none()
                || !(one.has_lapsed || self.may_hold_token(one.owner, one.maker))
        });
        let lapsed: Vec<_> = lapsed.map(|(hash, one)| (*hash, one.clone())).collect();
        for (hash, mut token) in lapsed {
            if self.examiner(token.owner).is_some() {
                token.has_lapsed = true;
                self.subjects.tokens.all.put(changes, hash, token);
            } else {
                self.subjects.tokens.all.remove(changes, &hash);
            }
        }
    }

    /// Returns the end of `act`'s description, which names the owners' tokens that it ends. It is empty if there are none.
    pub(crate) fn describe_lapsing_tokens(&self, act: &Act) -> String {
        let lapses = |token: &&OwnersToken| {
            let maker = self.examiner(token.maker).map(|one| &one.profile);
            let is_maker = |name: &String| maker.is_some_and(|one| one.is_named(name));
            match act {
                _ if token.has_lapsed => false,
                Act::Access(AccessChange::ResetAccount(name) | AccessChange::RemoveAccount(name)) => {
                    is_maker(name)
                }
                Act::Subject(SubjectCommand::Programmes(ProgrammeCommand::Change(id, charter))) => {
                    token.owner == *id && !charter.managers.iter().any(is_maker)
                }
                _ => false,
            }
        };
        let mut names: Vec<_> = self
            .owners_tokens()
            .filter(lapses)
            .map(|one| &*one.name)
            .collect();
        if names.is_empty() {
            return String::new();
        }
        names.sort_unstable();
        let more = if names.len() > NAMED_MAX { " and more" } else { "" };
        names.truncate(NAMED_MAX);
        format!(", which ends the tokens of programs ({}{more})", names.join(", "))
    }
}
