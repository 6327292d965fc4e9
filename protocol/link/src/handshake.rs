//! What a handshake settles: which protocol both sides speak from now on, and which certificates the other side showed.
//!
//! The versions are offered and taken by ALPN, so a peer without a common one is refused before a message is sent.

use quinn::crypto::rustls::HandshakeData;
use rustls_pki_types::CertificateDer;

/// The versions of the protocol between members that we speak, the newest first. `docs/reference/protocol.md` says what each one adds.
pub const MEMBER_PROTOCOLS: &[&str] = &[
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

/// The versions of the protocol of joining that we speak, the newest first.
pub const JOIN_PROTOCOLS: &[&str] = &["pariksha-join/1"];

/// The versions of the protocol of renewing a certificate that we speak, the newest first.
pub const RENEWAL_PROTOCOLS: &[&str] = &["pariksha-renew/1"];

/// The versions of the protocol of looking at the way to the centre that we speak, the newest first.
pub const PROBE_PROTOCOLS: &[&str] = &["pariksha-probe/1"];

/// What ALPN agreed on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    /// Between members, in this version.
    Member(u16),
    /// A guest's link, for a machine that wants to join.
    Join,
    /// For a new certificate.
    Renewal,
    /// To see whether the centre can be reached, and what time it is there.
    Probe,
}

// === impl Protocol ===

impl Protocol {
    /// What ALPN agreed on for this connection.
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

/// The certificates that the peer presented, its own first; empty if none.
pub(crate) fn presented_chain(connection: &quinn::Connection) -> Vec<CertificateDer<'static>> {
    connection
        .peer_identity()
        .and_then(|identity| identity.downcast::<Vec<CertificateDer<'static>>>().ok())
        .map(|chain| *chain)
        .unwrap_or_default()
}
