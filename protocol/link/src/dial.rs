//! Dialling, from the first packet until the other side sends its admission byte. Members and joining machines both use
//! it.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use crate::carrier::Carrier;
use crate::closed::Closed;
use crate::greeting;
use crate::limits::Limits;
use crate::tls::TlsError;
use crate::tunnel::{self, Closing};

/// The head start that UDP gets before TCP is tried in parallel.
const TCP_AFTER: Duration = Duration::from_secs(2);

/// An outgoing link that the other side has admitted.
pub(crate) struct Dialled {
    pub(crate) connection: quinn::Connection,
    pub(crate) socket: quinn::Endpoint,
    pub(crate) carrier: Carrier,
}

/// The parameters for dialling one peer.
pub(crate) struct Call<'a> {
    pub(crate) config: quinn::ClientConfig,
    /// The peer's UDP address, from which the TCP address is derived.
    pub(crate) address: SocketAddr,
    pub(crate) server_name: String,
    pub(crate) limits: &'a Limits,
}

#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    /// The QUIC handshake could not even be started, for example because the TCP tunnel could not be opened.
    #[error("{address} cannot be dialled: {reason}")]
    NotDialled { address: SocketAddr, reason: String },
    #[error("{address} did not answer within {milliseconds} ms: it is down, or UDP does not get through")]
    Unanswered { address: SocketAddr, milliseconds: u64 },
    /// The link ended before the peer had admitted this side.
    #[error("{address}: {reason}")]
    Refused {
        address: SocketAddr,
        /// Which side ended the link, and why.
        reason: Closed,
    },
    /// The identity or the pinned CA fingerprint cannot be used.
    #[error(transparent)]
    Tls(#[from] TlsError),
}

impl Call<'_> {
    /// Dials over the carrier `only`, or over either carrier if `only` is `None`.
    pub(crate) async fn by(
        &self,
        only: Option<Carrier>,
        socket: &quinn::Endpoint,
        closing: Option<Closing>,
    ) -> Result<Dialled, ConnectError> {
        match only {
            None => self.by_either(socket, closing).await,
            Some(Carrier::Udp) => self.by_udp(socket).await,
            Some(Carrier::Tcp) => self.by_tcp(closing).await,
        }
    }

    pub(crate) async fn by_udp(&self, socket: &quinn::Endpoint) -> Result<Dialled, ConnectError> {
        self.through(socket.clone(), self.address, Carrier::Udp).await
    }

    async fn by_tcp(&self, closing: Option<Closing>) -> Result<Dialled, ConnectError> {
        let not_dialled = |address, reason| ConnectError::NotDialled { address, reason };
        let address = self.limits.tcp_address(self.address);
        let address = address.ok_or_else(|| not_dialled(self.address, "TCP is not tried".to_owned()))?;
        let socket = timeout(self.limits.first_answer_timeout(), tunnel::open(address, closing))
            .await
            .unwrap_or_else(|late| Err(late.into()))
            .map_err(|error| not_dialled(address, format!("TCP: {error}")))?;
        self.through(socket, address, Carrier::Tcp).await
    }

    /// Dials over UDP and, if there is no answer after [`TCP_AFTER`], over TCP in parallel. The first link to be
    /// admitted wins. UDP is not abandoned, because a slow line is slow for both carriers.
    async fn by_either(
        &self,
        socket: &quinn::Endpoint,
        closing: Option<Closing>,
    ) -> Result<Dialled, ConnectError> {
        let mut by_udp = Box::pin(self.by_udp(socket));
        if self.limits.tcp_address(self.address).is_none() {
            return by_udp.await;
        }
        let mut by_tcp = Box::pin(async {
            sleep(TCP_AFTER).await;
            self.by_tcp(closing).await
        });
        let is_answer = |outcome: &Result<_, _>| matches!(outcome, Ok(_) | Err(ConnectError::Refused { .. }));
        tokio::select! {
            udp = &mut by_udp => if is_answer(&udp) { udp } else { Some(by_tcp.await).filter(is_answer).unwrap_or(udp) },
            tcp = &mut by_tcp => if is_answer(&tcp) { tcp } else { by_udp.await },
        }
    }

    async fn through(
        &self,
        socket: quinn::Endpoint,
        address: SocketAddr,
        carrier: Carrier,
    ) -> Result<Dialled, ConnectError> {
        let connection = dial(
            &socket,
            self.config.clone(),
            address,
            &self.server_name,
            self.limits,
        )
        .await?;
        Ok(Dialled {
            connection,
            socket,
            carrier,
        })
    }
}

/// Dials, completes the handshake and waits for the peer's admission byte, which confirms that it accepts us. All of it
/// must fit within the handshake timeout.
pub(crate) async fn dial(
    socket: &quinn::Endpoint,
    config: quinn::ClientConfig,
    address: SocketAddr,
    server_name: &str,
    limits: &Limits,
) -> Result<quinn::Connection, ConnectError> {
    let mut connecting = socket
        .connect_with(config, address, server_name)
        .map_err(|error| ConnectError::NotDialled {
            address,
            reason: error.to_string(),
        })?;
    let refused = |reason: Closed| match reason {
        Closed::TimedOut => ConnectError::Unanswered {
            address,
            milliseconds: limits.idle_timeout_ms,
        },
        reason => ConnectError::Refused { address, reason },
    };
    let unanswered = |within: Duration| ConnectError::Unanswered {
        address,
        milliseconds: within.as_millis() as u64,
    };
    let (first_answer_within, whole_within) = (limits.first_answer_timeout(), limits.handshake_timeout());
    let handshake = async {
        // Only the timeout matters here. Awaiting `connecting` below reports any other failure.
        let first_answer = timeout(first_answer_within, connecting.handshake_data()).await;
        drop(first_answer.map_err(|_| unanswered(first_answer_within))?);
        let connection = connecting.await.map_err(|error| refused(error.into()))?;
        greeting::await_admission(&connection).await.map_err(refused)?;
        Ok(connection)
    };
    timeout(whole_within, handshake)
        .await
        .unwrap_or_else(|_| Err(unanswered(whole_within)))
}
