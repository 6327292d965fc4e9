//! The ops API, which serves the [`service`] over HTTPS and JSON at every coordinator. This adapter decodes requests,
//! encodes results and errors, and decides nothing. `docs/reference/ops-api.md` is its manual.
//!
//! The console uses the same [`Listener`], [`probes()`], body limits and status codes.

mod advice;
mod body;
mod listener;
mod probes;
mod problem;
mod router;

use serde::{Deserialize, Serialize};

pub use self::{
    body::read as read_body,
    listener::{Listener, ListenerError, TlsSource},
    probes::probes,
    problem::status_of,
    router::router,
};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OpsSettings {
    /// The TCP address to bind, `ip:port`.
    pub address: String,
    /// The URL at which clients reach the API. Empty means `https://<address>`.
    pub url: String,
    /// The maximum number of concurrent connections. Default 128.
    pub connections_max: usize,
    /// The maximum number of concurrent uploads, each of which takes up to 64 MiB of memory. Default 4.
    pub uploads_max: usize,
    /// How long a request's header may take, and how long its body may pause. Default 60 s.
    pub read_timeout_ms: u64,
}

impl Default for OpsSettings {
    fn default() -> Self {
        Self {
            address: "127.0.0.1:7500".to_owned(),
            url: String::new(),
            connections_max: 128,
            uploads_max: 4,
            read_timeout_ms: 60_000,
        }
    }
}

impl OpsSettings {
    pub fn public_url(&self) -> String {
        if self.url.is_empty() {
            format!("https://{}", self.address)
        } else {
            self.url.clone()
        }
    }
}
