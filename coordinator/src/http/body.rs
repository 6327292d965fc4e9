//! Reading a request's body, within its bounds of size and silence.

use std::time::Duration;

use axum::{
    body::{Body, Bytes},
    http::StatusCode,
};
use http_body_util::{BodyExt, LengthLimitError, Limited};
use ops_api::{BodyKind, JSON_BYTES_MAX, UPLOAD_BYTES_MAX};
use tokio::sync::OwnedSemaphorePermit;

use super::problem::Problem;
use crate::service::{ErrorKind, Service, ServiceError};

/// An uploaded file, which holds its permit for as long as it is in memory.
struct Upload {
    bytes: Vec<u8>,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for Upload {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// The body of an operation that declares this kind.
pub(super) async fn read(
    service: &Service,
    body: Body,
    kind: Option<BodyKind>,
    silence: Duration,
) -> Result<Bytes, Problem> {
    Ok(match kind {
        None => Bytes::new(),
        Some(BodyKind::Json) => read_bounded(body, JSON_BYTES_MAX, silence).await?.into(),
        Some(BodyKind::Upload) => Bytes::from_owner(Upload {
            _permit: service.upload_permit()?,
            bytes: read_bounded(body, UPLOAD_BYTES_MAX, silence).await?,
        }),
    })
}

/// A body may take any time while it keeps coming: only a caller that has shown the token gets here.
async fn read_bounded(body: Body, max: usize, silence: Duration) -> Result<Vec<u8>, Problem> {
    let mut bytes = Vec::new();
    let mut body = Limited::new(body, max);
    loop {
        match tokio::time::timeout(silence, body.frame()).await {
            Ok(None) => return Ok(bytes),
            Ok(Some(Ok(frame))) => bytes.extend_from_slice(&frame.into_data().unwrap_or_default()),
            Ok(Some(Err(error))) if error.is::<LengthLimitError>() => {
                let message = format!("the body is longer than {max} bytes; split it");
                return Err(ServiceError::new(ErrorKind::TooLarge, message).into());
            }
            Ok(Some(Err(error))) => {
                return Err(ServiceError::bad_request(format!("the body broke off: {error}")).into());
            }
            Err(_) => {
                let detail = "the body stopped coming; send it again over a better connection";
                return Err(Problem::new(StatusCode::REQUEST_TIMEOUT, "too-slow", detail));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use axum::response::IntoResponse;
    use futures::{StreamExt, stream};

    use super::*;

    #[tokio::test]
    async fn a_body_that_stops_coming_is_too_slow_and_a_long_one_too_large() {
        let pieces = || stream::iter(["ab", "cd"]).map(Ok::<_, Infallible>);
        let silence = Duration::from_millis(50);
        let status =
            |read: Result<Vec<u8>, Problem>| read.map_err(|problem| problem.into_response().status());
        let whole = read_bounded(Body::from_stream(pieces()), 4, silence).await;
        assert_eq!(status(whole), Ok("abcd".into()));
        let long = read_bounded(Body::from_stream(pieces()), 3, silence).await;
        assert_eq!(status(long), Err(StatusCode::PAYLOAD_TOO_LARGE));
        let stalled = read_bounded(Body::from_stream(pieces().chain(stream::pending())), 4, silence).await;
        assert_eq!(status(stalled), Err(StatusCode::REQUEST_TIMEOUT));
    }
}
