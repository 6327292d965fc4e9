//! Encodes every error of the ops API as `application/problem+json` (RFC 9457).

use std::collections::BTreeMap;

use axum::{
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use ops_api::{Awaited, InputError, ProblemBody, REMOVED};
use service::{ErrorKind, Remedy, ServiceError};

use crate::advice::advice;

/// The retry delay suggested to clients while the centre is unavailable, for example without a leader.
const RETRY_AFTER_MS: u64 = 2_000;

#[derive(Debug)]
pub(crate) struct Problem {
    status: StatusCode,
    slug: &'static str,
    detail: String,
    errors: Vec<InputError>,
    awaited: Option<Box<Awaited>>,
    retry_after_ms: Option<u64>,
}

impl Problem {
    pub(crate) fn new(status: StatusCode, slug: &'static str, detail: impl Into<String>) -> Self {
        Self {
            status,
            slug,
            detail: detail.into(),
            errors: Vec::new(),
            awaited: None,
            retry_after_ms: None,
        }
    }
}

/// Returns the HTTP status for an error kind, and the last segment of its problem type's URN.
pub fn status_of(kind: ErrorKind) -> (StatusCode, &'static str) {
    match kind {
        ErrorKind::TooSlow => (StatusCode::REQUEST_TIMEOUT, "too-slow"),
        ErrorKind::BadRequest => (StatusCode::BAD_REQUEST, "bad-request"),
        ErrorKind::TokenInvalid => (StatusCode::UNAUTHORIZED, "token-invalid"),
        ErrorKind::SignInRefused => (StatusCode::UNAUTHORIZED, "sign-in-refused"),
        ErrorKind::CodeNeeded => (StatusCode::FORBIDDEN, "code-needed"),
        ErrorKind::Forbidden => (StatusCode::FORBIDDEN, "forbidden"),
        ErrorKind::RateLimited => (StatusCode::TOO_MANY_REQUESTS, "too-many-requests"),
        ErrorKind::NotFound => (StatusCode::NOT_FOUND, "not-found"),
        ErrorKind::Conflict => (StatusCode::CONFLICT, "conflict"),
        ErrorKind::AwaitsApproval => (StatusCode::CONFLICT, "awaits-approval"),
        ErrorKind::Full => (StatusCode::CONFLICT, "full"),
        ErrorKind::TooLarge => (StatusCode::PAYLOAD_TOO_LARGE, "too-large"),
        ErrorKind::Invalid => (StatusCode::UNPROCESSABLE_ENTITY, "invalid"),
        ErrorKind::InputHasErrors => (StatusCode::UNPROCESSABLE_ENTITY, "input-has-errors"),
        ErrorKind::Fault => (StatusCode::INTERNAL_SERVER_ERROR, "fault"),
        ErrorKind::OutcomeUnknown => (StatusCode::INTERNAL_SERVER_ERROR, "outcome-unknown"),
        ErrorKind::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, "unavailable"),
        ErrorKind::Removed => (StatusCode::SERVICE_UNAVAILABLE, REMOVED),
        ErrorKind::DiskFull => (StatusCode::INSUFFICIENT_STORAGE, "disk-full"),
    }
}

impl From<ServiceError> for Problem {
    fn from(error: ServiceError) -> Self {
        let (status, slug) = status_of(error.kind);
        let detail = match &error.remedy {
            Some(remedy) => format!("{}; {}", error.message, advice(remedy)),
            None => error.message,
        };
        Self {
            errors: error.errors,
            awaited: match error.remedy {
                Some(Remedy::Approve(awaited)) => Some(awaited),
                _ => None,
            },
            retry_after_ms: (error.kind == ErrorKind::Unavailable).then_some(RETRY_AFTER_MS),
            ..Self::new(status, slug, detail)
        }
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let body = ProblemBody {
            kind: format!("urn:pariksha:problem:{}", self.slug),
            title: self.status.canonical_reason().unwrap_or("Error").to_owned(),
            status: self.status.as_u16(),
            detail: self.detail,
            errors: self.errors,
            awaited: self.awaited,
            retry_after_ms: self.retry_after_ms,
            more: BTreeMap::new(),
        };
        let mut response = (self.status, axum::Json(body)).into_response();
        let headers = response.headers_mut();
        headers.insert(
            header::CONTENT_TYPE,
            HeaderValue::from_static("application/problem+json"),
        );
        if let Some(ms) = self.retry_after_ms {
            headers.insert(header::RETRY_AFTER, HeaderValue::from(ms.div_ceil(1000)));
        }
        if self.status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response
    }
}
