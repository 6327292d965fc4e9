//! A link to a member of the cluster: streams, datagrams, and the peer's name.
//!
//! The name always comes from the peer's certificate, verified against the CA, and never from the peer's messages.

use std::net::SocketAddr;

use bytes::Bytes;
use quinn::SendDatagramError;

use crate::carrier::Carrier;
use crate::certificate::{self, CertificateError};
use crate::closed::{self, Closed, code};
use crate::handshake::{LINK_VERSION, Protocol, presented_chain};
use crate::limits::Limits;
use crate::name::PeerName;
use crate::progress::Progress;
use crate::stream::FramedStream;

/// Why a peer that completed the handshake is not accepted as a member.
#[derive(Debug, thiserror::Error)]
pub enum MemberError {
    #[error("it presented no certificate; a machine without one must join first")]
    NoCertificate,
    /// The peer's certificate does not name a member.
    #[error(transparent)]
    Certificate(#[from] CertificateError),
    /// ALPN did not agree on a version of the protocol between members.
    #[error("it speaks no version of the protocol between members")]
    NoProtocol,
    /// The handshake accepts an older node's version only so that the node is told this.
    #[error(
        "this exam server needs the upgrade to the main server's version; until then it keeps its answers"
    )]
    OlderNode,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DatagramError {
    /// The datagram is too large for the path, or the peer accepts no datagrams.
    #[error("a datagram of {bytes} bytes does not fit this link, which carries {bytes_max}")]
    TooLarge {
        bytes: usize,
        /// The largest datagram that the link currently carries, or 0 if the peer accepts none.
        bytes_max: usize,
    },
    #[error(transparent)]
    Closed(#[from] Closed),
}

/// A link to a member. Clones share the link, which closes when the last clone and its streams are dropped.
#[derive(Debug, Clone)]
pub struct Connection {
    inner: quinn::Connection,
    peer: PeerName,
    version: u16,
    carrier: Carrier,
    message_bytes_max: usize,
}

// === impl Connection ===

impl Connection {
    pub(crate) fn of_member(
        inner: quinn::Connection,
        carrier: Carrier,
        limits: &Limits,
    ) -> Result<Self, MemberError> {
        let Some(Protocol::Member(version)) = Protocol::of(&inner) else {
            return Err(MemberError::NoProtocol);
        };
        let chain = presented_chain(&inner);
        let peer = certificate::member_name(chain.first().ok_or(MemberError::NoCertificate)?)?;
        if matches!(peer, PeerName::Node(_)) && version < LINK_VERSION {
            return Err(MemberError::OlderNode);
        }
        Ok(Self {
            inner,
            peer,
            version,
            carrier,
            message_bytes_max: limits.message_bytes_max,
        })
    }

    /// Returns the name in the peer's certificate.
    pub fn peer(&self) -> PeerName {
        self.peer
    }

    /// Returns the protocol version that both sides negotiated. Only a link between coordinators can have an older one.
    pub fn protocol_version(&self) -> u16 {
        self.version
    }

    pub fn carrier(&self) -> Carrier {
        self.carrier
    }

    /// Returns a handle that observes this link's traffic, for timeouts that measure silence.
    pub fn progress(&self) -> Progress {
        Progress::new(self.inner.clone())
    }

    /// Opens a stream, waiting while the peer's limit on open streams is reached. The peer learns of the stream only
    /// with its first message. Cancel-safe.
    pub async fn open(&self) -> Result<FramedStream, Closed> {
        let streams = self.inner.open_bi().await?;
        Ok(FramedStream::new(&self.inner, streams, self.message_bytes_max))
    }

    /// Waits for the next stream that the peer opens. Cancel-safe.
    pub async fn accept_stream(&self) -> Result<FramedStream, Closed> {
        let streams = self.inner.accept_bi().await?;
        Ok(FramedStream::new(&self.inner, streams, self.message_bytes_max))
    }

    /// Sends a datagram, which may be lost, duplicated or reordered. Never blocks: if the queue is full, the oldest
    /// queued datagrams are dropped.
    pub fn send_datagram(&self, datagram: Bytes) -> Result<(), DatagramError> {
        let bytes = datagram.len();
        self.inner.send_datagram(datagram).map_err(|error| match error {
            SendDatagramError::ConnectionLost(reason) => DatagramError::Closed(reason.into()),
            SendDatagramError::TooLarge
            | SendDatagramError::UnsupportedByPeer
            | SendDatagramError::Disabled => DatagramError::TooLarge {
                bytes,
                bytes_max: self.max_datagram_size().unwrap_or(0),
            },
        })
    }

    /// Waits for the next datagram from the peer. Cancel-safe.
    pub async fn read_datagram(&self) -> Result<Bytes, Closed> {
        Ok(self.inner.read_datagram().await?)
    }

    /// Returns the size of the largest datagram that can be sent now, or `None` if the peer accepts none. It is about
    /// 1200 bytes at first, and changes with the path.
    pub fn max_datagram_size(&self) -> Option<usize> {
        self.inner.max_datagram_size()
    }

    /// Closes the link and sends the peer the first 200 bytes of `reason`.
    pub fn close(&self, reason: &str) {
        closed::close(&self.inner, code::DONE, reason);
    }

    /// Closes the link and tells the peer that it is no longer a member of the cluster.
    pub fn dismiss(&self, reason: &str) {
        closed::close(&self.inner, code::DISMISSED, reason);
    }

    /// Waits until the link ends, and returns the reason. Cancel-safe.
    pub async fn closed(&self) -> Closed {
        self.inner.closed().await.into()
    }

    /// Returns why the link ended, or `None` while it is open.
    pub fn close_reason(&self) -> Option<Closed> {
        self.inner.close_reason().map(Closed::from)
    }

    /// Returns the peer's address, which changes if the peer moves to another network.
    pub fn remote_address(&self) -> SocketAddr {
        crate::socket::canonical(self.inner.remote_address())
    }
}
