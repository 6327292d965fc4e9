//! The `[raft]` section of the coordinator's configuration. All its timeouts and limits have working defaults.

use std::{sync::Arc, time::Duration};

use openraft::SnapshotPolicy;
use serde::{Deserialize, Serialize};

/// The section `[raft]` of the coordinator's configuration.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct RaftSettings {
    /// The leader's heartbeat interval, and also how long it waits for a quorum to confirm its leadership. Default 300
    /// ms.
    pub heartbeat_ms: u64,
    /// The minimum election timeout: how long a follower waits without a heartbeat before it stands for election.
    /// Default 1500 ms.
    pub election_min_ms: u64,
    /// The maximum election timeout. Each follower picks a random timeout between the minimum and this. Default 3000
    /// ms.
    pub election_max_ms: u64,
    /// The number of entries after which a snapshot is taken and the log before it is purged. Default 2000.
    pub snapshot_after_entries: u64,
    /// The number of entries kept although a snapshot covers them, even if nobody is known to need them. Large ones are
    /// purged sooner, once the log exceeds 128 MiB. Default 500.
    pub entries_kept: u64,
    /// The most bytes of entries that are held for a member or the backup that lacks them, but never more than a quarter
    /// of the free disk space. Beyond that, the member needs a snapshot and the backup a full backup. Each startup reads
    /// the whole log. Default 1 GiB, which is about seven minutes of 20,000 answers a second.
    pub held_bytes_max: u64,
    /// The size at which the log starts a new segment file. Default 16 MiB.
    pub segment_bytes: u64,
    /// The timeout for a proposal, including elections and forwarding. It is extended while entries or a snapshot are
    /// being transferred to a coordinator. Default 10 s.
    pub propose_timeout_ms: u64,
    /// The maximum number of proposals in flight. Further proposals are refused as "busy". Default 256.
    pub proposals_max: usize,
    /// How long after its end a sitting is evicted, unless its exam is closed sooner. Its answers are then no longer
    /// kept in memory, but read from the disk on demand. Frames from before the journal also stay in the database for this
    /// long after they are archived. Default 12 hours.
    ///
    /// A negative value evicts a sitting before its end. Tests use that to check that no behaviour depends on eviction.
    pub rest_after_ms: i64,
    /// The settings of the store that persists the state machine.
    pub store: store::Settings,
}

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
            held_bytes_max: 1 << 30,
            segment_bytes: 16 << 20,
            propose_timeout_ms: 10_000,
            proposals_max: 256,
            rest_after_ms: 12 * 3_600_000,
            store: store::Settings::default(),
        }
    }
}

impl RaftSettings {
    pub fn check(&self) -> Result<(), RaftSettingsError> {
        if self.snapshot_after_entries == 0 || self.proposals_max == 0 || self.segment_bytes < 4096 {
            let text = "snapshot_after_entries and proposals_max must not be 0, segment_bytes at least 4096";
            return Err(RaftSettingsError(text.to_owned()));
        }
        self.config().map(drop)
    }

    /// Returns the pause for a background task that tidies past exams: [`Self::rest_after_ms`], clamped between one
    /// second and `longest`.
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
            // Disable openraft's own purging, because the `purge` module does that.
            max_in_snapshot_log_to_keep: u64::MAX,
            replication_lag_threshold: self.snapshot_after_entries + self.entries_kept,
            max_payload_entries: 64,
            // The peer heartbeat enables elections once the rollback guard allows them.
            enable_elect: false,
            enable_leader_restore: Some(false),
            // A coordinator whose files are an older copy must be able to catch up.
            allow_log_reversion: Some(true),
            // A peer that returns must hear the leader before it stands for election, so the pause does not grow.
            backoff: Some("500ms 500ms 500ms".to_owned()),
            ..openraft::Config::default()
        };
        config
            .validate()
            .map(Arc::new)
            .map_err(|error| RaftSettingsError(error.to_string()))
    }
}
