//! The RPC messages between coordinators. Each request has its own stream, on which the caller sends a [`PeerRequest`]
//! and receives one [`PeerResponse`], unless the variant says otherwise. Each variant's discriminant is its tag on the
//! wire.

use bytes::Bytes;
use numbered::numbered;
use openraft::raft::{AppendEntriesRequest, VoteResponse};
use ops_api::machines::backups::BackupStatus;
use protocol::ids::{CoordinatorId, LogId, Sequence};
use serde::{Deserialize, Serialize};
use state::{Command, Outcome, Rejection};
use store::disk::Space;

use super::types::{EntryId, SnapshotMeta, TypeConfig, Vote};
use crate::{
    clock::ClockReading,
    sessions::{NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession},
};

/// The maximum size of a snapshot chunk that is accepted.
pub(super) const SNAPSHOT_CHUNK_BYTES_MAX: usize = 512 * 1024;

/// The size of the snapshot chunks that are sent. A receiver of link version 7 or older times out after 10 s on each
/// chunk.
pub(super) const SNAPSHOT_CHUNK_BYTES: usize = 16 * 1024;

/// The approximate maximum size of the frames in one response.
pub(super) const FRAMES_BYTES: usize = 512 * 1024;

const _: () = assert!(
    state::LEVEL == 13 && link::LINK_VERSION == 17,
    "a new level needs a new link version, in which `PeerRequest::Upgrade` is known"
);

/// A coordinator's report on the files that it keeps outside Raft. A new field, also in its [`BackupStatus`], needs a
/// new message.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct StorageReport {
    /// The status of its continuous backup, if a folder is configured.
    pub backup: Option<BackupStatus>,
    /// A description of the evidence files (attachments to objections) that this coordinator lacks, and why.
    pub missing_evidence: Option<String>,
    /// If archive files are damaged, the numbers of some of the affected sittings.
    pub damaged_archive: Option<Vec<u32>>,
    /// When it last repaired an archive file since its start.
    pub repaired_at: Option<protocol::time::Instant>,
}

/// A [`StorageReport`] as protocol version 15 encodes it.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct StorageReportV15 {
    backup: Option<BackupStatusV15>,
    missing_evidence: Option<String>,
    damaged_archive: Option<Vec<u32>>,
}

#[derive(Debug, Serialize, Deserialize)]
struct BackupStatusV15 {
    folder: String,
    current_at: Option<i64>,
    checked_at: Option<i64>,
    problem: Option<String>,
}

/// How far one coordinator is in an upgrade.
#[numbered]
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum UpgradeStep {
    /// It runs this version, and would start it again after a power cut.
    #[default]
    Switched = 0,
    /// It does not answer, or runs an earlier version.
    Behind = 1,
    /// `upgrade` is trying this version there, and may still go back.
    OnTrial = 2,
    /// It is the leader, and writes the backup for the version before.
    BackingUp = 3,
    /// It is the leader, and could not write that backup for this reason.
    BackupFailed(String) = 4,
}

/// Raft's `AppendEntries` request. Without entries, it is Raft's heartbeat.
pub(super) type Append = AppendEntriesRequest<TypeConfig>;

/// A follower's answer to an [`Append`].
#[numbered]
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Appended {
    /// It has all entries of the request on its disk.
    All = 0,
    /// It has the entries up to this one on its disk.
    UpTo(Option<EntryId>) = 1,
    /// It lacks the entry that precedes those of the request.
    Conflict = 2,
    /// It has seen this vote, which is higher than the leader's.
    HigherVote(Vote) = 3,
}

/// Raft's `RequestVote`. openraft's own type is not sent, because its encoding changes between releases.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Candidacy {
    pub(super) vote: Vote,
    /// The last entry in the candidate's log.
    pub(super) last: Option<EntryId>,
}

/// What a coordinator reports about itself to each peer, every second or two.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Heartbeat {
    /// A random number that identifies this run of the coordinator. It changes at each restart.
    pub(super) life: u64,
    pub(super) link_address: String,
    /// The last entry that it has applied and stored on its disk.
    pub(super) applied: Option<EntryId>,
    pub(super) vote: Vote,
    /// The free space on its disk.
    pub(super) space: Option<Space>,
}

/// The reply to a [`Heartbeat`]: the receiver's own heartbeat, and any sign that the sender's disk was rolled back or
/// cloned.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct HeartbeatReply {
    pub(super) own: Heartbeat,
    /// If the sender had applied more in an earlier run than it reports now, the last entry that it had then.
    pub(super) had: Option<EntryId>,
    /// The address of another running process with the sender's id. If set, the receiver accepts that process and
    /// ignores the sender.
    pub(super) elsewhere: Option<String>,
    /// The address of a running clone of the sender, which the receiver ignores.
    pub(super) copy: Option<String>,
}

/// A request from one coordinator to another. Each request has its own stream.
#[numbered]
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum PeerRequest {
    Vote(Candidacy) = 0,
    /// Raft's `AppendEntries`, which also serves as its heartbeat.
    Append(Append) = 1,
    /// Raft's `InstallSnapshot`. The snapshot's bytes follow as raw messages. Any number of [`PeerResponse::Working`]
    /// may precede the answer.
    Snapshot(SnapshotOffer) = 2,
    /// Asks the leader to propose a command.
    Propose {
        /// The account or component that the audit log names as the proposer.
        by: String,
        command: Command,
    } = 3,
    /// Requests the frames of a node's log from the receiver's state.
    Frames {
        log: LogId,
        from: Sequence,
    } = 4,
    /// Requests the sessions of the nodes that are connected to the receiver.
    Sessions = 5,
    /// Asks the leader to make the sender, a registered coordinator, a voter.
    Admit {
        link_address: String,
        /// Whether the sender's log is empty, which for an existing voter means that it was wiped. From
        /// link version 4 on this is always `false`, because a wiped voter learns from its peers how far its log
        /// went.
        log_is_empty: bool,
    } = 6,
    /// Asks the leader to change the membership.
    Change(Change) = 7,
    /// Requests a reading of the receiver's clocks.
    Clock = 8,
    /// Asks the leader to propose several idempotent commands in order.
    ProposeAll {
        /// The account or component that the audit log names as the proposer.
        by: String,
        /// The commands, which must fit into one message together.
        commands: Vec<Command>,
    } = 9,
    /// Requests the reasons why the receiver's nodes are not ready.
    NotReady = 10,
    /// The peer heartbeat, which is sent first on each link and then every second or two.
    Here(Heartbeat) = 11,
    /// Asks the leader for the read index, which must be applied before a linearisable read.
    ReadFrom = 12,
    /// Requests the addresses of the coordinators that recently sent the receiver a heartbeat.
    Places = 13,
    /// Requests the nodes' latest health reports.
    Health = 14,
    /// Requests the nodes' latest preparation reports.
    Preparations = 15,
    /// Requests the results of the nodes' latest checkups.
    Checkups = 16,
    /// Requests the receiver's [`StorageReportV15`].
    Storage = 17,
    /// Requests part of an encrypted evidence file, starting at this byte offset.
    Evidence(crate::evidence_files::EvidenceId, u32) = 18,
    /// Requests the receiver's [`StorageReport`].
    StorageReport = 19,
    /// Requests part of the list of the receiver's lost archive files, with its summaries of evicted frames, starting at
    /// this byte offset.
    Loss(u32) = 20,
    /// Like [`Self::Frames`], but each item of the answer is a packed run of frames. It is sent only once the journal has
    /// begun, so the receiver knows it.
    Runs {
        log: LogId,
        after: Sequence,
    } = 21,
    /// Asks how far the receiver is in an upgrade.
    Upgrade = 22,
}

impl PeerRequest {
    /// Returns whether a coordinator that speaks this version of the link can answer the request.
    pub(super) fn is_known_in(&self, version: u16) -> bool {
        let first = match self {
            Self::Vote(_)
            | Self::Append(_)
            | Self::Snapshot(_)
            | Self::Propose { .. }
            | Self::Frames { .. }
            | Self::Sessions
            | Self::Admit { .. }
            | Self::Change(_)
            | Self::Clock
            | Self::ProposeAll { .. } => 2,
            Self::NotReady => 3,
            Self::Here(_) | Self::ReadFrom => 4,
            Self::Places => 5,
            Self::Health => 8,
            Self::Preparations => 13,
            Self::Checkups => 14,
            Self::Storage | Self::Evidence(..) => 15,
            Self::StorageReport | Self::Loss(_) | Self::Runs { .. } => 16,
            Self::Upgrade => link::LINK_VERSION,
        };
        version >= first
    }
}

/// Returns whether this version of the link has [`PeerRequest::Here`], which came together with the read index.
pub(super) fn has_heartbeats(version: u16) -> bool {
    PeerRequest::ReadFrom.is_known_in(version)
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Change {
    /// Adds a coordinator as a learner, and makes it a voter once it has caught up.
    Add { id: CoordinatorId, link_address: String } = 0,
    /// Removes a coordinator, so that it neither votes nor receives entries.
    Remove { id: CoordinatorId } = 1,
    /// Completes a change that was left in joint consensus.
    Finish = 2,
    /// Updates a coordinator's address.
    Move { id: CoordinatorId, link_address: String } = 3,
}

/// The header that precedes a snapshot's bytes.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SnapshotOffer {
    pub(super) vote: Vote,
    /// The last entry and the membership that the snapshot covers.
    pub(super) meta: SnapshotMeta,
    /// The length of the snapshot that follows.
    pub(super) bytes: u64,
}

/// The answer to a [`PeerRequest`], on the same stream.
#[numbered]
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum PeerResponse {
    Vote(VoteResponse<TypeConfig>) = 0,
    Append(Appended) = 1,
    /// A keep-alive while the receiver of a snapshot is still fetching frames or installing.
    Working = 2,
    /// The receiver's vote. The snapshot is installed, unless this vote is higher than the leader's.
    Snapshot(Vote) = 3,
    /// The result of applying the proposed command.
    Proposed(Result<Outcome, Rejection>) = 4,
    /// The receiver is not the leader. Contains the leader that it knows of, if any.
    NotLeader(Option<CoordinatorId>) = 5,
    /// The receiver accepted the proposal but does not know its outcome. It may be applied now, later or never.
    Uncertain(String) = 6,
    /// Consecutive frames, or packed runs of them. Empty when the receiver has no more.
    Frames(Vec<Bytes>) = 7,
    Sessions(Vec<NodeSession>) = 8,
    /// The admission or membership change succeeded.
    Done = 9,
    /// The request was refused, for this reason.
    Refused(String) = 10,
    /// The receiver cannot serve the request, temporarily or at all, for this reason.
    Failed(String) = 11,
    Clock(ClockReading) = 12,
    /// The result of each proposed command, in order.
    ProposedAll(Vec<Result<Outcome, Rejection>>) = 13,
    NotReady(Vec<NodeReasons>) = 14,
    Here(HeartbeatReply) = 15,
    /// The read index.
    ReadFrom(u64) = 16,
    /// The coordinators that recently sent a heartbeat, with their addresses.
    Places(Vec<(CoordinatorId, String)>) = 17,
    Health(Vec<NodeHealth>) = 18,
    /// Each node's latest preparation report, for the Readiness page.
    Preparations(Vec<NodePreparation>) = 19,
    /// The result of each node's latest checkup, for the Readiness page.
    Checkups(Vec<NodeCheckup>) = 20,
    Storage(StorageReportV15) = 21,
    /// Part of the evidence file. A part shorter than [`FRAMES_BYTES`] is the last.
    Evidence(Bytes) = 22,
    StorageReport(StorageReport) = 23,
    /// Part of what [`PeerRequest::Loss`] requests. A part shorter than [`FRAMES_BYTES`] is the last.
    Loss(Bytes) = 24,
    Upgrade(UpgradeStep) = 25,
}

impl From<StorageReport> for StorageReportV15 {
    fn from(report: StorageReport) -> Self {
        Self {
            backup: report.backup.map(|backup| BackupStatusV15 {
                folder: backup.folder,
                current_at: backup.current_at,
                checked_at: backup.checked_at,
                problem: backup.problem,
            }),
            missing_evidence: report.missing_evidence,
            damaged_archive: report.damaged_archive,
        }
    }
}

impl From<StorageReportV15> for StorageReport {
    fn from(report: StorageReportV15) -> Self {
        Self {
            backup: report.backup.map(|backup| BackupStatus {
                folder: backup.folder,
                current_at: backup.current_at,
                checked_at: backup.checked_at,
                problem: backup.problem,
                ..BackupStatus::default()
            }),
            missing_evidence: report.missing_evidence,
            damaged_archive: report.damaged_archive,
            repaired_at: None,
        }
    }
}

/// Builds the Raft heartbeat that is sent alongside a long transfer. It refers to no entry, so it matches any log and
/// commits nothing.
pub(super) fn transfer_heartbeat(vote: Vote) -> Append {
    Append {
        vote,
        prev_log_id: None,
        leader_commit: None,
        entries: Vec::new(),
    }
}

/// Returns whether `append` carries entries, or is a [`transfer_heartbeat`].
pub(super) fn is_transfer(append: &Append) -> bool {
    !append.entries.is_empty() || (append.prev_log_id.is_none() && append.leader_commit.is_none())
}

impl PeerResponse {
    /// Converts a `ProposedAll` response for a single command into `Proposed`.
    pub(super) fn alone(self) -> Self {
        match self {
            Self::ProposedAll(answers) => answers.into_iter().next().map_or_else(
                || Self::Uncertain("Raft gave no answer".to_owned()),
                Self::Proposed,
            ),
            other => other,
        }
    }
}
