//! Reads a request's body, with a size limit and an idle timeout.

use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody as _};
use http_body_util::{BodyExt, LengthLimitError, Limited};
use import::lists::LIST_BYTES_MAX;
use ops_api::{BodyKind, JSON_BYTES_MAX, Permission, Spec, UPLOAD_BYTES_MAX};
use service::{ErrorKind, Service, ServiceError};
use tokio::sync::OwnedSemaphorePermit;

/// The maximum body size for unauthenticated callers. It is enough for a sign-in.
const ANONYMOUS_BYTES_MAX: usize = 16 * 1024;

/// An uploaded file, which keeps its upload permit for as long as it is in memory.
struct Upload {
    bytes: Vec<u8>,
    _permit: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for Upload {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// Reads a request's body, with the size limit for the kind of body that `spec` declares. `silence` is the idle
/// timeout. For an operation without authentication, the size limit is small and `silence` is also the total timeout.
pub async fn read(
    service: &Service,
    body: Body,
    spec: Spec,
    silence: Duration,
) -> Result<Bytes, ServiceError> {
    Ok(match spec.body {
        None => Bytes::new(),
        Some(_) if spec.permission == Permission::Anyone => {
            let read = tokio::time::timeout(silence, read_bounded(body, ANONYMOUS_BYTES_MAX, silence));
            read.await.map_err(|_| too_slow())??.into()
        }
        Some(BodyKind::Json) => read_bounded(body, JSON_BYTES_MAX, silence).await?.into(),
        Some(BodyKind::List) if body.size_hint().lower() > UPLOAD_BYTES_MAX as u64 => {
            Bytes::from_owner(Upload {
                _permit: majority_of_permits(service)?,
                bytes: read_bounded(body, LIST_BYTES_MAX, silence).await?,
            })
        }
        Some(BodyKind::Upload | BodyKind::List) => Bytes::from_owner(Upload {
            _permit: service.upload_permit()?,
            bytes: read_bounded(body, UPLOAD_BYTES_MAX, silence).await?,
        }),
    })
}

/// Acquires more than half of the upload permits, so that only one large list is in memory at a time.
fn majority_of_permits(service: &Service) -> Result<OwnedSemaphorePermit, ServiceError> {
    let mut permit = service.upload_permit()?;
    for _ in 0..service.uploads_max() / 2 {
        permit.merge(service.upload_permit()?);
    }
    Ok(permit)
}

fn too_slow() -> ServiceError {
    ServiceError::new(
        ErrorKind::TooSlow,
        "the body stopped coming; send it again over a better connection",
    )
}

/// Reads a body of at most `max` bytes. It may take any total time, as long as no pause exceeds `silence`.
async fn read_bounded(body: Body, max: usize, silence: Duration) -> Result<Vec<u8>, ServiceError> {
    let mut bytes = Vec::new();
    let mut body = Limited::new(body, max);
    loop {
        match tokio::time::timeout(silence, body.frame()).await {
            Ok(None) => return Ok(bytes),
            Ok(Some(Ok(frame))) => bytes.extend_from_slice(&frame.into_data().unwrap_or_default()),
            Ok(Some(Err(error))) if error.is::<LengthLimitError>() => {
                let message = format!("the body is longer than {max} bytes; split it");
                return Err(ServiceError::new(ErrorKind::TooLarge, message));
            }
            Ok(Some(Err(error))) => {
                return Err(ServiceError::bad_request(format!("the body broke off: {error}")));
            }
            Err(_) => return Err(too_slow()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use futures::{StreamExt, stream};

    use super::*;

    #[tokio::test]
    async fn a_body_that_stops_coming_is_too_slow_and_a_long_one_too_large() {
        let pieces = || stream::iter(["ab", "cd"]).map(Ok::<_, Infallible>);
        let silence = Duration::from_millis(50);
        let status = |read: Result<Vec<u8>, ServiceError>| read.map_err(|problem| problem.kind);
        let whole = read_bounded(Body::from_stream(pieces()), 4, silence).await;
        assert_eq!(status(whole), Ok("abcd".into()));
        let long = read_bounded(Body::from_stream(pieces()), 3, silence).await;
        assert_eq!(status(long), Err(ErrorKind::TooLarge));
        let stalled = read_bounded(Body::from_stream(pieces().chain(stream::pending())), 4, silence).await;
        assert_eq!(status(stalled), Err(ErrorKind::TooSlow));
    }
}
