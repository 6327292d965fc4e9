//! What tokens add to the wall around tests. That wall treats a token as its owner, and this module then refuses whatever
//! would give somebody access that outlasts the token.

use super::{ExaminerId, TokenCommand};
use crate::{
    SubjectCommand,
    model::{
        act::Act,
        actor::Actor,
        command::{Command, Stamped},
        rejection::Rejection,
    },
    state::State,
    subjects::{access::AccessCommand, examiners::ExaminerCommand, slips::SlipCommand},
};

impl State {
    /// Refuses a command that a token may not issue, and a token that anybody but its maker adds. `person` is the examiner
    /// who issues the command. The rest of the wall has accepted it.
    pub(crate) fn check_token_wall(
        &self,
        person: Option<ExaminerId>,
        stamped: &Stamped,
    ) -> Result<(), Rejection> {
        let refused = |why: &str| Err(Rejection::NotPossible(why.into()));
        let subject = match &stamped.command {
            Command::Subject(subject)
            | Command::Decide {
                act: Act::Subject(subject),
                ..
            } => Some(subject),
            _ => None,
        };
        let Some(Actor::Program(label, _)) = Actor::parse(&stamped.by) else {
            return match subject {
                Some(SubjectCommand::Tokens(TokenCommand::Add(new))) if person != Some(new.maker) => {
                    refused("nobody makes a token in another's name")
                }
                _ => Ok(()),
            };
        };
        let token = self.token_labelled(label);
        let Some(token) = token.filter(|one| self.token_end(one, stamped.at).is_none()) else {
            return refused("this token has ended; make a new one");
        };
        let is_allowed = match (&stamped.command, subject) {
            (Command::NoteRefusal { .. }, _)
            | (_, Some(SubjectCommand::Access(AccessCommand::NoteReading(_)))) => true,
            (_, Some(SubjectCommand::Tokens(command))) => *command == TokenCommand::NoteUse(token.number),
            _ if token.is_read_only => return refused("this token is read-only"),
            (_, Some(subject)) => !self.gives_access(subject),
            // These act under a person's name, or hand out invigilators' codes.
            (
                Command::SignIn { .. }
                | Command::SetCredentials { .. }
                | Command::SignOut(_)
                | Command::AssignMarks { .. }
                | Command::WithdrawMarks { .. }
                | Command::NoteHallSheets(_),
                None,
            ) => false,
            (_, None) => true,
        };
        if is_allowed {
            Ok(())
        } else {
            refused("a token appoints nobody and hands out no code; a person must sign in for this")
        }
    }

    fn gives_access(&self, command: &SubjectCommand) -> bool {
        match command {
            SubjectCommand::Access(_)
            | SubjectCommand::Programmes(_)
            | SubjectCommand::Slips(SlipCommand::Renew(_))
            | SubjectCommand::Examiners(
                ExaminerCommand::SetColleagues(..) | ExaminerCommand::RenewSlips(_),
            ) => true,
            SubjectCommand::ProgrammeLists(command) => self.appoints_trainer(command),
            _ => false,
        }
    }
}
