//! The node's configuration. It is composed of each module's own settings, so that a module's limits are defined beside
//! its code.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

/// The prefix of environment variables that override settings, as in `PARIKSHA_NODE_HTTP__HTTPS_ADDRESS`.
pub const ENVIRONMENT_PREFIX: &str = "PARIKSHA_NODE_";

/// The configuration file in the data directory, written by `join`.
pub const FILE: &str = "node.toml";

/// Variables that begin with the prefix and are flags of the command line, not settings.
const FLAGS: [&str; 2] = ["PARIKSHA_NODE_DATA", "PARIKSHA_NODE_CONFIG"];

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct NodeSettings {
    /// Set by `pariksha serve` when the coordinator runs on this machine. While that is the only coordinator, the node
    /// always accepts its time. While this is the only node, a drill needs no second one.
    pub one_pc: bool,
    /// Diagnostic logging (not the answer log).
    pub log: daemon::LogSettings,
    /// The candidates' listeners.
    pub http: crate::http::Settings,
    /// The DNS server that resolves the host names of the site's nodes in the hall.
    pub names: crate::dns::Settings,
    pub operator: crate::admin::Settings,
    /// The links to the centre and to peers.
    pub link: crate::uplink::Settings,
    pub feed: crate::feed::Settings,
    /// Shipping frames to the centre.
    pub ship: crate::ship::Settings,
    /// Copying logs within the site.
    pub peers: crate::peers::replication::Settings,
    pub answer_log: crate::log::Settings,
    /// How long logs stay on this disk.
    pub retention: crate::storage::retention::Settings,
    pub store: store::Settings,
    /// How attempts expire, and whether a move to another device needs an unlock.
    pub attempts: crate::attempts::Settings,
}

/// The store's default cache size. The log is read only at its end, or once from its start, so a larger cache would
/// keep frames that nobody reads.
const LOG_CACHE_BYTES: u64 = 8 * 1024 * 1024;

impl Default for NodeSettings {
    fn default() -> Self {
        Self {
            one_pc: false,
            log: daemon::LogSettings::default(),
            http: crate::http::Settings::default(),
            names: crate::dns::Settings::default(),
            operator: crate::admin::Settings::default(),
            link: crate::uplink::Settings::default(),
            feed: crate::feed::Settings::default(),
            ship: crate::ship::Settings::default(),
            peers: crate::peers::replication::Settings::default(),
            answer_log: crate::log::Settings::default(),
            retention: crate::storage::retention::Settings::default(),
            store: store::Settings::default().with_cache_bytes(LOG_CACHE_BYTES),
            attempts: crate::attempts::Settings::default(),
        }
    }
}

#[derive(Debug, Clone)]
pub struct DataDirectory(pub PathBuf);

impl DataDirectory {
    /// Returns the directory of the node's certificates and keys.
    pub fn identity(&self) -> PathBuf {
        self.0.join("identity")
    }

    /// Returns the directory of this node's own log, with all its incarnations. Machines installed before 20 December
    /// 2026 keep the old name `log`, which tempts people to delete it for space.
    pub fn answers(&self) -> PathBuf {
        let before = self.0.join("log");
        if before.is_dir() {
            before
        } else {
            self.0.join("answers")
        }
    }

    pub fn copies(&self) -> PathBuf {
        self.0.join("copies")
    }

    /// Returns the directory of the tombstones of removed logs.
    pub fn removed(&self) -> PathBuf {
        self.0.join("removed")
    }

    /// Returns the file that records how much of this node's logs the centre last confirmed.
    pub fn delivered(&self) -> PathBuf {
        self.0.join("delivered.json")
    }

    /// Returns the file that records where the peers last reported that their logs end.
    pub fn peer_log_ends(&self) -> PathBuf {
        self.0.join("peer-log-ends.json")
    }

    /// Returns the file with the outcome of the last drill that this node led.
    pub fn drill(&self) -> PathBuf {
        self.0.join("drill.json")
    }

    /// Returns the file that records, on a one-PC installation, the URL at which each open attempt was last used.
    pub fn origins(&self) -> PathBuf {
        self.0.join("origins.json")
    }

    /// Returns the file that lists the peers that joined before this node and with which it has never caught up.
    pub fn contacts(&self) -> PathBuf {
        self.0.join("contacts.json")
    }

    /// Returns the file that lists the centre's histories that a restore has replaced.
    pub fn replaced_histories(&self) -> crate::uplink::replaced::ReplacedHistories {
        crate::uplink::replaced::ReplacedHistories(self.0.join("replaced.json"))
    }

    /// Returns the directory of the photos that district IT imported.
    pub fn photos(&self) -> PathBuf {
        self.0.join("photos")
    }

    pub fn configuration(&self) -> PathBuf {
        self.0.join(FILE)
    }
}

/// Builds the layers of a node's configuration: defaults, then the file, then the environment. If `file` is `None`, the
/// data directory's file is used if it exists.
pub fn layers(data: &DataDirectory, file: Option<&Path>) -> Result<daemon::Settings, daemon::SettingsError> {
    let settings = daemon::Settings::with_defaults(&NodeSettings::default())?.except_variables(&FLAGS);
    let settings = match file {
        Some(file) => settings.file(file)?,
        None => settings.file_if_present(&data.configuration())?,
    };
    settings.environment(ENVIRONMENT_PREFIX)
}
