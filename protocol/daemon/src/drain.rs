//! Drains the body of a request that is answered before it was fully read, for example because it is too large, not
//! allowed, or the server is busy. If a server responds and closes while the client is still sending, the connection
//! breaks and the client never reads the response. So the rest of the body is first read and discarded, up to a
//! timeout.

use std::{
    pin::Pin,
    task::{Context, Poll},
    time::Duration,
};

use axum::{
    body::{Body, Bytes, HttpBody},
    extract::Request,
    http::header,
    middleware::Next,
    response::Response,
};
use http_body_util::BodyExt;
use hyper::body::{Frame, SizeHint};
use tokio::sync::oneshot;

/// The maximum time spent draining an unwanted body. The data is discarded, so draining only occupies the connection.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads and discards whatever the handler left of the request body, before the response is sent. Use it with
/// `axum::middleware::from_fn`.
pub async fn drain_request_body(request: Request, next: Next) -> Response {
    let (give_back, mut left) = oneshot::channel();
    let expects_continue = request.headers().contains_key(header::EXPECT);
    let wrap = |body| ReturnOnDrop {
        body: Some(body),
        give_back: Some(give_back),
        expects_continue,
    };
    let response = next.run(request.map(|body| Body::new(wrap(body)))).await;
    if let Ok(rest) = left.try_recv() {
        drain_body(rest).await;
    }
    response
}

/// Reads and discards the rest of `body`, up to a timeout.
pub async fn drain_body<B: HttpBody + Unpin>(mut body: B) {
    let to_its_end = async { while let Some(Ok(_)) = body.frame().await {} };
    // A client that is still sending after the timeout is cut off.
    let _ = tokio::time::timeout(DRAIN_TIMEOUT, to_its_end).await;
}

/// A request body that is sent back through `give_back` if it is dropped before it was fully read.
struct ReturnOnDrop {
    body: Option<Body>,
    give_back: Option<oneshot::Sender<Body>>,
    /// Whether the client is still waiting for `100 Continue`. It sends nothing until the body is first polled, so
    /// there is nothing to drain.
    expects_continue: bool,
}

impl HttpBody for ReturnOnDrop {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        self.expects_continue = false;
        match &mut self.body {
            Some(body) => Pin::new(body).poll_frame(cx),
            None => Poll::Ready(None),
        }
    }

    fn is_end_stream(&self) -> bool {
        self.body.as_ref().is_none_or(HttpBody::is_end_stream)
    }

    fn size_hint(&self) -> SizeHint {
        self.body.as_ref().map_or_default(HttpBody::size_hint)
    }
}

impl Drop for ReturnOnDrop {
    fn drop(&mut self) {
        if self.is_end_stream() || self.expects_continue {
            return;
        }
        if let (Some(body), Some(give_back)) = (self.body.take(), self.give_back.take()) {
            // The receiver is gone if the connection has broken.
            let _ = give_back.send(body);
        }
    }
}
