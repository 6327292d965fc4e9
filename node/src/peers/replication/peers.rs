//! The replication state of the site's other nodes, for status pages. The dialler updates it.

use std::{
    collections::BTreeMap,
    sync::{Arc, PoisonError, RwLock},
};

use protocol::ids::{NodeId, Sequence};
use tokio::sync::watch;

use crate::peers::first_contact::FirstContacts;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerView {
    pub node: NodeId,
    /// Whether this node's connection to the peer is up.
    pub connected: bool,
    /// Whether the peer is keeping up, so that acknowledgements wait for its copy.
    pub confirming: bool,
    /// The last sequence of this node's log that the peer has confirmed.
    pub copied: Sequence,
}

/// The replication state of all peers. Clones share their state.
#[derive(Debug, Clone, Default)]
pub struct Peers {
    views: Arc<RwLock<BTreeMap<NodeId, PeerView>>>,
    fork: watch::Sender<Option<Sequence>>,
    contacts: FirstContacts,
}

impl Peers {
    pub(super) fn with(contacts: FirstContacts) -> Self {
        Self {
            contacts,
            ..Self::default()
        }
    }

    /// Returns the state of catching up with the peers that joined before this node.
    pub fn contacts(&self) -> &FirstContacts {
        &self.contacts
    }

    /// Returns a receiver for the sequence at which a peer has a conflicting history of this node's log. It is `None`
    /// until a fork is certain.
    pub fn fork(&self) -> watch::Receiver<Option<Sequence>> {
        self.fork.subscribe()
    }

    pub(super) fn forked(&self, at: Sequence) {
        self.fork.send_replace(Some(at));
    }

    pub fn views(&self) -> Vec<PeerView> {
        self.views
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .values()
            .cloned()
            .collect()
    }

    pub(super) fn change(&self, node: NodeId, change: impl FnOnce(&mut PeerView)) {
        let mut views = self.views.write().unwrap_or_else(PoisonError::into_inner);
        let fresh = PeerView {
            node,
            connected: false,
            confirming: false,
            copied: Sequence(0),
        };
        change(views.entry(node).or_insert(fresh));
    }

    pub(super) fn forget(&self, node: NodeId) {
        self.views
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .remove(&node);
    }
}
