//! The commands that change a programme's list. An import is too large for one Raft entry, so its difference is staged in
//! chunks that nothing reads, and one command then commits all of it.

use numbered::numbered;
use protocol::{hash::Hash, ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

use super::{ListHead, Member};
use crate::{
    model::{
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    subjects::examiner_id::{ExaminerId, PROGRAMMES_LEVEL},
};

/// Identifies one difference between a file and a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListImport {
    pub programme: ExaminerId,
    /// The list's revision that the file was compared with.
    pub revision: u64,
    /// The hash of the whole difference.
    pub digest: Hash,
    /// The number of its rows.
    pub rows: u32,
}

/// One row of a difference. It replaces the member with the same ID, or else adds one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StagedMember {
    pub member: Member,
    /// The name of their trainer, if the commit is to create her account. Otherwise it is empty.
    pub new_trainer: String,
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ListCommand {
    /// Stages the rows of an import from this index on. The first chunk drops any other import of the same programme.
    Stage(ListImport, u32, Vec<StagedMember>) = 0,
    /// Applies an import whose rows are all staged.
    Commit(ListImport) = 1,
    /// Replaces one member. The ID must stay the same.
    Change(ExaminerId, CandidateId, Box<Member>) = 2,
}

impl ListCommand {
    pub(crate) fn programme(&self) -> ExaminerId {
        match self {
            Self::Stage(import, ..) | Self::Commit(import) => import.programme,
            Self::Change(programme, ..) => *programme,
        }
    }
}

impl State {
    /// Whether a row of an import gives its person a trainer whom the programme's list does not name yet.
    pub fn names_new_trainer(&self, programme: ExaminerId, row: &StagedMember) -> bool {
        !row.new_trainer.is_empty() || self.has_unlisted_trainer(programme, &row.member)
    }

    /// Whether `command` would make somebody a trainer of its programme.
    pub(crate) fn appoints_trainer(&self, command: &ListCommand) -> bool {
        let programme = command.programme();
        let is_new = |row: &StagedMember| self.names_new_trainer(programme, row);
        match command {
            ListCommand::Stage(_, _, rows) => rows.iter().any(is_new),
            ListCommand::Commit(_) => self.staged(programme).any(is_new),
            ListCommand::Change(_, _, member) => self.has_unlisted_trainer(programme, member),
        }
    }

    fn has_unlisted_trainer(&self, programme: ExaminerId, member: &Member) -> bool {
        let trainer = member.group.trainer.filter(|_| !member.is_removed);
        trainer.is_some_and(|one| !self.lists_trainer(programme, one))
    }
}

impl Rules for ListCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::Stage(..) => ("stage list of programme", Idempotent, Unaudited),
            Self::Commit(_) => ("import list of programme", AtMostOnce, Audited),
            Self::Change(..) => ("change person of programme", AtMostOnce, Audited),
        };
        CommandSpec::new(name, PROGRAMMES_LEVEL, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        state.known_programme(self.programme())?;
        match self {
            Self::Stage(import, first, rows) => state.check_chunk(import, *first, rows),
            Self::Commit(import) => state.check_import(import),
            Self::Change(programme, id, member) => state.check_member_change(*programme, *id, member),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::Stage(import, first, rows) => state.stage_chunk(import, *first, rows, at, changes),
            Self::Commit(import) => state.commit_import(import, by, at, changes)?,
            Self::Change(programme, id, member) => state.change_member(*programme, *id, member, at, changes),
        }
        state.drop_abandoned_imports(at, changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let name = state.examiner_name(self.programme());
        match self {
            Self::Stage(import, ..) | Self::Commit(import) => {
                let ListHead { people, .. } = state.list_head(import.programme);
                format!("programme {name}: {} changed, {people} listed", import.rows)
            }
            Self::Change(_, id, _) => format!("candidate {id} of programme {name}"),
        }
    }
}
