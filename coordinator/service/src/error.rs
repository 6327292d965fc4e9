//! Why an operation failed, and what would help. A message names no command, flag or button: an adapter adds those from the [`Remedy`].

use cluster::{
    keys::{evidence::EvidenceError, paper_key::KeyError},
    raft::{ProposeError, StateDiskError},
};
use export::cards::CardsError;
use import::ImportErrors;
use lists::application_file::InvalidOptions;
use ops_api::{ActKind, Awaited, BadRequest, InputError, input_errors};
use papers::plural;
use protocol::{
    export::ExportError,
    ids::{CoordinatorId, SittingId},
};
use state::{Rejection, RejectionKind};

use crate::{
    close::sheets::SheetError, mark::scoring::scorer::ScoreError, publish::portal_client::PortalError,
};

/// The error of every operation.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub struct ServiceError {
    /// What adapters choose a status or an exit code by.
    pub kind: ErrorKind,
    /// What happened, in English.
    pub message: String,
    /// The lines at fault, for [`ErrorKind::InputHasErrors`].
    pub errors: Vec<InputError>,
    /// What would help, if anything is known to.
    pub remedy: Option<Remedy>,
}

/// What a caller can tell apart without reading the message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ErrorKind {
    /// The request cannot be understood.
    BadRequest,
    /// No token, or not the one that the operation needs.
    TokenInvalid,
    /// No officer has the secret that was sent.
    OfficerTokenInvalid,
    /// A wrong name, password, code or invitation.
    SignInRefused,
    /// The caller is known, and may not do this.
    Forbidden,
    /// They may, with a fresh code from their app.
    CodeNeeded,
    /// The caller has tried too often, and must wait.
    RateLimited,
    /// The request names something that does not exist.
    NotFound,
    /// The request contradicts what is stored.
    Conflict,
    /// It takes two officers, and has become a request for the second.
    AwaitsApproval,
    /// A bound of the state is reached.
    Full,
    /// The request's body is longer than its bound.
    TooLarge,
    /// The request stopped arriving.
    TooSlow,
    /// The state refuses a value.
    Invalid,
    /// Lines of a file are wrong, and nothing of it was taken.
    InputHasErrors,
    /// A fault of ours, which is in the log.
    Fault,
    /// The change was proposed, and may or may not have been applied.
    OutcomeUnknown,
    /// A retry may succeed.
    Unavailable,
    /// This coordinator is no member any more, and did nothing.
    Removed,
    /// A coordinator has no room for the upload.
    DiskFull,
}

/// What a person can do about an error, in whichever way their adapter offers.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(missing_docs, reason = "most names are the whole instruction")]
pub enum Remedy {
    GiveToken,
    SignIn,
    /// Send the request again with the code that the authenticator app shows.
    GiveCode,
    ListAccounts,
    ListTokens,
    ResetAccount,
    InitCluster,
    CheckStatus,
    ListDistricts,
    FindCandidate,
    ListNodes,
    ReplaceNode(String),
    RemoveUndelivered,
    ListCoordinators,
    InviteCoordinator,
    RemoveCoordinator(CoordinatorId),
    RenewCoordinator,
    CheckUpgrade,
    FinishUpgrade,
    CheckCa,
    ListWebCertificates,
    CheckWebRequests,
    ListPapers,
    ComparePaper,
    ListOfficers,
    ListRequests,
    /// Have an officer approve these requests.
    Approve(Box<Awaited>),
    GiveOfficerToken,
    MakeOfficerSecret,
    /// Add the officer with this name by the hash of a secret that they made.
    AppointByHash(String),
    ListExams,
    ListVenues,
    ListSittings,
    ListLostSittings,
    CloseLater,
    GiveMinutes,
    Score(SittingId),
    ListScoreSets(SittingId),
    /// Read the results of the exam with this name, instead of a sitting's scores.
    SeeExamResults(String),
    /// Annul this sitting of this exam by an order.
    Annul(String, SittingId),
    ListMarkedItems(SittingId),
    ExportScripts,
    /// Import the file under this marker's name.
    ImportMarksAs(String),
    OverwriteMarks,
    ListLogs,
}

impl ServiceError {
    /// An error without lines or a remedy.
    pub fn new(kind: ErrorKind, message: impl Into<String>) -> Self {
        Self {
            kind,
            message: message.into(),
            errors: Vec::new(),
            remedy: None,
        }
    }

    /// An error of the kind [`ErrorKind::NotFound`].
    pub fn not_found(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::NotFound, message)
    }

    /// An error of the kind [`ErrorKind::BadRequest`].
    pub fn bad_request(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::BadRequest, message)
    }

    pub(crate) fn forbidden(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Forbidden, message)
    }

    pub(crate) fn conflict(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Conflict, message)
    }

    pub(crate) fn unavailable(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::Unavailable, message)
    }

    /// Says that a call has become these requests. `parikshactl` 0.5.0 finds their ids by the wording of the message.
    pub(crate) fn awaits_approval(kind: ActKind, why: String, requests: Vec<String>) -> Self {
        let approver = if kind == ActKind::NodeRemoval {
            "an officer"
        } else {
            "a second officer"
        };
        let message = format!(
            "{why}; nothing changes until {approver} approves {} {}",
            plural::form(requests.len(), "request", "the requests"),
            requests.join(", ")
        );
        Self::new(ErrorKind::AwaitsApproval, message).remedy(Remedy::Approve(Box::new(Awaited {
            kind,
            why,
            requests,
        })))
    }

    /// Refuses a file because of these lines.
    pub fn input(errors: Vec<InputError>) -> Self {
        let message = format!(
            "the input has {}; nothing was imported",
            plural::counted(errors.len(), "error", "errors")
        );
        Self {
            errors,
            ..Self::new(ErrorKind::InputHasErrors, message)
        }
    }

    /// Also logs the error.
    pub fn fault(error: impl std::fmt::Display) -> Self {
        tracing::error!(%error, "an ops request failed");
        Self::new(
            ErrorKind::Fault,
            format!("{error}; the main server's log says more"),
        )
    }

    /// For a caller who typed a value and sent no file, so that lines mean nothing to them.
    #[must_use]
    pub fn without_lines(mut self) -> Self {
        self.errors
            .pop()
            .map_or(self, |line| Self::bad_request(line.problem))
    }

    pub(crate) fn remedy(self, remedy: Remedy) -> Self {
        let remedy = Some(remedy);
        Self { remedy, ..self }
    }
}

impl From<BadRequest> for ServiceError {
    fn from(error: BadRequest) -> Self {
        Self::bad_request(error.0)
    }
}

impl From<CardsError> for ServiceError {
    fn from(error: CardsError) -> Self {
        Self::bad_request(error.to_string())
    }
}

impl From<InvalidOptions> for ServiceError {
    fn from(error: InvalidOptions) -> Self {
        Self::bad_request(error.0)
    }
}

impl From<ImportErrors> for ServiceError {
    fn from(errors: ImportErrors) -> Self {
        Self::input(input_errors(errors))
    }
}

impl From<ExportError> for ServiceError {
    fn from(error: ExportError) -> Self {
        Self::conflict(error.to_string())
    }
}

impl From<StateDiskError> for ServiceError {
    fn from(error: StateDiskError) -> Self {
        if matches!(error, StateDiskError::Archive(_)) {
            Self::unavailable(error.to_string())
        } else {
            Self::fault(error)
        }
    }
}

impl From<KeyError> for ServiceError {
    fn from(error: KeyError) -> Self {
        match error {
            KeyError::Unknown(_) => Self::not_found(error.to_string()).remedy(Remedy::ListPapers),
            KeyError::Closed(_) => Self::fault(error),
        }
    }
}

impl From<EvidenceError> for ServiceError {
    fn from(error: EvidenceError) -> Self {
        match error {
            EvidenceError::Propose(error) => error.into(),
            EvidenceError::NotHere => Self::unavailable(error.to_string()),
            EvidenceError::Wrap(_) | EvidenceError::Export(_) | EvidenceError::Malformed(_) => {
                Self::fault(error)
            }
        }
    }
}

impl From<ScoreError> for ServiceError {
    fn from(error: ScoreError) -> Self {
        match error {
            ScoreError::UnknownSitting(_) => Self::not_found(error.to_string()).remedy(Remedy::ListSittings),
            ScoreError::Propose(error) => error.into(),
            ScoreError::Sealed(why) => Self::forbidden(why),
            ScoreError::OnlyInExam { ref exam, .. } => {
                Self::conflict(error.to_string()).remedy(Remedy::SeeExamResults(exam.clone()))
            }
            ScoreError::NoKey(_) | ScoreError::Key { .. } | ScoreError::Disk(_) | ScoreError::Failed(_) => {
                Self::fault(error)
            }
        }
    }
}

impl From<PortalError> for ServiceError {
    fn from(error: PortalError) -> Self {
        match error {
            PortalError::Invalid(why) => Self::bad_request(why),
            PortalError::Failed(why) => Self::conflict(why),
            PortalError::Read(_) => Self::fault(error),
        }
    }
}

impl From<SheetError> for ServiceError {
    fn from(error: SheetError) -> Self {
        match error {
            SheetError::Propose(error) => error.into(),
            SheetError::LogMissing(_)
            | SheetError::Tree(_)
            | SheetError::Differences(_)
            | SheetError::Malformed(..)
            | SheetError::Gone => Self::conflict(error.to_string()),
            SheetError::Disk(error) => error.into(),
            SheetError::Failed(_) => Self::fault(error),
        }
    }
}

impl From<ProposeError> for ServiceError {
    fn from(error: ProposeError) -> Self {
        let message = error.to_string();
        match error {
            ProposeError::Rejected(rejection) => rejection.into(),
            ProposeError::Busy(_) | ProposeError::NoLeader(_) | ProposeError::Stopped(_) => {
                Self::unavailable(message)
            }
            ProposeError::Uncertain(_) => Self::new(ErrorKind::OutcomeUnknown, message),
            ProposeError::UpgradeNotFinished(_) => Self::conflict(message).remedy(Remedy::FinishUpgrade),
            ProposeError::TooLarge(_) => Self::new(ErrorKind::TooLarge, message),
        }
    }
}

impl From<Rejection> for ServiceError {
    fn from(rejection: Rejection) -> Self {
        let kind = match rejection.kind() {
            RejectionKind::NotFound => ErrorKind::NotFound,
            RejectionKind::Conflict => ErrorKind::Conflict,
            RejectionKind::Invalid => ErrorKind::Invalid,
            RejectionKind::Full => ErrorKind::Full,
            RejectionKind::NotReady => ErrorKind::Unavailable,
        };
        let error = Self::new(kind, rejection.to_string());
        let remedy = match rejection {
            Rejection::NotInitialised => Remedy::InitCluster,
            Rejection::UnknownDistrict(_) => Remedy::ListDistricts,
            Rejection::UnknownCandidate(_) => Remedy::FindCandidate,
            Rejection::UnknownNode(_) => Remedy::ListNodes,
            Rejection::NodeNameTaken(name) => Remedy::ReplaceNode(name),
            Rejection::HostOfCoordinator { coordinator, .. } => Remedy::RemoveCoordinator(coordinator),
            Rejection::AuthoritiesChanged => Remedy::CheckCa,
            Rejection::UnknownPaper(_) | Rejection::UnknownPaperVersion(_) => Remedy::ListPapers,
            Rejection::UnknownOfficer(_) => Remedy::ListOfficers,
            Rejection::UnknownRequest(_) => Remedy::ListRequests,
            Rejection::UnknownAccount(_) => Remedy::ListAccounts,
            Rejection::UnknownToken(_) => Remedy::ListTokens,
            Rejection::OfficerNeeded => Remedy::GiveOfficerToken,
            Rejection::OfficerSecretTaken(_) | Rejection::OperatorsToken => Remedy::MakeOfficerSecret,
            Rejection::UnknownSitting(_) => Remedy::ListSittings,
            Rejection::SittingWindow => Remedy::CloseLater,
            Rejection::UnknownItem { sitting, .. } => Remedy::ListMarkedItems(sitting),
            // The others say all that there is to do.
            _ => return error,
        };
        error.remedy(remedy)
    }
}
