//! The life cycle of one connection: its TLS handshake, its requests and the idle time between them. The listener
//! spawns one task for each.
//!
//! An idle connection is parked: the hyper connection, whose two buffers take 16 KB, is dropped, and the bare stream
//! waits until the client sends something. Then a new hyper connection is built. A candidate thinks for half a minute
//! between answers, so most of 12,000 connections are parked at any moment. Parking loses no bytes that were already
//! read, and the idle timeout keeps running.

use std::{
    convert::Infallible,
    io,
    mem::MaybeUninit,
    net::SocketAddr,
    pin::Pin,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use axum::{
    body::{Body, Bytes, HttpBody},
    response::Response,
};
use daemon::CancellationToken;
use http_body_util::BodyExt;
use hyper::{Request, body::Incoming, server::conn::http1};
use hyper_util::rt::TokioIo;
use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt, ReadBuf},
    net::TcpStream,
    time::Instant,
};
use tokio_rustls::{TlsAcceptor, server::TlsStream};

use super::{
    Settings,
    backend::Backend,
    extract::PeerAddress,
    landing,
    routes::Routes,
    slots::Slot,
    stream::{Activity, RequestBody, Watched},
};

/// The maximum size of a request's head: method, path and headers. A token takes 500 bytes of it.
const HEAD_BYTES_MAX: usize = 16 * 1024;

/// The size of the first read when a parked connection wakes. Most requests are smaller, and hyper reads the rest of a
/// larger one.
const WAKING_BYTES: usize = 4096;

/// The timeout for shutting a connection down, or for taking its stream back from hyper.
const SHUTDOWN_MAX: Duration = Duration::from_secs(1);

/// Idle checks are aligned to multiples of this interval, so that one wake-up of the runtime serves many connections.
const CHECK_TICK_MS: u64 = 250;

/// The client of a connection.
#[derive(Debug, Clone, Copy)]
pub(super) struct Peer<'a> {
    pub(super) address: SocketAddr,
    pub(super) slot: &'a Arc<Slot>,
}

/// The state that all connections share.
pub(super) struct ConnectionContext {
    routes: Routes,
    backend: Backend,
    settings: Settings,
    shutdown: CancellationToken,
    first_tick: Instant,
}

/// A connection between two requests.
struct Parked<S> {
    stream: S,
    /// The bytes of the next request that have already been read.
    read: Bytes,
    /// The time at which the connection is closed unless a complete request arrives.
    until: Instant,
}

/// The idle state of a connection while hyper serves it.
struct Watch {
    /// The time at which the connection is closed unless a complete request arrives.
    until: Instant,
    /// Whether the connection may be parked. It is `false` while a request that woke the connection is incomplete,
    /// because parking would wake it again at once.
    may_park: bool,
}

/// The result of a periodic idle check.
enum IdleAction {
    Continue,
    Park,
    Close,
}

// === impl Watch ===

impl Watch {
    fn check(&mut self, activity: &Activity, now: Instant, idle_until: Instant) -> IdleAction {
        if activity.take() {
            (self.until, self.may_park) = (idle_until, true);
            IdleAction::Continue
        } else if now >= self.until {
            IdleAction::Close
        } else if self.may_park && !activity.is_blocked() {
            IdleAction::Park
        } else {
            IdleAction::Continue
        }
    }
}

// === impl ConnectionContext ===

impl ConnectionContext {
    pub(super) fn new(backend: Backend, settings: Settings, shutdown: CancellationToken) -> Self {
        Self {
            routes: Routes::new(backend.clone()),
            backend,
            settings,
            shutdown,
            first_tick: Instant::now(),
        }
    }

    pub(super) async fn connection(&self, stream: TcpStream, peer: Peer<'_>, acceptor: Option<TlsAcceptor>) {
        let Some(acceptor) = acceptor else {
            return self.requests(Box::new(stream), peer).await;
        };
        // A proxy's health checks are no sign that a hall reaches this node. The requests that it forwards are.
        let from = peer.address.ip();
        if stream.local_addr().is_ok_and(|own| own.ip() != from)
            && !self.settings.trusted_proxies.contains(from)
        {
            self.backend.note_visitor(from);
        }
        // Box the future, so that its memory is freed when the handshake is over.
        if let Some(stream) = Box::pin(self.handshake(stream, peer, acceptor)).await {
            self.requests(stream, peer).await;
        }
    }

    /// Performs the TLS handshake, or serves the landing page to a plain HTTP client. A silent client costs only a
    /// socket and this task: the TLS state is allocated after its first byte.
    async fn handshake(
        &self,
        stream: TcpStream,
        Peer { address, slot }: Peer<'_>,
        acceptor: TlsAcceptor,
    ) -> Option<Box<TlsStream<TcpStream>>> {
        let limit = Duration::from_secs(self.settings.handshake_seconds);
        let handshake = async {
            // TLS begins with the byte 22, and plain HTTP with the name of a method.
            let mut first = [0];
            stream.peek(&mut first).await?;
            slot.is_handshaking.store(true, Ordering::Relaxed);
            if first[0].is_ascii_uppercase() {
                Box::pin(landing::serve(&self.backend, stream)).await;
                return Ok(None);
            }
            let _counted = self.backend.metrics().handshake();
            // Box the handshake's future, so that silent clients do not hold its memory.
            let stream = Box::pin(acceptor.accept(stream)).await?;
            slot.restart_wait();
            slot.is_handshaking.store(false, Ordering::Relaxed);
            Ok::<_, io::Error>(Some(Box::new(stream)))
        };
        let ended = tokio::select! {
            ended = tokio::time::timeout(limit, handshake) => ended,
            () = self.shutdown.cancelled() => return None,
        };
        match ended {
            Ok(Ok(stream)) => return stream,
            Ok(Err(error)) => tracing::debug!(%address, %error, "a TLS handshake failed"),
            Err(_) => tracing::debug!(%address, "a TLS handshake took too long"),
        }
        None
    }

    /// Alternates between serving and parking the connection until it ends.
    async fn requests<S>(&self, stream: S, peer: Peer<'_>)
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let mut parked = Parked {
            stream,
            read: Bytes::new(),
            until: self.idle_until(),
        };
        // Box the future, so that its memory is freed while the connection is parked.
        while let Some(idle) = Box::pin(self.serve(parked, peer)).await {
            match self.park(idle).await {
                Some(woken) => parked = woken,
                None => return,
            }
        }
    }

    /// Serves requests until the connection is idle, and returns it for parking. Returns `None` if it has ended.
    async fn serve<S>(&self, parked: Parked<S>, peer: Peer<'_>) -> Option<Parked<S>>
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let activity = Arc::new(Activity::new(Arc::clone(peer.slot)));
        let service = hyper::service::service_fn(|request: Request<Incoming>| {
            let activity = Arc::clone(&activity);
            async move {
                let _answering = activity.answering();
                let request = request.map(|body| RequestBody::new(body, Arc::clone(peer.slot)));
                let response = self.routes.answer(PeerAddress(peer.address.ip()), request).await;
                Ok::<_, Infallible>(watch_streamed(response, peer.slot))
            }
        });
        let mut watch = Watch {
            until: parked.until,
            may_park: parked.read.is_empty(),
        };
        let stream = Watched::new(parked.stream, parked.read, Arc::clone(&activity));
        let mut connection = http1::Builder::new()
            // Finish a request even if the client has hung up. Detecting that would cost an extra read and buffer for
            // each request.
            .half_close(true)
            // The idle check below enforces this timeout, without a timer for each request.
            .header_read_timeout(None)
            .max_buf_size(HEAD_BYTES_MAX.max(8192))
            .serve_connection(TokioIo::new(stream), service);
        let mut check = std::pin::pin!(tokio::time::sleep_until(self.next_check(Instant::now())));
        loop {
            tokio::select! {
                biased;
                ended = &mut connection => {
                    log_end(peer, ended);
                    return None;
                }
                () = &mut check => {}
                () = self.shutdown.cancelled() => {
                    Pin::new(&mut connection).graceful_shutdown();
                    log_end(peer, connection.await);
                    return None;
                }
            }
            let now = Instant::now();
            check.as_mut().reset(self.next_check(now));
            match watch.check(&activity, now, self.idle_until()) {
                IdleAction::Continue => {}
                IdleAction::Park => break,
                IdleAction::Close => {
                    tracing::debug!(address = %peer.address, "a connection without a request is closed");
                    return None;
                }
            }
        }
        // No request is in progress and nothing is being written, so hyper shuts down at once and returns the stream.
        Pin::new(&mut connection).graceful_shutdown();
        let parts = tokio::time::timeout(SHUTDOWN_MAX, connection.without_shutdown())
            .await
            .ok()?
            .ok()?;
        let (stream, before) = parts.io.into_inner().into_parts();
        let read = if before.is_empty() {
            parts.read_buf
        } else {
            [parts.read_buf, before].concat().into()
        };
        Some(Parked {
            stream,
            read,
            until: watch.until,
        })
    }

    /// Waits for the next request without holding a buffer. Returns `None` if the client closes, the connection times
    /// out or the node shuts down.
    async fn park<S>(&self, mut parked: Parked<S>) -> Option<Parked<S>>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        if !parked.read.is_empty() {
            // Part of a request has already been read, so let hyper wait for the rest.
            return Some(parked);
        }
        let _counted = self.backend.metrics().parked();
        let read = tokio::select! {
            read = wake(&mut parked.stream) => read.unwrap_or_default(),
            () = tokio::time::sleep_until(parked.until) => Bytes::new(),
            () = self.shutdown.cancelled() => Bytes::new(),
        };
        if read.is_empty() {
            let _ = tokio::time::timeout(SHUTDOWN_MAX, parked.stream.shutdown()).await;
            return None;
        }
        Some(Parked { read, ..parked })
    }

    fn next_check(&self, now: Instant) -> Instant {
        let seconds = self.settings.rest_seconds.min(self.settings.idle_seconds).max(1);
        let tick_ms = (now - self.first_tick).as_millis() as u64 / CHECK_TICK_MS * CHECK_TICK_MS;
        self.first_tick + Duration::from_millis(tick_ms) + Duration::from_secs(seconds)
    }

    fn idle_until(&self) -> Instant {
        Instant::now() + Duration::from_secs(self.settings.idle_seconds)
    }
}

/// Counts a streamed reply as a transfer while it lasts, because it holds buffers of its own, such as the portal's reply.
fn watch_streamed(response: Response, slot: &Arc<Slot>) -> Response {
    if response.body().size_hint().exact().is_some() {
        return response;
    }
    let transfer = slot.transfer();
    response.map(|body| {
        Body::new(body.map_frame(move |frame| {
            let _held = &transfer;
            frame
        }))
    })
}

/// Reads the next bytes from `stream`. The result is empty if the client has closed.
async fn wake<S: AsyncRead + Unpin>(stream: &mut S) -> io::Result<Bytes> {
    std::future::poll_fn(|cx| {
        // The buffer is on the stack, and exists only during the poll.
        let mut space = [const { MaybeUninit::uninit() }; WAKING_BYTES];
        let mut buffer = ReadBuf::uninit(&mut space);
        let polled = Pin::new(&mut *stream).poll_read(cx, &mut buffer);
        polled.map_ok(|()| Bytes::copy_from_slice(buffer.filled()))
    })
    .await
}

fn log_end(Peer { address, .. }: Peer<'_>, ended: hyper::Result<()>) {
    if let Err(error) = ended {
        tracing::debug!(%address, %error, "a connection broke off");
    }
}
