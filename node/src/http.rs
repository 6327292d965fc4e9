//! What the node is to candidates' devices: HTTPS (and plain HTTP on loopback, where a browser trusts it) under `/api/v1`, and
//! the page itself. Parses, limits, asks [`crate::attempts`] and the feed's catalogue, and words the answers. It decides
//! nothing about an exam, and no request ever waits for the WAN.

pub mod admission;
pub mod api;
mod asked;
pub mod backend;
mod connection;
pub mod cors;
pub mod extract;
pub mod forms;
mod hall;
pub mod handlers;
mod headers;
mod landing;
pub mod limiter;
pub mod listener;
mod look_again;
pub mod metrics;
mod other_nodes;
pub mod page;
mod portal;
pub mod problem;
pub mod route;
mod routes;
mod stream;
#[cfg(test)]
mod tests;
mod whereabouts;

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};

pub use backend::Backend;
pub use listener::{BindError, HttpServer};

/// The font that comes with the package, so that it needs no network.
const PACKAGED_FONT: &str = "/usr/share/pariksha-node/NotoSansDevanagari-Regular.ttf";

/// The same where fonts-noto-core puts it.
const DEBIANS_FONT: &str = "/usr/share/fonts/truetype/noto/NotoSansDevanagari-Regular.ttf";

/// The `[http]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Where HTTPS is served to candidates.
    pub https_address: SocketAddr,
    /// A chain of certificates that browsers trust, PEM, in the place of the one that the centre sends. Read again when it changes.
    pub certificate_file: Option<PathBuf>,
    /// Its key, PEM.
    pub key_file: Option<PathBuf>,
    /// Where plain HTTP is served, for this machine only; refused for any other address than loopback.
    pub plain_address: Option<SocketAddr>,
    /// A further address, usually port 80, at which plain HTTP leads to HTTPS. The HTTPS port always does that.
    pub landing_address: Option<SocketAddr>,
    /// Connections at once; the first request of a further one is answered with 503 and told where else to go.
    pub connections_max: usize,
    /// Requests that are worked on at once; further ones are answered with 503 and told where else to go.
    pub requests_max: usize,
    /// A request's body at most.
    pub body_bytes_max: usize,
    /// How long a body may take, in seconds.
    pub body_seconds: u64,
    /// How long a connection may stand without a request, and a request's head may take, in seconds.
    pub idle_seconds: u64,
    /// How long a connection may stand without a request before its buffers are given back, in seconds (it happens within
    /// twice this time); the next request on it takes some 50 µs of CPU more.
    pub rest_seconds: u64,
    /// TLS handshakes at once; further clients wait for a place without taking memory for one.
    pub handshakes_max: usize,
    /// How long a TLS handshake may take, in seconds, the wait for a place included; a place is held for a third of it.
    pub handshake_seconds: u64,
    /// How long requests may go on after a stop was asked for, in seconds.
    pub drain_seconds: u64,
    /// How long a sign-in lasts, in hours.
    pub token_hours: u32,
    /// A font file (TTF or WOFF2) for devices that cannot show Devanagari; none is served where it is not there.
    pub devanagari_font: PathBuf,
    /// A portal on this machine, to which `/marks/` is forwarded. The pages then speak of slips. `pariksha serve` sets it.
    pub portal_address: Option<SocketAddr>,
    /// The name at the top of the exam page, if that is not to be Pariksha's. `pariksha serve` sets it.
    pub institution: String,
    /// How many requests of each kind.
    pub rates: limiter::Settings,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            https_address: SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 8443),
            certificate_file: None,
            key_file: None,
            plain_address: None,
            landing_address: None,
            connections_max: 16_384,
            requests_max: 2_048,
            body_bytes_max: 128 * 1024,
            body_seconds: 10,
            idle_seconds: 75,
            rest_seconds: 5,
            handshakes_max: 512,
            handshake_seconds: 10,
            drain_seconds: 5,
            token_hours: 12,
            devanagari_font: PathBuf::from(if Path::new(PACKAGED_FONT).exists() {
                PACKAGED_FONT
            } else {
                DEBIANS_FONT
            }),
            portal_address: None,
            institution: String::new(),
            rates: limiter::Settings::default(),
        }
    }
}

impl Settings {
    /// What replaces a board's words on the pages, as JSON, if this node serves a class.
    fn class_words(&self) -> Option<&'static str> {
        self.portal_address.map(|_| ::page::CLASS_WORDS)
    }
}
