//! What this coordinator reports about itself in each peer heartbeat.

use std::sync::OnceLock;

use store::disk::Disk;
use tokio::sync::watch;

use super::{
    message::Heartbeat,
    types::{EntryId, Metrics},
};

/// The sources of this coordinator's [`Heartbeat`].
#[derive(Debug)]
pub(super) struct LocalMember {
    /// A random number for this life, from the start to the end.
    pub(super) life: u64,
    pub(super) link_address: String,
    pub(super) disk: Disk,
    /// What was applied when it started: Raft's own metrics come a moment later.
    pub(super) applied_before: Option<EntryId>,
    /// Set as soon as Raft runs; before that nothing can be said.
    pub(super) metrics: OnceLock<watch::Receiver<Metrics>>,
}

impl LocalMember {
    pub(super) fn heartbeat(&self) -> Option<Heartbeat> {
        let metrics = self.metrics.get()?.borrow().clone();
        Some(Heartbeat {
            life: self.life,
            link_address: self.link_address.clone(),
            applied: metrics.last_applied.max(self.applied_before),
            vote: metrics.vote,
            space: Some(self.disk.space()),
        })
    }
}
