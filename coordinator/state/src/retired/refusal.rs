//! Refuses the retired commands, and every change to a sitting by batch. The proposer calls [`State::refuse_retired`].
//! Applying must never call it, because logs and backups hold such commands.

use protocol::{
    exam,
    ids::{PaperRef, SittingId},
};

use crate::{
    SubjectCommand,
    model::{
        act::{Act, Change, KeyCorrection},
        command::Command,
        rejection::Rejection,
    },
    state::State,
    subjects::{
        banks::BankCommand,
        plans::PlanCommand,
        results::ResultCommand,
        shares::{NewDealing, ShareCommand},
    },
};

const ROSTER: &str =
    "the roster cannot be changed; register the candidates in an exam, and change them there";
const SCORES: &str = "stored scores cannot be changed; adopt the sitting into an exam, and close that exam";
const OFFICERS: &str =
    "officers have accounts instead of secrets; add or remove an account with the role officer";
const ALL_SHARES: &str = "nobody gets all shares of a key any more; deal them to accounts instead";
const KEY_ALONE: &str = "a key correction needs the officers' approval; send it again";
const NO_EXAM: &str = "every sitting belongs to an exam; create an exam, and plan the sitting in it";
const UNCHECKED_PLAN: &str = "this way of planning does not look for overlaps; plan the sitting again";
const ORDER_WITHOUT_CASES: &str =
    "this order does not name the cases that it decides; reject the request, and give the order again";

fn refused(why: impl Into<String>) -> Result<(), Rejection> {
    Err(Rejection::NotPossible(why.into()))
}

impl State {
    /// Fails if `command` is retired or changes a sitting by batch, or if it wraps or approves such a command. A request
    /// that an earlier version made for one can still be rejected.
    ///
    /// A sitting by batch can still be cancelled or adopted, and its paper withdrawn or unscheduled. What machines
    /// record about it passes too.
    #[expect(clippy::too_many_lines, reason = "a table with one line for each command")]
    pub fn refuse_retired(&self, command: &Command) -> Result<(), Rejection> {
        match command {
            Command::ImportCandidates { .. }
            | Command::Enrol { .. }
            | Command::EnrolPastWithdrawn { .. }
            | Command::MoveLater { .. }
            | Command::SetNeeds { .. }
            | Command::SetSeats(_)
            | Command::SetChoices(_)
            | Command::RemoveCandidate { .. }
            | Command::RestoreCandidate { .. } => refused(ROSTER),
            Command::RecordScores { .. }
            | Command::RecordScoreInputs { .. }
            | Command::CorrectNames { .. } => refused(SCORES),
            Command::CreateSitting(_) => refused(UNCHECKED_PLAN),
            Command::PlanSitting { sitting, .. }
            | Command::PlanPastWithdrawn { sitting, .. }
            | Command::PlanWithReserve { sitting, .. } => {
                exam::name_in(&sitting.batch).map_or_else(|| refused(NO_EXAM), |_| Ok(()))
            }
            Command::AssignMarks { sitting, .. }
            | Command::WithdrawMarks { sitting, .. }
            | Command::SetTolerance { sitting, .. } => self.refuse_sitting_by_batch(*sitting),
            Command::DecideReview { attempt, .. } => self.refuse_sitting_by_batch(attempt.sitting),
            Command::Reopen { order, .. } => self.refuse_sitting_by_batch(order.attempt.sitting),
            Command::CorrectKey { .. } => refused(KEY_ALONE),
            Command::Release { paper, .. } => self.refuse_paper_by_batch(*paper),
            Command::Decide { act, .. } => self.refuse_retired_act(act),
            Command::ApproveRequest { request, .. } => {
                let mut requests = self.registry.consent.approvals.values();
                let asked = requests.find(|row| row.id() == *request);
                asked.map_or(Ok(()), |row| self.refuse_retired_act(&row.act))
            }
            Command::Subject(command) => self.refuse_retired_subject(command),
            Command::InitCluster { .. }
            | Command::AddDistrict { .. }
            | Command::MakeJoin { .. }
            | Command::UseJoin { .. }
            | Command::PutBlob { .. }
            | Command::PublishPaper { .. }
            | Command::Frames { .. }
            | Command::SetCoordinator { .. }
            | Command::RemoveCoordinator { .. }
            | Command::SetEvidenceKeys(_)
            | Command::NoteHead(_)
            | Command::SetCheck(_)
            | Command::SetGate { .. }
            | Command::Admit { .. }
            | Command::NoteHosts { .. }
            | Command::TakeBack { .. }
            | Command::FinishUpgrade { .. }
            | Command::RemoveNode { .. }
            | Command::MoveNode { .. }
            | Command::NoteLost { .. }
            | Command::TakeBackSitting { .. }
            | Command::NoteCertificates { .. }
            | Command::SetAuthorities { .. }
            | Command::NoteOpsUrl { .. }
            | Command::SeeIncidents { .. }
            | Command::NoteWebRequest { .. }
            | Command::SetWebCertificate { .. }
            | Command::AdmitSharingPrivate { .. }
            | Command::MoveSharingPrivate { .. }
            | Command::RenameDistrict { .. }
            | Command::RejectRequest { .. }
            | Command::SetTelephoneKey(..)
            | Command::NoteLostChange(..)
            | Command::SetCredentials { .. }
            | Command::SignIn { .. }
            | Command::SignOut(_)
            | Command::NoteRefusal { .. }
            | Command::ClaimProblem { .. }
            | Command::NoteBackup(..)
            | Command::NoteHallSheets(_)
            | Command::SetElectives(..) => Ok(()),
        }
    }

    fn refuse_retired_act(&self, act: &Act) -> Result<(), Rejection> {
        match act {
            Act::AddOfficer { .. }
            | Act::AppointOfficer { .. }
            | Act::RemoveOfficer { .. }
            | Act::DismissOfficer { .. } => refused(OFFICERS),
            Act::Deal(_) | Act::DealShares { .. } => refused(ALL_SHARES),
            Act::Release(paper)
            | Act::Schedule { paper, .. }
            | Act::CorrectKey(KeyCorrection { paper, .. }) => self.refuse_paper_by_batch(*paper),
            Act::ChangeSitting(asked) | Act::ChangeVenues(asked, _) => match asked.change {
                Change::Cancel => Ok(()),
                Change::Move(_)
                | Change::StartLate(_)
                | Change::MoreTime(_)
                | Change::Paper(_)
                | Change::Notice(_) => self.refuse_sitting_by_batch(asked.sitting),
            },
            Act::Resit(resit) => self.refuse_sitting_by_batch(resit.original),
            Act::Subject(command) => self.refuse_retired_subject(command),
            // A schedule that is left would release the paper as soon as an exam plans it, so it can be taken back.
            Act::Unschedule(_) | Act::Withdraw { .. } | Act::Access(_) => Ok(()),
        }
    }

    fn refuse_retired_subject(&self, command: &SubjectCommand) -> Result<(), Rejection> {
        match command {
            SubjectCommand::Countersigned(wrapped) => self.refuse_retired(wrapped.command()),
            SubjectCommand::Banks(BankCommand::Seal(_, _, wrapped)) => self.refuse_retired(wrapped),
            SubjectCommand::Plans(PlanCommand::Replan(plan)) => self.refuse_sitting_by_batch(plan.sitting),
            SubjectCommand::Shares(
                ShareCommand::Deal(NewDealing { paper, .. }) | ShareCommand::Fetch { paper, .. },
            ) => self.refuse_paper_by_batch(*paper),
            SubjectCommand::Results(ResultCommand::Order(..)) => refused(ORDER_WITHOUT_CASES),
            SubjectCommand::Incidents(_)
            | SubjectCommand::Venues(_)
            | SubjectCommand::Exam(_)
            | SubjectCommand::Closing(_)
            | SubjectCommand::Keys(_)
            | SubjectCommand::Access(_)
            | SubjectCommand::Departures(_)
            | SubjectCommand::Results(_)
            | SubjectCommand::Portal(_)
            | SubjectCommand::Cases(_)
            | SubjectCommand::HallCodes(_)
            | SubjectCommand::Sites(_)
            | SubjectCommand::Retirement(_)
            | SubjectCommand::Locks(_)
            | SubjectCommand::Deliveries(_)
            | SubjectCommand::OnePc(_)
            | SubjectCommand::Lan(_)
            | SubjectCommand::Slips(_)
            | SubjectCommand::JointDraws(_)
            | SubjectCommand::Debarments(_)
            | SubjectCommand::Languages(_)
            | SubjectCommand::Shifts(_)
            | SubjectCommand::Banks(_)
            | SubjectCommand::Histories(_)
            | SubjectCommand::Examiners(_)
            | SubjectCommand::TestBanks(_)
            | SubjectCommand::ShownMarks(_)
            | SubjectCommand::ClassLists(_)
            | SubjectCommand::Zone(_)
            | SubjectCommand::HeldMarks(_)
            | SubjectCommand::OfficerResets(_)
            | SubjectCommand::Programmes(_)
            | SubjectCommand::ProgrammeLists(_)
            | SubjectCommand::Rounds(_)
            | SubjectCommand::Completions(_)
            | SubjectCommand::Tokens(_)
            | SubjectCommand::Rulings(_) => Ok(()),
        }
    }

    fn refuse_sitting_by_batch(&self, id: SittingId) -> Result<(), Rejection> {
        if self.sitting(id).is_some_and(|one| one.exam_name().is_none()) {
            return refused(format!(
                "sitting {id} is outside any exam, so it cannot be changed; adopt it into an exam once it has closed, or cancel it and plan a sitting in an exam"
            ));
        }
        Ok(())
    }

    fn refuse_paper_by_batch(&self, paper: PaperRef) -> Result<(), Rejection> {
        if self.is_paper_by_batch(paper) {
            return refused(format!(
                "paper {paper} has only sittings outside any exam; adopt them into an exam, or cancel them and plan the paper in an exam"
            ));
        }
        Ok(())
    }
}
