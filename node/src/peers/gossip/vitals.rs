//! The vitals that a node gossips about itself, for status pages, failover, clock synchronisation and shipping.

use protocol::{
    ids::{Incarnation, NodeId, Revision, Sequence},
    time::Instant,
};
use serde::{Deserialize, Serialize};

/// A node's load, log position and clock state. The field order is the wire format, so add new fields only at the end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vitals {
    pub node: NodeId,
    /// A number that grows with each start of the node. After a restart, `count` starts again under a higher
    /// generation.
    pub generation: u64,
    /// A counter that orders the node's vitals within one generation.
    pub count: u64,
    /// The number of open attempts that the node serves.
    pub open_attempts: u32,
    /// The number of requests that wait for the node's committer, or `u32::MAX` while its disk is full.
    pub queue: u32,
    /// The incarnation of the node's current log.
    pub incarnation: Incarnation,
    /// The last sequence of the node's current log.
    pub head: Sequence,
    /// The node's district time minus its operating system's clock, in milliseconds.
    pub clock_offset_ms: i64,
    /// The error bound of the node's district time, in milliseconds.
    pub clock_error_ms: u32,
    /// The revision of the node's feed.
    pub revision: Revision,
    /// Whether the node is connected to the centre.
    pub wan_connected: bool,
    /// The node's district time when it produced these vitals.
    pub time: Instant,
    /// Whether `time` has been confirmed since the node started.
    pub time_is_measured: bool,
}

impl Vitals {
    /// Returns whether these vitals are newer than `other`, which must be from the same node.
    pub(super) fn is_newer_than(&self, other: &Self) -> bool {
        (self.generation, self.count) > (other.generation, other.count)
    }
}
