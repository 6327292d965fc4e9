//! Replication within the site: every node streams its log to every other node, and stores copies of theirs. Through
//! it, the acknowledger learns that a peer has a frame on disk, a dead peer's candidates are served from its copy, and
//! the shipper can deliver a dead peer's log.
//!
//! - [`crate::log::on_disk`] stores the copies.
//! - `dialler` keeps one connection to each peer.
//! - `sender` streams this node's logs to one peer, and `receiver` accepts a peer's.
//! - `puller` fetches what is missing here and nobody pushes: this node's earlier incarnations after a wiped disk, or a
//!   dead third node's log.
//! - `liveness` decides whether a peer is confirming frames.

mod dialler;
mod liveness;
mod peers;
mod puller;
mod receiver;
mod sender;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};

pub use dialler::{Deps, start};
pub use peers::{PeerView, Peers};
pub use receiver::{PeerRequests, serve};

/// The `[peers]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The timeout for dialling a peer, in milliseconds.
    pub dial_timeout_ms: u64,
    /// How often a connected peer is asked which logs it has, in milliseconds. This also serves as its heartbeat.
    pub ask_every_ms: u64,
    /// The timeout for a peer's answer, after which it is dialled again, in milliseconds.
    pub silence_max_ms: u64,
    /// How long a peer may be behind without confirming a frame before acknowledgements stop waiting for it, in
    /// milliseconds.
    pub unconfirmed_max_ms: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            dial_timeout_ms: 2_000,
            ask_every_ms: 1_000,
            silence_max_ms: 2_000,
            unconfirmed_max_ms: 1_000,
        }
    }
}
