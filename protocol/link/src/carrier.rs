//! The transport underneath a link: UDP, or a TCP tunnel.

use serde::{Deserialize, Serialize};

/// The transport that carries a link's QUIC packets. The link behaves the same on both.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Carrier {
    /// QUIC's own UDP datagrams.
    Udp,
    /// A TLS tunnel over TCP, for networks that drop UDP.
    Tcp,
}

impl Carrier {
    /// Returns the other carrier, to be tried when this one performs badly.
    #[must_use]
    pub fn other(self) -> Self {
        match self {
            Self::Udp => Self::Tcp,
            Self::Tcp => Self::Udp,
        }
    }
}
