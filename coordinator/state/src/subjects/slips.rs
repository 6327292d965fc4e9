//! Which exams were made from a list of names. Their candidates get slips instead of seats and admit cards, and the centre derives the
//! access codes on those slips from the cluster key.

use numbered::numbered;
use protocol::{exam::ExamId, time::Instant};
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
    pub(crate) struct Slips {
        since: Table<ExamId, Instant> = Table::new(240_u8),
    }
}

/// What gives an exam slips.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SlipCommand {
    /// Lets an exam use slips. Nothing undoes it.
    Use(ExamId) = 0,
}

impl State {
    /// When an exam began to use slips. Its access codes depend on this time, so an exam that is made again after a restore has others.
    pub fn slips_since(&self, exam: ExamId) -> Option<Instant> {
        self.subjects.slips.since.get(&exam).copied()
    }
}

impl Rules for SlipCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("use slips", 10, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let Self::Use(exam) = *self;
        state.known_exam(exam).map(drop)
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Use(exam) = *self;
        if state.slips_since(exam).is_none() {
            state.subjects.slips.since.put(changes, exam, at);
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let Self::Use(exam) = *self;
        format!("exam {}", state.exam_name(exam))
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    crate::tests::Golden {
        commands: vec![(
            "14 00 fdd3a0a2e1de315a80",
            crate::SubjectCommand::Slips(SlipCommand::Use(ExamId::of("g"))),
            "level 10|use slips|exam g||",
        )],
        rows: &["f0805a31dee1a2a0d3, 01 c8"],
    }
}
