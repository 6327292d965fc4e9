//! Declares each command's name and level, whether it may be retried, and whether it is audited. The match has no
//! wildcard, so a new command does not compile until all four are declared.

use super::Command;
use crate::SubjectCommand;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CommandSpec {
    /// The command's name in logs and in the audit log.
    pub name: &'static str,
    /// The lowest cluster level that supports the command: see [`crate::LEVEL`].
    pub level: u16,
    /// Whether applying the command twice has the same effect as applying it once. Only such a command is retried when
    /// its outcome is unknown.
    pub is_idempotent: bool,
    /// Whether the command gets an entry in the audit log. Frames, blobs and machines' own reports do not, because they
    /// are recorded elsewhere.
    pub is_audited: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Retry {
    Idempotent,
    AtMostOnce,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Audit {
    Audited,
    Unaudited,
}

impl CommandSpec {
    pub(crate) fn new(name: &'static str, level: u16, retry: Retry, audit: Audit) -> Self {
        Self {
            name,
            level,
            is_idempotent: retry == Retry::Idempotent,
            is_audited: audit == Audit::Audited,
        }
    }
}

impl Command {
    #[rustfmt::skip]
    #[expect(clippy::too_many_lines, reason = "a table with one line for each command")]
    pub fn spec(&self) -> CommandSpec {
        use {Audit::{Audited, Unaudited}, Retry::{AtMostOnce, Idempotent}};
        let (name, level, retry, audit) = match self {
            Self::InitCluster { .. } => ("init cluster", 0, Idempotent, Audited),
            Self::AddDistrict { .. } => ("add district", 0, AtMostOnce, Audited),
            Self::MakeJoin { .. } => ("make join token", 0, AtMostOnce, Audited),
            Self::UseJoin { .. } => ("use join token", 0, Idempotent, Audited),
            Self::ImportCandidates { .. } => ("import candidates", 0, Idempotent, Audited),
            Self::PutBlob { .. } => ("put blob", 0, AtMostOnce, Unaudited),
            Self::PublishPaper { .. } => ("publish paper", 0, AtMostOnce, Audited),
            Self::CorrectKey { .. } => ("correct answer key", 0, AtMostOnce, Audited),
            Self::CreateSitting(_) => ("create sitting", 0, AtMostOnce, Audited),
            Self::Release { .. } => ("release paper", 0, Idempotent, Audited),
            Self::Frames { .. } => ("frames", 0, Idempotent, Unaudited),
            // Only the last batch is audited, so that a scoring appears in the audit log once.
            Self::RecordScores { last: true, .. } => ("record scores", 0, Idempotent, Audited),
            Self::RecordScores { .. } => ("record scores", 0, Idempotent, Unaudited),
            Self::SetCoordinator { .. } => ("set coordinator", 0, Idempotent, Audited),
            Self::RemoveCoordinator { .. } => ("remove coordinator", 0, AtMostOnce, Audited),
            Self::SetEvidenceKeys(_) => ("set evidence keys", 0, Idempotent, Audited),
            Self::NoteHead(_) => ("note head", 0, Idempotent, Unaudited),
            Self::AssignMarks { .. } => ("assign marks", 0, Idempotent, Audited),
            Self::SetTolerance { .. } => ("set tolerance", 0, Idempotent, Audited),
            Self::Decide { act, .. } => (act.name(), act.level(), AtMostOnce, Audited),
            Self::SetCheck(_) => ("set check value", 0, Idempotent, Unaudited),
            Self::SetGate { .. } => ("set gate", 0, Idempotent, Unaudited),
            Self::PlanSitting { .. } => ("plan sitting", 0, AtMostOnce, Audited),
            Self::Enrol { .. } => ("enrol candidates", 0, Idempotent, Audited),
            Self::Admit { .. } => ("use join token", 1, Idempotent, Audited),
            Self::NoteHosts { .. } => ("note host names", 1, Idempotent, Unaudited),
            Self::MoveLater { .. } => ("move candidates later", 1, Idempotent, Audited),
            Self::PlanPastWithdrawn { .. } => ("plan sitting past withdrawn papers", 1, AtMostOnce, Audited),
            Self::EnrolPastWithdrawn { .. } => ("enrol candidates past withdrawn papers", 1, Idempotent, Audited),
            Self::TakeBack { .. } => ("take node back", 1, Idempotent, Audited),
            // Level 0 is safe: the proposer has confirmed that every coordinator knows this command.
            Self::FinishUpgrade { .. } => ("finish upgrade", 0, Idempotent, Audited),
            Self::RemoveNode { .. } => ("remove node", 1, Idempotent, Audited),
            Self::MoveNode { .. } => ("move node", 1, Idempotent, Audited),
            Self::NoteLost { .. } => ("note lost sittings", 1, Idempotent, Audited),
            Self::TakeBackSitting { .. } => ("take sitting back", 1, Idempotent, Audited),
            Self::NoteCertificates { .. } => ("note certificates", 2, Idempotent, Unaudited),
            Self::SetAuthorities { .. } => ("set certificate authorities", 2, Idempotent, Audited),
            Self::Reopen { .. } => ("open exam again", 2, Idempotent, Audited),
            Self::NoteOpsUrl { .. } => ("note ops address", 2, Idempotent, Unaudited),
            Self::SetNeeds { .. } => ("set needs of candidates", 2, Idempotent, Audited),
            Self::SeeIncidents { ids } => return SubjectCommand::see_incidents(ids).rules().spec(),
            Self::NoteWebRequest { .. } => ("note web request", 3, Idempotent, Unaudited),
            Self::SetWebCertificate { .. } => ("set web certificate", 3, Idempotent, Audited),
            Self::AdmitSharingPrivate { .. } => ("use join token", 4, Idempotent, Audited),
            Self::MoveSharingPrivate { .. } => ("move node", 4, Idempotent, Audited),
            Self::RecordScoreInputs { .. } => ("record inputs of scores", 5, Idempotent, Unaudited),
            Self::DecideReview { .. } => ("decide answer under review", 5, Idempotent, Audited),
            Self::CorrectNames { .. } => ("correct names in results", 5, Idempotent, Audited),
            Self::WithdrawMarks { .. } => ("withdraw marks", 5, Idempotent, Audited),
            Self::RenameDistrict { .. } => ("rename district", 6, Idempotent, Audited),
            Self::ApproveRequest { .. } => ("approve request", 6, AtMostOnce, Audited),
            Self::RejectRequest { .. } => ("reject request", 6, AtMostOnce, Audited),
            Self::RemoveCandidate { .. } => ("remove candidate", 6, Idempotent, Audited),
            Self::RestoreCandidate { .. } => ("restore candidate", 6, Idempotent, Audited),
            Self::PlanWithReserve { .. } => ("plan sitting", 7, AtMostOnce, Audited),
            Self::SetTelephoneKey(..) => ("set telephone key", 7, Idempotent, Unaudited),
            Self::NoteLostChange(..) => ("note lost change", 7, Idempotent, Audited),
            Self::SetCredentials { .. } => ("set password", 7, AtMostOnce, Audited),
            Self::SignIn { .. } => ("sign in", 7, AtMostOnce, Audited),
            Self::SignOut(_) => ("sign out", 7, AtMostOnce, Audited),
            Self::NoteRefusal { .. } => ("note refusal", 7, AtMostOnce, Audited),
            Self::ClaimProblem { .. } => ("take on problem", 7, AtMostOnce, Audited),
            Self::NoteBackup(..) => ("note backup", 7, Idempotent, Unaudited),
            Self::SetChoices(_) => ("set choices of candidates", 8, Idempotent, Audited),
            Self::SetElectives(..) => ("set electives of paper", 8, Idempotent, Audited),
            Self::SetSeats(_) => ("set seats of candidates", 8, Idempotent, Audited),
            Self::NoteHallSheets(_) => ("make hall sheets", 8, AtMostOnce, Audited),
            Self::Subject(command) => return command.spec(),
        };
        CommandSpec::new(name, level, retry, audit)
    }
}
