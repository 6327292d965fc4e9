//! Bodies, queries and names of a request, bounded, with problems instead of bare status codes.

use std::time::Duration;

use axum::{
    body::{Body, Bytes},
    extract::{FromRequest, FromRequestParts, Request, rejection::QueryRejection},
    http::request::Parts,
};
use http_body_util::{BodyExt, LengthLimitError, Limited};
use ops_api::UPLOAD_BYTES_MAX;
use protocol::ids::{PaperRef, SittingId};
use serde::de::DeserializeOwned;
use tokio::sync::OwnedSemaphorePermit;

use super::{Api, problem::Problem};

/// JSON bodies: a chunk of a roster with the longest names.
const JSON_BYTES_MAX: usize = 2 * 1024 * 1024;

/// A JSON body.
pub(super) struct Json<T>(pub(super) T);

/// A query.
pub(super) struct Query<T>(pub(super) T);

/// An uploaded file; holds its place among the uploads until it is dropped.
pub(super) struct Upload {
    pub(super) bytes: Bytes,
    _place: OwnedSemaphorePermit,
}

impl<T: DeserializeOwned> FromRequest<Api> for Json<T> {
    type Rejection = Problem;

    async fn from_request(request: Request, api: &Api) -> Result<Self, Problem> {
        let bytes = read(request.into_body(), JSON_BYTES_MAX, api.body_silence).await?;
        serde_json::from_slice(&bytes).map(Self).map_err(|error| {
            Problem::bad_request(format!("the body is not the JSON that is expected: {error}"))
        })
    }
}

impl<T: DeserializeOwned> FromRequestParts<Api> for Query<T> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, api: &Api) -> Result<Self, Problem> {
        let query = axum::extract::Query::<T>::from_request_parts(parts, api).await;
        query
            .map(|axum::extract::Query(query)| Self(query))
            .map_err(|error: QueryRejection| Problem::bad_request(error.body_text()))
    }
}

impl FromRequest<Api> for Upload {
    type Rejection = Problem;

    async fn from_request(request: Request, api: &Api) -> Result<Self, Problem> {
        let place = api.uploads.clone().try_acquire_owned();
        let place = place.map_err(|_| Problem::unavailable("other uploads are under way; send it again"))?;
        let bytes = read(request.into_body(), UPLOAD_BYTES_MAX, api.body_silence).await?;
        Ok(Self { bytes, _place: place })
    }
}

/// A body may take any time while it keeps coming: only a caller that has shown the token gets here.
async fn read(body: Body, max: usize, silence: Duration) -> Result<Bytes, Problem> {
    let mut bytes = Vec::new();
    let mut body = Limited::new(body, max);
    loop {
        match tokio::time::timeout(silence, body.frame()).await {
            Ok(None) => return Ok(bytes.into()),
            Ok(Some(Ok(frame))) => bytes.extend_from_slice(&frame.into_data().unwrap_or_default()),
            Ok(Some(Err(error))) if error.is::<LengthLimitError>() => return Err(Problem::too_large(max)),
            Ok(Some(Err(error))) => return Err(Problem::bad_request(format!("the body broke off: {error}"))),
            Err(_) => return Err(Problem::too_slow()),
        }
    }
}

/// A paper's version as it stands in a path or a command: `1v1`.
pub(super) fn paper_ref(text: &str) -> Result<PaperRef, Problem> {
    let parsed = text.split_once('v').and_then(|(paper, version)| {
        Some(PaperRef {
            paper: paper.parse().ok()?,
            version: version.parse().ok()?,
        })
    });
    parsed.ok_or_else(|| {
        Problem::bad_request(format!(
            "`{text}` does not name a paper's version; write for example 1v1"
        ))
    })
}

/// A sitting's number in a path.
pub(super) fn sitting_id(text: &str) -> Result<SittingId, Problem> {
    text.parse()
        .map_err(|_| Problem::bad_request(format!("`{text}` is not a sitting's number")))
}

/// The sitting that a path names.
pub(super) fn known_sitting(api: &Api, text: &str) -> Result<SittingId, Problem> {
    let sitting = sitting_id(text)?;
    let known = api.centre.read(|state| state.sitting(sitting).is_some());
    if known {
        Ok(sitting)
    } else {
        Err(unknown_sitting(sitting))
    }
}

/// There is none of this number.
pub(super) fn unknown_sitting(sitting: SittingId) -> Problem {
    Problem::not_found(format!(
        "there is no sitting {sitting}; parikshactl sitting list shows them"
    ))
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use axum::{http::StatusCode, response::IntoResponse};
    use futures::{StreamExt, stream};

    use super::*;

    #[tokio::test]
    async fn a_body_that_stops_coming_is_too_slow_and_a_long_one_too_large() {
        let pieces = || stream::iter(["ab", "cd"]).map(Ok::<_, Infallible>);
        let silence = Duration::from_millis(50);
        let status = |read: Result<Bytes, Problem>| read.map_err(|problem| problem.into_response().status());
        let whole = read(Body::from_stream(pieces()), 4, silence).await;
        assert_eq!(status(whole), Ok("abcd".into()));
        let long = read(Body::from_stream(pieces()), 3, silence).await;
        assert_eq!(status(long), Err(StatusCode::PAYLOAD_TOO_LARGE));
        let stalled = read(Body::from_stream(pieces().chain(stream::pending())), 4, silence).await;
        assert_eq!(status(stalled), Err(StatusCode::REQUEST_TIMEOUT));
    }
}
