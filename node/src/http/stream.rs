//! A wrapper around a connection's stream while hyper serves it. It records write activity, so that
//! [`super::connection`] can tell an idle connection from a busy one. It also replays the bytes that were read while
//! the connection was parked, that is, idle and detached from hyper. [`RequestBody`] records a wait for a body.

use std::{
    io::{self, IoSlice},
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    task::{Context, Poll},
};

use axum::body::{Bytes, HttpBody};
use hyper::body::{Frame, Incoming, SizeHint};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::slots::{Slot, Transfer};

/// A connection's recent activity. Only the connection's own task accesses it, so relaxed ordering is enough.
#[derive(Debug)]
pub(super) struct Activity {
    /// Whether anything, such as a response, was written since the last call of [`Self::take`].
    has_written: AtomicBool,
    /// Whether the last write is pending because the client is not reading.
    is_blocked: AtomicBool,
    slot: Arc<Slot>,
}

/// A stream that records its [`Activity`], and first yields the bytes in `before`.
#[derive(Debug)]
pub(super) struct Watched<S> {
    stream: S,
    before: Bytes,
    activity: Arc<Activity>,
}

/// A request's body, which marks its connection as waiting from the first byte that is late until it is dropped.
#[derive(Debug)]
pub(super) struct RequestBody {
    body: Incoming,
    slot: Arc<Slot>,
    transfer: Option<Transfer>,
}

// === impl Activity ===

impl Activity {
    pub(super) fn new(slot: Arc<Slot>) -> Self {
        Self {
            has_written: AtomicBool::default(),
            is_blocked: AtomicBool::default(),
            slot,
        }
    }

    /// Marks a request as being handled until the guard is dropped.
    pub(super) fn answering(&self) -> Answering<'_> {
        self.slot.is_answering.store(true, Ordering::Relaxed);
        Answering(self)
    }

    /// Returns whether anything was written since the last call, or a request is being handled. Resets `has_written`.
    pub(super) fn take(&self) -> bool {
        self.has_written.swap(false, Ordering::Relaxed) || self.slot.is_answering.load(Ordering::Relaxed)
    }

    /// Returns whether a response is stuck because the client is not reading.
    pub(super) fn is_blocked(&self) -> bool {
        self.is_blocked.load(Ordering::Relaxed)
    }
}

#[derive(Debug)]
pub(super) struct Answering<'a>(&'a Activity);

impl Drop for Answering<'_> {
    fn drop(&mut self) {
        self.0.slot.is_answering.store(false, Ordering::Relaxed);
    }
}

// === impl RequestBody ===

impl RequestBody {
    pub(super) fn new(body: Incoming, slot: Arc<Slot>) -> Self {
        let transfer = None;
        Self { body, slot, transfer }
    }
}

impl HttpBody for RequestBody {
    type Data = Bytes;
    type Error = hyper::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, hyper::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(cx);
        if polled.is_pending() && self.transfer.is_none() {
            self.transfer = Some(self.slot.transfer());
        }
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

// === impl Watched ===

impl<S> Watched<S> {
    /// Wraps `stream`. `before` is what has already been read from it.
    pub(super) fn new(stream: S, before: Bytes, activity: Arc<Activity>) -> Self {
        Self {
            stream,
            before,
            activity,
        }
    }

    /// Returns the stream, and the bytes in `before` that have not been replayed yet.
    pub(super) fn into_parts(self) -> (S, Bytes) {
        (self.stream, self.before)
    }

    fn wrote(&self, polled: Poll<io::Result<usize>>) -> Poll<io::Result<usize>> {
        if polled.is_ready() {
            self.activity.has_written.store(true, Ordering::Relaxed);
            self.activity.slot.restart_wait();
        }
        self.note_blocked(polled)
    }

    fn note_blocked<T>(&self, polled: Poll<T>) -> Poll<T> {
        self.activity
            .is_blocked
            .store(polled.is_pending(), Ordering::Relaxed);
        polled
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Watched<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.before.is_empty() {
            return Pin::new(&mut self.stream).poll_read(cx, buffer);
        }
        let fits = self.before.len().min(buffer.remaining());
        buffer.put_slice(&self.before.split_to(fits));
        Poll::Ready(Ok(()))
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Watched<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let polled = Pin::new(&mut self.stream).poll_write(cx, bytes);
        self.wrote(polled)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let polled = Pin::new(&mut self.stream).poll_write_vectored(cx, bytes);
        self.wrote(polled)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let polled = Pin::new(&mut self.stream).poll_flush(cx);
        self.note_blocked(polled)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let polled = Pin::new(&mut self.stream).poll_shutdown(cx);
        self.note_blocked(polled)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    fn activity() -> Arc<Activity> {
        let slot = Slot::new([127, 0, 0, 1].into(), tokio::time::Instant::now());
        Arc::new(Activity::new(Arc::new(slot)))
    }

    #[tokio::test]
    async fn what_was_read_before_comes_first_in_pieces_of_any_size() {
        let (mut client, server) = tokio::io::duplex(64);
        client.write_all(b"efg").await.unwrap();
        client.shutdown().await.unwrap();
        let before = Bytes::from_static(b"abcd");
        let mut watched = Watched::new(server, before, activity());
        let mut three = [0; 3];
        watched.read_exact(&mut three).await.unwrap();
        assert_eq!(&three, b"abc");
        let mut rest = String::new();
        watched.read_to_string(&mut rest).await.unwrap();
        assert_eq!(rest, "defg");
    }

    #[tokio::test]
    async fn an_answer_that_the_client_does_not_take_stands() {
        let (mut client, server) = tokio::io::duplex(4);
        let activity = activity();
        let mut watched = Watched::new(server, Bytes::new(), Arc::clone(&activity));
        assert!(!activity.take());
        watched.write_all(b"1234").await.unwrap();
        assert!(activity.take() && !activity.is_blocked());
        assert!(!activity.take(), "asked once, told once");
        let full = std::future::poll_fn(|cx| Poll::Ready(Pin::new(&mut watched).poll_write(cx, b"5"))).await;
        assert!(full.is_pending() && activity.is_blocked() && !activity.take());
        client.read_exact(&mut [0; 4]).await.unwrap();
        watched.write_all(b"5").await.unwrap();
        assert!(activity.take() && !activity.is_blocked());
        let answering = activity.answering();
        assert!(activity.take());
        drop(answering);
        assert!(!activity.take());
    }
}
