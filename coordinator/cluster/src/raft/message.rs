//! What coordinators say to each other: one stream of the link for each question. The asker's first message is an
//! [`PeerRequest`]; the answer is one [`PeerResponse`], except where the variant says more. The number behind a variant stands for it on the wire.

use bytes::Bytes;
use numbered::numbered;
use openraft::raft::{AppendEntriesRequest, AppendEntriesResponse, VoteRequest, VoteResponse};
use protocol::ids::{CoordinatorId, LogId, Sequence};
use serde::{Deserialize, Serialize};
use state::{Command, Outcome, Rejection};
use store::disk::Space;

use super::types::{EntryId, SnapshotMeta, TypeConfig, Vote};
use crate::{
    clock::ClockReading,
    sessions::{NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession},
};

/// Bytes of a snapshot that are taken in one message.
pub(super) const SNAPSHOT_CHUNK_BYTES_MAX: usize = 512 * 1024;

/// Bytes of a snapshot that are sent in one message. A receiver of link version 7 or older waits 10 s for each.
pub(super) const SNAPSHOT_CHUNK_BYTES: usize = 16 * 1024;

/// Bytes of frames that are asked for at once.
pub(super) const FRAMES_BYTES: usize = 512 * 1024;

/// The version of the protocol between members since which [`PeerRequest::Here`] is the first question on each link, and
/// [`PeerRequest::ReadFrom`] is understood.
pub(super) const PEER_HEARTBEAT_SINCE: u16 = 4;

/// The version of the protocol between members since which a coordinator knows [`state::Command::FinishUpgrade`] and what it allows.
pub(super) const LEVELS_SINCE: u16 = 5;

/// The version since which a coordinator knows all commands of [`state::LEVEL`]. A new level needs a new version.
pub(super) const LEVEL_KNOWN_SINCE: u16 = 15;
const _: () = assert!(state::LEVEL == 11, "say since which version this level is known");

/// The version since which coordinators exchange storage reports and evidence.
pub(super) const STORAGE_SINCE: u16 = 15;

/// What a coordinator says about the files that it keeps outside Raft.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct StorageReport {
    /// Its continuous backup, if a folder is named.
    pub backup: Option<ops_api::machines::backups::BackupStatus>,
    /// Says which evidence it lacks, and why.
    pub missing_evidence: Option<String>,
    /// If archive files are damaged, this names some of the sittings that they hold.
    pub damaged_archive: Option<Vec<u32>>,
}

/// Entries for a follower; without any, a heartbeat.
pub(super) type Append = AppendEntriesRequest<TypeConfig>;

/// What a coordinator reports about itself to each peer, every second or two.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Heartbeat {
    /// A random number that each start makes anew.
    pub(super) life: u64,
    /// Where the others reach it.
    pub(super) link_address: String,
    /// The last entry that it has applied and on its disk.
    pub(super) applied: Option<EntryId>,
    /// Its latest vote.
    pub(super) vote: Vote,
    /// How its disk is.
    pub(super) space: Option<Space>,
}

/// The answer to a [`Heartbeat`]: the receiver's own, and what it knows against the sender.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct HeartbeatReply {
    /// How the asked one is.
    pub(super) own: Heartbeat,
    /// How far the asker was once, where that is further than it is now.
    pub(super) had: Option<EntryId>,
    /// Where another runs under the asker's name, which is listened to instead.
    pub(super) elsewhere: Option<String>,
    /// Where a copy of the asker runs, which nobody listens to.
    pub(super) copy: Option<String>,
}

/// What one coordinator asks of another; each request has a stream of its own.
#[numbered]
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum PeerRequest {
    /// Raft: stand for election.
    Vote(VoteRequest<u64>) = 0,
    /// Raft: append entries, or the heartbeat.
    Append(Append) = 1,
    /// Raft: take over a snapshot. So many bytes of it follow as raw messages; any number of [`PeerResponse::Working`] come
    /// before the answer.
    Snapshot(SnapshotOffer) = 2,
    /// Propose a command, as leader, for this person or part.
    Propose {
        /// The account or the part of the coordinator that the audit log names for it.
        by: String,
        /// The command to append to the Raft log.
        command: Command,
    } = 3,
    /// The frames of a log that the asked coordinator's state holds.
    Frames {
        /// The log whose frames are wanted.
        log: LogId,
        /// The first sequence that is wanted.
        from: Sequence,
    } = 4,
    /// The sessions of the nodes that are linked to the asked coordinator.
    Sessions = 5,
    /// As leader: make the asker, a registered coordinator, a voter.
    Admit {
        /// Where the others reach it.
        link_address: String,
        /// Whether its log is empty: a voter whose log is empty was wiped. Since [`PEER_HEARTBEAT_SINCE`] such a one asks the
        /// others what it had, and says `false`.
        log_is_empty: bool,
    } = 6,
    /// As leader: change who votes.
    Change(Change) = 7,
    /// What the asked coordinator's clocks show.
    Clock = 8,
    /// Propose commands in this order, as leader, each of which may be repeated.
    ProposeAll {
        /// The account or the part of the coordinator that the audit log names for it.
        by: String,
        /// What; as many as fit a message.
        commands: Vec<Command>,
    } = 9,
    /// Why nodes that are linked to the asked coordinator are not ready. Since protocol version
    /// [`protocol::wire::centre::GATES_SINCE`].
    NotReady = 10,
    /// The asker shows itself: first on each link, then every second or two. Since [`PEER_HEARTBEAT_SINCE`].
    Here(Heartbeat) = 11,
    /// As leader: which entry must be applied before something is read that is to be up to date. Since
    /// [`PEER_HEARTBEAT_SINCE`].
    ReadFrom = 12,
    /// Where the coordinators are that speak to the asked one. Since [`LEVELS_SINCE`].
    Places = 13,
    /// What nodes last said of their health. Since [`protocol::wire::centre::HEALTH_SINCE`].
    Health = 14,
    /// What nodes last said of how they are prepared. Since [`protocol::feed::EXAMS_SINCE`].
    Preparations = 15,
    /// What the nodes' doctors last found. Since [`protocol::wire::checkup::CHECKUP_SINCE`].
    Checkups = 16,
    /// Asks how the coordinator's backup and files are. Since [`STORAGE_SINCE`].
    Storage = 17,
    /// Asks for a part of an encrypted file of evidence, from this offset on. Since [`STORAGE_SINCE`].
    Evidence(crate::evidence_files::EvidenceId, u32) = 18,
}

/// A change of the members, asked of the leader.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Change {
    /// Bring it up to date, then let it vote.
    Add {
        /// The coordinator that is to become a voter.
        id: CoordinatorId,
        /// Where the others reach it.
        link_address: String,
    } = 0,
    /// It votes no more and gets no entries.
    Remove {
        /// The coordinator that leaves the membership.
        id: CoordinatorId,
    } = 1,
    /// End a change that was begun and not ended.
    Finish = 2,
    /// It is reached elsewhere.
    Move {
        /// The coordinator whose address changed.
        id: CoordinatorId,
        /// Where the others reach it.
        link_address: String,
    } = 3,
}

/// A snapshot that is about to come.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct SnapshotOffer {
    /// The leader's vote.
    pub(super) vote: Vote,
    /// Up to where it goes.
    pub(super) meta: SnapshotMeta,
    /// How many bytes follow.
    pub(super) bytes: u64,
}

/// The answer to a [`PeerRequest`], on the same stream.
#[numbered]
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum PeerResponse {
    /// To a vote.
    Vote(VoteResponse<u64>) = 0,
    /// To an append.
    Append(AppendEntriesResponse<u64>) = 1,
    /// Still fetching or installing.
    Working = 2,
    /// The snapshot is installed, or the vote is an older one than this.
    Snapshot(Vote) = 3,
    /// What came of the proposal.
    Proposed(Result<Outcome, Rejection>) = 4,
    /// The asked one does not lead; perhaps this one does.
    NotLeader(Option<CoordinatorId>) = 5,
    /// The asked one took on the proposal and lost sight of it: it may be carried out, now or later, or never.
    Uncertain(String) = 6,
    /// Frames in order; none when it has no more.
    Frames(Vec<Bytes>) = 7,
    /// The sessions of the nodes that the answering coordinator knows.
    Sessions(Vec<NodeSession>) = 8,
    /// Done: a member was admitted or changed.
    Done = 9,
    /// Not done, in words.
    Refused(String) = 10,
    /// It cannot answer just now, or never; in words.
    Failed(String) = 11,
    /// What the answering coordinator's clocks show.
    Clock(ClockReading) = 12,
    /// What came of each of the proposals.
    ProposedAll(Vec<Result<Outcome, Rejection>>) = 13,
    /// The reasons of its nodes.
    NotReady(Vec<NodeReasons>) = 14,
    /// To one that showed itself.
    Here(HeartbeatReply) = 15,
    /// The entry to wait for.
    ReadFrom(u64) = 16,
    /// Who spoke lately, and where from.
    Places(Vec<(CoordinatorId, String)>) = 17,
    /// Of each node that it knows it of.
    Health(Vec<NodeHealth>) = 18,
    /// How each node has said that it is prepared, for Readiness.
    Preparations(Vec<NodePreparation>) = 19,
    /// What each node's doctor last found, for Readiness.
    Checkups(Vec<NodeCheckup>) = 20,
    /// The answering coordinator's own report.
    Storage(StorageReport) = 21,
    /// The part of the file. One that is shorter than [`FRAMES_BYTES`] is the last.
    Evidence(Bytes) = 22,
}

/// The heartbeat beside a long transfer. It names no entry, so it fits every log and commits nothing.
pub(super) fn transfer_heartbeat(vote: Vote) -> Append {
    Append {
        vote,
        prev_log_id: None,
        leader_commit: None,
        entries: Vec::new(),
    }
}

/// Whether an append brings entries, or is the heartbeat beside a transfer.
pub(super) fn is_transfer(append: &Append) -> bool {
    !append.entries.is_empty() || (append.prev_log_id.is_none() && append.leader_commit.is_none())
}

impl PeerResponse {
    /// The answer to one proposal alone.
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
