//! How browsers reach an installation that `pariksha serve` runs: the address that candidates type, and the certificate to trust.

use serde::{Deserialize, Serialize};

use crate::operation::operations;

operations! {
    /// Shows the address that candidates type, and the certificate that stops their browsers' warning. All fields are
    /// null or false unless the installation began on one PC.
    Get "/api/v1/lan", SignedIn,
    GetLan {} => Lan;

    /// Sets the address that candidates type. `pariksha serve` calls this at each start, and repeating the current
    /// address changes nothing.
    Post "/api/v1/lan/address", Machines,
    SetLanAddress {} with LanAddress => Lan;
}

/// How browsers reach the installation.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Lan {
    /// What candidates type, such as `192.168.1.20` or `192.168.1.20:8443`.
    pub address: Option<String>,
    /// The address before the last change.
    pub former_address: Option<String>,
    /// When the address last changed. Slips from before then are out of date.
    pub changed: Option<i64>,
    /// The certificate of the CA for private addresses, PEM.
    pub certificate: Option<String>,
    /// The SHA-256 fingerprint of that certificate, in hexadecimal.
    pub fingerprint: Option<String>,
    /// The SHA-1 fingerprint of the certificate, which Windows shows as the thumbprint.
    pub thumbprint: Option<String>,
    /// Whether the CA may sign for `address`, so that trusting `certificate` stops the browser's warning.
    #[serde(default)]
    pub certifies_address: bool,
    /// Whether an intermediate certificate repeats the CA's name constraints. Without one, Chrome on Android trusts the
    /// CA for every website.
    #[serde(default)]
    pub has_intermediate: bool,
    /// Whether `pariksha serve` has told this coordinator that no other computer has connected to the address yet.
    #[serde(default)]
    pub untried: bool,
}

/// The address that candidates type from now on.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct LanAddress {
    /// The URL of one of the nodes, with or without its `https://`.
    pub address: String,
    /// Whether no other computer has connected to the address yet. Only this coordinator remembers the value, and only
    /// until it restarts.
    #[serde(default)]
    pub untried: bool,
}
