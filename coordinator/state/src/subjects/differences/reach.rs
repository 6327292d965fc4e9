//! Finds the examiners' tests that a command can change. A programme holds a thousand tests at once, and comparing them
//! all before and after each command would take longer than the tests do. The board's exams are always compared.

use std::collections::BTreeSet;

use protocol::{exam::ExamId, sitting::Sitting};

use crate::{
    SubjectCommand,
    model::{command::Command, effects::Changes},
    state::State,
    subjects::closings::ClosingCommand,
};

/// The cluster's feature level from which a command is compared only with the tests that it names.
const REACH_LEVEL: u16 = 13;

impl State {
    /// Returns the examiners' tests whose settings or sittings a command can change, or `None` if that may be any.
    /// `used` is [`Self::test_used_by`], which is the only retired test that counts.
    pub(super) fn tests_in_reach(&self, command: &Command, used: Option<ExamId>) -> Option<BTreeSet<ExamId>> {
        if self.level() < REACH_LEVEL {
            return None;
        }
        // The leader issues these for each test, and none changes a plan.
        let mut named = match command {
            Command::Subject(
                SubjectCommand::Deliveries(_)
                | SubjectCommand::Banks(_)
                | SubjectCommand::Closing(
                    ClosingCommand::Write(..)
                    | ClosingCommand::WriteDifferences(..)
                    | ClosingCommand::Sign { .. },
                ),
            ) => BTreeSet::new(),
            _ => self.exams_named_by(command)?,
        };
        named.retain(|exam| self.registry.active.tests.contains(exam));
        named.extend(used.filter(|exam| self.is_examiners_exam(Some(*exam))));
        Some(named)
    }

    /// Returns the examiners' current tests in which the current command has changed a registration or an access code.
    pub(super) fn tests_of_changed_people(&self, changes: &Changes) -> BTreeSet<ExamId> {
        let with_new_codes = self.replaced_codes(changes).flat_map(|id| self.exams_of(id));
        let all = with_new_codes
            .copied()
            .chain(self.exams_with_overwritten(changes));
        all.filter(|exam| self.registry.active.tests.contains(exam))
            .collect()
    }

    pub(super) fn sittings_of_all<'a>(
        &'a self,
        exams: &BTreeSet<ExamId>,
    ) -> impl Iterator<Item = &'a Sitting> {
        exams.iter().flat_map(|exam| self.sittings_in(Some(*exam)))
    }
}
