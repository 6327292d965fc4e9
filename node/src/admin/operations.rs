//! The operator port's adapter over [`crate::service`]: one handler for each operation, and the HTTP status of each error.
//! The [`Caller`] comes from the middleware in [`super::auth`], so a route without it cannot run an operation.

use axum::{
    Extension, Json,
    body::Bytes,
    extract::{Path, State},
    http::StatusCode,
    response::{IntoResponse, Response},
};

use super::plain_text;
use crate::{
    feed::UnlockError,
    log::AppendError,
    service::{
        Caller, CodeForm, ConfirmClockForm, Error, ExtendForm, OpenPaperForm, ReopenForm, Service,
        UnlockForm, answers_file::ImportError,
    },
};

type Authorised = Extension<Caller>;

pub(super) async fn unlock(service: State<Service>, caller: Authorised, form: Json<UnlockForm>) -> Response {
    reply(service.unlock(&caller, &form).await)
}

pub(super) async fn extend(service: State<Service>, caller: Authorised, form: Json<ExtendForm>) -> Response {
    reply(service.extend(&caller, form.0).await)
}

pub(super) async fn reopen(service: State<Service>, caller: Authorised, form: Json<ReopenForm>) -> Response {
    reply(service.reopen(&caller, &form).await)
}

pub(super) async fn open_paper(
    service: State<Service>,
    caller: Authorised,
    paper: Path<String>,
    form: Json<OpenPaperForm>,
) -> Response {
    reply(service.open_paper(&caller, &paper, &form).await)
}

pub(super) async fn enter_code(
    service: State<Service>,
    caller: Authorised,
    form: Json<CodeForm>,
) -> Response {
    reply(service.enter_code(&caller, &form).await)
}

pub(super) async fn import_answers(service: State<Service>, caller: Authorised, file: Bytes) -> Response {
    reply(service.import_answers(&caller, file).await)
}

pub(super) async fn confirm_clock(
    service: State<Service>,
    caller: Authorised,
    form: Json<ConfirmClockForm>,
) -> Response {
    reply(service.confirm_clock(&caller, &form).await)
}

pub(super) async fn needs(service: State<Service>, caller: Authorised) -> Response {
    Json(service.needs(&caller)).into_response()
}

/// Converts a result to JSON, and an error to a plain sentence with advice for somebody at a terminal.
fn reply(outcome: Result<impl serde::Serialize, Error>) -> Response {
    let error = match outcome {
        Ok(result) => return Json(result).into_response(),
        Err(error) => error,
    };
    let sentence = match error {
        Error::ClockWasSet => format!("{error}: give the command again, and compare what it shows now"),
        Error::ClockIsBehind(_, ref zone) => format!(
            "{error}. {}\nThen give this command again",
            upkeep::centre::set_clock_by_hand(zone)
        ),
        _ => error.to_string(),
    };
    plain_text(status_of(&error), &sentence)
}

fn status_of(error: &Error) -> StatusCode {
    match error {
        Error::WrongCode | Error::CodeReplaced | Error::SignedOut | Error::OtherHall | Error::OtherDay => {
            StatusCode::FORBIDDEN
        }
        Error::Invalid(_) | Error::TooLong(_) | Error::Photo(_) | Error::Bundle(_) => StatusCode::BAD_REQUEST,
        Error::RateLimited(_) => StatusCode::TOO_MANY_REQUESTS,
        Error::NoCandidate(_)
        | Error::NoSitting(..)
        | Error::Paper(UnlockError::Unknown(_))
        | Error::AnswersFile(ImportError::NoSitting(_) | ImportError::NoPaper(_)) => StatusCode::NOT_FOUND,
        Error::NoneOpen(..)
        | Error::NotUnlocked(..)
        | Error::NotReopened(..)
        | Error::NotCorrected(_)
        | Error::Closed(_)
        | Error::NobodyToExtend
        | Error::ClockWasSet
        | Error::ClockUnconfirmed
        | Error::NoHalls
        | Error::Unable(_)
        | Error::Code(_)
        | Error::ClockIsBehind(..)
        | Error::Paper(UnlockError::NoCheck(_) | UnlockError::Withdrawn(_)) => StatusCode::CONFLICT,
        Error::Paper(UnlockError::Shares(_)) | Error::AnswersFile(ImportError::File(_)) => {
            StatusCode::UNPROCESSABLE_ENTITY
        }
        Error::Paper(UnlockError::Disk(_)) | Error::Disk(_) => StatusCode::INTERNAL_SERVER_ERROR,
        Error::AnswersFile(ImportError::Log(AppendError::DiskFull { .. })) => {
            StatusCode::INSUFFICIENT_STORAGE
        }
        Error::Stopping | Error::Log(_) | Error::AnswersFile(ImportError::NotReady | ImportError::Log(_)) => {
            StatusCode::SERVICE_UNAVAILABLE
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::time::Instant;

    use super::*;

    async fn sent(error: Error) -> (u16, String) {
        let response = reply(Err::<(), _>(error));
        let status = response.status().as_u16();
        let body = axum::body::to_bytes(response.into_body(), 4096).await;
        (
            status,
            String::from_utf8_lossy(&body.unwrap_or_default()).into_owned(),
        )
    }

    #[tokio::test]
    async fn the_operator_port_adds_advice_for_a_terminal_to_the_errors_of_the_clock() {
        let was_set =
            "this machine's clock was set meanwhile: give the command again, and compare what it shows now\n";
        assert_eq!(sent(Error::ClockWasSet).await, (409, was_set.to_owned()));
        let behind = format!(
            "this machine's clock is behind: this exam server knows that it was Thursday, 1 January 1970, 05:30 in India already. {}\nThen give this command again\n",
            upkeep::centre::set_clock_by_hand(&protocol::zone::Zone::INDIA)
        );
        assert_eq!(
            sent(Error::ClockIsBehind(Instant(0), protocol::zone::Zone::INDIA)).await,
            (409, behind)
        );
    }
}
