//! An error as the hall page gets it. The page has a text for each `kind` in its own language, and tries another node after a 503.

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
    service::{Error, answers_file::ImportError},
};

impl IntoResponse for Error {
    fn into_response(self) -> Response {
        let (refused, elsewhere) = (StatusCode::CONFLICT, StatusCode::SERVICE_UNAVAILABLE);
        let (status, kind) = match &self {
            Self::WrongCode => (StatusCode::UNAUTHORIZED, "wrong-code"),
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
            | Self::NotReopened(_, _, ReopenRefusal::IsOpen | ReopenRefusal::NotBegun) => {
                (refused, "changed")
            }
            Self::NotReopened(_, _, ReopenRefusal::NoTimeLeft) => (refused, "no-time-left"),
            Self::Closed(_) => (refused, "closed"),
            Self::Code(CodeRefusal::Wrong) => (refused, "wrong-telephone"),
            Self::Code(_) | Self::Paper(UnlockError::Unknown(_) | UnlockError::NoCheck(_)) => {
                (refused, "needs-bundle")
            }
            Self::Photo(PhotoError::NotOfDistrict(_)) => (refused, "not-of-district"),
            Self::Invalid(_)
            | Self::Unable(_)
            | Self::ClockIsBehind(_)
            | Self::Paper(_)
            | Self::AnswersFile(_)
            | Self::Photo(_)
            | Self::Bundle(_) => (refused, "other"),
        };
        (status, Json(json!({ "kind": kind, "detail": self.to_string() }))).into_response()
    }
}
