//! Records which exams require locked computers. The nodes enforce the requirement, and [`protocol::lock`] explains
//! what a lock is.

use numbered::numbered;
use protocol::{exam::ExamId, feed::DocumentKey, ids::Revision, lock::ExamLock, site::Site, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

tables! {
    pub(crate) struct Locks {
        /// Whether each exam requires a lock, with the setting's feed revision. An exam that never required one has no
        /// row.
        required: Table<ExamId, (Revision, bool)> = Table::new(140_u8),
        /// When each exam's lock was last taken off, since level 13. Its secret depends on this time. A counter would
        /// repeat after a restore, and bring a leaked secret back.
        taken_off: Table<ExamId, Instant> = Table::new(139_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LockCommand {
    /// Sets whether an exam requires locked computers. Attempts that have begun continue either way. Removing the
    /// requirement must be [countersigned](crate::subjects::countersigned).
    Require(ExamId, bool) = 0,
}

impl State {
    /// Whether an exam can be begun only at a locked computer.
    pub fn needs_lock(&self, exam: ExamId) -> bool {
        let row = self.subjects.locks.required.get(&exam);
        row.is_some_and(|(_, is_required)| *is_required)
    }

    /// Returns an exam's locked-computer setting as it appears in a site's feed, or `None` if it was never switched on.
    /// Switching it off replaces its secret, and with that the files and quit passwords of Safe Exam Browser.
    pub fn exam_lock(&self, site: Site, exam: ExamId) -> Option<ExamLock> {
        let (_, is_required) = self.subjects.locks.required.get(&exam)?;
        let taken_off = self.subjects.locks.taken_off.get(&exam).copied();
        Some(ExamLock::new(
            exam,
            *is_required,
            self.registry.lock_secret(site, exam, taken_off)?,
        ))
    }

    /// Returns the feed index entry of an exam's locked-computer settings. They go to every site, so that they arrive
    /// before the site's first candidate does.
    pub(crate) fn lock_document(&self, exam: ExamId) -> Option<(Revision, DocumentKey)> {
        let (revision, _) = self.subjects.locks.required.get(&exam)?;
        Some((*revision, DocumentKey::Lock(exam)))
    }
}

impl Rules for LockCommand {
    fn spec(&self) -> CommandSpec {
        let name = match self {
            Self::Require(_, true) => "require locked computers",
            Self::Require(_, false) => "take the lock off",
        };
        CommandSpec::new(name, 9, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let Self::Require(exam, is_required) = self;
        state.known_exam(*exam)?;
        if *is_required && state.is_unsupervised(*exam) {
            return Err(Rejection::NotPossible(
                "an unsupervised test is sat on any device; for locked computers, create a test that has an invigilator".into(),
            ));
        }
        if state.has_site_keys() {
            return Ok(());
        }
        Err(Rejection::NotPossible(
            "the main server is still giving the exam servers their own keys; try again in a minute".into(),
        ))
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Require(exam, is_required) = *self;
        if state.needs_lock(exam) != is_required {
            let row = (state.registry.bump(changes), is_required);
            state.subjects.locks.required.put(changes, exam, row);
            if !is_required && state.level() >= 13 {
                state.subjects.locks.taken_off.put(changes, exam, at);
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let Self::Require(exam, is_required) = *self;
        let computers = if is_required {
            "locked computers only"
        } else {
            "candidates may begin at any computer"
        };
        format!("exam {}: {computers}", state.exam_name(exam))
    }
}

/// Stores the row that only level 13 writes, because the golden command runs at the level of its release.
#[cfg(test)]
pub(crate) fn prepare_golden(state: &mut State) {
    let taken_off = &mut state.subjects.locks.taken_off;
    taken_off.put(&mut Changes::default(), ExamId::of("g"), Instant(120));
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    crate::tests::Golden {
        commands: vec![(
            "10 00 fdd3a0a2e1de315a80 01",
            crate::SubjectCommand::Locks(LockCommand::Require(ExamId::of("g"), true)),
            "level 9|require locked computers|exam g: locked computers only||",
        )],
        rows: &["8b805a31dee1a2a0d3, 01 f0", "8c805a31dee1a2a0d3, 01 97 01"],
    }
}
