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
    /// Whether the command would only become a request for another officer. Fails if it would be rejected.
    ///
    /// A command whose checks cannot run apart from its change gives [`Rejection::Misrouted`].
    pub fn would_await_approval(&self, stamped: &Stamped) -> Result<bool, Rejection> {
        self.check_needs(stamped)?;
        let at = stamped.at;
        let approval = match &stamped.command {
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
            // The service has the rules of these. The state only rejects a machine or a CA that has changed since the service read it.
            Command::RemoveNode { .. }
            | Command::RemoveCoordinator { .. }
            | Command::SetAuthorities { .. }
            | Command::FinishUpgrade { .. } => return Ok(false),
            _ => return Err(Rejection::Misrouted),
        };
        Ok(matches!(approval, Approval::First(_)))
    }
}
