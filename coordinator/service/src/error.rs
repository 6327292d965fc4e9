//! The error type of all operations, with a suggested remedy. Messages never name a command, flag or button: each
//! adapter (API or console) adds those from the [`Remedy`].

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

use crate::{close::sheets::SheetError, publish::portal_client::PortalError};

/// The error that every operation returns.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub struct ServiceError {
    /// The category from which adapters choose an HTTP status or an exit code.
    pub kind: ErrorKind,
    /// A description of the failure, in English.
    pub message: String,
    /// The errors in individual lines of a file, for [`ErrorKind::InputHasErrors`].
    pub errors: Vec<InputError>,
    /// The suggested way to resolve the error, if one is known.
    pub remedy: Option<Remedy>,
}

/// The categories of error that a caller can distinguish without parsing the message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ErrorKind {
    /// The request is malformed.
    BadRequest,
    /// The token is missing or invalid, or is not of the kind that the operation needs.
    TokenInvalid,
    /// The name, password, code or invitation is wrong.
    SignInRefused,
    /// The caller is authenticated, but may not do this.
    Forbidden,
    /// The caller must repeat the request with a fresh code from their authenticator app.
    CodeNeeded,
    /// The caller has tried too often, and must wait.
    RateLimited,
    /// The request names something that does not exist.
    NotFound,
    /// The request contradicts what is stored.
    Conflict,
    /// The act needs two officers, and is now a pending request for the second one.
    AwaitsApproval,
    /// One of the state's size limits is reached.
    Full,
    /// The request's body exceeds its size limit.
    TooLarge,
    /// The request's body did not arrive in time.
    TooSlow,
    /// The state machine rejected a value as invalid.
    Invalid,
    /// Some lines of a file are invalid, so nothing was imported.
    InputHasErrors,
    /// An internal error, which is also written to the coordinator's log.
    Fault,
    /// The change was proposed, and may or may not have been applied.
    OutcomeUnknown,
    /// The operation is temporarily unavailable. A retry may succeed.
    Unavailable,
    /// This coordinator was removed from the centre, and did not carry out the request.
    Removed,
    /// A coordinator has no room for the upload.
    DiskFull,
}

/// What a person can do about an error. Each adapter presents it in its own way, for example as a command or a link.
#[derive(Debug, Clone, PartialEq, Eq)]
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
    ListRequests,
    /// Have an officer approve these requests.
    Approve(Box<Awaited>),
    ListExams,
    ListVenues,
    ListSittings,
    ListLostSittings,
    CloseLater,
    GiveMinutes,
    /// Adopt this sitting by batch into an exam.
    Adopt(SittingId),
    /// Read the results of the exam with this name, instead of a sitting's scores.
    SeeExamResults(String),
    /// Annul the sitting by an order. The string is the exam's name.
    Annul(String, SittingId),
    ListMarkedItems(SittingId),
    ExportScripts,
    /// Import the file under this marker's name.
    ImportMarksAs(String),
    OverwriteMarks,
    ListLogs,
}

impl ServiceError {
    pub fn new(kind: ErrorKind, message: impl Into<String>) -> Self {
        Self {
            kind,
            message: message.into(),
            errors: Vec::new(),
            remedy: None,
        }
    }

    pub fn not_found(message: impl Into<String>) -> Self {
        Self::new(ErrorKind::NotFound, message)
    }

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

    /// Builds the error which reports that a call has become pending `requests`.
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

    /// Builds the error that rejects a file because of `errors` in its lines.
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

    /// Logs `error` and wraps it as an internal error.
    pub fn fault(error: impl std::fmt::Display) -> Self {
        tracing::error!(%error, "an ops request failed");
        Self::new(
            ErrorKind::Fault,
            format!("{error}; the main server's log says more"),
        )
    }

    /// Turns an error with line errors into a plain bad request with the last line's message. This is for callers who
    /// typed a value and sent no file, so that line numbers mean nothing to them.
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

impl From<PortalError> for ServiceError {
    fn from(error: PortalError) -> Self {
        match error {
            PortalError::Invalid(why) => Self::bad_request(why),
            PortalError::Failed(why) => Self::conflict(why),
            PortalError::OtherVersion(_) => Self::conflict(error.to_string()),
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
            Rejection::UnknownRequest(_) => Remedy::ListRequests,
            Rejection::UnknownAccount(_) => Remedy::ListAccounts,
            Rejection::UnknownToken(_) => Remedy::ListTokens,
            Rejection::OfficerNeeded => Remedy::SignIn,
            Rejection::UnknownSitting(_) => Remedy::ListSittings,
            Rejection::SittingWindow => Remedy::CloseLater,
            Rejection::UnknownItem { sitting, .. } => Remedy::ListMarkedItems(sitting),
            // The remaining rejections have no remedy beyond what their messages say.
            _ => return error,
        };
        error.remedy(remedy)
    }
}
