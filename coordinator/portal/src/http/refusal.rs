//! Maps every error to an HTTP reply. Visitors get a [`Refusal`] as JSON, and never an internal cause. The centre gets
//! the cause as plain text.

use std::io::{self, ErrorKind};

use hyper::{
    Method, StatusCode,
    header::{self, HeaderValue},
    http::request::Parts,
};

use super::{
    body::BodyError,
    reply::{self, Reply},
    workers::Overloaded,
};
use crate::{
    api::Refusal,
    error::Error,
    library::{Coding, InstallError},
    service::Portal,
};

/// The range of `Retry-After`. Each reply picks a random value, so that clients who were refused together do not all
/// retry together.
const RETRY_AFTER_SECONDS: std::ops::RangeInclusive<u32> = 5..=20;
/// The `Retry-After` of the busy page. The text of `busy.html` states the same time.
const PAGE_RETRY_AFTER_SECONDS: u32 = 60;

#[derive(Debug, thiserror::Error)]
pub(super) enum CentreError {
    #[error("this portal was set up with another invitation; invite it again, and run its setup with that")]
    Token,
    #[error("this portal has no such route or evidence")]
    NotFound,
    #[error("the parameter `{0}` must be a number")]
    Parameter(&'static str),
    #[error("the candidate has changed these objections meanwhile")]
    Changed,
    #[error("a chunk is larger than this portal takes")]
    TooLarge,
    #[error("the portal is busy, or the request broke off; send it again")]
    Busy,
    #[error(transparent)]
    Install(#[from] InstallError),
    #[error("the portal's disk failed: {0}")]
    Io(#[from] io::Error),
}

impl From<Overloaded> for Error {
    fn from(Overloaded: Overloaded) -> Self {
        busy().into()
    }
}

impl From<Overloaded> for CentreError {
    fn from(Overloaded: Overloaded) -> Self {
        Self::Busy
    }
}

impl From<BodyError> for Error {
    fn from(error: BodyError) -> Self {
        match error {
            BodyError::TooLarge => Refusal::TooLarge.into(),
            BodyError::Incomplete | BodyError::NoRoom => busy().into(),
        }
    }
}

impl From<BodyError> for CentreError {
    fn from(error: BodyError) -> Self {
        match error {
            BodyError::TooLarge => Self::TooLarge,
            BodyError::Incomplete | BodyError::NoRoom => Self::Busy,
        }
    }
}

pub(super) fn busy() -> Refusal {
    Refusal::Busy {
        retry_after_seconds: rand::random_range(RETRY_AFTER_SECONDS),
    }
}

pub(super) fn to_visitor(portal: &Portal, error: Error) -> Reply {
    match error {
        Error::Refused(refusal) => {
            if matches!(refusal, Refusal::Busy { .. }) {
                portal.metrics.shed.inc();
            }
            of(&refusal)
        }
        Error::Io(ref cause) => {
            portal.report(&error);
            reply::with_status(of(&Refusal::Storage), of_disk(cause))
        }
        Error::File(_) | Error::Content(_) => {
            portal.report(&error);
            of(&Refusal::Storage)
        }
    }
}

pub(super) fn of(refusal: &Refusal) -> Reply {
    let mut reply = reply::json(refusal, Coding::Plain);
    *reply.status_mut() = match refusal {
        Refusal::SignIn => {
            reply
                .headers_mut()
                .insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Candidate"));
            StatusCode::UNAUTHORIZED
        }
        Refusal::NotFound => StatusCode::NOT_FOUND,
        Refusal::Work { .. } => StatusCode::TOO_MANY_REQUESTS,
        Refusal::Closed | Refusal::Changed | Refusal::TooMany => StatusCode::CONFLICT,
        Refusal::Invalid { .. } | Refusal::EvidenceKind => StatusCode::UNPROCESSABLE_ENTITY,
        Refusal::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
        Refusal::Busy { retry_after_seconds } => {
            reply
                .headers_mut()
                .insert(header::RETRY_AFTER, (*retry_after_seconds).into());
            StatusCode::SERVICE_UNAVAILABLE
        }
        Refusal::Storage => StatusCode::INTERNAL_SERVER_ERROR,
    };
    reply
}

pub(super) fn to_centre(error: &CentreError) -> Reply {
    let status = match error {
        CentreError::Token => StatusCode::UNAUTHORIZED,
        CentreError::NotFound => StatusCode::NOT_FOUND,
        CentreError::Parameter(_) => StatusCode::BAD_REQUEST,
        CentreError::TooLarge | CentreError::Install(InstallError::TooLarge) => StatusCode::PAYLOAD_TOO_LARGE,
        CentreError::Busy => StatusCode::SERVICE_UNAVAILABLE,
        CentreError::Changed | CentreError::Install(InstallError::Offset(_)) => StatusCode::CONFLICT,
        CentreError::Io(cause)
        | CentreError::Install(
            InstallError::Io(cause) | InstallError::File(portal_format::Error::Io(cause)),
        ) => of_disk(cause),
        CentreError::Install(
            InstallError::File(_)
            | InstallError::Older
            | InstallError::LacksNotices
            | InstallError::LacksCertificates(_)
            | InstallError::Inconsistent(_)
            | InstallError::TakesBack(_),
        ) => StatusCode::UNPROCESSABLE_ENTITY,
    };
    reply::with_status(reply::text(error.to_string()), status)
}

pub(super) fn busy_page(mut page: Reply) -> Reply {
    page.headers_mut()
        .insert(header::RETRY_AFTER, PAGE_RETRY_AFTER_SECONDS.into());
    reply::with_status(page, StatusCode::SERVICE_UNAVAILABLE)
}

/// Replies to a request for an unknown page. A browser is redirected to `/`, because a person wants the portal whatever
/// path they typed.
pub(super) fn no_page(head: &Parts) -> Reply {
    let wanted = head.headers.get(header::ACCEPT);
    if head.method != Method::GET && head.method != Method::HEAD {
        reply::with(
            reply::empty(StatusCode::METHOD_NOT_ALLOWED),
            header::ALLOW,
            "GET, HEAD",
        )
    } else if wanted.is_some_and(|types| types.as_bytes().starts_with(b"text/html")) {
        reply::with(reply::empty(StatusCode::SEE_OTHER), header::LOCATION, "/")
    } else {
        not_found()
    }
}

pub(super) fn not_found() -> Reply {
    reply::with_status(reply::text("not found\n"), StatusCode::NOT_FOUND)
}

fn of_disk(error: &io::Error) -> StatusCode {
    match error.kind() {
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded => StatusCode::INSUFFICIENT_STORAGE,
        _ => StatusCode::INTERNAL_SERVER_ERROR,
    }
}
