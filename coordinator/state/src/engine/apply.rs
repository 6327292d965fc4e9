//! Applies commands to the state. Only the Raft state machine calls it. A command that changes one table is implemented
//! in that table's module; a command that changes several is implemented in a submodule here.

mod alarms;
mod audit;
mod deliver;
mod heads;
mod marks;
mod papers;
mod people;
mod sittings;
mod world;

use self::deliver::Courier;
use crate::{
    SubjectCommand,
    model::{
        command::{Command, Stamped},
        effects::{Changes, Effects, Outcome},
        rejection::Rejection,
    },
    rules::apply_alone,
    state::State,
};

impl State {
    /// Applies a command and returns its effects. It is deterministic: the same commands in the same order produce the
    /// same rows and frames on every coordinator.
    pub fn apply(&mut self, stamped: &Stamped) -> Effects {
        let mut changes = Changes {
            at: stamped.at,
            ..Changes::default()
        };
        let draft = self.draft_audit_entry(stamped);
        let watch = self.watch(stamped);
        let before = self.exams_before(stamped);
        let exam_servers = self.exam_servers_before(&stamped.command);
        let used_test = self.test_used_by(&stamped.command, stamped.at);
        let outcome = match self.registry.initialised() {
            Err(rejection) if !matches!(stamped.command, Command::InitCluster { .. }) => Err(rejection),
            Ok(_) | Err(_) => self
                .check_needs(stamped)
                .and_then(|()| self.decide(stamped, &mut changes)),
        };
        self.ledger.prefetched.clear();
        if let Ok(outcome) = &outcome {
            self.bring_back_test(used_test, (&stamped.command, stamped.at), &mut changes);
            self.begin_rule_of_two_if_due(&mut changes);
            self.end_lapsed_tokens(&stamped.command, &mut changes);
            self.revise_exam_servers(exam_servers, stamped.at, &mut changes);
            self.record_watched(watch, stamped, outcome, &mut changes);
            let asked_by = draft.as_ref().and_then(|draft| draft.asked_by.as_deref());
            if let Some(before) = before {
                self.record_differences(before, (stamped, asked_by), &mut changes);
            }
            self.revise_changed_marks(&mut changes);
        }
        if let (Some(draft), Ok(outcome)) = (draft, &outcome) {
            self.write_audit_entry(draft, stamped, outcome, &mut changes);
        }
        changes.into_effects(outcome)
    }

    pub(crate) fn decide(&mut self, stamped: &Stamped, changes: &mut Changes) -> Result<Outcome, Rejection> {
        let (at, by, registry) = (stamped.at, stamped.by.as_str(), &mut self.registry);
        match &stamped.command {
            Command::InitCluster { .. }
            | Command::AddDistrict { .. }
            | Command::MakeJoin { .. }
            | Command::UseJoin { .. }
            | Command::Admit { .. }
            | Command::AdmitSharingPrivate { .. }
            | Command::NoteHosts { .. }
            | Command::TakeBack { .. }
            | Command::SetCoordinator { .. }
            | Command::RemoveCoordinator { .. }
            | Command::FinishUpgrade { .. }
            | Command::NoteCertificates { .. }
            | Command::NoteOpsUrl { .. }
            | Command::NoteWebRequest { .. }
            | Command::SetWebCertificate { .. }
            | Command::SetAuthorities { .. }
            | Command::MoveNode { .. }
            | Command::MoveSharingPrivate { .. } => self.decide_world(&stamped.command, changes),
            Command::RenameDistrict { district, name } => registry.rename_district(*district, name, changes),
            Command::RemoveNode { node, token_key } => self.remove_node(*node, *token_key, at, changes),
            Command::ImportCandidates { .. }
            | Command::Enrol { .. }
            | Command::EnrolPastWithdrawn { .. }
            | Command::MoveLater { .. }
            | Command::RemoveCandidate { .. }
            | Command::RestoreCandidate { .. }
            | Command::SetSeats(_)
            | Command::SetChoices(_)
            | Command::SetNeeds { .. } => self.decide_roster(stamped, changes),
            Command::PutBlob { .. }
            | Command::PublishPaper { .. }
            | Command::SetElectives(..)
            | Command::CorrectKey { .. }
            | Command::Release { .. } => self.decide_paper(stamped, changes),
            Command::Frames { frames } => self.deliver(frames, Courier { at, by }, changes),
            Command::RecordScores { .. }
            | Command::RecordScoreInputs { .. }
            | Command::CorrectNames { .. } => self.decide_scores(stamped, changes),
            Command::SetEvidenceKeys(keys) => self.evidence.set_keys(keys, changes),
            Command::NoteHead(signed) => Ok(self.note_head(signed, at, changes)),
            Command::AssignMarks { .. }
            | Command::WithdrawMarks { .. }
            | Command::DecideReview { .. }
            | Command::SetTolerance { .. } => self.decide_marks(stamped, changes),
            Command::Decide { .. }
            | Command::ApproveRequest { .. }
            | Command::RejectRequest { .. }
            | Command::SetCredentials { .. }
            | Command::SignIn { .. }
            | Command::ClaimProblem { .. }
            | Command::NoteBackup(..)
            | Command::NoteHallSheets(_)
            | Command::NoteRefusal { .. }
            | Command::SignOut(_) => self.decide_people(stamped, changes),
            Command::CreateSitting(_)
            | Command::PlanSitting { .. }
            | Command::PlanPastWithdrawn { .. }
            | Command::PlanWithReserve { .. }
            | Command::SetCheck(_)
            | Command::SetGate { .. }
            | Command::SetTelephoneKey(..)
            | Command::Reopen { .. }
            | Command::NoteLost { .. }
            | Command::NoteLostChange(..)
            | Command::TakeBackSitting { .. } => self.decide_sitting(stamped, changes),
            Command::SeeIncidents { ids } => self.run(&SubjectCommand::see_incidents(ids), stamped, changes),
            Command::Subject(command) => self.run(command, stamped, changes),
        }
    }

    fn run(
        &mut self,
        command: &SubjectCommand,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        apply_alone(command.rules(), self, &stamped.by, stamped.at, changes)
    }
}
