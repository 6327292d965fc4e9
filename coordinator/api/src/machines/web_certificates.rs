//! Certificates that browsers trust.

use serde::{Deserialize, Serialize};

/// A node's signing request, and the state of its certificate for browsers.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct WebRow {
    /// The name of the node that needs the certificate.
    pub node: String,
    /// The host name by which candidates reach the node. Null if they use an IP address.
    pub host: Option<String>,
    /// The node's signing request for `host`, as PEM. Null until the node has sent one.
    pub request: Option<String>,
    /// The days until the certificate that was issued for `request` expires.
    pub days_left: Option<i64>,
    /// Whether `request` needs a new certificate: it has none, or half of its certificate's lifetime has passed. False
    /// without a `request`.
    pub due: bool,
}

/// A certificate for a node.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct WebChain {
    /// The node's certificate followed by its issuers' certificates, as PEM.
    pub chain: String,
}
