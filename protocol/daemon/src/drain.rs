//! Drains the bodies of requests that are answered before they were read to their end: too large, not allowed, no room just now. A server that
//! answers and closes while its client still sends breaks the connection under it, and the client never reads why. So the
//! rest is read and thrown away first, for a limited time.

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

/// How long a client may go on with what nobody wants. It is kept nowhere, so only its connection is taken up.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// A layer for `axum::middleware::from_fn`: whatever the handlers leave of a body is read before their answer goes out.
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

/// Reads what is left of a body and throws it away.
pub async fn drain_body<B: HttpBody + Unpin>(mut body: B) {
    let to_its_end = async { while let Some(Ok(_)) = body.frame().await {} };
    // Who goes on for longer is cut off.
    let _ = tokio::time::timeout(DRAIN_TIMEOUT, to_its_end).await;
}

/// A body that comes back when it is dropped before its end.
struct ReturnOnDrop {
    body: Option<Body>,
    give_back: Option<oneshot::Sender<Body>>,
    /// The client sends nothing until somebody reads (`Expect: 100-continue`), so there is nothing to drain.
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
        self.body.as_ref().map(HttpBody::size_hint).unwrap_or_default()
    }
}

impl Drop for ReturnOnDrop {
    fn drop(&mut self) {
        if self.is_end_stream() || self.expects_continue {
            return;
        }
        if let (Some(body), Some(give_back)) = (self.body.take(), self.give_back.take()) {
            // Nobody waits for it any more when the connection broke off.
            let _ = give_back.send(body);
        }
    }
}
