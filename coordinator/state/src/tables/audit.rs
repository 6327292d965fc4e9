//! The audit log's tables. From feature level 7 on, the log is a hash chain from which nothing is ever removed. Below
//! that, coordinators keep only the latest lines.

use protocol::{audit::AuditEntry, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{AUDIT_MAX, NAME_BYTES_MAX},
        command::Stamped,
        effects::{Changes, Outcome},
    },
    storage::{
        paged_table::PagedTable,
        row::Number,
        table::{Table, Tag},
    },
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Audit {
    /// The audit log below feature level 7. It is moved into `chain` when the first entry is appended there.
    pub(crate) lines: Table<Number, Line>,
    pub(crate) chain: PagedTable<Number, AuditEntry>,
}

/// A command's audit record below feature level 7.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Line {
    pub(crate) at: Instant,
    pub(crate) by: String,
    pub(crate) what: String,
    pub(crate) outcome: String,
}

impl Audit {
    pub(crate) fn new() -> Self {
        Self {
            lines: Table::new(Tag::Audit),
            chain: PagedTable::new(Tag::AuditChain),
        }
    }

    /// Appends an entry to the chain. Any lines from below level 7 are moved into the chain first.
    pub(crate) fn append(&mut self, entry: AuditEntry, changes: &mut Changes) {
        for (number, line) in self.lines.clone().iter() {
            self.lines.remove(changes, number);
            let Line {
                at,
                by,
                what,
                outcome,
            } = line.clone();
            let subject = if outcome == "Done" { String::new() } else { outcome };
            self.link(
                AuditEntry {
                    at,
                    by,
                    operation: what,
                    subject,
                    ..AuditEntry::default()
                },
                changes,
            );
        }
        self.link(entry, changes);
    }

    fn link(&mut self, entry: AuditEntry, changes: &mut Changes) {
        let head = self.chain.range(..).next_back().map(|(_, last)| last.head());
        let entry = head.unwrap_or_default().link(entry);
        self.chain.put(changes, Number(entry.number), entry);
    }

    pub(crate) fn append_line(
        &mut self,
        number: u64,
        stamped: &Stamped,
        outcome: &Outcome,
        changes: &mut Changes,
    ) {
        let line = Line {
            at: stamped.at,
            by: stamped.by.chars().take(NAME_BYTES_MAX).collect(),
            what: stamped.command.spec().name.into(),
            outcome: format!("{outcome:?}").chars().take(400).collect(),
        };
        self.lines.put(changes, Number(number), line);
        let oldest = self.lines.iter().next().map(|(number, _)| *number);
        if let Some(oldest) = oldest.filter(|_| self.lines.len() > AUDIT_MAX) {
            self.lines.remove(changes, &oldest);
        }
    }
}
