//! Accounts, named tokens and the audit log.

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
    /// All accounts, removed ones too, the oldest first.
    pub fn accounts(&self) -> impl Iterator<Item = &Account> {
        self.registry.access.accounts.values()
    }

    /// The account with this name, whatever its capitals and blanks, unless it was removed.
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

    /// All named tokens, in no useful order.
    pub fn tokens(&self) -> impl Iterator<Item = &Token> {
        self.registry.access.tokens.values()
    }

    /// The named token whose secret has this BLAKE3.
    pub fn token(&self, secret_hash: &Hash) -> Option<&Token> {
        self.registry.access.tokens.get(secret_hash)
    }

    /// Whether the operators' token is only an engineer's, and officers must sign in.
    pub fn is_strict(&self) -> bool {
        self.registry.access.is_strict()
    }

    /// Who has taken this problem on within the last 12 hours.
    pub fn claim(&self, problem: &str, now: Instant) -> Option<&Claim> {
        self.duty.claim(problem, now)
    }

    /// When a coordinator last made a backup and checked it.
    pub fn last_backup(&self, id: CoordinatorId) -> Option<Instant> {
        self.duty.backups.get(&id).copied()
    }

    /// The audit log from the entry with this number on. It is empty below level 7.
    pub fn audit_from(&self, number: u64) -> impl DoubleEndedIterator<Item = &AuditEntry> {
        self.audit.chain.range(Number(number)..).map(|(_, entry)| entry)
    }
}
