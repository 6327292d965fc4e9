//! Tracks whether this node has ever caught up with each peer that joined before it (`docs/decisions/0052`). Until it
//! has, that peer may have attempts that are unknown here. The dialler updates this state. The start of an attempt, the
//! status report and the task that introduces this node read it.

use std::{
    collections::BTreeMap,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use protocol::{feed::NodeEntry, ids::NodeId};
use store::whole_file;

use crate::{disk_work::disk_work, feed::Catalogue};

/// The state of this node's first contact with a peer that joined before it, that is, one listed in its first node
/// directory.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Contact {
    /// No dial has finished yet, or the connection has only just been made.
    Untried,
    /// The peer does not answer, so this node serves alone, as it does whenever a peer is down.
    Silent,
    /// The peer is running but closes each connection, because this node is not in its node directory yet.
    TurnsAway,
    /// The peer is connected, and its logs are being copied here.
    CatchingUp,
}

/// The state of first contact with each peer that joined before this node. Clones share their state. The default value
/// has no such peers.
#[derive(Debug, Clone, Default)]
pub struct FirstContacts {
    shared: Option<Arc<Shared>>,
}

#[derive(Debug)]
struct Shared {
    own: NodeId,
    path: PathBuf,
    /// The peers that joined before this node and with which it has not caught up. `None` until the first node
    /// directory has arrived.
    pending: Mutex<Option<BTreeMap<NodeId, Contact>>>,
}

impl Shared {
    fn pending(&self) -> MutexGuard<'_, Option<BTreeMap<NodeId, Contact>>> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Writes the list of pending peers to the file. A failure is only logged, because a stale file merely repeats the
    /// first contact after a restart.
    async fn write(self: Arc<Self>) {
        let written = disk_work(move || {
            let peers: Vec<NodeId> = self.pending().iter().flatten().map(|(peer, _)| *peer).collect();
            whole_file::replace(&self.path, &serde_json::to_vec(&peers)?)
        });
        if let Err(error) = written.await {
            tracing::warn!(%error, "which peers this node has caught up with was not noted");
        }
    }
}

impl FirstContacts {
    /// Loads the pending peers. Without a readable file, every peer counts as pending. Blocks on the disk.
    pub fn open(path: PathBuf, own: NodeId) -> Self {
        let bytes = std::fs::read(&path).unwrap_or_default();
        let pending = Mutex::new(serde_json::from_slice::<Vec<NodeId>>(&bytes).ok().map(untried));
        Self {
            shared: Some(Arc::new(Shared { own, path, pending })),
        }
    }

    /// Returns the peers that joined before this node and with which it has never caught up.
    pub fn pending<'a>(&self, catalogue: &'a Catalogue) -> Vec<(&'a NodeEntry, Contact)> {
        let Some(shared) = &self.shared else {
            return Vec::new();
        };
        let pending = shared.pending();
        let contact = |peer: &NodeEntry| match &*pending {
            Some(pending) => pending.get(&peer.id).copied(),
            None => Some(Contact::Untried),
        };
        let peers = catalogue.peers_of(shared.own).into_iter();
        peers.filter_map(|peer| Some((peer, contact(peer)?))).collect()
    }

    /// Returns a peer that this node has never caught up with and that may be serving candidates. While there is one,
    /// no new attempt can begin here.
    pub fn awaited<'a>(&self, catalogue: &'a Catalogue) -> Option<&'a NodeEntry> {
        let mut pending = self.pending(catalogue).into_iter();
        pending.find_map(|(peer, contact)| (contact != Contact::Silent).then_some(peer))
    }

    /// Records `peers` as those that joined before this node. They come from the first node directory that lists this
    /// node, so later calls have no effect.
    pub(super) async fn listed(&self, peers: Vec<NodeId>) {
        let Some(shared) = self.shared.clone().filter(|shared| shared.pending().is_none()) else {
            return;
        };
        *shared.pending() = Some(untried(peers));
        shared.write().await;
    }

    /// Updates the contact state of `peer`, if it is pending.
    pub(super) fn change(&self, peer: NodeId, change: impl FnOnce(Contact) -> Contact) {
        let Some(shared) = &self.shared else { return };
        if let Some(contact) = shared.pending().as_mut().and_then(|all| all.get_mut(&peer)) {
            *contact = change(*contact);
        }
    }

    /// Records that this node has all of the peer's logs, and never needs to wait for it again.
    pub(super) async fn caught_up(&self, peer: NodeId) {
        let Some(shared) = self.shared.clone() else { return };
        let was_pending = shared.pending().as_mut().and_then(|all| all.remove(&peer));
        if was_pending.is_some() {
            tracing::info!(%peer, "this node has caught up with an older peer for the first time");
            shared.write().await;
        }
    }
}

fn untried(peers: Vec<NodeId>) -> BTreeMap<NodeId, Contact> {
    peers.into_iter().map(|peer| (peer, Contact::Untried)).collect()
}

#[cfg(test)]
mod tests {
    use protocol::{feed::District, hash::Hash, ids::DistrictId};

    use super::*;

    fn site_of_three() -> Catalogue {
        let mut catalogue = Catalogue {
            district: Some(District {
                id: DistrictId(1),
                name: "Pune".into(),
                token_key: Hash::ZERO,
                code_key: Hash::ZERO,
            }),
            ..Catalogue::default()
        };
        catalogue.directory.nodes.extend((1..=3).map(|number| NodeEntry {
            id: NodeId(number),
            name: format!("pune-{number}"),
            district: DistrictId(1),
            link_address: String::new(),
            candidate_url: String::new(),
            signing_key: [0; 32],
        }));
        catalogue
    }

    #[tokio::test]
    async fn a_node_awaits_an_older_peer_that_may_run_until_it_has_caught_up_once() {
        let (directory, catalogue) = (tempfile::tempdir().unwrap(), site_of_three());
        let open = || FirstContacts::open(directory.path().join("contacts.json"), NodeId(2));
        let contacts = open();
        assert!(contacts.awaited(&catalogue).is_some());
        // Node 1 was invited first, and joins last.
        contacts.listed(vec![NodeId(3)]).await;
        contacts.listed(vec![NodeId(1), NodeId(3)]).await;
        assert_eq!(open().awaited(&catalogue).unwrap().name, "pune-3");
        for (contact, is_awaited) in [
            (Contact::Silent, false),
            (Contact::TurnsAway, true),
            (Contact::CatchingUp, true),
        ] {
            contacts.change(NodeId(3), |_| contact);
            contacts.change(NodeId(1), |_| Contact::TurnsAway);
            assert_eq!(contacts.awaited(&catalogue).is_some(), is_awaited, "{contact:?}");
        }
        contacts.caught_up(NodeId(3)).await;
        contacts.change(NodeId(3), |_| Contact::TurnsAway);
        assert!(contacts.pending(&catalogue).is_empty() && open().pending(&catalogue).is_empty());
    }
}
