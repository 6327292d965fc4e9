//! The portal's settings: defaults, then `portal.toml`, then the environment. Each field's comment is its documentation.

use std::{
    net::{Ipv4Addr, SocketAddr, SocketAddrV4},
    num::{NonZeroU32, NonZeroUsize},
    path::{Path, PathBuf},
};

use daemon::{LogSettings, Settings, SettingsError};
use serde::{Deserialize, Serialize};

/// Names the data directory, and is no setting.
pub(crate) const DATA_VARIABLE: &str = "PARIKSHA_PORTAL_DATA";

/// Where `setup --behind-proxy` listens unless it is told.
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
    /// Where candidates and the centre connect. `0.0.0.0` includes IPv6.
    pub(crate) address: SocketAddr,
    /// Serves plain HTTP, and believes the last entry of `X-Forwarded-For`.
    pub(crate) behind_proxy: bool,
    /// The certificate chain in PEM. It is loaded again when it changes.
    pub(crate) certificate_file: PathBuf,
    /// Its private key in PEM, which may be in the same file.
    pub(crate) key_file: PathBuf,
    /// Where `/metrics` is served, in plain HTTP.
    pub(crate) metrics_address: SocketAddr,
    /// Further connections are told when to try again.
    pub(crate) connections_max: NonZeroUsize,
    /// Of one IPv4 address or IPv6 /64, which a whole town may share. It does not apply behind a proxy.
    pub(crate) connections_per_address_max: NonZeroUsize,
    /// How long a handshake, or the wait for a request's head, may take.
    pub(crate) idle_seconds: NonZeroU32,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct GuessingSettings {
    /// How long a failure counts.
    pub(crate) window_seconds: u32,
    /// After so many, each request for that candidate or certificate needs a stamp.
    pub(crate) failures_per_number: u16,
    /// After so many, each request from that address needs a stamp.
    pub(crate) failures_per_address: u16,
    /// A stamp takes about 2 to the power of this many hashes. More than 20 counts as 20.
    pub(crate) stamp_bits: u8,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DiskSettings {
    /// Large files from the centre must leave this much free, evidence a quarter of it, and all else a sixteenth.
    pub(crate) reserve_mib: u32,
}

impl Default for HttpSettings {
    fn default() -> Self {
        Self {
            address: (Ipv4Addr::UNSPECIFIED, 443).into(),
            behind_proxy: false,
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

/// The file may be missing.
pub(crate) fn layers(file: &Path) -> Result<Settings, SettingsError> {
    Settings::with_defaults(&PortalSettings::default())?
        .except_variables(&[DATA_VARIABLE])
        .file_if_present(file)?
        .environment("PARIKSHA_PORTAL_")
}
