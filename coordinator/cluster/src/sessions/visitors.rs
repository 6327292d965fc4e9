//! The interface to *visitors*: peers other than coordinators, namely nodes and guests (machines that have no
//! certificate yet). The gateway implements it. `accept` hands their connections to it, and `raft` uses it to answer
//! the other coordinators' status queries.

use futures::future::BoxFuture;
use link::{Connection, Guest};
use protocol::ids::NodeId;

use crate::{
    clock::ClockReading,
    sessions::{NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession},
};

/// Serves the peers that are not coordinators, and reports their status.
pub trait Visitors: Send + Sync + 'static {
    /// Serves a node's link until it ends or the coordinator stops.
    fn node(&self, node: NodeId, connection: Connection) -> BoxFuture<'static, ()>;

    /// Serves a guest, which wants to join, renew its certificate or probe the connection. The caller cancels this
    /// after `link::GUEST_TIME_MAX`.
    fn guest(&self, guest: Guest) -> BoxFuture<'static, ()>;

    /// Returns this coordinator's node sessions, for the other coordinators' status pages.
    fn sessions(&self) -> Vec<NodeSession>;

    /// Reads this coordinator's clocks, for the other coordinators.
    fn clock(&self) -> ClockReading;

    /// For each node that is connected here, returns its reasons for not being ready.
    fn not_ready(&self) -> Vec<NodeReasons> {
        Vec::new()
    }

    /// Returns the latest health report that this coordinator has for each node.
    fn health(&self) -> Vec<NodeHealth> {
        Vec::new()
    }

    /// Returns the latest preparation report that this coordinator has for each node.
    fn preparations(&self) -> Vec<NodePreparation> {
        Vec::new()
    }

    /// Returns the latest checkup that this coordinator has for each node.
    fn checkups(&self) -> Vec<NodeCheckup> {
        Vec::new()
    }
}
