//! Whoever comes to this coordinator and is no coordinator, and what the other coordinators may ask of them. The gateway serves
//! them; `accept` hands them over, and `raft` tells the other coordinators.

use futures::future::BoxFuture;
use link::{Connection, Guest};
use protocol::ids::NodeId;

use crate::{
    clock::ClockReading,
    sessions::{NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession},
};

/// Who serves the peers that are not coordinators.
pub trait Visitors: Send + Sync + 'static {
    /// Serves a node's link until it ends or the coordinator stops.
    fn node(&self, node: NodeId, connection: Connection) -> BoxFuture<'static, ()>;

    /// Serves a machine that has no certificate yet; cut off after 30 s.
    fn guest(&self, guest: Guest) -> BoxFuture<'static, ()>;

    /// What this coordinator knows of the nodes linked to it, for the other coordinators' status pages.
    fn sessions(&self) -> Vec<NodeSession>;

    /// What this coordinator's clocks show, for the other coordinators.
    fn clock(&self) -> ClockReading;

    /// Why the nodes linked to this coordinator are not ready, as they said.
    fn not_ready(&self) -> Vec<NodeReasons> {
        Vec::new()
    }

    /// What nodes last said of their health, as far as this coordinator knows.
    fn health(&self) -> Vec<NodeHealth> {
        Vec::new()
    }

    /// The same of how they are prepared.
    fn preparations(&self) -> Vec<NodePreparation> {
        Vec::new()
    }

    /// What the nodes' doctors last found, as far as this coordinator knows.
    fn checkups(&self) -> Vec<NodeCheckup> {
        Vec::new()
    }
}
