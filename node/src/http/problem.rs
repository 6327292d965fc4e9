//! The errors of the candidates' API, each with its slug, its HTTP status and a text that says what to do. They are
//! sent as `application/problem+json` (RFC 9457). No other module maps that API's errors to HTTP.

mod answer;
mod paper;
mod sign_in;

use std::time::Duration;

use axum::http::StatusCode;
use protocol::ids::{PaperRef, SittingId};
use serde::Serialize;
use serde_json::{Map, Value};

pub(super) use self::answer::{Extensions, ProblemBody};

use super::limiter::TooMany;
use crate::{
    attempts::{
        Failure,
        rules::{SaveRefusal, StartRefusal, SubmitRefusal},
        tokens::TokenError,
    },
    log::AppendError,
};

/// The range of the retry delay that an overloaded node sends. A random value is drawn from it, so that clients do not
/// all retry at once.
const BUSY_RETRY_MS: std::ops::Range<u64> = 500..2_500;

/// The retry delay while the page waits for something brief, such as the paper's release.
const RELEASE_RETRY: Duration = Duration::from_secs(3);

/// The retry delay while the page waits for the invigilator to unlock the attempt. Retries at this interval stay within
/// the default rate limit for starts.
const UNLOCK_RETRY: Duration = Duration::from_secs(6);

const RETRY_MAX: Duration = Duration::from_mins(1);

/// The slug and title for a start or submission that is refused because the attempt is open on another device.
const OPEN_ELSEWHERE: (&str, &str) = ("open-elsewhere", "The exam is open on another device");

/// The slug that tells a page to sign in again.
pub(super) const TOKEN_EXPIRED: &str = "token-expired";

/// The slug and title for a start or download that is refused because the paper has not arrived.
const NO_PAPER: (&str, &str) = ("no-paper", "The paper is not here");

/// An error response of the candidates' API.
#[derive(Debug, Clone, PartialEq)]
pub struct Problem {
    slug: &'static str,
    title: &'static str,
    status: StatusCode,
    detail: String,
    retry_after: Option<Duration>,
    more: Map<String, Value>,
}

impl Problem {
    #[expect(
        clippy::needless_pass_by_value,
        reason = "errors and texts are handed over at the end of their life"
    )]
    fn new(slug: &'static str, title: &'static str, status: StatusCode, detail: impl ToString) -> Self {
        Self {
            slug,
            title,
            status,
            detail: detail.to_string(),
            retry_after: None,
            more: Map::new(),
        }
    }

    fn retry_after(mut self, wait: Duration) -> Self {
        self.retry_after = Some(wait.min(RETRY_MAX));
        self
    }

    /// Adds the fields of `more`, usually an [`Extensions`], to the response's body.
    #[must_use]
    pub fn with(mut self, more: &impl Serialize) -> Self {
        if let Ok(Value::Object(more)) = serde_json::to_value(more) {
            self.more.extend(more);
        }
        self
    }

    pub fn slug(&self) -> &'static str {
        self.slug
    }

    pub fn bad_request(detail: impl ToString) -> Self {
        Self::new(
            "bad-request",
            "The request cannot be understood",
            StatusCode::BAD_REQUEST,
            detail,
        )
    }

    pub fn too_large(bytes_max: usize) -> Self {
        let detail = format!("a request may have {bytes_max} bytes at most; send fewer responses at once");
        Self::new(
            "too-large",
            "The request is too large",
            StatusCode::PAYLOAD_TOO_LARGE,
            detail,
        )
    }

    pub fn too_slow() -> Self {
        let detail = "the request did not arrive completely in time; send it again";
        Self::new(
            "too-slow",
            "The request did not arrive in time",
            StatusCode::REQUEST_TIMEOUT,
            detail,
        )
    }

    pub fn not_signed_in() -> Self {
        let detail = "this needs the token that sign-in gave, as \"Authorization: Bearer ...\"";
        Self::new("not-signed-in", "Not signed in", StatusCode::UNAUTHORIZED, detail)
    }

    /// Returns the 401 for a sign-in token where an attempt token is required.
    pub fn needs_attempt_token() -> Self {
        let detail = "this needs the token that start gave, not the one of sign-in";
        Self::new(
            "token-invalid",
            "The token is not the right one",
            StatusCode::UNAUTHORIZED,
            detail,
        )
    }

    /// Returns the 503 for a node that has not received the feed yet, or was removed.
    pub fn not_ready() -> Self {
        let detail = "this exam server has not heard from the main server yet and knows no candidates; use another exam server, or wait";
        Self::new(
            "not-ready",
            "This exam server is not ready",
            StatusCode::SERVICE_UNAVAILABLE,
            detail,
        )
        .retry_after(RELEASE_RETRY)
    }

    /// Returns the 503 for a start at a new node that has not caught up with `peer` yet.
    pub fn peer_awaited(peer: &str) -> Self {
        let detail = format!(
            "this exam server is new, and lacks the answers that {peer} has; use that exam server, or wait"
        );
        Self {
            detail,
            ..Self::not_ready()
        }
    }

    /// Returns the 503 for a running attempt whose sitting is not in this node's feed yet.
    pub fn no_sitting_yet(id: SittingId) -> Self {
        let detail =
            format!("this exam server has not heard of sitting {id} yet; use another exam server, or wait");
        Self {
            detail,
            ..Self::not_ready()
        }
    }

    /// Returns the 503 for a request beyond the node's concurrency limit.
    pub fn too_busy() -> Self {
        Self::from(AppendError::Busy)
    }

    /// Returns the 403 for a candidate who is not on this node's lists.
    pub fn not_registered() -> Self {
        let detail = "this candidate is not registered here; use an exam server of the exam centre that their admit card names";
        Self::new(
            "not-registered",
            "Not registered here",
            StatusCode::FORBIDDEN,
            detail,
        )
    }

    /// Returns the 404 for a sitting that does not exist or is not this candidate's.
    pub fn no_such_sitting(id: SittingId) -> Self {
        let detail = format!(
            "there is no sitting {id} for this candidate at this exam server; see GET /api/v1/sittings"
        );
        Self::new(
            "no-such-sitting",
            "There is no such sitting",
            StatusCode::NOT_FOUND,
            detail,
        )
    }

    /// Returns the 404 for a paper that is not on this node, or is not this candidate's.
    pub fn no_paper(paper: PaperRef) -> Self {
        let detail = format!(
            "paper {paper} is not at this exam server yet; try again in a moment or use another exam server"
        );
        Self::new(NO_PAPER.0, NO_PAPER.1, StatusCode::NOT_FOUND, detail).retry_after(RELEASE_RETRY)
    }

    /// Returns the 409 for a start while the node's time is unconfirmed.
    pub fn clock_unconfirmed() -> Self {
        let detail = "this exam server was off and does not know the time yet; use another exam server, or wait: the invigilator can \
                      confirm its clock";
        Self::new(
            "clock-unconfirmed",
            "The time is not known here",
            StatusCode::CONFLICT,
            detail,
        )
        .retry_after(RELEASE_RETRY)
    }

    /// Returns the 404 for an attempt that this node does not know, or for a write by a device that may only see the
    /// receipt.
    pub fn not_started() -> Self {
        let detail = "this exam server knows nothing of that attempt yet; start it here to go on";
        Self::new(
            "not-started",
            "The exam was not started here",
            StatusCode::NOT_FOUND,
            detail,
        )
    }

    pub fn not_found() -> Self {
        let detail = "there is nothing at this address; the API is described by /api/openapi.json";
        Self::new("not-found", "Not found", StatusCode::NOT_FOUND, detail)
    }

    pub fn no_photo() -> Self {
        let detail =
            "this exam server has no photo of the candidate; `pariksha-node photos import` brings them";
        Self::new("no-photo", "No photo", StatusCode::NOT_FOUND, detail)
    }

    pub fn method_not_allowed() -> Self {
        let detail = "this address does not take that method; the API is described by /api/openapi.json";
        Self::new(
            "method-not-allowed",
            "Method not allowed",
            StatusCode::METHOD_NOT_ALLOWED,
            detail,
        )
    }

    /// Returns the 422 for a save in which every response was refused.
    pub fn all_refused() -> Self {
        let detail = "no response of this request could be taken; see \"refused\" for the reason of each";
        Self::new(
            "responses-refused",
            "No response was taken",
            StatusCode::UNPROCESSABLE_ENTITY,
            detail,
        )
    }
}

impl From<TokenError> for Problem {
    fn from(error: TokenError) -> Self {
        let (slug, title) = match error {
            TokenError::Invalid => ("token-invalid", "The token is not valid"),
            TokenError::Expired => (TOKEN_EXPIRED, "The token has expired"),
        };
        Self::new(slug, title, StatusCode::UNAUTHORIZED, error)
    }
}

impl From<TooMany> for Problem {
    fn from(error: TooMany) -> Self {
        Self::new(
            "too-many-requests",
            "Too many requests",
            StatusCode::TOO_MANY_REQUESTS,
            error,
        )
        .retry_after(error.wait)
    }
}

impl From<AppendError> for Problem {
    fn from(error: AppendError) -> Self {
        match error {
            AppendError::Busy => Self::new(
                "busy",
                "This exam server is busy",
                StatusCode::SERVICE_UNAVAILABLE,
                error,
            )
            .retry_after(busy_retry()),
            AppendError::Stopped => Self::new(
                "stopping",
                "This exam server is stopping",
                StatusCode::SERVICE_UNAVAILABLE,
                error,
            )
            .retry_after(RELEASE_RETRY),
            AppendError::DiskFull { .. } => Self::new(
                "disk-full",
                "This exam server's disk is full",
                StatusCode::INSUFFICIENT_STORAGE,
                error,
            ),
            AppendError::TooLarge => Self::new(
                "too-large",
                "The request is too large",
                StatusCode::PAYLOAD_TOO_LARGE,
                error,
            ),
        }
    }
}

impl From<StartRefusal> for Problem {
    fn from(refusal: StartRefusal) -> Self {
        let (slug, title, wait) = match refusal {
            StartRefusal::NotOpen { wait_ms } => {
                let wait = Duration::from_millis(u64::try_from(wait_ms).unwrap_or(0));
                ("not-open", "The sitting has not opened", Some(wait))
            }
            StartRefusal::NotReleased => ("not-released", "The paper is not released", Some(RELEASE_RETRY)),
            StartRefusal::NoPaper => (NO_PAPER.0, NO_PAPER.1, Some(RELEASE_RETRY)),
            StartRefusal::Closed => ("closed", "The sitting is over", None),
            StartRefusal::OpenElsewhere => (OPEN_ELSEWHERE.0, OPEN_ELSEWHERE.1, None),
            StartRefusal::UnlockNeeded { .. } => (
                "unlock-needed",
                "The invigilator must unlock the exam",
                Some(UNLOCK_RETRY),
            ),
            StartRefusal::LockNeeded => ("lock-needed", "This computer is not locked", Some(UNLOCK_RETRY)),
        };
        let problem = Self::new(slug, title, StatusCode::CONFLICT, refusal);
        match wait {
            Some(wait) => problem.retry_after(wait),
            None => problem,
        }
    }
}

impl From<SaveRefusal> for Problem {
    fn from(refusal: SaveRefusal) -> Self {
        match refusal {
            SaveRefusal::Submitted => Self::new(
                "submitted",
                "The exam was submitted",
                StatusCode::CONFLICT,
                refusal,
            ),
        }
    }
}

impl From<SubmitRefusal> for Problem {
    fn from(refusal: SubmitRefusal) -> Self {
        match refusal {
            SubmitRefusal::NotStarted => Self::not_started(),
            SubmitRefusal::OpenElsewhere => {
                let (slug, title) = OPEN_ELSEWHERE;
                Self::new(slug, title, StatusCode::CONFLICT, refusal)
            }
            SubmitRefusal::DigestDiffers { expected } => Self::new(
                "digest-differs",
                "Not every response has arrived",
                StatusCode::CONFLICT,
                refusal,
            )
            .with(&Extensions {
                expected: Some(expected),
                ..Extensions::default()
            }),
        }
    }
}

impl<R: std::error::Error> From<Failure<R>> for Problem
where
    Self: From<R>,
{
    fn from(failure: Failure<R>) -> Self {
        match failure {
            Failure::Refused(refusal) => <Self as From<R>>::from(refusal),
            Failure::Log(error) => <Self as From<AppendError>>::from(error),
        }
    }
}

fn busy_retry() -> Duration {
    Duration::from_millis(rand::random_range(BUSY_RETRY_MS))
}
