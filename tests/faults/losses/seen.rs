//! Counts the cases in which the campaign's rules had something to check.

use std::collections::BTreeMap;

use anyhow::{Result, ensure};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Case {
    RestoreWithoutWarning,
    RestoreOfStoppedBackup,
    /// A restore was refused, because an old PC had gone on.
    Refusal,
    /// The PC that was lost had never named the drive.
    RestoreOfEarlierPc,
    /// A restore lacked answers that the lost PC had acknowledged.
    LostAnswers,
    LostHandIn,
    RestoredHandIn,
    /// An old disk's log brought records that the main server lacked.
    ImportedLog,
    /// A candidate's last act on a question was to clear it.
    ClearedAnswer,
    DecidedReview,
    Story,
}

#[derive(Debug, Default)]
pub(super) struct Seen(BTreeMap<Case, usize>);

impl Seen {
    pub(super) fn note(&mut self, case: Case) {
        self.note_if(true, case);
    }

    pub(super) fn note_if(&mut self, has_occurred: bool, case: Case) {
        *self.0.entry(case).or_default() += usize::from(has_occurred);
    }

    /// Fails if a case never occurred. Every restore and every closing reports on all of its cases, so none is missing.
    pub(super) fn check_is_complete(&self) -> Result<()> {
        ensure!(
            self.0.len() == Case::Story as usize + 1 && !self.0.values().any(|count| *count == 0),
            "a rule had nothing to check: {self:?}"
        );
        Ok(())
    }
}
