//! What each peer last said of where its logs end. The shipper passes that on while the peer has no link to the centre, so the centre
//! can tell whether a dead node confirmed answers that nobody else has.
//!
//! While the line is down the statements are kept in a file, because schools switch their machines off. The file may be missing or
//! damaged: the centre then waits for the peer itself.

use std::{
    collections::BTreeMap,
    fs,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use protocol::{ids::NodeId, time::Instant, wire::centre::LogEnds};

use crate::disk_work::disk_work;

/// The file is written at most this often, in milliseconds.
const SAVE_EVERY_MS: u64 = 5_000;

/// With more peers, the statement that is oldest makes room.
const PEERS_MAX: usize = 64;

/// The latest statement of each peer. Clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct PeerEnds(Arc<Mutex<BTreeMap<NodeId, LogEnds>>>);

/// Sends and saves each statement once.
#[derive(Debug)]
pub(super) struct PeerEndsRelay {
    latest: PeerEnds,
    path: PathBuf,
    /// The time of the statement that the present stream has carried, by peer.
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

    /// A new stream has begun, perhaps to another coordinator.
    pub(super) fn reconnected(&mut self) {
        self.sent.clear();
    }

    /// The statements that the stream has not carried yet, without those of peers that report for themselves.
    pub(super) fn take_unsent(&mut self, linked_peers: &[NodeId]) -> Vec<LogEnds> {
        let all = self.latest.lock();
        let unlinked = all.values().filter(|one| !linked_peers.contains(&one.node));
        unlinked
            .filter(|one| self.sent.insert(one.node, one.at) != Some(one.at))
            .cloned()
            .collect()
    }

    /// Writes the file if it is out of date and was not written a moment ago.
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
