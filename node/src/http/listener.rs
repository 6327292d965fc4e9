//! The listeners: TLS for candidates, and plain HTTP for this machine only. Each connection runs in its own task
//! ([`super::connection`]). This module takes a slot for each ([`super::slots`]), and limits the time that they get to
//! finish at shutdown.

use std::{
    fs, io,
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use daemon::{CancellationToken, Tasks};
use link::https::{HttpsError, InUse, server_config};
use tokio::{
    net::{TcpListener, TcpStream},
    task::JoinSet,
    time::Instant,
};
use tokio_rustls::{TlsAcceptor, rustls::ServerConfig};
use tokio_util::sync::DropGuard;

use super::{
    Settings,
    backend::Backend,
    connection::{ConnectionContext, Peer},
    slots::Slots,
};
use crate::identity::join::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE};

/// The pause after `accept` fails, for example because file descriptors have run out.
const ACCEPT_RETRY: Duration = Duration::from_millis(50);

#[derive(Debug, thiserror::Error)]
pub enum BindError {
    #[error(
        "TCP {address} cannot be bound: {source}; another process may use it, or the address is not this machine's"
    )]
    Address { address: SocketAddr, source: io::Error },
    #[error("plain HTTP is served on loopback only, not on {0}; use HTTPS there")]
    NotLoopback(SocketAddr),
    /// The certificate or its key cannot be read or used.
    #[error("{path}: {problem}; join the main server, or put a PEM certificate and its PKCS #8 key there")]
    Certificate { path: PathBuf, problem: String },
}

/// The candidates' listeners, which are bound but do not serve until [`Self::start`].
pub struct HttpServer {
    https: Option<(TcpListener, InUse)>,
    plain: Option<TcpListener>,
    landing: Option<TcpListener>,
    settings: Settings,
}

// === impl HttpServer ===

impl HttpServer {
    /// Binds HTTPS with the certificate in the `identity` directory, and plain HTTP if it is configured.
    pub async fn bind(settings: &Settings, identity: &Path) -> Result<Self, BindError> {
        let tls = InUse::with(tls_config(identity)?);
        let address = settings.https_address;
        let https = link::socket::listen(address).map_err(|source| BindError::Address { address, source })?;
        let plain = Self::bind_plain(settings).await?;
        // A failure is only a warning, because the exam does not depend on the landing port.
        let landing = settings.landing_address.and_then(|address| {
            let bound = link::socket::listen(address);
            bound
                .inspect_err(|error| tracing::warn!(%error, %address, "candidates must type https://"))
                .ok()
        });
        Ok(Self {
            https: Some((https, tls)),
            landing,
            ..plain
        })
    }

    /// Binds only plain HTTP, on loopback.
    pub async fn bind_plain(settings: &Settings) -> Result<Self, BindError> {
        let plain = match settings.plain_address {
            Some(address) if !address.ip().is_loopback() => return Err(BindError::NotLoopback(address)),
            Some(address) => Some(bind(address).await?),
            None => None,
        };
        Ok(Self {
            https: None,
            landing: None,
            plain,
            settings: settings.clone(),
        })
    }

    /// Returns the replaceable TLS configuration for new connections, or `None` without HTTPS.
    pub fn tls(&self) -> Option<InUse> {
        self.https.as_ref().map(|(_, tls)| tls.clone())
    }

    pub fn https_address(&self) -> Option<SocketAddr> {
        self.https
            .as_ref()
            .and_then(|(listener, _)| listener.local_addr().ok())
    }

    pub fn plain_address(&self) -> Option<SocketAddr> {
        self.plain
            .as_ref()
            .and_then(|listener| listener.local_addr().ok())
    }

    /// Serves until shutdown, and then drains the running requests. `drained` is dropped when the last request has
    /// ended, which signals the log and the other components behind the handlers to stop.
    pub fn start(self, backend: &Backend, tasks: &Tasks, drained: DropGuard) {
        let drained = Arc::new(drained);
        let shutdown = tasks.shutdown_token();
        let door = Acceptor {
            slots: Arc::new(Slots::new(&self.settings, backend.metrics().clone())),
            drain: Duration::from_secs(self.settings.drain_seconds),
            terms: Arc::new(ConnectionContext::new(
                backend.clone(),
                self.settings,
                shutdown.clone(),
            )),
            shutdown,
        };
        Arc::clone(backend.limiter()).start_eviction(tasks);
        let alarmed = backend.clone();
        let watch = Arc::clone(&door.slots).watch(move |stalling| alarmed.note_stalling(stalling));
        tasks.spawn_endless("http-slots", watch);
        if let Some((listener, tls)) = self.https {
            if let Some(landing) = self.landing {
                tasks.spawn("http-landing", door.clone().serve(landing, Some(tls.clone())));
            }
            let (door, drained) = (door.clone(), Arc::clone(&drained));
            tasks.spawn("http-tls", async move {
                door.serve(listener, Some(tls)).await;
                drop(drained);
            });
        }
        if let Some(listener) = self.plain {
            tasks.spawn("http-plain", async move {
                door.serve(listener, None).await;
                drop(drained);
            });
        }
    }
}

async fn bind(address: SocketAddr) -> Result<TcpListener, BindError> {
    let listener = TcpListener::bind(address).await;
    listener.map_err(|source| BindError::Address { address, source })
}

fn tls_config(identity: &Path) -> Result<Arc<ServerConfig>, BindError> {
    let (certificate_path, key_path) = (
        identity.join(HTTPS_CERTIFICATE_FILE),
        identity.join(HTTPS_KEY_FILE),
    );
    let refused = |path: &Path, problem: String| BindError::Certificate {
        path: path.to_owned(),
        problem,
    };
    let read = |path: &Path| fs::read(path).map_err(|error| refused(path, error.to_string()));
    server_config(&read(&certificate_path)?, &read(&key_path)?).map_err(|error| {
        let path = match error {
            HttpsError::Key(_) => &key_path,
            HttpsError::Chain(_) | HttpsError::NoCertificate | HttpsError::Rustls(_) => &certificate_path,
        };
        refused(path, error.to_string())
    })
}

/// Accepts connections and enforces the connection limit.
#[derive(Clone)]
struct Acceptor {
    terms: Arc<ConnectionContext>,
    slots: Arc<Slots>,
    drain: Duration,
    shutdown: CancellationToken,
}

impl Acceptor {
    async fn serve(self, listener: TcpListener, tls: Option<InUse>) {
        let mut connections = JoinSet::new();
        loop {
            let accepted = tokio::select! {
                accepted = listener.accept() => accepted,
                Some(_) = connections.join_next(), if !connections.is_empty() => continue,
                () = self.shutdown.cancelled() => break,
            };
            match accepted {
                Ok((stream, address)) => self.admit(
                    &mut connections,
                    stream,
                    link::socket::canonical(address),
                    tls.as_ref(),
                ),
                Err(error) => {
                    tracing::warn!(%error, "a connection could not be accepted");
                    tokio::time::sleep(ACCEPT_RETRY).await;
                }
            }
        }
        drop(listener);
        let all_ended = async { while connections.join_next().await.is_some() {} };
        if tokio::time::timeout(self.drain, all_ended).await.is_err() {
            tracing::warn!("some requests did not end in time and are broken off");
        }
    }

    fn admit(
        &self,
        connections: &mut JoinSet<()>,
        stream: TcpStream,
        address: SocketAddr,
        tls: Option<&InUse>,
    ) {
        let Some(ticket) = self.slots.take(address.ip(), Instant::now()) else {
            return tracing::debug!(%address, "every connection is busy: a new one is closed");
        };
        let _ = stream.set_nodelay(true);
        let acceptor = tls.map(|tls| TlsAcceptor::from(tls.now()));
        let context = Arc::clone(&self.terms);
        connections.spawn(async move {
            let slot = &ticket.slot;
            tokio::select! {
                biased;
                () = context.connection(stream, Peer { address, slot }, acceptor) => {}
                () = slot.lost() => tracing::debug!(%address, "a slow connection is closed to make room"),
            }
            drop(ticket);
        });
    }
}
