//! The results of a handshake: the protocol that both sides will speak, and the certificates that the peer presented.
//!
//! ALPN negotiates the version, so a peer without a common version is refused before any message is sent.

use quinn::crypto::rustls::HandshakeData;
use rustls_pki_types::CertificateDer;

/// The versions of the protocol between members, newest first. Coordinators speak all of them among each other, because
/// they are upgraded one at a time. A node's link always has the newest.
pub const MEMBER_PROTOCOLS: &[&str] = &[
    "pariksha/17",
    "pariksha/16",
    "pariksha/15",
    "pariksha/14",
    "pariksha/13",
    "pariksha/12",
    "pariksha/11",
    "pariksha/10",
    "pariksha/9",
    "pariksha/8",
    "pariksha/7",
    "pariksha/6",
    "pariksha/5",
    "pariksha/4",
    "pariksha/3",
    "pariksha/2",
];

/// The number of the first of [`MEMBER_PROTOCOLS`].
pub const LINK_VERSION: u16 = 17;

/// The supported versions of the protocol for joining, newest first.
pub const JOIN_PROTOCOLS: &[&str] = &["pariksha-join/1"];

/// The supported versions of the protocol for renewing a certificate, newest first.
pub const RENEWAL_PROTOCOLS: &[&str] = &["pariksha-renew/1"];

/// The supported versions of the protocol for probing the connection to the centre, newest first.
pub const PROBE_PROTOCOLS: &[&str] = &["pariksha-probe/1"];

/// The protocol that ALPN negotiated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    /// The protocol between members, in this version.
    Member(u16),
    /// A guest's link for joining the cluster.
    Join,
    /// A guest's link for renewing a certificate.
    Renewal,
    /// A guest's link for checking that the centre is reachable, and reading its clock.
    Probe,
}

// === impl Protocol ===

impl Protocol {
    /// Returns the protocol that ALPN negotiated for `connection`, or `None` if it is none of ours.
    pub(crate) fn of(connection: &quinn::Connection) -> Option<Self> {
        let data = connection.handshake_data()?.downcast::<HandshakeData>().ok()?;
        let name = String::from_utf8(data.protocol?).ok()?;
        if JOIN_PROTOCOLS.contains(&name.as_str()) {
            return Some(Self::Join);
        }
        if RENEWAL_PROTOCOLS.contains(&name.as_str()) {
            return Some(Self::Renewal);
        }
        if PROBE_PROTOCOLS.contains(&name.as_str()) {
            return Some(Self::Probe);
        }
        let known = MEMBER_PROTOCOLS.contains(&name.as_str());
        let (_, version) = name.split_once('/').filter(|_| known)?;
        version.parse().ok().map(Self::Member)
    }
}

/// Returns the certificates that the peer presented, its own first. The list is empty if it presented none.
pub(crate) fn presented_chain(connection: &quinn::Connection) -> Vec<CertificateDer<'static>> {
    connection
        .peer_identity()
        .and_then(|identity| identity.downcast::<Vec<CertificateDer<'static>>>().ok())
        .map_or_default(|chain| *chain)
}
