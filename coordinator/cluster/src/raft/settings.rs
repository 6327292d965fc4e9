//! The times and bounds of Raft, as a section of the coordinator's configuration, with defaults that work.

use std::{sync::Arc, time::Duration};

use openraft::SnapshotPolicy;
use serde::{Deserialize, Serialize};

/// How Raft is run.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct RaftSettings {
    /// How often the leader shows that it lives; also how long it waits for a majority to confirm its lead. Default 300 ms.
    pub heartbeat_ms: u64,
    /// A follower that hears nothing for this long stands for election. Default 1500 ms.
    pub election_min_ms: u64,
    /// Every follower waits a random while up to this. Default 3000 ms.
    pub election_max_ms: u64,
    /// After so many entries a snapshot is made and what lies before it is purged. Default 2000.
    pub snapshot_after_entries: u64,
    /// Entries that are kept although a snapshot covers them, for followers that were away a moment. More are kept for one that is catching
    /// up. Default 500.
    pub entries_kept: u64,
    /// The size at which the log goes on in a new file. Default 16 MiB.
    pub segment_bytes: u64,
    /// How long a proposal may take, elections and forwarding included. It waits longer while entries or a snapshot are on their way
    /// to a coordinator. Default 10 s.
    pub propose_timeout_ms: u64,
    /// Proposals under way at once; more are answered "busy". Default 256.
    pub proposals_max: usize,
    /// So long after its end an exam is evicted: its answers are no longer kept in memory, but read from the disk when they are asked for.
    /// Frames also stay in the database for so long after they were archived.
    /// Default 12 hours. Below zero it is evicted before its end, which tests make use of: nothing may depend on it.
    pub rest_after_ms: i64,
    /// How the state's store is opened.
    pub store: store::Settings,
}

/// Settings that cannot work together.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the raft settings cannot work: {0}")]
pub struct RaftSettingsError(String);

impl Default for RaftSettings {
    fn default() -> Self {
        Self {
            heartbeat_ms: 300,
            election_min_ms: 1500,
            election_max_ms: 3000,
            snapshot_after_entries: 2000,
            entries_kept: 500,
            segment_bytes: 16 << 20,
            propose_timeout_ms: 10_000,
            proposals_max: 256,
            rest_after_ms: 12 * 3_600_000,
            store: store::Settings::default(),
        }
    }
}

impl RaftSettings {
    /// Checks that the settings make sense together.
    pub fn check(&self) -> Result<(), RaftSettingsError> {
        if self.snapshot_after_entries == 0 || self.proposals_max == 0 || self.segment_bytes < 4096 {
            let text = "snapshot_after_entries and proposals_max must not be 0, segment_bytes at least 4096";
            return Err(RaftSettingsError(text.to_owned()));
        }
        self.config().map(drop)
    }

    /// Scales the pause of a task that tidies past exams down with [`Self::rest_after_ms`].
    pub fn archive_pause(&self, longest: Duration) -> Duration {
        Duration::from_millis(self.rest_after_ms.try_into().unwrap_or_default())
            .clamp(Duration::from_secs(1), longest)
    }

    pub(super) fn propose_timeout(&self) -> Duration {
        Duration::from_millis(self.propose_timeout_ms)
    }

    pub(super) fn config(&self) -> Result<Arc<openraft::Config>, RaftSettingsError> {
        let config = openraft::Config {
            cluster_name: "pariksha".to_owned(),
            heartbeat_interval: self.heartbeat_ms,
            election_timeout_min: self.election_min_ms,
            election_timeout_max: self.election_max_ms,
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.snapshot_after_entries),
            // `purge` shortens the log.
            max_in_snapshot_log_to_keep: u64::MAX,
            replication_lag_threshold: self.snapshot_after_entries + self.entries_kept,
            max_payload_entries: 64,
            // The peer heartbeat lets it stand once it is known not to be an older copy.
            enable_elect: false,
            ..openraft::Config::default()
        };
        config
            .validate()
            .map(Arc::new)
            .map_err(|error| RaftSettingsError(error.to_string()))
    }
}
