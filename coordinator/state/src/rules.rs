//! What a subject says about its commands. The state machine, the rule of two and the audit log know a subject by this trait alone.

use std::{collections::BTreeMap, fmt};

use protocol::time::Instant;

use crate::{
    SubjectCommand,
    model::{
        command::CommandSpec,
        effects::{Changes, Outcome},
        owner::Owner,
        rejection::Rejection,
    },
    state::State,
};

/// The first level whose coordinators can decode a [`SubjectCommand`].
const SUBJECTS_LEVEL: u16 = 9;

/// Texts by what they belong to, such as `candidate 7`, then by field.
pub(crate) type Values = BTreeMap<Owner, BTreeMap<&'static str, String>>;

/// Implemented by each subject's enum of commands, with matches that have no wildcard.
///
/// Every coordinator must decide and word a command alike, so changing a released rule or text takes a new level.
pub(crate) trait Rules {
    /// Its name, level, idempotence and audit.
    fn spec(&self) -> CommandSpec;

    /// Whether, as things stand, it is accepted only inside [`crate::Act::Subject`].
    fn needs_two_officers(&self, state: &State) -> bool;

    /// Why it is refused. Runs before [`Self::apply`], at each approval, and whenever the requests that wait are listed.
    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection>;

    /// Makes the change. `by` is who asked, or the officers who approved. An error must leave the state as it was.
    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection>;

    /// What it is about, for the audit log and for approving officers. Read both before and after [`Self::apply`].
    /// No secret and no candidate's answer may stand here.
    fn describe(&self, state: &State) -> String;

    /// The reason that the person gave, for the audit log.
    fn reason(&self) -> Option<&str> {
        None
    }

    /// The present values of what it may overwrite. The audit log gets those that differ after [`Self::apply`].
    fn values(&self, _: &State) -> Values {
        Values::new()
    }
}

impl SubjectCommand {
    pub(crate) fn spec(&self) -> CommandSpec {
        let spec = self.rules().spec();
        CommandSpec {
            level: spec.level.max(SUBJECTS_LEVEL),
            ..spec
        }
    }
}

/// Only the name, as for [`crate::Command`].
impl fmt::Debug for SubjectCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SubjectCommand({})", self.spec().name)
    }
}

/// Checks and applies a command for which [`State::approval_needed`] asks for nobody else.
pub(crate) fn apply_alone(
    command: &dyn Rules,
    state: &mut State,
    by: &str,
    at: Instant,
    changes: &mut Changes,
) -> Result<Outcome, Rejection> {
    command.check(state, at)?;
    command.apply(state, by, at, changes)
}
