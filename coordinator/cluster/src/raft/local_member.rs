//! What the links to the peers know about this coordinator, and report in each peer heartbeat.

use std::{
    fmt,
    sync::{OnceLock, atomic::AtomicU64},
};

use openraft::async_runtime::WatchReceiver;
use store::disk::Disk;

use super::{
    message::Heartbeat,
    types::{EntryId, MetricsWatch},
};

/// The sources of this coordinator's [`Heartbeat`].
pub(super) struct LocalMember {
    /// A random number that identifies this run of the coordinator, from startup to shutdown.
    pub(super) life: u64,
    pub(super) link_address: String,
    pub(super) disk: Disk,
    /// The last applied entry at startup, for use until Raft's own metrics arrive a moment later.
    pub(super) applied_before: Option<EntryId>,
    /// Raft's metrics, set as soon as Raft runs. Until then there is no heartbeat.
    pub(super) metrics: OnceLock<MetricsWatch>,
    /// The lowest index that Raft was not asked to purge. Earlier entries are not sent any more.
    pub(super) sendable_from: AtomicU64,
}

impl fmt::Debug for LocalMember {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "LocalMember({})", self.link_address)
    }
}

impl LocalMember {
    pub(super) fn heartbeat(&self) -> Option<Heartbeat> {
        let metrics = self.metrics.get()?.borrow_watched().clone();
        Some(Heartbeat {
            life: self.life,
            link_address: self.link_address.clone(),
            applied: metrics.last_applied.max(self.applied_before),
            vote: metrics.vote,
            space: Some(self.disk.space()),
        })
    }
}
