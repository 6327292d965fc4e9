//! Dialling: from the first packet to the other side's word of admission, the same for members and for machines that join.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use crate::carrier::Carrier;
use crate::closed::Closed;
use crate::greeting;
use crate::limits::Limits;
use crate::tls::TlsError;
use crate::tunnel::{self, Closing};

/// How long UDP has for itself before TCP is tried beside it.
const TCP_AFTER: Duration = Duration::from_secs(2);

/// A link that was admitted.
pub(crate) struct Dialled {
    pub(crate) connection: quinn::Connection,
    pub(crate) socket: quinn::Endpoint,
    pub(crate) carrier: Carrier,
}

/// Whom to dial, and how.
pub(crate) struct Call<'a> {
    pub(crate) config: quinn::ClientConfig,
    /// The UDP address.
    pub(crate) address: SocketAddr,
    pub(crate) server_name: String,
    pub(crate) limits: &'a Limits,
}

/// Why a peer could not be linked to.
#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    /// The dialling itself is impossible here.
    #[error("{address} cannot be dialled: {reason}")]
    NotDialled {
        /// Whom we dialled.
        address: SocketAddr,
        /// Why the attempt could not begin, for the message.
        reason: String,
    },
    /// Nobody answered in time.
    #[error("{address} did not answer within {milliseconds} ms: it is down, or UDP does not get through")]
    Unanswered {
        /// Whom we dialled.
        address: SocketAddr,
        /// How long we waited.
        milliseconds: u64,
    },
    /// The link ended before it was admitted.
    #[error("{address}: {reason}")]
    Refused {
        /// Whom we dialled.
        address: SocketAddr,
        /// Who refused whom, and why.
        reason: Closed,
    },
    /// The identity or pin cannot be used.
    #[error(transparent)]
    Tls(#[from] TlsError),
}

impl Call<'_> {
    /// By one carrier, or by either.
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

    /// By UDP alone.
    pub(crate) async fn by_udp(&self, socket: &quinn::Endpoint) -> Result<Dialled, ConnectError> {
        self.through(socket.clone(), self.address, Carrier::Udp).await
    }

    /// By TCP alone.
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

    /// By UDP and, while that has no answer, by TCP beside it. What is admitted first stays: a slow line needs its time for either.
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

/// Dials, shakes hands and waits for the word of admission, all within the handshake timeout.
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
        // Why it failed, if it did, is told by the connection.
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
