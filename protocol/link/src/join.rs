//! Links of machines that present no certificate, because they are not members yet or are renewing a certificate that
//! may have expired.
//!
//! `pariksha-node join` dials a coordinator knowing only the fingerprint of the cluster's CA, and the coordinator sees
//! a [`Guest`]. A guest has no name and can never become a [`crate::Connection`]. It obtains a certificate over this
//! link and dials again.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use serde::{Serialize, de::DeserializeOwned};
use tokio::time::timeout;

use crate::authorities::Authorities;
use crate::carrier::Carrier;
use crate::certificate;
use crate::closed::{self, Closed, SHUTDOWN_WAIT, code};
use crate::dial::{Call, ConnectError};
use crate::fingerprint::Fingerprint;
use crate::handshake::presented_chain;
use crate::identity::Identity;
use crate::limits::Limits;
use crate::stream::{FramedStream, StreamError};
use crate::time_source::TimeSource;
use crate::tls;
use crate::verifier::{Expect, Trust, pinned};

/// The maximum size of a message on a guest's link. Such messages are small: a token, a signing request or a
/// certificate.
pub const GUEST_MESSAGE_BYTES_MAX: usize = 64 * 1024;

/// The total time that a guest (a machine without a certificate) and its coordinator wait for each other after the
/// handshake. The longest message needs 35 s at 16 kbit/s.
pub const GUEST_TIME_MAX: Duration = Duration::from_secs(45);

/// The maximum number of streams that a guest may have open at once. Joining needs one.
pub const GUEST_STREAMS_MAX: u8 = 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GuestPurpose {
    Join,
    /// To replace a certificate that is expiring or has expired.
    Renewal,
    /// To check that the centre is reachable, and to read its clock.
    Probe,
}

/// How a machine recognises its cluster's coordinators.
#[derive(Debug, Clone)]
pub enum TrustAnchor {
    /// By the CA fingerprint in a join token.
    Pinned(Fingerprint),
    /// By the CAs that it trusts as a member.
    Trusted(Authorities),
}

/// The coordinator's end of a link with a machine that has not proved who it is.
#[derive(Debug, Clone)]
pub struct Guest {
    inner: quinn::Connection,
    purpose: GuestPurpose,
}

/// The guest's end of a link. The other side is a coordinator, verified against the pinned or trusted CA.
#[derive(Debug)]
pub struct Joining {
    inner: quinn::Connection,
    socket: quinn::Endpoint,
    authority_pem: String,
}

/// Dials a coordinator from a new socket, in order to join. Returns once a coordinator has answered with a certificate
/// from the CA that has `fingerprint`.
pub async fn join_connect(
    address: SocketAddr,
    fingerprint: Fingerprint,
    limits: &Limits,
) -> Result<Joining, ConnectError> {
    limits.check().map_err(|error| ConnectError::NotDialled {
        address,
        reason: error.to_string(),
    })?;
    let config = tls::join_client_config(fingerprint, limits)?;
    let (inner, socket) = dial_as_guest(address, config, None, limits).await?;
    let chain = presented_chain(&inner);
    let authority_pem = pinned(&chain, fingerprint)
        .map(certificate::to_pem)
        .ok_or_else(|| {
            let reason = Closed::RefusedHere("the pinned CA certificate was not presented".to_owned());
            ConnectError::Refused { address, reason }
        })?;
    Ok(Joining {
        inner,
        socket,
        authority_pem,
    })
}

/// Dials a coordinator as a guest, to renew the certificate of `identity`. It verifies the coordinator against the
/// identity's CAs, and presents no certificate.
pub(crate) async fn renewal_connect(
    address: SocketAddr,
    identity: &Identity,
    times: TimeSource,
    limits: &Limits,
) -> Result<Joining, ConnectError> {
    let config = tls::renewal_client_config(identity, times, limits)?;
    let (inner, socket) = dial_as_guest(address, config, None, limits).await?;
    Ok(Joining {
        inner,
        socket,
        authority_pem: identity.authorities().pem().to_owned(),
    })
}

/// Dials a coordinator over `carrier` to probe the connection. It works even if this machine's clock is wrong.
pub async fn probe_connect(
    address: SocketAddr,
    known: TrustAnchor,
    carrier: Carrier,
    limits: &Limits,
) -> Result<Joining, ConnectError> {
    let trust = match known {
        TrustAnchor::Pinned(fingerprint) => Trust::Pinned(fingerprint),
        TrustAnchor::Trusted(authorities) => Trust::Member {
            authorities,
            expect: Expect::AnyCoordinator,
        },
    };
    let config = tls::probe_client_config(trust, limits)?;
    let (inner, socket) = dial_as_guest(address, config, Some(carrier), limits).await?;
    Ok(Joining {
        inner,
        socket,
        authority_pem: String::new(),
    })
}

/// Dials from a new socket, so that the guest link shares no state with the member links.
async fn dial_as_guest(
    address: SocketAddr,
    config: quinn::ClientConfig,
    only_by: Option<Carrier>,
    limits: &Limits,
) -> Result<(quinn::Connection, quinn::Endpoint), ConnectError> {
    let own: SocketAddr = match address {
        SocketAddr::V4(_) => (Ipv4Addr::UNSPECIFIED, 0).into(),
        SocketAddr::V6(_) => (Ipv6Addr::UNSPECIFIED, 0).into(),
    };
    let socket = UdpSocket::bind(own)
        .and_then(|socket| {
            let runtime = Arc::new(quinn::TokioRuntime);
            quinn::Endpoint::new(quinn::EndpointConfig::default(), None, socket, runtime)
        })
        .map_err(|error| ConnectError::NotDialled {
            address,
            reason: error.to_string(),
        })?;
    let call = Call {
        config,
        address,
        server_name: Expect::AnyCoordinator.server_name(),
        limits,
    };
    let dialled = call.by(only_by, &socket, None).await?;
    Ok((dialled.connection, dialled.socket))
}

// === impl Guest ===

impl Guest {
    pub(crate) fn new(inner: quinn::Connection, purpose: GuestPurpose) -> Self {
        inner.set_max_concurrent_bi_streams(GUEST_STREAMS_MAX.into());
        Self { inner, purpose }
    }

    pub fn purpose(&self) -> GuestPurpose {
        self.purpose
    }

    /// Waits for the next stream that the guest opens. Cancel-safe.
    pub async fn accept_stream(&self) -> Result<FramedStream, Closed> {
        let streams = self.inner.accept_bi().await?;
        Ok(FramedStream::with_guest(
            &self.inner,
            streams,
            GUEST_MESSAGE_BYTES_MAX,
        ))
    }

    pub fn remote_address(&self) -> SocketAddr {
        crate::socket::canonical(self.inner.remote_address())
    }

    /// Closes the link and tells the guest why.
    pub fn close(&self, reason: &str) {
        closed::close(&self.inner, code::DONE, reason);
    }

    /// Waits until the link ends, and returns the reason. Cancel-safe.
    pub async fn closed(&self) -> Closed {
        self.inner.closed().await.into()
    }
}

// === impl Joining ===

impl Joining {
    /// Returns the cluster's CA in PEM. When joining, it was checked against the fingerprint. When renewing, it is the
    /// member's own list of CAs, and for a probe it is empty.
    pub fn authority_pem(&self) -> &str {
        &self.authority_pem
    }

    /// Opens a stream. The coordinator learns of it only with its first message. Cancel-safe.
    pub async fn open(&self) -> Result<FramedStream, Closed> {
        let streams = self.inner.open_bi().await?;
        Ok(FramedStream::with_guest(
            &self.inner,
            streams,
            GUEST_MESSAGE_BYTES_MAX,
        ))
    }

    /// Sends one request, reads the response and closes the link. Returns `None` if the coordinator ends the stream
    /// without a response.
    pub async fn ask<Answer: DeserializeOwned>(
        self,
        question: &impl Serialize,
    ) -> Result<Option<Answer>, StreamError> {
        let asked = async {
            let mut stream = self.open().await?;
            stream.send_message(question).await?;
            stream.finish()?;
            stream.recv_message().await
        };
        let answer = asked.await;
        self.close("it has its answer").await;
        answer
    }

    /// Closes the link and waits briefly until the coordinator has learnt of it.
    pub async fn close(self, reason: &str) {
        closed::close(&self.inner, code::DONE, reason);
        // A timeout is harmless: the coordinator's idle timeout then closes its end.
        let _ = timeout(SHUTDOWN_WAIT, self.socket.wait_idle()).await;
    }
}
