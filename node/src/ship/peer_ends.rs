//! Relays to the centre the last sequences that each peer reported for its own logs. The shipper does this while that
//! peer has no connection to the centre, so that the centre can tell whether a dead node acknowledged answers that
//! nobody else has.
//!
//! While the line is down, the reports are kept in a file, because schools switch their machines off. If the file is
//! missing or corrupt, the centre waits for the peer itself.

use std::{
    collections::BTreeMap,
    fs,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use protocol::{ids::NodeId, time::Instant, wire::centre::LogEnds};

use crate::disk_work::disk_work;

/// The minimum interval between writes of the file, in milliseconds.
const SAVE_EVERY_MS: u64 = 5_000;

/// The maximum number of peers whose reports are kept. Beyond it, the oldest report is dropped.
const PEERS_MAX: usize = 64;

/// The latest report from each peer of its logs' last sequences. Clones share their state.
#[derive(Debug, Clone, Default)]
pub(super) struct PeerEnds(Arc<Mutex<BTreeMap<NodeId, LogEnds>>>);

/// Tracks which reports have been sent and saved, so that each is sent and saved only once.
#[derive(Debug)]
pub(super) struct PeerEndsRelay {
    latest: PeerEnds,
    path: PathBuf,
    /// For each peer, the time of the last report that was sent on the current stream.
    sent: BTreeMap<NodeId, Instant>,
    saved: Vec<LogEnds>,
    saved_ms: u64,
}

impl PeerEnds {
    pub(super) fn insert(&self, ends: LogEnds) {
        let mut all = self.lock();
        all.insert(ends.node, ends);
        if all.len() > PEERS_MAX
            && let Some(oldest) = all.values().min_by_key(|one| one.at).map(|one| one.node)
        {
            all.remove(&oldest);
        }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<NodeId, LogEnds>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl PeerEndsRelay {
    /// Fills `latest` from the file, if that can be read. Blocks on the disk.
    pub(super) fn open(path: PathBuf, latest: PeerEnds) -> Self {
        let saved = fs::read(&path).ok();
        let saved: Vec<LogEnds> = saved
            .and_then(|bytes| serde_json::from_slice(&bytes).ok())
            .unwrap_or_default();
        for ends in &saved {
            latest.insert(ends.clone());
        }
        Self {
            latest,
            path,
            sent: BTreeMap::new(),
            saved,
            saved_ms: 0,
        }
    }

    /// Marks all reports as unsent, because a new stream may lead to another coordinator.
    pub(super) fn reconnected(&mut self) {
        self.sent.clear();
    }

    /// Returns the reports that have not been sent on this stream, and marks them as sent. It skips `linked_peers`,
    /// which report for themselves.
    pub(super) fn take_unsent(&mut self, linked_peers: &[NodeId]) -> Vec<LogEnds> {
        let all = self.latest.lock();
        let unlinked = all.values().filter(|one| !linked_peers.contains(&one.node));
        unlinked
            .filter(|one| self.sent.insert(one.node, one.at) != Some(one.at))
            .cloned()
            .collect()
    }

    /// Writes the file if it is out of date, at most every [`SAVE_EVERY_MS`].
    pub(super) async fn save(&mut self, now_ms: u64) {
        let all: Vec<LogEnds> = self.latest.lock().values().cloned().collect();
        if all == self.saved || now_ms.abs_diff(self.saved_ms) < SAVE_EVERY_MS {
            return;
        }
        let (path, bytes) = (self.path.clone(), serde_json::to_vec(&all).unwrap_or_default());
        (self.saved, self.saved_ms) = (all, now_ms);
        let write = move || {
            let part = path.with_extension("part");
            fs::write(&part, bytes).and_then(|()| fs::rename(part, path))
        };
        if let Err(error) = disk_work(write).await {
            tracing::debug!(%error, "the ends of the peers' logs were not saved");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_statement_outlives_a_restart_and_is_sent_once_while_its_peer_has_no_link() {
        let directory = tempfile::tempdir().unwrap();
        let (path, latest) = (directory.path().join("ends.json"), PeerEnds::default());
        let ends = LogEnds::new(NodeId(2), Instant(7), Vec::new());
        let mut relay = PeerEndsRelay::open(path.clone(), latest.clone());
        latest.insert(ends.clone());
        relay.save(SAVE_EVERY_MS).await;

        let mut relay = PeerEndsRelay::open(path, PeerEnds::default());
        assert_eq!(relay.take_unsent(&[NodeId(2)]), []);
        assert_eq!(relay.take_unsent(&[]), std::slice::from_ref(&ends));
        assert_eq!(relay.take_unsent(&[]), []);
        relay.reconnected();
        assert_eq!(relay.take_unsent(&[]), [ends]);
    }
}
