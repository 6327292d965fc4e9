//! The type configuration for openraft. An entry carries one stamped command, and its response is the state machine's
//! outcome. Only the modules of `raft` use these types.

use openraft::BasicNode;
use serde::{Deserialize, Serialize};
use state::{Outcome, Rejection, Stamped};

use super::snapshot::Spool;

openraft::declare_raft_types!(
    pub(super) TypeConfig:
        D = Stamped,
        R = Applied,
        NodeId = u64,
        Node = BasicNode,
        SnapshotData = Spool,
);

/// The result of applying an entry. `None` for Raft's own blank and membership entries.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Applied(pub(super) Option<Result<Outcome, Rejection>>);

pub(super) type Raft = openraft::Raft<TypeConfig>;
pub(super) type Metrics = openraft::RaftMetrics<u64, BasicNode>;
pub(super) type Entry = openraft::Entry<TypeConfig>;
pub(super) type EntryId = openraft::LogId<u64>;
pub(super) type Vote = openraft::Vote<u64>;
pub(super) type Membership = openraft::StoredMembership<u64, BasicNode>;
pub(super) type SnapshotMeta = openraft::SnapshotMeta<u64, BasicNode>;
pub(super) type Snapshot = openraft::Snapshot<TypeConfig>;
pub(super) type StorageError = openraft::StorageError<u64>;
pub(super) type StorageIoError = openraft::StorageIOError<u64>;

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
