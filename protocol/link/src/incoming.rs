//! An incoming link, from its first packet until it becomes a member's connection or a guest's.
//!
//! Members and guests have different types, so a machine without a certificate can never be mistaken for a member.

use std::net::SocketAddr;
use std::sync::Arc;

use tokio::time::timeout;

use crate::carrier::Carrier;
use crate::closed::{self, Closed, code};
use crate::connection::{Connection, MemberError};
use crate::greeting;
use crate::handshake::Protocol;
use crate::join::{Guest, GuestPurpose};
use crate::limits::Limits;

/// A peer that has begun to dial us. Dropping it refuses the peer.
#[derive(Debug)]
pub struct Incoming {
    inner: quinn::Incoming,
    carrier: Carrier,
    limits: Arc<Limits>,
}

/// A peer that was admitted.
#[derive(Debug)]
pub enum Accepted {
    /// A member of the cluster, authenticated by its certificate.
    Member(Connection),
    /// An unauthenticated machine that wants to join, renew its certificate or probe the connection.
    Guest(Guest),
}

#[derive(Debug, thiserror::Error)]
pub enum AcceptError {
    /// The handshake failed, for example because of another cluster's certificate, an expired certificate, or no common
    /// version.
    #[error("{remote} was not let in: {reason}")]
    Handshake { remote: SocketAddr, reason: Closed },
    #[error("{remote} was not let in: its handshake took longer than {milliseconds} ms")]
    TimedOut { remote: SocketAddr, milliseconds: u64 },
    /// The certificate is missing or names no member.
    #[error("{remote} was not let in: {source}")]
    NotAMember { remote: SocketAddr, source: MemberError },
}

// === impl Incoming ===

impl Incoming {
    pub(crate) fn new(inner: quinn::Incoming, carrier: Carrier, limits: Arc<Limits>) -> Self {
        Self {
            inner,
            carrier,
            limits,
        }
    }

    pub fn remote_address(&self) -> SocketAddr {
        crate::socket::canonical(self.inner.remote_address())
    }

    /// Completes the handshake, authenticates the peer, and tells it that it is admitted or why not. This can take up
    /// to the handshake timeout, so run it in its own task.
    pub async fn establish(self) -> Result<Accepted, AcceptError> {
        let remote = self.remote_address();
        let milliseconds = self.limits.handshake_timeout_ms;
        let limits = self.limits.clone();
        timeout(limits.handshake_timeout(), self.shake_hands())
            .await
            .unwrap_or(Err(AcceptError::TimedOut { remote, milliseconds }))
    }

    async fn shake_hands(self) -> Result<Accepted, AcceptError> {
        let remote = self.remote_address();
        let failed = |reason| AcceptError::Handshake { remote, reason };
        let connection = self.inner.await.map_err(|error| failed(error.into()))?;
        let accepted = match Protocol::of(&connection) {
            Some(Protocol::Join) => Accepted::Guest(Guest::new(connection.clone(), GuestPurpose::Join)),
            Some(Protocol::Renewal) => Accepted::Guest(Guest::new(connection.clone(), GuestPurpose::Renewal)),
            Some(Protocol::Probe) => Accepted::Guest(Guest::new(connection.clone(), GuestPurpose::Probe)),
            Some(Protocol::Member(_)) | None => {
                Connection::of_member(connection.clone(), self.carrier, &self.limits)
                    .map(Accepted::Member)
                    .map_err(|source| {
                        closed::close(&connection, code::REFUSED, &source.to_string());
                        AcceptError::NotAMember { remote, source }
                    })?
            }
        };
        greeting::admit(&connection).await.map_err(failed)?;
        Ok(accepted)
    }
}
