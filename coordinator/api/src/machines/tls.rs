//! The cluster's CA and the machines' certificates.

use protocol::{hash::Hash, wire::renewal::Renewed};
use serde::{Deserialize, Serialize};

/// The response header that announces the trusted CAs once the CA has been replaced. Its value is their [`ca_mark`].
/// Operations that need no token, or the host's token, do not send it.
pub const CA_HEADER: &str = "pariksha-ca";

/// Returns a fingerprint of a list of CA certificates: the SHA-256 of `pem`, in hexadecimal.
pub fn ca_mark(pem: &str) -> String {
    hex::encode(Hash::sha256(pem.as_bytes()).0)
}

/// The current CA, and the state of each machine's certificates.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CaState {
    /// The SHA-256 fingerprint of the CA's certificate.
    pub fingerprint: String,
    /// The certificate of the current issuing CA, as PEM.
    pub certificate: String,
    /// The days until the CA's certificate expires.
    pub days_left: i64,
    /// Whether a replacement is in progress, so that the previous CA is still trusted.
    pub replacing: bool,
    /// Every coordinator, and every node that has joined.
    pub machines: Vec<CaMachine>,
}

/// How long a machine's certificates last.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CaMachine {
    /// A node's name, or `coordinator N`.
    pub name: String,
    /// The days until the first of the machine's certificates expires, as last reported.
    pub days_left: Option<i64>,
    /// What must still happen before the machine uses only the current CA.
    pub waits_for: Option<String>,
}

/// The CAs that a client trusts.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Trusted {
    /// The certificates of the trusted CAs, as PEM.
    pub ca: String,
}

/// The reply to a renewal request that was carried from a node as a file.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NodeRenewed {
    /// The node's name.
    pub node: String,
    /// The renewal that is carried back to the node.
    #[serde(flatten)]
    pub renewed: Renewed,
}
