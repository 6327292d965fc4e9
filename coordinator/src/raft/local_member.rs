//! This coordinator as it shows itself to the others.

use std::sync::OnceLock;

use store::disk::Disk;
use tokio::sync::watch;

use super::{
    message::Presence,
    types::{EntryId, Metrics},
};

/// This coordinator as it shows itself.
#[derive(Debug)]
pub(super) struct Own {
    /// A random number for this life, from the start to the end.
    pub(super) life: u64,
    pub(super) link_address: String,
    pub(super) disk: Disk,
    /// What was applied when it started: Raft's own figures come a moment later.
    pub(super) applied_before: Option<EntryId>,
    /// Set as soon as Raft runs; before that nothing can be said.
    pub(super) metrics: OnceLock<watch::Receiver<Metrics>>,
}

impl Own {
    pub(super) fn presence(&self) -> Option<Presence> {
        let metrics = self.metrics.get()?.borrow().clone();
        Some(Presence {
            life: self.life,
            link_address: self.link_address.clone(),
            applied: metrics.last_applied.max(self.applied_before),
            vote: metrics.vote,
            space: Some(self.disk.space()),
        })
    }
}
