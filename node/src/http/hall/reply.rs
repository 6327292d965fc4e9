//! Maps service errors to responses for the hall page. The page has a translated text for each `kind`, and tries
//! another node after a 503.

use axum::{
    Json,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use serde_json::json;

use crate::{
    attempts::{amended::CodeRefusal, rules::ReopenRefusal},
    feed::UnlockError,
    photos::PhotoError,
    service::{CorrectionRefusal, Error, answers_file::ImportError},
};

impl IntoResponse for Error {
    fn into_response(self) -> Response {
        let (refused, elsewhere) = (StatusCode::CONFLICT, StatusCode::SERVICE_UNAVAILABLE);
        let (status, kind) = match &self {
            Self::WrongCode => (StatusCode::UNAUTHORIZED, "wrong-code"),
            Self::CodeReplaced => (StatusCode::UNAUTHORIZED, "code-replaced"),
            Self::SignedOut => (StatusCode::UNAUTHORIZED, "signed-out"),
            Self::OtherHall | Self::NoCandidate(_) | Self::NoSitting(..) => {
                (StatusCode::FORBIDDEN, "other-hall")
            }
            Self::OtherDay => (StatusCode::FORBIDDEN, "other-day"),
            Self::RateLimited(_) => (StatusCode::TOO_MANY_REQUESTS, "too-many"),
            Self::ClockUnconfirmed => (elsewhere, "clock"),
            Self::NoHalls => (elsewhere, "no-halls"),
            Self::Stopping
            | Self::Log(_)
            | Self::Disk(_)
            | Self::AnswersFile(ImportError::Log(_) | ImportError::NotReady) => (elsewhere, "other"),
            Self::NoneOpen(..)
            | Self::NobodyToExtend
            | Self::NotUnlocked(..)
            | Self::ClockWasSet
            | Self::NotCorrected(CorrectionRefusal::Over)
            | Self::NotReopened(_, _, ReopenRefusal::IsOpen | ReopenRefusal::NotBegun) => {
                (refused, "changed")
            }
            Self::NotReopened(_, _, ReopenRefusal::Final) => (refused, "final-hand-in"),
            Self::NotReopened(_, _, ReopenRefusal::NoTimeLeft) => (refused, "no-time-left"),
            Self::NotCorrected(CorrectionRefusal::SeatTaken(..)) => (refused, "seat-taken"),
            Self::NotCorrected(CorrectionRefusal::NotOffered(_)) => (refused, "not-offered"),
            Self::NotCorrected(CorrectionRefusal::Begun) => (refused, "begun"),
            Self::NotCorrected(CorrectionRefusal::NoChange) => (refused, "no-change"),
            Self::TooLong(_) => (refused, "too-long"),
            Self::Closed(_) => (refused, "closed"),
            Self::Code(CodeRefusal::Wrong) => (refused, "wrong-telephone"),
            Self::Code(_) | Self::Paper(UnlockError::Unknown(_) | UnlockError::NoCheck(_)) => {
                (refused, "needs-bundle")
            }
            Self::Photo(PhotoError::NotOfDistrict(_)) => (refused, "not-of-district"),
            Self::Invalid(_)
            | Self::Unable(_)
            | Self::ClockIsBehind(..)
            | Self::Paper(_)
            | Self::AnswersFile(_)
            | Self::Photo(_)
            | Self::Bundle(_) => (refused, "other"),
        };
        let detail = match self {
            // Send only the name of the seat's occupant, which the page puts into its own sentence.
            Self::NotCorrected(CorrectionRefusal::SeatTaken(_, name)) => name,
            other => other.to_string(),
        };
        (status, Json(json!({ "kind": kind, "detail": detail }))).into_response()
    }
}
