//! The trait by which a subject (a feature module under `subjects`) defines its commands. The state machine,
//! two-officer approval and the audit log check, apply and describe them through this trait.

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

/// The first cluster level whose coordinators can decode a [`SubjectCommand`].
const SUBJECTS_LEVEL: u16 = 9;

/// Values for the audit log as text, keyed by their owner (such as `candidate 7`) and then by field.
pub(crate) type Values = BTreeMap<Owner, BTreeMap<&'static str, String>>;

/// The rules of a subject's commands. Each subject's command enum implements it, with matches that have no wildcard.
///
/// Every coordinator must decide and describe a command identically, so changing a released rule or text needs a new
/// cluster level.
pub(crate) trait Rules {
    fn spec(&self) -> CommandSpec;

    /// Whether, in the current state, the command is accepted only inside [`crate::Act::Subject`], with two officers'
    /// approval.
    fn needs_two_officers(&self, state: &State) -> bool;

    /// Checks that the command may be applied. It runs before [`Self::apply`], at each approval, and whenever pending
    /// requests are listed.
    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection>;

    /// Applies the command. `by` is its author, or the officers who approved it. An error must leave the state
    /// unchanged.
    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection>;

    /// Describes the command for the audit log and for approving officers. It is called both before and after
    /// [`Self::apply`]. The text must contain no secret and no candidate's answer.
    fn describe(&self, state: &State) -> String;

    /// Returns the reason that the command's author gave, for the audit log.
    fn reason(&self) -> Option<&str> {
        None
    }

    /// Returns the current values of the fields that the command may overwrite. The audit log records those that differ
    /// after [`Self::apply`].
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

/// Prints only the command's name, because commands may carry secrets.
impl fmt::Debug for SubjectCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SubjectCommand({})", self.spec().name)
    }
}

/// Checks and applies a command that needs no further approval according to [`State::approval_needed`].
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
