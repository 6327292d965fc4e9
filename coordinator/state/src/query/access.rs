//! Queries on accounts, named tokens and the audit log.

use protocol::{audit::AuditEntry, hash::Hash, ids::CoordinatorId, time::Instant};

use crate::{
    model::rejection::Rejection,
    state::State,
    storage::row::Number,
    tables::{
        duty::Claim,
        registry::{Account, Token},
    },
};

impl State {
    /// Returns all accounts, including removed ones, oldest first.
    pub fn accounts(&self) -> impl Iterator<Item = &Account> {
        self.registry.access.accounts.values()
    }

    /// Finds an account by name, ignoring case and spaces. Fails if it does not exist or was removed.
    pub fn account(&self, name: &str) -> Result<&Account, Rejection> {
        self.registry.access.account(name)
    }

    /// The account with this number, unless it was removed.
    pub fn account_by_number(&self, number: u64) -> Option<&Account> {
        self.registry
            .access
            .accounts
            .get(&Number(number))
            .filter(|account| !account.is_removed)
    }

    /// Returns all named tokens, in no meaningful order.
    pub fn tokens(&self) -> impl Iterator<Item = &Token> {
        self.registry.access.tokens.values()
    }

    /// Finds a named token by the BLAKE3 hash of its secret.
    pub fn token(&self, secret_hash: &Hash) -> Option<&Token> {
        self.registry.access.tokens.get(secret_hash)
    }

    /// Whether strict mode is on, in which the operators' token has only an engineer's permissions and officers must
    /// sign in.
    pub fn is_strict(&self) -> bool {
        self.registry.access.is_strict()
    }

    /// Returns who is dealing with this problem, if somebody took it on within the last 12 hours.
    pub fn claim(&self, problem: &str, now: Instant) -> Option<&Claim> {
        self.duty.claim(problem, now)
    }

    /// Returns when a coordinator last made and verified a backup.
    pub fn last_backup(&self, id: CoordinatorId) -> Option<Instant> {
        self.duty.backups.get(&id).copied()
    }

    /// Returns the audit log's entries from `number` onwards. There are none below cluster level 7.
    pub fn audit_from(&self, number: u64) -> impl DoubleEndedIterator<Item = &AuditEntry> {
        self.audit.chain.range(Number(number)..).map(|(_, entry)| entry)
    }
}
