//! What a test's colleagues may not do, because it reaches beyond that test. An access code opens all its person's tests.
//! A test's questions are compared with the owner's other tests and banks, so a question that a colleague chose would
//! tell her the key that it has there.

use protocol::{exam::ExamId, sitting::Sitting};

use super::{ExaminerCommand, ExaminerId};
use crate::{
    SubjectCommand,
    model::{
        act::{Act, Change},
        command::Command,
        rejection::Rejection,
    },
    state::State,
};

/// An act that is left to a test's owner and to officers.
#[derive(Debug, Clone, Copy)]
pub enum OwnersAct {
    ChoosePaper,
    RenewSlips,
}

impl State {
    /// Refuses `act` if `examiner` is only a colleague in the test.
    pub fn check_owners_act(
        &self,
        examiner: Option<ExaminerId>,
        exam: ExamId,
        act: OwnersAct,
    ) -> Result<(), Rejection> {
        let is_colleague = |own| self.test(exam).is_some_and(|test| test.colleagues.contains(&own));
        if !examiner.is_some_and(is_colleague) {
            return Ok(());
        }
        let what = match act {
            OwnersAct::ChoosePaper => "gives it another paper",
            OwnersAct::RenewSlips => "renews its slips",
        };
        Err(Rejection::NotPossible(format!(
            "only the test's owner {what}; ask that examiner or an officer"
        )))
    }

    /// Refuses a colleague's command that is an [`OwnersAct`].
    pub(super) fn check_colleague(
        &self,
        examiner: Option<ExaminerId>,
        command: &Command,
    ) -> Result<(), Rejection> {
        match command {
            Command::Subject(SubjectCommand::Examiners(ExaminerCommand::RenewSlips(exam))) => {
                self.check_owners_act(examiner, *exam, OwnersAct::RenewSlips)
            }
            Command::Decide {
                act: Act::ChangeSitting(asked),
                ..
            } if matches!(asked.change, Change::Paper(_)) => {
                let exam = self.sitting(asked.sitting).and_then(Sitting::exam);
                exam.map_or(Ok(()), |exam| {
                    self.check_owners_act(examiner, exam, OwnersAct::ChoosePaper)
                })
            }
            _ => Ok(()),
        }
    }
}
