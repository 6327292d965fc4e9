//! This coordinator's Raft term and indices, for metrics.

use openraft::async_runtime::WatchReceiver;

use super::{centre::Centre, types::EntryId};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Progress {
    pub term: u64,
    pub last: u64,
    pub applied: u64,
    /// The index of the last entry that the latest snapshot covers.
    pub snapshot: u64,
    pub purged: u64,
    /// The number of proposals in flight at this coordinator.
    pub proposals: u64,
}

impl Centre {
    /// Returns the current term and indices. Entries that are committed but not yet applied are between `applied` and
    /// `last`.
    pub fn progress(&self) -> Progress {
        let metrics = self.inner.raft.metrics().borrow_watched().clone();
        let index = |entry: Option<EntryId>| entry.map_or(0, |entry| entry.index);
        let free = self.inner.proposals.available_permits();
        Progress {
            term: metrics.current_term,
            last: metrics.last_log_index.unwrap_or(0),
            applied: index(metrics.last_applied),
            snapshot: index(metrics.snapshot),
            purged: index(metrics.purged),
            proposals: self.inner.settings.proposals_max.saturating_sub(free) as u64,
        }
    }
}
