//! One UDP socket that both dials and accepts links, and the TCP tunnels that replace it where UDP is dropped.
//!
//! A node or coordinator binds one endpoint at start and shuts it down last. Accepting takes two steps, so that a slow
//! handshake never delays the next one: call [`Endpoint::accept`] in the owner's loop, and
//! [`crate::Incoming::establish`] in a separate task.

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Mutex, OwnedSemaphorePermit, Semaphore, mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::carrier::Carrier;
use crate::closed::{Closed, SHUTDOWN_WAIT, code};
use crate::connection::Connection;
use crate::dial::{Call, ConnectError};
use crate::identity::Identity;
use crate::incoming::Incoming;
use crate::join::{Joining, renewal_connect};
use crate::limits::{Limits, LimitsError};
use crate::name::PeerName;
use crate::socket;
use crate::time_source::TimeSource;
use crate::tls::{self, Guests, TlsError};
use crate::tunnel;
use crate::verifier::Expect;

/// The maximum number of peers that arrived over TCP and are queued for `accept`.
const TUNNELLED_MAX: usize = 64;

/// The pause after a failed TCP accept, which usually means that the system is out of file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

#[derive(Debug, thiserror::Error)]
pub enum BindError {
    #[error(
        "UDP {address} cannot be bound: {source}; another process may use it, or the address is not this machine's"
    )]
    Address { address: SocketAddr, source: io::Error },
    #[error(transparent)]
    Limits(#[from] LimitsError),
    #[error(transparent)]
    Tls(#[from] TlsError),
}

/// One UDP socket that acts as both client and server under one identity. Clones share it.
#[derive(Debug, Clone)]
pub struct Endpoint {
    socket: quinn::Endpoint,
    identity: Arc<RwLock<Identity>>,
    guests: Guests,
    times: TimeSource,
    limits: Arc<Limits>,
    tunnels: Arc<Tunnels>,
    only_by: Option<Carrier>,
}

#[derive(Debug)]
struct Tunnels {
    closing: watch::Sender<bool>,
    arrive: mpsc::Sender<quinn::Incoming>,
    arrived: Mutex<mpsc::Receiver<quinn::Incoming>>,
}

// === impl Endpoint ===

impl Endpoint {
    /// Binds the socket, which is dual-stack for a wildcard address. Must be called within a tokio runtime.
    pub fn bind(
        address: SocketAddr,
        identity: &Identity,
        guests: Guests,
        limits: Limits,
    ) -> Result<Self, BindError> {
        Self::bind_by(address, identity, guests, TimeSource::default(), limits)
    }

    /// Like [`Self::bind`], but checks the validity of certificates against `times` instead of only the machine's
    /// clock.
    pub fn bind_by(
        address: SocketAddr,
        identity: &Identity,
        guests: Guests,
        times: TimeSource,
        limits: Limits,
    ) -> Result<Self, BindError> {
        limits.check()?;
        let server = tls::server_config(identity, guests, times.clone(), &limits)?;
        let socket = socket::bind_udp(address)
            .and_then(|socket| {
                let runtime = Arc::new(quinn::TokioRuntime);
                let config = quinn::EndpointConfig::default();
                quinn::Endpoint::new(config, Some(server), socket, runtime)
            })
            .map_err(|source| BindError::Address { address, source })?;
        let identity = Arc::new(RwLock::new(identity.clone()));
        let (arrive, arrived) = mpsc::channel(TUNNELLED_MAX);
        let tunnels = Tunnels {
            closing: watch::Sender::new(false),
            arrive,
            arrived: Mutex::new(arrived),
        };
        Ok(Self {
            tunnels: Arc::new(tunnels),
            only_by: None,
            socket,
            identity,
            guests,
            times,
            limits: Arc::new(limits),
        })
    }

    /// Returns the member name in this endpoint's certificate.
    pub fn name(&self) -> PeerName {
        self.identity
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .name()
    }

    /// Returns the bound address, with the actual port.
    pub fn local_addr(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }

    /// Returns a clone that dials coordinators only over `carrier`.
    #[must_use]
    pub fn only_by(&self, carrier: Carrier) -> Self {
        Self {
            only_by: Some(carrier),
            ..self.clone()
        }
    }

    /// Dials a member. Returns once the peer has proved to match `expected` and has admitted this side.
    pub async fn connect(&self, address: SocketAddr, expected: Expect) -> Result<Connection, ConnectError> {
        let config = {
            let identity = self.identity.read().unwrap_or_else(PoisonError::into_inner);
            tls::member_client_config(&identity, expected, self.times.clone(), &self.limits)?
        };
        let call = Call {
            config,
            address,
            server_name: expected.server_name(),
            limits: &self.limits,
        };
        // Only coordinators are dialled over TCP too. A node's TCP port serves the exam page, and no office firewall
        // separates the nodes of a site.
        let dialled = if matches!(
            expected,
            Expect::AnyCoordinator | Expect::Exactly(PeerName::Coordinator(_))
        ) {
            call.by(self.only_by, &self.socket, Some(self.tunnels.closing.subscribe()))
                .await?
        } else {
            call.by_udp(&self.socket).await?
        };
        Connection::of_member(dialled.connection, dialled.carrier, &self.limits).map_err(|error| {
            ConnectError::Refused {
                address,
                reason: Closed::RefusedHere(error.to_string()),
            }
        })
    }

    /// Waits for the next peer that dials this endpoint. Returns `None` once the endpoint is closed. Cancel-safe.
    ///
    /// UDP peers are refused while `connections_max` connections are open. From half that number on, they must first
    /// prove that they own their address (a QUIC retry).
    pub async fn accept(&self) -> Option<Incoming> {
        loop {
            let tunnelled = async { self.tunnels.arrived.lock().await.recv().await };
            let incoming = tokio::select! {
                incoming = self.socket.accept() => incoming?,
                Some(incoming) = tunnelled => return Some(Incoming::new(incoming, Carrier::Tcp, self.limits.clone())),
            };
            let open = self.socket.open_connections();
            if open >= self.limits.connections_max {
                tracing::warn!(remote = %incoming.remote_address(), open, "too many links: one is refused");
                incoming.refuse();
            } else if open >= self.limits.connections_max / 2 && incoming.may_retry() {
                // `may_retry` was checked, so this cannot fail. If it did, dropping `incoming` would refuse the link.
                let _ = incoming.retry();
            } else {
                return Some(Incoming::new(incoming, Carrier::Udp, self.limits.clone()));
            }
        }
    }

    /// Accepts links over TCP for as long as this future is polled, and passes them to [`Self::accept`]. TCP
    /// connections beyond `connections_max` are closed.
    pub async fn answer_tcp(self, listener: TcpListener) {
        let places = Arc::new(Semaphore::new(self.limits.connections_max));
        let mut opening = JoinSet::new();
        loop {
            let accepted = listener.accept().await;
            while opening.try_join_next().is_some() {}
            match (accepted, Arc::clone(&places).try_acquire_owned()) {
                (Ok((stream, _)), Ok(place)) => {
                    let limit = self.limits.handshake_timeout();
                    opening.spawn(timeout(limit, self.clone().take_tunnel(stream, place)));
                }
                (Ok((_, remote)), Err(_)) => tracing::warn!(%remote, "too many links by TCP: one is refused"),
                (Err(error), _) => {
                    tracing::warn!(%error, "a link by TCP could not be accepted");
                    sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }

    /// Sets up the tunnel on `stream` and queues the link inside it for `accept`. Failures are not logged, because the
    /// port is scanned all day.
    async fn take_tunnel(self, stream: TcpStream, place: OwnedSemaphorePermit) -> Option<()> {
        let identity = self.identity();
        let around = tls::tunnel_server_config(&identity).ok()?;
        let inside = tls::server_config(&identity, self.guests, self.times.clone(), &self.limits).ok()?;
        let closing = self.tunnels.closing.subscribe();
        let socket = tunnel::take(stream, (around, inside), closing, place)
            .await
            .ok()?;
        self.tunnels.arrive.send(socket.accept().await?).await.ok()
    }

    /// Dials a coordinator to renew this endpoint's certificate. It works even with an expired certificate, and the
    /// link allows nothing else.
    pub async fn ask_for_renewal(&self, address: SocketAddr) -> Result<Joining, ConnectError> {
        renewal_connect(address, &self.identity(), self.times.clone(), &self.limits).await
    }

    pub fn identity(&self) -> Identity {
        self.identity
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .clone()
    }

    /// Uses a renewed identity for all new links. Open links are not affected.
    pub fn renew(&self, identity: &Identity) -> Result<(), TlsError> {
        let server = tls::server_config(identity, self.guests, self.times.clone(), &self.limits)?;
        *self.identity.write().unwrap_or_else(PoisonError::into_inner) = identity.clone();
        self.socket.set_server_config(Some(server));
        Ok(())
    }

    /// Closes every link and accepts no more. Returns at once.
    pub fn close(&self) {
        self.socket.close(code::DONE.into(), b"the process stops");
        self.tunnels.closing.send_replace(true);
    }

    /// Closes every link and waits, for at most [`SHUTDOWN_WAIT`], until the peers have learnt of it.
    pub async fn shutdown(&self) {
        self.close();
        if timeout(SHUTDOWN_WAIT, self.socket.wait_idle()).await.is_err() {
            tracing::debug!(
                "some peers did not hear of the shutdown; they will notice by their idle timeout"
            );
        }
    }
}
