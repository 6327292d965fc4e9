//! The portal's settings: defaults, then `portal.toml`, then the environment. Each field's comment is its documentation.

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr, SocketAddrV4},
    num::{NonZeroU32, NonZeroUsize},
    path::{Path, PathBuf},
};

use daemon::{LogSettings, Settings, SettingsError, TrustedProxies};
use serde::{Deserialize, Serialize};

/// The environment variable that names the data directory. It is not a setting.
pub(crate) const DATA_VARIABLE: &str = "PARIKSHA_PORTAL_DATA";

/// The default listening address of `setup --behind-proxy`.
pub(crate) const PROXIED_ADDRESS: SocketAddr = SocketAddr::V4(SocketAddrV4::new(Ipv4Addr::LOCALHOST, 7600));

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PortalSettings {
    pub(crate) http: HttpSettings,
    pub(crate) guessing: GuessingSettings,
    pub(crate) disk: DiskSettings,
    pub(crate) log: LogSettings,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct HttpSettings {
    /// The address to which candidates and the centre connect. `0.0.0.0` includes IPv6.
    pub(crate) address: SocketAddr,
    /// Whether to serve plain HTTP. Unless `trusted_proxies` names any, whoever connects then counts as the proxy.
    pub(crate) behind_proxy: bool,
    /// The reverse proxies whose `X-Forwarded-For` names the client.
    pub(crate) trusted_proxies: TrustedProxies,
    /// The certificate chain in PEM. It is loaded again when it changes.
    pub(crate) certificate_file: PathBuf,
    /// The certificate's private key in PEM, which may be in the same file as the chain.
    pub(crate) key_file: PathBuf,
    /// The address at which `/metrics` is served, in plain HTTP.
    pub(crate) metrics_address: SocketAddr,
    /// The maximum number of connections. A limited number of further connections are told when to retry; the rest are
    /// closed.
    pub(crate) connections_max: NonZeroUsize,
    /// The maximum number of connections from one IPv4 address or IPv6 /64, which a whole town may share. It does not
    /// apply to a proxy.
    pub(crate) connections_per_address_max: NonZeroUsize,
    /// The timeout for a TLS handshake, and for the wait for a request's head.
    pub(crate) idle_seconds: NonZeroU32,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct GuessingSettings {
    /// How long a failed guess is remembered.
    pub(crate) window_seconds: u32,
    /// After this many failures for a candidate or certificate number, each request for it needs a proof-of-work stamp.
    pub(crate) failures_per_number: u16,
    /// After this many failures from an address, each request from it needs a proof-of-work stamp.
    pub(crate) failures_per_address: u16,
    /// The difficulty of a stamp, which takes about 2^`stamp_bits` hashes. Values above 20 count as 20.
    pub(crate) stamp_bits: u8,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DiskSettings {
    /// The free space that large files from the centre must leave. Evidence must leave a quarter of it, and all other
    /// writes a sixteenth.
    pub(crate) reserve_mib: u32,
}

impl HttpSettings {
    /// Returns whether a connection from `peer` is a reverse proxy's.
    pub(crate) fn is_proxy(&self, peer: IpAddr) -> bool {
        self.trusted_proxies.contains(peer) || (self.behind_proxy && self.trusted_proxies.is_empty())
    }
}

impl Default for HttpSettings {
    fn default() -> Self {
        Self {
            address: (Ipv4Addr::UNSPECIFIED, 443).into(),
            behind_proxy: false,
            trusted_proxies: TrustedProxies::default(),
            certificate_file: "/etc/pariksha-portal/chain.pem".into(),
            key_file: "/etc/pariksha-portal/key.pem".into(),
            metrics_address: (Ipv4Addr::LOCALHOST, 7601).into(),
            connections_max: const { NonZeroUsize::new(4096).unwrap() },
            connections_per_address_max: const { NonZeroUsize::new(1024).unwrap() },
            idle_seconds: const { NonZeroU32::new(10).unwrap() },
        }
    }
}

impl Default for GuessingSettings {
    fn default() -> Self {
        Self {
            window_seconds: 600,
            failures_per_number: 10,
            failures_per_address: 100,
            stamp_bits: 16,
        }
    }
}

impl Default for DiskSettings {
    fn default() -> Self {
        Self { reserve_mib: 256 }
    }
}

/// Returns the settings from the defaults, `file` and the environment. `file` may be missing.
pub(crate) fn layers(file: &Path) -> Result<Settings, SettingsError> {
    Settings::with_defaults(&PortalSettings::default())?
        .except_variables(&[DATA_VARIABLE])
        .file_if_present(file)?
        .environment("PARIKSHA_PORTAL_")
}
