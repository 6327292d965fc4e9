//! A listening socket and its connections: HTTP/1.1 over TLS or plain TCP, with timeouts and a graceful shutdown.

use std::{
    convert::Infallible,
    io,
    net::{IpAddr, SocketAddr},
    pin::pin,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use daemon::CancellationToken;
use hyper::{Request, body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use link::https::InUse;
use socket2::SockRef;
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpListener, TcpStream},
    task::JoinSet,
    time::{sleep, timeout},
};
use tokio_rustls::TlsAcceptor;

use super::{
    admission::{Admission, Seat},
    reply::Reply,
};

const HEADER_BYTES_MAX: usize = 32 * 1024;
/// The TCP user timeout: the kernel closes a connection whose client accepts no data for this long.
const WRITE_WITHIN: Duration = Duration::from_secs(30);
/// An overflow connection's timeout, applied once to the TLS handshake and again to the request's head.
const OVERFLOW_WITHIN: Duration = Duration::from_secs(3);
/// When connections are scarce, one that has started no request for this long is closed.
const IDLE_IN_A_CROWD: Duration = Duration::from_secs(1);
/// The maximum age of a connection, in periods of [`IDLE_IN_A_CROWD`]. After that it accepts no further request.
const PERIODS_MAX: u32 = 300;
/// The time allowed for the request in progress when a connection is retired. Verifying a large upload takes minutes on
/// a slow disk.
const LAST_REQUEST_WITHIN: Duration = Duration::from_mins(15);
/// The time allowed for requests in progress when the portal stops.
const DRAIN_WITHIN: Duration = Duration::from_secs(5);
/// The pause after a failed `accept`, which usually means that the system is out of file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// The request handler of a [`Listener`].
pub(crate) trait Site: Send + Sync + 'static {
    fn respond(&self, request: Request<Incoming>, peer: Peer) -> impl Future<Output = Reply> + Send;
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Peer {
    pub(super) address: IpAddr,
    pub(super) seat: Seat,
}

pub(crate) struct Listener {
    socket: TcpListener,
    tls: Option<InUse>,
    idle: Duration,
}

struct Shared<S> {
    site: S,
    admission: Arc<Admission>,
    tls: Option<InUse>,
    idle: Duration,
    stop: CancellationToken,
}

impl Listener {
    /// Binds `address`. Without `tls`, the listener serves plain HTTP. It must be called within a tokio runtime.
    pub(crate) fn bind(address: SocketAddr, tls: Option<InUse>, idle: Duration) -> io::Result<Self> {
        let socket = link::socket::listen(address)?;
        let options = SockRef::from(&socket);
        // Accepted sockets inherit both of these options.
        options.set_tcp_nodelay(true)?;
        if let Err(error) = options.set_tcp_user_timeout(Some(WRITE_WITHIN)) {
            tracing::warn!(%error, "clients that stop reading will keep their connections for longer");
        }
        Ok(Self { socket, tls, idle })
    }

    pub(crate) fn address(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }

    /// Serves until `stop` is cancelled, and then lets the requests in progress finish.
    pub(crate) async fn serve(self, site: impl Site, admission: Arc<Admission>, stop: CancellationToken) {
        let Self { socket, tls, idle } = self;
        let (shared, mut connections) = (
            Arc::new(Shared {
                site,
                admission,
                tls,
                idle,
                stop,
            }),
            JoinSet::new(),
        );
        while let Some(accepted) = shared.stop.run_until_cancelled(socket.accept()).await {
            while connections.try_join_next().is_some() {}
            let (stream, address) = match accepted {
                Ok((stream, from)) => (stream, from.ip().to_canonical()),
                Err(error) => {
                    tracing::warn!(%error, "a connection could not be accepted");
                    sleep(ACCEPT_PAUSE).await;
                    continue;
                }
            };
            if let Some((seat, ticket)) = shared.admission.admit(address) {
                let shared = shared.clone();
                connections.spawn(async move {
                    shared.accept(stream, Peer { address, seat }).await;
                    drop(ticket);
                });
            }
        }
        drop(socket);
        // Connections that do not end in time are aborted when the `JoinSet` is dropped.
        let _ = timeout(DRAIN_WITHIN, async {
            while connections.join_next().await.is_some() {}
        })
        .await;
    }
}

impl<S: Site> Shared<S> {
    async fn accept(&self, stream: TcpStream, peer: Peer) {
        let Some(tls) = &self.tls else {
            return Box::pin(self.serve(stream, peer)).await;
        };
        let handshake = Box::pin(timeout(
            self.patience(peer),
            TlsAcceptor::from(tls.now()).accept(stream),
        ));
        if let Some(Ok(Ok(stream))) = self.stop.run_until_cancelled(handshake).await {
            Box::pin(self.serve(stream, peer)).await;
        }
    }

    async fn serve(&self, stream: impl AsyncRead + AsyncWrite + Unpin + Send, peer: Peer) {
        let requests = AtomicU64::new(0);
        let service = service_fn(|request| {
            requests.fetch_add(1, Ordering::Relaxed);
            async move { Ok::<_, Infallible>(self.site.respond(request, peer).await) }
        });
        let mut connection = pin!(
            http1::Builder::new()
                .timer(TokioTimer::new())
                .header_read_timeout(self.patience(peer))
                .keep_alive(peer.seat == Seat::Regular)
                .max_buf_size(HEADER_BYTES_MAX)
                .serve_connection(TokioIo::new(stream), service)
        );
        // Connection errors are not logged: they are the client's concern, and too common.
        tokio::select! {
            biased;
            _ = connection.as_mut() => return,
            _ = self.stop.run_until_cancelled(self.until_retired(&requests, peer)) => {}
        }
        connection.as_mut().graceful_shutdown();
        let _ = timeout(LAST_REQUEST_WITHIN, connection).await;
    }

    /// Completes when the connection has reached its maximum age, or is idle while connections are scarce.
    async fn until_retired(&self, requests: &AtomicU64, peer: Peer) {
        let mut seen = 0;
        for _ in 0..PERIODS_MAX {
            sleep(IDLE_IN_A_CROWD).await;
            let before = std::mem::replace(&mut seen, requests.load(Ordering::Relaxed));
            if before > 0 && before == seen && self.admission.is_crowded(peer.address) {
                return;
            }
        }
    }

    fn patience(&self, peer: Peer) -> Duration {
        match peer.seat {
            Seat::Regular => self.idle,
            Seat::Overflow => self.idle.min(OVERFLOW_WITHIN),
        }
    }
}
