//! What carries a link's packets.

use serde::{Deserialize, Serialize};

/// What carries a link's packets. The link is the same on both.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Carrier {
    /// QUIC's own UDP datagrams.
    Udp,
    /// A TLS connection, where a network drops UDP.
    Tcp,
}

impl Carrier {
    /// What is left to try when this one does badly.
    #[must_use]
    pub fn other(self) -> Self {
        match self {
            Self::Udp => Self::Tcp,
            Self::Tcp => Self::Udp,
        }
    }
}
