//! The type configuration for openraft. An entry carries one stamped command, and its response is the state machine's
//! outcome. Only the modules of `raft` use these types.

use openraft::{BasicNode, type_config::alias};
use serde::{Deserialize, Serialize};
use state::{Outcome, Rejection, Stamped};

use super::snapshot::Spool;

openraft::declare_raft_types!(
    pub(super) TypeConfig:
        D = Stamped,
        R = Applied,
        NodeId = u64,
        Node = BasicNode,
);

/// The result of applying an entry. `None` for Raft's own blank and membership entries.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Applied(pub(super) Option<Result<Outcome, Rejection>>);

pub(super) type Metrics = openraft::RaftMetrics<TypeConfig>;
pub(super) type MetricsWatch = alias::WatchReceiverOf<TypeConfig, Metrics>;
pub(super) type Entry = alias::EntryOf<TypeConfig>;
pub(super) type EntryId = alias::LogIdOf<TypeConfig>;
pub(super) type LeaderId = alias::LeaderIdOf<TypeConfig>;
pub(super) type Vote = alias::VoteOf<TypeConfig>;
pub(super) type Membership = alias::StoredMembershipOf<TypeConfig>;
pub(super) type SnapshotMeta = alias::SnapshotMetaOf<TypeConfig>;
pub(super) type Snapshot = alias::SnapshotOf<TypeConfig, Spool>;

#[cfg(test)]
pub(super) fn entry_id(term: u64, node_id: u64, index: u64) -> EntryId {
    EntryId::new(LeaderId { term, node_id }, index)
}

/// Returns the frames that an entry delivers, including duplicates and frames that were refused.
pub(super) fn frames_in_entry(entry: Entry) -> Vec<bytes::Bytes> {
    match entry.payload {
        openraft::EntryPayload::Normal(Stamped {
            command: state::Command::Frames { frames },
            ..
        }) => frames,
        _ => Vec::new(),
    }
}
