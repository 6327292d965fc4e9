//! Whose approval a command needs. The service asks here to choose how it proposes a command, and the state machine asks again before
//! it applies one, so the two cannot disagree.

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
    /// Nobody but the caller. This includes the commands that carry an approval.
    OnePerson,
    /// Two officers approve it as [`crate::Act::Subject`].
    TwoOfficers,
    /// It concerns an exam, so two officers approve it inside [`crate::countersigned::Countersigned`]. The text tells people why.
    Countersignature(String),
    /// It removes a site's last node, so an officer approves the request that [`crate::departures::DepartureCommand::Ask`] makes.
    OfficerForLastNode,
}

impl State {
    /// Who must agree if `by` gives this command now. Fails if an exam allows it to nobody.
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

    /// Refuses a command that was proposed without the approvals that it needs.
    pub(super) fn check_needs(&self, stamped: &Stamped) -> Result<(), Rejection> {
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
