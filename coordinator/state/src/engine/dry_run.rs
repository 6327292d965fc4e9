//! Checks a command as [`State::apply`] would, and changes nothing.

use crate::{
    SubjectCommand,
    departures::DepartureCommand,
    engine::approvals::Approval,
    model::{
        command::{Command, Stamped},
        rejection::Rejection,
    },
    state::State,
};

impl State {
    /// Returns `true` if the command would only create a request for another officer to approve. Fails if the command
    /// would be rejected.
    ///
    /// Returns [`Rejection::Misrouted`] for a command that cannot be checked without applying it.
    pub fn would_await_approval(&self, stamped: &Stamped) -> Result<bool, Rejection> {
        self.check_needs(stamped)?;
        let at = stamped.at;
        let approval = match &stamped.command {
            Command::Decide { act, .. } if self.author_of(&stamped.by)?.is_some() => {
                return self.check_act(act, at).map(|()| false);
            }
            Command::Decide { act, officer } => self.check_approval(act, officer.as_deref(), at)?,
            Command::ApproveRequest { request, officer } => {
                self.check_approval(&self.pending_request(request, at)?.act, Some(officer), at)?
            }
            Command::Subject(command) => {
                command.rules().check(self, at)?;
                return Ok(matches!(
                    command,
                    SubjectCommand::Departures(DepartureCommand::Ask { .. })
                ));
            }
            // The service validates these commands. The state machine only rejects them if a machine or the CA has
            // changed since the service read it.
            Command::RemoveNode { .. }
            | Command::RemoveCoordinator { .. }
            | Command::SetAuthorities { .. }
            | Command::FinishUpgrade { .. } => return Ok(false),
            _ => return Err(Rejection::Misrouted),
        };
        Ok(matches!(approval, Approval::First(_)))
    }
}
