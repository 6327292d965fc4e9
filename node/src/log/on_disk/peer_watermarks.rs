//! What the peers have reported about logs: how far each peer has each log, and which log it is currently writing.
//! Replication records this, and retention and the copies read it. It is kept only in memory, and the peers are asked
//! again after a restart.

use std::{
    collections::BTreeMap,
    sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard},
};

use protocol::{
    ids::{LogId, NodeId},
    watermark::Watermark,
};

/// The highest watermark up to which a peer or the centre has ever reported storing a log durably. A later, lower
/// report changes nothing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct HighWatermark(Option<Watermark>);

impl HighWatermark {
    pub fn advance(&mut self, mark: Watermark) {
        if self.0.is_none_or(|held| mark.sequence > held.sequence) {
            self.0 = Some(mark);
        }
    }

    /// Returns whether the reported watermark is exactly `head`. A higher one means that this disk lacks frames, and a
    /// different hash means a different history, so neither counts.
    pub fn covers(&self, head: Watermark) -> bool {
        self.0 == Some(head)
    }
}

/// The peers' reports about their logs. Clones share their state.
#[derive(Debug, Clone, Default)]
pub struct PeerWatermarks {
    shared: Arc<RwLock<Shared>>,
}

#[derive(Debug, Default)]
struct Shared {
    written: BTreeMap<NodeId, LogId>,
    held: BTreeMap<LogId, BTreeMap<NodeId, HighWatermark>>,
}

impl PeerWatermarks {
    /// Records that `log` is the one that its node is currently writing.
    pub fn writes(&self, log: LogId) {
        self.write().written.insert(log.node, log);
    }

    /// Records that `peer` stores `log` durably up to `mark`, or did until its own retention removed it. Callers pass
    /// only logs that are on this disk, which bounds the memory used.
    pub fn holds(&self, peer: NodeId, log: LogId, mark: Watermark) {
        let mut shared = self.write();
        shared
            .held
            .entry(log)
            .or_default()
            .entry(peer)
            .or_default()
            .advance(mark);
    }

    /// Returns the log that `node` has reported writing, if it has reported one since this process started.
    pub fn written_by(&self, node: NodeId) -> Option<LogId> {
        self.read().written.get(&node).copied()
    }

    /// Returns the highest watermark that `peer` has reported for `log`.
    pub fn held_by(&self, peer: NodeId, log: &LogId) -> HighWatermark {
        let shared = self.read();
        let held = shared.held.get(log).and_then(|peers| peers.get(&peer));
        held.copied().unwrap_or_default()
    }

    /// Forgets the reports about a log that was removed from this disk.
    pub fn forget(&self, log: &LogId) {
        self.write().held.remove(log);
    }

    fn read(&self) -> RwLockReadGuard<'_, Shared> {
        self.shared.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn write(&self) -> RwLockWriteGuard<'_, Shared> {
        self.shared.write().unwrap_or_else(PoisonError::into_inner)
    }
}
