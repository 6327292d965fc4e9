//! The link of a machine that shows no certificate: it is not a member yet, or its certificate is to be renewed, and may have expired.
//!
//! `pariksha-node join` dials a coordinator knowing nothing but the fingerprint of the cluster's CA; the coordinator
//! sees a [`Guest`]. A guest has no name and no way to become a [`crate::Connection`]: it gets a certificate over
//! this link and dials again.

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

/// A guest's messages are small: a token, a signing request, a certificate.
pub const GUEST_MESSAGE_BYTES_MAX: usize = 64 * 1024;

/// How long a guest and its coordinator wait for each other after the handshake, in all. The longest message needs 35 s at 16 kbit/s.
pub const GUEST_TIME_MAX: Duration = Duration::from_secs(45);

/// A guest may have this many streams open at once; joining needs one.
pub const GUEST_STREAMS_MAX: u8 = 4;

/// What a guest comes for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GuestPurpose {
    /// To become a member.
    Join,
    /// For a certificate in the place of one that ends, or has ended.
    Renewal,
    /// To see whether the centre can be reached, and what time it is there.
    Probe,
}

/// By what a machine knows its cluster.
#[derive(Debug, Clone)]
pub enum TrustAnchor {
    /// By a token's fingerprint.
    Pinned(Fingerprint),
    /// As a member.
    Trusted(Authorities),
}

/// The coordinator's end of a link with a machine that has not proved who it is.
#[derive(Debug, Clone)]
pub struct Guest {
    inner: quinn::Connection,
    purpose: GuestPurpose,
}

/// The guest's end: the answering side is a coordinator under the pinned CA.
#[derive(Debug)]
pub struct Joining {
    inner: quinn::Connection,
    socket: quinn::Endpoint,
    authority_pem: String,
}

/// Dials a coordinator in order to join, from a socket of its own. Returns once a coordinator under the CA with this
/// fingerprint has answered.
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

/// The same for a member that wants a new certificate: it knows whom it trusts, and shows no certificate.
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

/// Dials a coordinator for a look, by one carrier and whatever this machine's clock says.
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

/// Dials from a socket of its own, so that nothing of it stands with the members' links.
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

    /// What it comes for.
    pub fn purpose(&self) -> GuestPurpose {
        self.purpose
    }

    /// The next stream that the guest opens. Cancel-safe.
    pub async fn accept_stream(&self) -> Result<FramedStream, Closed> {
        let streams = self.inner.accept_bi().await?;
        Ok(FramedStream::with_guest(
            &self.inner,
            streams,
            GUEST_MESSAGE_BYTES_MAX,
        ))
    }

    /// Where the guest dials from.
    pub fn remote_address(&self) -> SocketAddr {
        crate::socket::canonical(self.inner.remote_address())
    }

    /// Closes the link and tells the guest why.
    pub fn close(&self, reason: &str) {
        closed::close(&self.inner, code::DONE, reason);
    }

    /// Waits until the link ends, and says why. Cancel-safe.
    pub async fn closed(&self) -> Closed {
        self.inner.closed().await.into()
    }
}

// === impl Joining ===

impl Joining {
    /// The certificate of the cluster's CA in PEM, checked against the fingerprint.
    pub fn authority_pem(&self) -> &str {
        &self.authority_pem
    }

    /// Opens a stream; the coordinator sees it with the first message. Cancel-safe.
    pub async fn open(&self) -> Result<FramedStream, Closed> {
        let streams = self.inner.open_bi().await?;
        Ok(FramedStream::with_guest(
            &self.inner,
            streams,
            GUEST_MESSAGE_BYTES_MAX,
        ))
    }

    /// Asks the one thing for which a newcomer comes, and closes the link; `None` if the coordinator gives no answer.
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

    /// Closes the link and waits a moment until the coordinator has heard of it.
    pub async fn close(self, reason: &str) {
        closed::close(&self.inner, code::DONE, reason);
        // Not heard in time is no harm: the coordinator notices by its idle timeout.
        let _ = timeout(SHUTDOWN_WAIT, self.socket.wait_idle()).await;
    }
}
