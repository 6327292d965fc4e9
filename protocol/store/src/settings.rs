//! A store's settings, with working defaults. Nodes and coordinators include them in their own configuration.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The default size of sled's page cache for one open store.
const CACHE_BYTES: u64 = 64 * 1024 * 1024;

/// The default time without progress after which opening a store counts as hung.
const OPEN_LIMIT_SECONDS: u64 = 60;

/// The minimum timeout for opening. Waiting for another process's lock takes up to three seconds, and must not be
/// mistaken for a hang.
const OPEN_LIMIT_SECONDS_MIN: u64 = 5;

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Settings {
    /// The size of sled's page cache. Several logs may be open in one process, so lower it for copies that are mostly
    /// written.
    pub cache_bytes: u64,
    /// How long opening may make no progress before it counts as hung and the directory is not trusted. Values below 5
    /// are treated as 5. sled's own recovery counts as one step, and gets one extra second for each 8 MiB of its file.
    pub open_limit_seconds: u64,
    /// Whether commits are fsynced. It is not in any configuration file, because only tests may change it.
    #[serde(skip)]
    #[doc(hidden)]
    pub sync: SyncMode,
}

#[allow(clippy::manual_non_exhaustive)] // Not a placeholder: the second variant is real, and only for a harness.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum SyncMode {
    /// Commits are fsynced. A running system always uses this mode.
    #[default]
    Durable,
    /// Commits are not fsynced. The power-cut test harness uses this to show that it detects a missing fdatasync.
    #[doc(hidden)]
    Unsafe,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            cache_bytes: CACHE_BYTES,
            open_limit_seconds: OPEN_LIMIT_SECONDS,
            sync: SyncMode::Durable,
        }
    }
}

impl Settings {
    #[must_use]
    pub fn with_cache_bytes(self, cache_bytes: u64) -> Self {
        Self { cache_bytes, ..self }
    }

    pub(crate) fn open_limit(&self) -> Duration {
        Duration::from_secs(self.open_limit_seconds.max(OPEN_LIMIT_SECONDS_MIN))
    }
}
