//! Records which exams had their seats drawn together. An auditor needs that to repeat a draw, because the same seed
//! gives different seats when an exam is drawn alone.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{exam::ExamId, time::Instant};
use serde::{Deserialize, Serialize};

use super::exam::ExamCommand;
use crate::{
    model::{
        bounds::count_within,
        command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
};

/// The maximum number of exams in one draw.
pub const JOINT_EXAMS_MAX: usize = 16;

tables! {
    pub(crate) struct JointDraws {
        exams: Table<(ExamId, Number), BTreeSet<ExamId>> = Table::new(180_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum JointDrawCommand {
    /// Applies [`ExamCommand::Draw`] to each exam, and records that the draws belong together.
    Draw {
        exams: BTreeSet<ExamId>,
        seed: u64,
        /// The percentage of computers that the draw keeps spare.
        spare_percent: u8,
    } = 0,
}

impl State {
    /// Returns the names of the other exams that took part in an exam's draw. Draws are numbered from 1.
    pub fn drawn_with(&self, exam: ExamId, draw: u64) -> Vec<String> {
        let all = self.subjects.joint_draws.exams.get(&(exam, Number(draw)));
        self.sorted_names(all.into_iter().flatten().filter(|other| **other != exam))
    }

    fn sorted_names<'a>(&self, exams: impl Iterator<Item = &'a ExamId>) -> Vec<String> {
        let mut names: Vec<_> = exams
            .filter_map(|id| Some(self.exam(*id)?.name.clone()))
            .collect();
        names.sort();
        names
    }
}

impl JointDrawCommand {
    fn single(&self, exam: ExamId) -> ExamCommand {
        let Self::Draw {
            seed, spare_percent, ..
        } = *self;
        ExamCommand::Draw {
            exam,
            seed,
            spare_percent,
        }
    }
}

impl Rules for JointDrawCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("draw seats together", 10, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let Self::Draw { exams, .. } = self;
        count_within("exams in one draw", exams.len(), JOINT_EXAMS_MAX)?;
        exams
            .iter()
            .try_for_each(|exam| self.single(*exam).check(state, at))
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Draw { exams, .. } = self;
        for exam in exams {
            self.single(*exam).apply(state, by, at, changes)?;
            let key = (*exam, Number(state.draws(*exam).count() as u64));
            state.subjects.joint_draws.exams.put(changes, key, exams.clone());
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let Self::Draw {
            exams,
            seed,
            spare_percent,
        } = self;
        let names = state.sorted_names(exams.iter()).join(", exam ");
        format!("exam {names}: seed {seed}, {spare_percent} % spare")
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    crate::tests::Golden {
        commands: vec![(
            "15 00 01fdd3a0a2e1de315a80 070a",
            crate::SubjectCommand::JointDraws(JointDrawCommand::Draw {
                exams: [ExamId::of("g")].into(),
                seed: 7,
                spare_percent: 10,
            }),
            "level 10|draw seats together|exam g: seed 7, 10 % spare||",
        )],
        rows: &["b4805a31dee1a2a0d30000000000000001, 01 01fdd3a0a2e1de315a80"],
    }
}
