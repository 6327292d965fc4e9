//! Gossip within the site: which nodes are up, and their vitals, such as their load. It feeds status displays, the list
//! of nodes for failover, clock synchronisation and the choice of who ships a log. **No acknowledgement depends on
//! it.** Each site forms one SWIM cluster (the "ring"), whose datagrams travel over replication's connections.

mod core;
mod driver;
mod identity;
mod vitals;

use std::{
    collections::BTreeMap,
    sync::{Arc, PoisonError, RwLock},
};

use bytes::Bytes;
use link::Connection;
use protocol::ids::NodeId;
use tokio::sync::mpsc;

pub use driver::{Deps, VitalsOf, start};
pub use identity::{GenerationError, Member, next_generation};
pub use vitals::Vitals;

/// This node's view of one gossip member.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
pub struct MemberView {
    pub node: NodeId,
    /// Whether gossip considers the peer alive.
    pub up: bool,
    /// The peer's latest vitals, if any have arrived.
    pub vitals: Option<Vitals>,
}

pub(crate) struct Inbound {
    pub(crate) data: Bytes,
}

/// The handle to gossip. Clones share their state.
#[derive(Clone)]
pub struct Gossip {
    members: Arc<RwLock<BTreeMap<NodeId, MemberView>>>,
    inbox: mpsc::Sender<Inbound>,
}

impl Gossip {
    /// Returns a handle without members or a running task.
    #[cfg(test)]
    pub(crate) fn alone() -> Self {
        Self {
            members: Arc::default(),
            inbox: mpsc::channel(1).0,
        }
    }

    /// Returns every other member that gossip has seen, alive or not.
    pub fn members(&self) -> Vec<MemberView> {
        self.members
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .values()
            .cloned()
            .collect()
    }

    /// Forwards the connection's datagrams to the gossip task until the connection ends. Datagrams are dropped while
    /// the inbox is full.
    pub async fn listen(&self, connection: Connection, peer: NodeId) {
        loop {
            match connection.read_datagram().await {
                Ok(data) => {
                    if self.inbox.try_send(Inbound { data }).is_err() {
                        tracing::trace!(%peer, "gossip is busy: a datagram is dropped");
                    }
                }
                Err(_) => return,
            }
        }
    }
}
