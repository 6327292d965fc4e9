//! How commands change the state. Called by the Raft state machine alone. What a command does to one table is decided in
//! that table's module; what takes several stands in the modules below.

mod alarms;
mod deliver;
mod heads;
mod marks;
mod papers;
mod roster;
mod scores;
mod world;

use deliver::Courier;

use crate::{
    audit::enter,
    command::{Command, Stamped},
    effects::{Changes, Effects, Outcome},
    registry::Clashes,
    rejection::Rejection,
    state::State,
};

impl State {
    /// Applies a command. The same commands in the same order give the same rows and frames, on every coordinator.
    pub fn apply(&mut self, stamped: &Stamped) -> Effects {
        let mut changes = Changes::default();
        let outcome = match self.registry.initialised() {
            Err(rejection) if !matches!(stamped.command, Command::InitCluster { .. }) => Err(rejection),
            Ok(_) | Err(_) => self.decide(stamped, &mut changes),
        };
        self.ledger.prefetched.clear();
        if let Ok(outcome) = &outcome
            && stamped.command.spec().is_audited
        {
            let next = self.registry.count(&mut changes, |counters| {
                counters.audit += 1;
                counters.audit
            });
            enter(&mut self.audit, next, stamped, outcome, &mut changes);
        }
        changes.into_effects(outcome)
    }

    #[expect(
        clippy::too_many_lines,
        reason = "one arm for each command, so that none is forgotten"
    )]
    fn decide(&mut self, stamped: &Stamped, changes: &mut Changes) -> Result<Outcome, Rejection> {
        let (at, by) = (stamped.at, stamped.by.as_str());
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
            Command::RenameDistrict { district, name } => {
                self.registry.rename_district(*district, name, changes)
            }
            Command::RemoveNode { node, token_key } => {
                self.registry.remove_node(*node, *token_key, at, changes)
            }
            Command::ImportCandidates { .. }
            | Command::Enrol { .. }
            | Command::EnrolPastWithdrawn { .. }
            | Command::MoveLater { .. }
            | Command::RemoveCandidate { .. }
            | Command::RestoreCandidate { .. }
            | Command::SetNeeds { .. } => self.decide_roster(stamped, changes),
            Command::PutBlob { .. }
            | Command::PublishPaper { .. }
            | Command::CorrectKey { .. }
            | Command::Release { .. } => self.decide_paper(stamped, changes),
            Command::CreateSitting(new) => self.registry.create_sitting(new, changes),
            Command::Frames { frames } => self.deliver(frames, Courier { at, by }, changes),
            Command::RecordScores { .. }
            | Command::RecordScoreInputs { .. }
            | Command::DecideReview { .. }
            | Command::CorrectNames { .. } => self.decide_results(stamped, changes),
            Command::SetEvidenceKeys(keys) => self.evidence.set_keys(keys, changes),
            Command::NoteHead(signed) => Ok(self.note_head(signed, at, changes)),
            Command::AssignMarks { .. } | Command::WithdrawMarks { .. } | Command::SetTolerance { .. } => {
                self.decide_marks(stamped, changes)
            }
            Command::Decide { act, officer } => self.registry.decide(act, officer.as_deref(), at, changes),
            Command::ApproveRequest { request, officer } => {
                self.registry.approve(request, officer, at, changes)
            }
            Command::RejectRequest {
                request,
                officer,
                reason,
            } => self.registry.reject(request, officer, reason, at, changes),
            Command::SetCheck(check) => self.registry.set_check(*check, changes),
            Command::SetGate { district, gate } => self.registry.set_gate(*district, gate, changes),
            Command::PlanSitting { sitting, versions } => {
                let rule = Clashes::Every;
                self.registry.plan_sitting(sitting, versions, rule, changes)
            }
            Command::PlanPastWithdrawn { sitting, versions } => {
                let rule = Clashes::NotWithdrawn;
                self.registry.plan_sitting(sitting, versions, rule, changes)
            }
            Command::Reopen { district, order } => self.registry.reopen(*district, order, at, changes),
            Command::SeeIncidents { ids } => self.see_incidents(ids, changes),
            Command::NoteLost { sittings } => self.registry.note_lost(sittings, changes),
            Command::TakeBackSitting { sitting } => self.registry.take_back_sitting(*sitting, at, changes),
        }
    }
}
