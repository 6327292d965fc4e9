//! The HTTP/1.1 listener of the ops API and the console. It handles TLS, limits the number of connections and the size
//! of headers, and shuts down gracefully.

use std::{io, net::SocketAddr, sync::Arc, time::Duration};

use axum::{
    Router,
    http::{HeaderMap, StatusCode, Uri, header, uri::Authority},
    response::Redirect,
};
use daemon::{CancellationToken, TrustedProxies};
use hyper::{
    Request,
    body::Incoming,
    service::{Service, service_fn},
};
use hyper_util::{
    rt::{TokioIo, TokioTimer},
    service::TowerToHyperService,
};
use link::https::InUse;
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::TcpListener,
    sync::Semaphore,
    task::JoinSet,
    time::timeout,
};
use tokio_rustls::{TlsAcceptor, rustls::ServerConfig};

const HANDSHAKE_WITHIN: Duration = Duration::from_secs(10);
/// How long requests in flight may take to finish when the coordinator stops.
const DRAIN_WITHIN: Duration = Duration::from_secs(5);
const HEADER_BYTES_MAX: usize = 32 * 1024;
/// The pause after a failed accept, which typically means that the system is out of file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

#[derive(Debug, thiserror::Error)]
pub enum ListenerError {
    #[error(
        "TCP {address} cannot be bound: {source}; another process may use it, or the address is not this machine's (ops.address)"
    )]
    Bind {
        /// The address as it is written in the settings.
        address: String,
        source: io::Error,
    },
}

/// Returns the TLS settings for the next connection. They change when a certificate is renewed.
pub type TlsSource = Box<dyn Fn() -> Arc<ServerConfig> + Send + Sync>;

pub struct Listener {
    socket: TcpListener,
    tls: Option<TlsSource>,
    /// The router for plain HTTP requests that arrive at a TLS port, if they are answered at all.
    plain_router: Option<Router>,
    connections: Arc<Semaphore>,
    header_within: Duration,
    proxies: TrustedProxies,
}

/// The other end of a connection.
struct Peer {
    address: SocketAddr,
    proxies: TrustedProxies,
}

impl Listener {
    /// Binds a TLS listener to `address`. `header_within` is the timeout for reading a request's headers.
    pub async fn bind(
        address: &str,
        tls: InUse,
        connections_max: usize,
        header_within: Duration,
    ) -> Result<Self, ListenerError> {
        let socket = match address.parse() {
            Ok(address) => link::socket::listen(address),
            Err(_) => TcpListener::bind(address).await,
        };
        let socket = socket.map_err(|source| ListenerError::Bind {
            address: address.to_owned(),
            source,
        })?;
        Ok(Self::new(
            socket,
            Some(Box::new(move || tls.now())),
            connections_max,
            header_within,
        ))
    }

    /// Wraps a bound socket. If `tls` is `None`, it serves plain HTTP.
    pub fn new(
        socket: TcpListener,
        tls: Option<TlsSource>,
        connections_max: usize,
        header_within: Duration,
    ) -> Self {
        Self {
            socket,
            tls,
            plain_router: None,
            connections: Arc::new(Semaphore::new(connections_max)),
            header_within,
            proxies: TrustedProxies::default(),
        }
    }

    /// Makes the listener take a client's address from the requests of these `proxies`.
    #[must_use]
    pub fn behind(self, proxies: TrustedProxies) -> Self {
        Self { proxies, ..self }
    }

    /// Makes the listener redirect plain HTTP requests to HTTPS, for browsers. An API must not do this, because its
    /// clients would go on sending tokens unencrypted.
    #[must_use]
    pub fn redirecting_plain_http(mut self) -> Self {
        self.plain_router = Some(Router::new().fallback(async |headers: HeaderMap, uri: Uri| {
            let redirect = https_url(&headers, &uri).map(|url| Redirect::to(&url));
            (
                [(header::CONNECTION, "close")],
                redirect.ok_or(StatusCode::BAD_REQUEST),
            )
        }));
        self
    }

    /// Returns the bound address, including the port that the system chose for port 0.
    pub fn local_address(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }

    /// Serves until `stop` is cancelled, and then gives requests in flight a few seconds to finish.
    pub async fn serve(self, router: Router, stop: CancellationToken) {
        let mut connections = JoinSet::new();
        loop {
            let accepted = tokio::select! {
                () = stop.cancelled() => break,
                accepted = self.accept() => accepted,
            };
            while connections.try_join_next().is_some() {}
            let Some((socket, place)) = accepted else {
                continue;
            };
            let tls = self.tls.as_ref().map(|settings| TlsAcceptor::from(settings()));
            let Ok(address) = socket.peer_addr() else { continue };
            let peer = Peer {
                address,
                proxies: self.proxies.clone(),
            };
            let (router, stop) = (router.clone(), stop.clone());
            let (plain_router, header_within) = (self.plain_router.clone(), self.header_within);
            connections.spawn(async move {
                let _place = place;
                let Some(tls) = tls else {
                    return serve_connection(socket, peer, router, header_within, stop).await;
                };
                if let Some(plain_router) = plain_router {
                    let mut first = [0];
                    let Ok(Ok(_)) = timeout(HANDSHAKE_WITHIN, socket.peek(&mut first)).await else {
                        return;
                    };
                    // TLS begins with the byte 22, and plain HTTP with the name of a method.
                    if first[0].is_ascii_uppercase() {
                        return serve_connection(socket, peer, plain_router, HANDSHAKE_WITHIN, stop).await;
                    }
                }
                let Ok(Ok(stream)) = timeout(HANDSHAKE_WITHIN, tls.accept(socket)).await else {
                    return;
                };
                serve_connection(stream, peer, router, header_within, stop).await;
            });
        }
        // Connections that do not end in time are aborted when the `JoinSet` is dropped.
        let _ = timeout(DRAIN_WITHIN, async {
            while connections.join_next().await.is_some() {}
        })
        .await;
    }

    /// Waits for a free connection slot, and then accepts a connection. Meanwhile clients wait in the kernel's backlog.
    /// Returns `None` if the accept fails.
    async fn accept(&self) -> Option<(tokio::net::TcpStream, tokio::sync::OwnedSemaphorePermit)> {
        let place = self.connections.clone().acquire_owned().await.ok()?;
        match self.socket.accept().await {
            Ok((socket, _)) => {
                // A failure here only affects latency.
                let _ = socket.set_nodelay(true);
                Some((socket, place))
            }
            Err(error) => {
                tracing::warn!(%error, "an ops connection could not be accepted");
                tokio::time::sleep(ACCEPT_PAUSE).await;
                None
            }
        }
    }
}

fn https_url(headers: &HeaderMap, uri: &Uri) -> Option<String> {
    let host = Authority::try_from(headers.get(header::HOST)?.as_bytes()).ok()?;
    Some(format!("https://{host}{}", uri.path_and_query()?))
}

async fn serve_connection(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    peer: Peer,
    router: Router,
    header_within: Duration,
    stop: CancellationToken,
) {
    let routes = TowerToHyperService::new(router);
    let service = service_fn(move |mut request: Request<Incoming>| {
        let client = peer.proxies.client(peer.address.ip(), request.headers());
        request
            .extensions_mut()
            .insert(SocketAddr::new(client, peer.address.port()));
        routes.call(request)
    });
    let mut connection = std::pin::pin!(
        hyper::server::conn::http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(header_within)
            .max_buf_size(HEADER_BYTES_MAX)
            .serve_connection(TokioIo::new(stream), service)
    );
    let ended = tokio::select! {
        ended = connection.as_mut() => ended,
        () = stop.cancelled() => {
            connection.as_mut().graceful_shutdown();
            connection.await
        }
    };
    if let Err(error) = ended {
        tracing::debug!(%error, "an ops connection ended badly");
    }
}
