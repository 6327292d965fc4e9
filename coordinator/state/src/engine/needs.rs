//! Decides whose approval a command needs. The service calls this to choose how to propose a command, and the state
//! machine calls it again before applying the command, so the two cannot disagree.

use protocol::time::Instant;

use crate::{
    model::{
        command::{Command, Stamped},
        rejection::Rejection,
    },
    state::State,
};

/// Who must agree before a command takes effect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Needs {
    /// Only the caller. This includes the commands that themselves carry an approval.
    OnePerson,
    /// Two officers, who approve the command wrapped in [`crate::Act::Subject`].
    TwoOfficers,
    /// Two officers, because the command affects an exam. They approve it wrapped in
    /// [`crate::countersigned::Countersigned`]. The string is the explanation shown to users.
    Countersignature(String),
    /// An officer, because the command removes a site's last node. The officer approves the request that
    /// [`crate::departures::DepartureCommand::Ask`] creates.
    OfficerForLastNode,
}

impl State {
    /// Returns who must approve `command` if `by` issues it at time `at`. Fails if an exam's rules forbid the command
    /// altogether.
    pub fn approval_needed(&self, command: &Command, by: &str, at: Instant) -> Result<Needs, Rejection> {
        if let Some(why) = self
            .exam_rule(command, by)?
            .filter(|_| self.needs_countersignature(by))
        {
            return Ok(Needs::Countersignature(why));
        }
        Ok(match command {
            Command::Subject(command) if command.rules().needs_two_officers(self) => Needs::TwoOfficers,
            Command::RemoveNode { node, .. }
                if self.has_exams()
                    && self.has_officers()
                    && self.sitting_that_needs(*node, at).is_some() =>
            {
                Needs::OfficerForLastNode
            }
            _ => Needs::OnePerson,
        })
    }

    /// Refuses a command that its author may not issue, or that was proposed without the approvals that it needs.
    pub(super) fn check_needs(&self, stamped: &Stamped) -> Result<(), Rejection> {
        self.check_wall(stamped)?;
        match self.approval_needed(&stamped.command, &stamped.by, stamped.at)? {
            Needs::OnePerson => Ok(()),
            Needs::TwoOfficers => Err(Rejection::OfficerNeeded),
            Needs::Countersignature(why) => Err(Rejection::NotPossible(why)),
            Needs::OfficerForLastNode => Err(Rejection::NotPossible(
                "this is the last exam server of a district or exam centre that sits an exam; ask again, and an officer can approve it"
                    .into(),
            )),
        }
    }
}
