//! The coordinator's configuration, which combines each component's settings. Its layers are `coordinator.toml` in the
//! data directory (or the file given with `--config`), the environment variables `PARIKSHA_COORDINATOR_*`, and flags.

use std::path::{Path, PathBuf};

use cluster::{backup::BackupSettings, gateway::GatewaySettings, raft::RaftSettings};
use console::ConsoleSettings;
use daemon::{LogSettings, Settings, SettingsError, TrustedProxies};
use ops_http::OpsSettings;
use serde::{Deserialize, Serialize};
use service::TestSettings;
use store::disk::Reserve;

pub const CONFIG_FILE: &str = "coordinator.toml";

/// The prefix of environment variables. For example, `PARIKSHA_COORDINATOR_OPS__ADDRESS` sets `ops.address`.
pub const ENVIRONMENT_PREFIX: &str = "PARIKSHA_COORDINATOR_";

/// The variables with [`ENVIRONMENT_PREFIX`] that stand for command-line flags, not for settings.
pub(crate) const FLAG_VARIABLES: [&str; 2] = ["PARIKSHA_COORDINATOR_DATA", "PARIKSHA_COORDINATOR_CONFIG"];

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CoordinatorSettings {
    /// The file with the cluster key, which must be the same at every coordinator. It has no default.
    pub cluster_key_file: PathBuf,
    /// The QUIC link to nodes and other coordinators.
    pub link: LinkSettings,
    pub ops: OpsSettings,
    pub console: ConsoleSettings,
    pub http: HttpSettings,
    /// The limits for nodes' connections.
    pub gateway: GatewaySettings,
    pub raft: RaftSettings,
    pub disk: DiskSettings,
    /// How many full backups the continuous backup makes and keeps.
    pub backup: BackupSettings,
    /// How long tests wait before they close by themselves.
    pub tests: TestSettings,
    /// This process's logging. openraft is filtered out by default, because it logs an error twice a second while a
    /// peer is down. A fatal Raft error is logged by the task that supervises it.
    pub log: LogSettings,
}

impl Default for CoordinatorSettings {
    fn default() -> Self {
        Self {
            cluster_key_file: PathBuf::new(),
            link: LinkSettings::default(),
            ops: OpsSettings::default(),
            console: ConsoleSettings::default(),
            http: HttpSettings::default(),
            gateway: GatewaySettings::default(),
            raft: RaftSettings::default(),
            disk: DiskSettings::default(),
            backup: BackupSettings::default(),
            tests: TestSettings::default(),
            log: LogSettings {
                filter: "info,openraft=off".to_owned(),
                ..LogSettings::default()
            },
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LinkSettings {
    /// The UDP address to bind, `ip:port`.
    pub address: String,
    /// The address (`host:port`) at which other machines reach the link. Empty if it is the same as `address`.
    pub advertise: String,
    /// The TCP port, on the same IP address, for nodes whose network drops UDP. 0 disables it. The default is 443,
    /// which is not opened if `address` is a loopback address.
    pub tcp_port: u16,
}

impl Default for LinkSettings {
    fn default() -> Self {
        Self {
            address: "0.0.0.0:7400".to_owned(),
            advertise: String::new(),
            tcp_port: link::TCP_PORT,
        }
    }
}

impl LinkSettings {
    pub fn limits(&self) -> link::Limits {
        link::Limits {
            tcp_port: self.tcp_port,
            // One coordinator must be able to accept every node twice, because a node that reconnects may still have an
            // old link that has not timed out.
            connections_max: 2 * state::bounds::NODES_MAX,
            ..link::Limits::default()
        }
    }

    pub fn advertised(&self) -> &str {
        if self.advertise.is_empty() {
            &self.address
        } else {
            &self.advertise
        }
    }
}

/// What the ops API and the console have in common.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct HttpSettings {
    /// The reverse proxies whose `X-Forwarded-For` names the client, for the sign-in limits and the audit log.
    pub trusted_proxies: TrustedProxies,
}

/// The free space reserved on the disk that contains the data directory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct DiskSettings {
    /// Uploads are refused while any coordinator has fewer free bytes than this. Default 256 MiB.
    pub free_bytes_min: u64,
    /// The size of the ballast file, which is deleted when the disk is almost full so that paper releases and
    /// deliveries of answers can continue. It takes at most an eighth of the disk. 0 disables it. Default 128 MiB.
    pub ballast_bytes: u64,
}

impl Default for DiskSettings {
    fn default() -> Self {
        Self {
            free_bytes_min: 256 << 20,
            ballast_bytes: 128 << 20,
        }
    }
}

impl DiskSettings {
    pub(crate) fn reserve(&self) -> Reserve {
        Reserve {
            high_water: self.free_bytes_min,
            ballast: self.ballast_bytes,
            part_of_disk: 8,
            refused: "uploads",
        }
    }
}

/// The flags of `run` that override settings.
#[derive(Debug, Clone, Default)]
pub struct Overrides {
    pub link_address: Option<String>,
    pub ops_address: Option<String>,
    pub cluster_key: Option<PathBuf>,
}

/// Builds the configuration's layers: defaults, the file, the environment and `overrides`. `file` replaces the data
/// directory's own configuration file.
pub fn layers(data: &Path, file: Option<&Path>, overrides: &Overrides) -> Result<Settings, SettingsError> {
    let settings =
        Settings::with_defaults(&CoordinatorSettings::default())?.except_variables(&FLAG_VARIABLES);
    let settings = match file {
        Some(file) => settings.file(file)?,
        None => settings.file_if_present(&data.join(CONFIG_FILE))?,
    };
    settings
        .environment(ENVIRONMENT_PREFIX)?
        .override_with("link.address", overrides.link_address.as_ref(), "--link-address")?
        .override_with("ops.address", overrides.ops_address.as_ref(), "--ops-address")?
        .override_with(
            "cluster_key_file",
            overrides.cluster_key.as_ref(),
            "--cluster-key",
        )
}

/// Returns the initial `coordinator.toml` that `init` and `join` write. It contains only the chosen values, so
/// everything else keeps its default.
pub(crate) fn first_file(
    (link_address, advertise): (&str, Option<&str>),
    ops_address: &str,
    cluster_key: &Path,
) -> Result<String, toml::ser::Error> {
    #[derive(Serialize)]
    struct First<'a> {
        cluster_key_file: &'a Path,
        link: Address<'a>,
        ops: Address<'a>,
    }
    #[derive(Serialize)]
    struct Address<'a> {
        address: &'a str,
        #[serde(skip_serializing_if = "Option::is_none")]
        advertise: Option<&'a str>,
    }
    toml::to_string_pretty(&First {
        cluster_key_file: cluster_key,
        link: Address {
            address: link_address,
            advertise,
        },
        ops: Address {
            address: ops_address,
            advertise: None,
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_init_writes_is_read_back_and_flags_stand_over_it() {
        let data = tempfile::tempdir().unwrap();
        let link = ("127.0.0.1:1", None);
        let text = first_file(link, "127.0.0.1:2", Path::new("/keys/cluster.key")).unwrap();
        std::fs::write(data.path().join(CONFIG_FILE), text).unwrap();
        let overrides = Overrides {
            ops_address: Some("127.0.0.1:3".into()),
            ..Overrides::default()
        };
        let settings: CoordinatorSettings = layers(data.path(), None, &overrides).unwrap().load().unwrap();
        assert_eq!(settings.link.advertised(), "127.0.0.1:1");
        assert_eq!(settings.ops.address, "127.0.0.1:3");
        assert_eq!(settings.cluster_key_file, Path::new("/keys/cluster.key"));
    }
}
