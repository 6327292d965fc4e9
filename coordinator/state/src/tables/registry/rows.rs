//! The registry's stored rows. The order of the fields is the stored format: add fields only at the end, and with a new
//! row version.

use protocol::{
    checkpoint::PublicKey,
    feed::CoordinatorEntry,
    hash::Hash,
    ids::{CoordinatorId, DistrictId, KeyVersion, NodeId, PaperId, PaperRef, Revision, SittingId},
    outline::Outline,
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

/// The id of the coordinator that founds the cluster; all others get theirs with a join token.
pub(crate) const FOUNDER: CoordinatorId = CoordinatorId(1);

/// The last value that was assigned from each counter. No value is assigned twice, unless a restore from a backup puts
/// the counters back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Counters {
    pub(crate) district: DistrictId,
    pub(crate) node: NodeId,
    pub(crate) coordinator: CoordinatorId,
    pub(crate) paper: PaperId,
    pub(crate) sitting: SittingId,
    /// The feed's latest revision.
    pub(crate) revision: Revision,
    /// The feed revision at which the cluster-wide directory (the list of machines and their addresses) last changed.
    pub(crate) directory: Revision,
    pub(crate) alarm: u64,
    pub(crate) audit: u64,
}

impl Default for Counters {
    fn default() -> Self {
        Self {
            district: DistrictId(0),
            node: NodeId(0),
            coordinator: FOUNDER,
            paper: PaperId(0),
            sitting: SittingId(0),
            revision: Revision(0),
            directory: Revision(0),
            alarm: 0,
            audit: 0,
        }
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cluster {
    pub name: String,
    /// The CA certificates that members trust, in PEM. The issuing CA comes first.
    pub ca_certificate: String,
    /// The CA's private key, wrapped under the cluster key.
    pub wrapped_ca_key: Vec<u8>,
    /// The cluster-wide key under which candidates' tokens are sealed, until each site has its own.
    pub token_key: Hash,
    /// The key under which access codes are hashed.
    pub code_key: Hash,
    /// BLAKE3 of the operators' bearer token.
    pub ops_token_hash: Hash,
}

impl std::fmt::Debug for Cluster {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Cluster({}, keys not shown)", self.name)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DistrictRow {
    pub name: String,
    /// The feed revision of the district's document.
    pub revision: Revision,
}

/// A node, whether planned, joined or removed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRow {
    pub name: String,
    pub district: DistrictId,
    /// The node's addresses and signing key, or `None` until it has joined.
    pub contact: Option<NodeContact>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeContact {
    /// The QUIC address at which peers reach the node.
    pub link_address: String,
    /// The URL at which candidates' browsers reach the node.
    pub candidate_url: String,
    /// The public key that verifies the node's checkpoints and receipts.
    pub signing_key: PublicKey,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CoordinatorRow {
    /// The coordinator's id and link address, as they are sent to nodes.
    pub entry: CoordinatorEntry,
    /// Whether the coordinator was removed. The row is kept, so that its id is never reused.
    pub removed: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinRow {
    /// The hash of the token's secret.
    pub secret_hash: Hash,
    pub expires: Instant,
    /// The signing key of the machine that used the token, or `None` while it is unused.
    pub used_by: Option<PublicKey>,
    /// The public URL with which the machine joined, which for a coordinator is its ops API. Empty until then.
    pub public_url: String,
}

/// A published version of a paper.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaperRow {
    /// The title shown to operators.
    pub title: String,
    /// The BLAKE3 hash of the sealed paper.
    pub blob: Hash,
    /// The length of the sealed paper, in bytes.
    pub bytes: u32,
    /// The items' numbers and response kinds, without any text.
    pub outline: Outline,
    /// The paper's key, wrapped under the cluster key.
    pub wrapped_key: Vec<u8>,
    pub published: Instant,
    /// The feed revision of the paper's document.
    pub revision: Revision,
    /// The latest version of the paper's answer key.
    pub key_version: KeyVersion,
}

/// One version of an answer key. All versions are kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerKeyRow {
    /// The key, wrapped under the cluster key.
    pub wrapped: Vec<u8>,
    pub since: Instant,
}

/// A sitting and its feed revision. It reserves three consecutive revisions: for its paper, for the paper's released
/// key, and last for itself. That way no two documents of a feed share a revision.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SittingRow {
    pub(crate) sitting: Sitting,
    pub(crate) revision: Revision,
}

impl SittingRow {
    pub(crate) fn paper_revision(&self) -> Revision {
        Revision(self.revision.0 - 2)
    }

    pub(crate) fn release_revision(&self) -> Revision {
        Revision(self.revision.0 - 1)
    }
}

/// A paper's released key, in the clear.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ReleaseRow {
    pub(crate) paper: PaperRef,
    pub(crate) key: [u8; 32],
    pub(crate) revision: Revision,
    pub(crate) at: Instant,
}

impl std::fmt::Debug for ReleaseRow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "ReleaseRow({}, key not shown)", self.paper)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AmendmentRow {
    pub(crate) amendment: protocol::amendment::Amendment,
    pub(crate) revision: Revision,
}
