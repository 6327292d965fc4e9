//! What carries a link's packets.

use serde::{Deserialize, Serialize};

/// What carries a link's packets. The link is the same on both.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Carrier {
    /// Datagrams.
    Udp,
    /// A TLS connection, where a network drops UDP.
    Tcp,
}
