//! Writes a command's entry in the audit log. The [`values`] that the command may overwrite are read before and after
//! it is applied, and the entry lists those that changed.
//!
//! Every coordinator must write the same entry, or their hash chains diverge. A change of wording therefore needs a new
//! cluster level. A golden test pins the hash chain over all commands.

mod subject;
mod values;

use protocol::audit::{AuditEntry, AuditOutcome, ValueChange};

use crate::{
    model::{
        act::{Act, Decision},
        command::{Command, Stamped},
        effects::{Changes, Outcome},
    },
    rules::Values,
    state::State,
    tables::registry::ApprovalRow,
};

/// The parts of an audit entry that must be read before the command is applied.
pub(super) struct Draft {
    /// The two-officer action that the command requests, approves or rejects, if any.
    act: Option<Act>,
    /// The officer who gave the act its first approval, if a request was already waiting.
    pub(super) asked_by: Option<String>,
    before: Values,
}

impl State {
    /// Describes a command's subject for the audit log, without the details that depend on its outcome.
    pub(crate) fn audit_subject(&self, command: &Command) -> String {
        subject::of(self, command, &Outcome::Done)
    }

    /// Returns the current values of the fields that `command` may overwrite.
    pub(crate) fn audit_values(&self, command: &Command) -> Values {
        values::of(self, command, None)
    }

    /// Begins the audit entry of a command that is about to be applied. Returns `None` if the command is not audited.
    pub(super) fn draft_audit_entry(&self, stamped: &Stamped) -> Option<Draft> {
        let (command, consent) = (&stamped.command, &self.registry.consent);
        if !command.spec().is_audited {
            return None;
        }
        let (own, first): (_, Option<&ApprovalRow>) = match command {
            Command::Decide { act, .. } => (
                Some(act),
                consent
                    .approvals
                    .get(&act.subject())
                    .filter(|row| consent.counts(row, stamped.at)),
            ),
            Command::ApproveRequest { request, .. } | Command::RejectRequest { request, .. } => {
                (None, consent.approvals.values().find(|row| row.id() == *request))
            }
            _ => (None, None),
        };
        let act = first.map(|row| &row.act).or(own);
        Some(Draft {
            before: values::of(self, command, act),
            act: act.cloned(),
            asked_by: first.map(|row| row.officer.clone()),
        })
    }

    pub(super) fn write_audit_entry(
        &mut self,
        draft: Draft,
        stamped: &Stamped,
        outcome: &Outcome,
        changes: &mut Changes,
    ) {
        if !self.has_accounts() {
            let number = self.registry.count(changes, |counters| {
                counters.audit += 1;
                counters.audit
            });
            return self.audit.append_line(number, stamped, outcome, changes);
        }
        let (command, act) = (&stamped.command, draft.act.as_ref());
        let mut entry = AuditEntry {
            at: stamped.at,
            by: stamped.by.clone(),
            operation: act.map_or(command.spec().name, Act::name).into(),
            subject: act.map_or_else(
                || subject::of(self, command, outcome),
                |act| subject::of_act(self, act),
            ),
            reason: command
                .reason()
                .or(act.map(Act::reason))
                .unwrap_or_default()
                .into(),
            changes: values::changes(self, command, act, &draft.before),
            ..AuditEntry::default()
        };
        match (command, outcome) {
            (Command::NoteRefusal { operation, .. }, _) => {
                entry.operation.clone_from(operation);
                entry.outcome = AuditOutcome::Refused;
            }
            (Command::RejectRequest { .. }, _) => entry.outcome = AuditOutcome::Rejected,
            (_, Outcome::Decided(Decision::Waits { .. })) => entry.outcome = AuditOutcome::Requested,
            _ => {}
        }
        entry.changes.extend(draft.asked_by.map(|new| ValueChange {
            field: "asked by".into(),
            old: String::new(),
            new,
        }));
        self.audit.append(entry, changes);
    }
}
