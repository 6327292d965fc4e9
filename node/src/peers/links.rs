//! The registry of connections to the site's other nodes, whichever side dialled. The dialler and the acceptor fill it.
//! Gossip and presence send on it.

use std::{
    collections::BTreeMap,
    sync::{Arc, PoisonError, RwLock},
};

use link::Connection;
use protocol::ids::NodeId;

/// One connection for each peer. Clones share their state.
#[derive(Debug, Clone, Default)]
pub struct Links {
    links: Arc<RwLock<BTreeMap<NodeId, Connection>>>,
}

impl Links {
    pub fn put(&self, peer: NodeId, connection: Connection) {
        self.links
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(peer, connection);
    }

    /// Returns the connection to `peer`, if it is still open.
    pub fn get(&self, peer: NodeId) -> Option<Connection> {
        let links = self.links.read().unwrap_or_else(PoisonError::into_inner);
        links
            .get(&peer)
            .filter(|link| link.close_reason().is_none())
            .cloned()
    }

    /// Returns the peers that have an open connection.
    pub fn peers(&self) -> Vec<NodeId> {
        let links = self.links.read().unwrap_or_else(PoisonError::into_inner);
        links
            .iter()
            .filter(|(_, link)| link.close_reason().is_none())
            .map(|(peer, _)| *peer)
            .collect()
    }
}
