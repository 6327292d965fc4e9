//! The node's configuration: made of each part's own settings, so that a part's bounds stand beside its code.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

/// What begins the name of an environment variable that sets something: `PARIKSHA_NODE_HTTP__HTTPS_ADDRESS`.
pub const ENVIRONMENT_PREFIX: &str = "PARIKSHA_NODE_";

/// The configuration file in the data directory, written by `join`.
pub const FILE: &str = "node.toml";

/// Variables that begin with the prefix and are flags of the command line, not settings.
const FLAGS: [&str; 2] = ["PARIKSHA_NODE_DATA", "PARIKSHA_NODE_CONFIG"];

/// All settings of a node.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct NodeSettings {
    /// Set by `pariksha serve`: the coordinator runs on this machine. The node always takes its time, and a drill needs no second node.
    pub one_pc: bool,
    /// What is logged, and how.
    pub log: daemon::LogSettings,
    /// The candidates' listeners.
    pub http: crate::http::Settings,
    /// Answering the district's names in the hall.
    pub names: crate::dns::Settings,
    /// The operator's port.
    pub operator: crate::admin::Settings,
    /// The links to the centre and to peers.
    pub link: crate::uplink::Settings,
    /// Following the feed.
    pub feed: crate::feed::Settings,
    /// Shipping frames to the centre.
    pub ship: crate::ship::Settings,
    /// Copying logs within the district.
    pub peers: crate::peers::replication::Settings,
    /// The answer log.
    pub answer_log: crate::log::Settings,
    /// How long logs stay on this disk.
    pub retention: crate::storage::retention::Settings,
    /// How stores are opened.
    pub store: store::Settings,
    /// How attempts expire, and whether a move to another device needs an unlock.
    pub attempts: crate::attempts::Settings,
}

/// The log is read at its end, or once from its start, so a larger cache would only keep frames that nobody asks for.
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

/// Where a node's data lies.
#[derive(Debug, Clone)]
pub struct DataDirectory(pub PathBuf);

impl DataDirectory {
    /// Certificates and keys.
    pub fn identity(&self) -> PathBuf {
        self.0.join("identity")
    }

    /// The own log's incarnations. Machines of before 20 December 2026 call it `log`, which invites people to make room there.
    pub fn answers(&self) -> PathBuf {
        let before = self.0.join("log");
        if before.is_dir() {
            before
        } else {
            self.0.join("answers")
        }
    }

    /// Copies of peers' logs.
    pub fn copies(&self) -> PathBuf {
        self.0.join("copies")
    }

    /// Tombstones of logs that were removed.
    pub fn removed(&self) -> PathBuf {
        self.0.join("removed")
    }

    /// How far the centre had this node's logs when it last said so.
    pub fn delivered(&self) -> PathBuf {
        self.0.join("delivered.json")
    }

    /// What the peers last said of where their logs end.
    pub fn peer_log_ends(&self) -> PathBuf {
        self.0.join("peer-log-ends.json")
    }

    /// How the last drill ended that was led from here.
    pub fn drill(&self) -> PathBuf {
        self.0.join("drill.json")
    }

    /// On one PC, the address at which each open attempt was last used.
    pub fn origins(&self) -> PathBuf {
        self.0.join("origins.json")
    }

    /// The older peers with which this node has yet to catch up.
    pub fn contacts(&self) -> PathBuf {
        self.0.join("contacts.json")
    }

    /// The directory of the photos that district IT imported.
    pub fn photos(&self) -> PathBuf {
        self.0.join("photos")
    }

    /// The configuration file.
    pub fn configuration(&self) -> PathBuf {
        self.0.join(FILE)
    }
}

/// The layers of a node's configuration: defaults, then the file, then the environment. Without a file of its own it is
/// the one in the data directory, if there is one.
pub fn layers(data: &DataDirectory, file: Option<&Path>) -> Result<daemon::Settings, daemon::SettingsError> {
    let settings = daemon::Settings::with_defaults(&NodeSettings::default())?.except_variables(&FLAGS);
    let settings = match file {
        Some(file) => settings.file(file)?,
        None => settings.file_if_present(&data.configuration())?,
    };
    settings.environment(ENVIRONMENT_PREFIX)
}
