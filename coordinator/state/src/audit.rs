//! Who changed what, when: one entry for each command that an operator or newcomer gave and that was applied. Frames,
//! blobs and scores are not listed: they have their own record.

use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use crate::{
    bounds::{AUDIT_MAX, NAME_BYTES_MAX},
    command::Stamped,
    effects::{Changes, Outcome},
    row::Number,
    table::Table,
};

/// One line of the audit log: a command, who asked for it and how it ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEntry {
    /// The leader's time that the command was stamped with.
    pub at: Instant,
    /// The caller's name, cut to a bounded length.
    pub by: String,
    /// What, e.g. `create sitting`.
    pub what: String,
    /// What came of it; never a secret.
    pub outcome: String,
}

/// Writes an entry under the next number.
pub(crate) fn enter(
    audit: &mut Table<Number, AuditEntry>,
    next: u64,
    stamped: &Stamped,
    outcome: &Outcome,
    changes: &mut Changes,
) {
    let entry = AuditEntry {
        at: stamped.at,
        by: stamped.by.chars().take(NAME_BYTES_MAX).collect(),
        what: stamped.command.spec().name.into(),
        outcome: format!("{outcome:?}").chars().take(400).collect(),
    };
    audit.put(changes, Number(next), entry);
    let oldest = audit.iter().next().map(|(number, _)| *number);
    if audit.len() > AUDIT_MAX
        && let Some(number) = oldest
    {
        audit.remove(changes, &number);
    }
}
