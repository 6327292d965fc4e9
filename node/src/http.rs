//! The HTTP server for candidates' devices: the API under `/api/v1` and the exam page. It serves HTTPS, and plain HTTP
//! on loopback, where browsers trust it. It parses and rate-limits requests, calls [`crate::attempts`] and the feed's
//! catalogue, and builds the responses. It decides nothing about an exam. Only a sign-in that is refused, or finds no test
//! to sit, waits for the WAN, and only briefly.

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
mod probe;
pub mod problem;
pub mod route;
mod routes;
mod slots;
mod stream;
#[cfg(test)]
mod tests;
mod totals;
mod whereabouts;

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
};

use daemon::TrustedProxies;
use serde::{Deserialize, Serialize};

pub use backend::Backend;
pub use listener::{BindError, HttpServer};

/// The path of the Devanagari font in the node's package, which needs no network to install.
const PACKAGED_FONT: &str = "/usr/share/pariksha-node/NotoSansDevanagari-Regular.ttf";

/// The path of the same font in Debian's fonts-noto-core.
const DEBIANS_FONT: &str = "/usr/share/fonts/truetype/noto/NotoSansDevanagari-Regular.ttf";

/// The `[http]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Where HTTPS is served to candidates.
    pub https_address: SocketAddr,
    /// A PEM file with a publicly trusted certificate chain, to use instead of the one that the centre sends. It is
    /// reloaded when it changes.
    pub certificate_file: Option<PathBuf>,
    /// The PEM file with the private key for `certificate_file`.
    pub key_file: Option<PathBuf>,
    /// The address for plain HTTP, which must be a loopback address.
    pub plain_address: Option<SocketAddr>,
    /// An extra address, usually port 80, at which plain HTTP requests are directed to HTTPS. The HTTPS port always
    /// does that too.
    pub landing_address: Option<SocketAddr>,
    /// The reverse proxies whose `X-Forwarded-For` names the client. All their connections count as one address's.
    pub trusted_proxies: TrustedProxies,
    /// The maximum number of concurrent connections. A further one takes the place of the slowest, first of the
    /// addresses that have the most.
    pub connections_max: usize,
    /// The maximum number of requests that are handled concurrently. Further requests get a 503 that names other nodes.
    /// A request counts once its body has arrived. As many again may wait longer than 3 s for their bodies.
    pub requests_max: usize,
    /// The maximum size of a request's body.
    pub body_bytes_max: usize,
    /// The timeout for reading a request's body, in seconds.
    pub body_seconds: u64,
    /// The timeout for an idle connection and for reading a request's head, in seconds.
    pub idle_seconds: u64,
    /// How long a connection may be idle before its buffers are freed, in seconds. That happens within twice this time,
    /// and the connection's next request then costs about 50 µs more CPU.
    pub rest_seconds: u64,
    /// The maximum number of TLS handshakes that have lasted longer than 3 s. Beyond it, the slowest are closed.
    pub handshakes_max: usize,
    /// The timeout for a TLS handshake, in seconds.
    pub handshake_seconds: u64,
    /// How long requests may continue after shutdown has begun, in seconds.
    pub drain_seconds: u64,
    /// The lifetime of a token, in hours. For an attempt's token it counts from the attempt's deadline.
    pub token_hours: u32,
    /// A font file (TTF or WOFF2) for devices that cannot show Devanagari. If the file is missing, no font is served.
    pub devanagari_font: PathBuf,
    /// The address of a portal on this machine, to which `/marks/` is proxied. If it is set, the pages use a school
    /// class's wording, such as "slip" for "admit card". `pariksha serve` sets it.
    pub portal_address: Option<SocketAddr>,
    /// The name at the top of the exam page. If it is empty, the page shows Pariksha's name. `pariksha serve` sets it.
    pub institution: String,
    /// The rate limits for each kind of request.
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
            trusted_proxies: TrustedProxies::default(),
            connections_max: 16_384,
            requests_max: 2_048,
            body_bytes_max: 128 * 1024,
            body_seconds: 10,
            idle_seconds: 75,
            rest_seconds: 5,
            handshakes_max: 2_048,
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
    /// Returns the JSON of the texts that replace an examination board's wording on the pages, if this node serves a
    /// school class.
    ///
    /// Known gap: the choice depends on the node, not on the exam. The pages speak of slips on the PC that runs
    /// `pariksha serve`, and of admit cards everywhere else.
    fn class_words(&self) -> Option<&'static str> {
        self.portal_address.map(|_| ::page::CLASS_WORDS)
    }
}
