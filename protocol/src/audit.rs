//! The entries of the centre's audit log, and the hash chain that links them. The centre writes them, and auditors check an export.

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{hash::Hash, time::Instant};

/// Something that a person or a program did at the centre, or tried to.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AuditEntry {
    /// The entry's position in the log, counted from 1.
    pub number: u64,
    /// When it happened, by the centre's clock.
    pub at: Instant,
    /// Who acted: `officer NAME`, `user NAME`, `token NAME`, `ops` for the operators' token, `unknown at ADDRESS` for
    /// somebody who was not signed in, or a part of the system.
    pub by: String,
    /// The kind of thing that was done, such as `change sitting`.
    pub operation: String,
    /// What the operation was applied to, in words.
    pub subject: String,
    /// The outcome of the operation.
    pub outcome: AuditOutcome,
    /// The reason that the person gave, or why they were refused.
    pub reason: String,
    /// The values that the operation changed. Secrets are never among them.
    pub changes: Vec<ValueChange>,
    /// A hash that covers this entry and all entries before it.
    pub hash: Hash,
}

/// The outcome of an audited operation.
#[numbered]
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum AuditOutcome {
    /// The operation was carried out.
    #[default]
    Done = 0,
    /// The operation was requested, and needed a second officer's approval.
    Requested = 1,
    /// An officer turned the request down.
    Rejected = 2,
    /// The centre did not allow the operation.
    Refused = 3,
}

/// One value before and after an operation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ValueChange {
    /// The name of the value, such as `Latur: closes`.
    pub field: String,
    /// The value before. Empty if there was none.
    pub old: String,
    /// The value after. Empty if it was removed.
    pub new: String,
}

/// The end of a chain of entries. The default is the empty chain.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct AuditHead {
    /// The number of entries in the chain.
    pub entries: u64,
    /// The last entry's hash.
    pub hash: Hash,
}

/// Why an entry does not continue a chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum BrokenChain {
    /// The entry with this number should have come next.
    #[error("entry {0} is missing or out of place")]
    Missing(u64),
    /// The hash of the entry with this number does not match its content.
    #[error("entry {0} was altered")]
    Altered(u64),
}

impl AuditOutcome {
    /// Returns the outcome's name as it appears in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Done => "done",
            Self::Requested => "requested",
            Self::Rejected => "rejected",
            Self::Refused => "refused",
        }
    }
}

impl AuditEntry {
    /// Returns the head of the chain that ends with this entry.
    pub fn head(&self) -> AuditHead {
        AuditHead {
            entries: self.number,
            hash: self.hash,
        }
    }

    /// Computes SHA-256 over the previous hash and the fields, each as a netstring. `docs/reference/ops-api.md`
    /// describes this computation for auditors.
    fn hash_after(&self, previous: Hash) -> Hash {
        let (previous, number, at) = (
            previous.to_string(),
            self.number.to_string(),
            self.at.0.to_string(),
        );
        let fields: [&str; 8] = [
            &previous,
            &number,
            &at,
            &self.by,
            &self.operation,
            &self.subject,
            self.outcome.name(),
            &self.reason,
        ];
        let changes = self
            .changes
            .iter()
            .flat_map(|change| [&*change.field, &change.old, &change.new]);
        let netstrings: Vec<String> = fields
            .into_iter()
            .chain(changes)
            .map(|text| format!("{}:{text},", text.len()))
            .collect();
        Hash::sha256(netstrings.concat().as_bytes())
    }
}

impl AuditHead {
    /// Sets the number and hash of `entry` so that it continues this chain.
    pub fn link(self, mut entry: AuditEntry) -> AuditEntry {
        entry.number = self.entries + 1;
        entry.hash = entry.hash_after(self.hash);
        entry
    }

    /// Checks that `entry` continues this chain, and returns the new head.
    pub fn verify(self, entry: &AuditEntry) -> Result<Self, BrokenChain> {
        if entry.number != self.entries + 1 {
            Err(BrokenChain::Missing(self.entries + 1))
        } else if entry.hash != entry.hash_after(self.hash) {
            Err(BrokenChain::Altered(entry.number))
        } else {
            Ok(entry.head())
        }
    }
}
