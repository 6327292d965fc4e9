//! Messages between a node and a coordinator. Frames go *up* to the centre, and the feed comes *down*. The node always
//! dials; the centre never dials a node.

use bytes::Bytes;
use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    amendment::LostChange,
    checkpoint::SignedCheckpoint,
    cluster::SignedEndorsement,
    feed::{DocumentKey, FeedEntry, HeldDocument, NodeEntry},
    hash::Hash,
    ids::{AttemptKey, CandidateId, LogId, NodeId, Revision, Sequence, SittingId},
    site::SiteInfo,
    sitting::Sitting,
    time::Instant,
    watermark::Watermark,
    wire::{chain::Chain, checkup::Checkup, preparation::Preparation, renewal::CertificatesInUse},
};

/// The node's first message on a stream, which states the stream's purpose.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Open {
    /// Opens a stream for uploading frames to the centre. The node then sends [`Up`] messages, and the coordinator
    /// sends [`Down`] messages.
    Ship = 0,
    /// Keeps a number that no node sends any more.
    Unused = 1,
    /// Requests a blob from an offset. The coordinator sends [`BlobAnswer`]s until the blob's end.
    Blob {
        /// The BLAKE3 hash of the whole blob.
        hash: Hash,
        /// The offset of the first byte that is wanted.
        offset: u64,
    } = 2,
    /// Requests the centre's copy of a log's frames, to refetch them after a damaged log was quarantined. The
    /// coordinator sends [`FramesAnswer`]s.
    Frames {
        /// The log whose frames are wanted.
        log: LogId,
        /// The first sequence that is wanted.
        from: Sequence,
    } = 3,
    /// Asks which logs of the node's site the centre has, and how far. Answered by [`super::peer::Logs`].
    Logs = 4,
    /// Subscribes to the feed, listing the documents that the node has. The coordinator sends what differs, and then
    /// every change indefinitely.
    Follow(Vec<HeldDocument>) = 5,
    /// Identifies the node. Sent once on each link. Not answered.
    Introduce(Box<Introduction>) = 6,
    /// Announces the node's new addresses. Answered by a [`MoveAnswer`].
    Move(Box<NewPlace>) = 7,
    /// Reports sittings that the node has but the centre listed in [`FeedMessage::Gone`], at most [`LOST_MAX`]. Not
    /// answered.
    Lost(Vec<Sitting>) = 8,
    /// Reports the certificates that the node uses. Answered by a `bool`: whether the centre has recorded them.
    Certificates(CertificatesInUse) = 9,
    /// Submits a signing request, in PEM, for the name by which candidates reach the node. Answered by a `bool`:
    /// whether the centre has recorded it.
    WebRequest(String) = 10,
    /// Reports a change to a sitting that the node has but the centre's feed lacks. Answered by a `bool`: whether the
    /// centre has dealt with it.
    LostChange(Box<LostChange>) = 11,
    /// Replaces [`Self::Introduce`] for a node that knows its site.
    IntroduceAt(Box<(Introduction, SiteInfo)>) = 12,
    /// Asks for a candidate's venue, after their sign-in failed at this node. Answered by an `Option` of
    /// [`super::whereabouts::Whereabouts`], which is `None` unless the code is right and another site serves the
    /// candidate. The URL of a node there follows.
    Whereabouts {
        /// The number that the candidate typed.
        candidate: CandidateId,
        /// The [`crate::roster::access_code_hash`] of the code that the candidate typed.
        code_hash: Hash,
    } = 13,
    /// Requests a [bundle](crate::bundle) of the node's site without the sealed papers, to pass on to a peer that
    /// cannot reach the centre. The coordinator sends [`BlobAnswer`]s until its end.
    Bundle = 14,
    /// Asks for the totals of at most [`crate::total::TOTALS_MAX`] attempts in unsupervised tests. Answered by a `Vec`
    /// of [`crate::total::Total`] in the same order.
    Totals(Vec<AttemptKey>) = 15,
}

/// The maximum number of sittings in one [`Open::Lost`].
pub const LOST_MAX: usize = 100;

/// A node's new addresses.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewPlace {
    /// The `host:port` at which peers reach the node over QUIC.
    pub link_address: String,
    /// The URL at which candidates' browsers reach the node.
    pub public_url: String,
    /// Host names and addresses for the HTTPS certificate.
    pub https_names: Vec<String>,
    /// A signing request in PEM, which proves that the node has the HTTPS certificate's key. `None` if an outside CA
    /// issued the certificate.
    pub https_csr: Option<String>,
}

/// The response to [`Open::Move`].
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MoveAnswer {
    /// The centre's list of nodes now has the new addresses.
    Moved {
        /// The HTTPS certificate for the new names, in PEM, if the node requested one.
        https_certificate: Option<String>,
        /// The CA's certificate, in PEM.
        ca_certificate: String,
    } = 0,
    /// The move was refused for this reason, and nothing was changed.
    Refused(String) = 1,
}

/// A node's description of itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Introduction {
    /// The node's entry, as it last appeared in the centre's list of nodes.
    pub entry: NodeEntry,
    /// The endorsement that the node received from the cluster when it joined.
    pub word: SignedEndorsement,
    /// The name of the node's district. A restored centre may have given that district's id to another one.
    pub district_name: String,
}

/// A message from the node on an [`Open::Ship`] stream.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Up {
    /// Asks where to resume shipping these logs. Answered by [`Down::Watermarks`].
    Logs(Vec<LogId>) = 0,
    /// Delivers consecutive frames of one log, byte for byte. Answered by [`Down::Delivered`] or [`Down::Refused`].
    Frames {
        /// The log that the frames belong to.
        log: LogId,
        /// The bytes of each frame.
        frames: Vec<Bytes>,
    } = 1,
    /// Reports, once a second, how far the node's log goes. It also serves as the heartbeat and as the request for the
    /// centre's time. Answered by [`Down::Time`].
    Report(Report) = 2,
    /// A more compact form of [`Up::Frames`].
    Chain(Chain) = 3,
    /// The reasons why the node cannot serve candidates, or none if it can. Sent when a stream begins and whenever they
    /// change. Not answered.
    NotReady(Vec<String>) = 4,
    /// The node's health, which the centre cannot observe itself. Sent when a stream begins and whenever it changes.
    /// Not answered.
    Health(Health) = 5,
    /// How well the node is prepared for an exam. Sent like [`Self::Health`].
    Preparation(Preparation) = 6,
    /// The faults that the node found in itself. Sent like [`Self::Health`] once it has run its checkup.
    Checkup(Checkup) = 7,
    /// Relays a peer's last report of where its logs end, for a peer that has no link to the centre. Not answered.
    PeerLogEnds(LogEnds) = 8,
}

/// Where all logs of one node ended at one instant. Copies that reach these ends contain every record that the node had
/// made by then.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEnds {
    /// The node that reported its logs' ends.
    pub node: NodeId,
    /// When the node reported them, in its district time.
    pub at: Instant,
    /// The last sequence of each log.
    pub logs: Vec<(LogId, Sequence)>,
}

impl LogEnds {
    /// Creates the report that `node` made at `at`.
    pub fn new(node: NodeId, at: Instant, logs: Vec<(LogId, Sequence)>) -> Self {
        Self { node, at, logs }
    }
}

/// The maximum number of sittings in one [`Health`]. If there are more, those that open first are sent.
pub const HEALTH_SITTINGS_MAX: usize = 500;

/// How well a node could cope with losing its connection or its disk.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Health {
    /// Whether another node confirms its copy of this node's answers, so that each answer is on two disks.
    pub is_replicated: bool,
    /// The unclosed sittings whose sealed paper is on the node's disk, each with that paper's hash.
    pub sittings: Vec<(SittingId, Hash)>,
    /// The progress of the upload backlog, or `None` while the node's connection keeps up.
    pub slow_line: Option<SlowLine>,
}

/// The progress of a node's backlog, when its connection is too slow to keep up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SlowLine {
    /// The rate at which the node's data reaches the centre, in kbit/s.
    pub rate_kbit: u64,
    /// The estimated seconds until the backlog is delivered. Null while the backlog does not shrink.
    pub seconds_left: Option<u64>,
}

impl std::fmt::Display for SlowLine {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "at {} kbit/s ", self.rate_kbit)?;
        match self.seconds_left {
            None => f.write_str("they do not get fewer"),
            Some(seconds @ ..120) => write!(f, "they are through in about {seconds} s"),
            Some(seconds @ ..7_200) => write!(f, "they are through in about {} min", seconds / 60),
            Some(seconds) => write!(f, "they are through in about {} hours", seconds / 3_600),
        }
    }
}

/// The maximum number of reasons in one [`Up::NotReady`]. Further reasons are omitted.
pub const REASONS_MAX: usize = 16;

/// The maximum length of one reason in an [`Up::NotReady`].
pub const REASON_BYTES_MAX: usize = 400;

/// The status that a node reports once a second.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The signed end of the node's own log.
    pub checkpoint: SignedCheckpoint,
    /// The age of the oldest record that the centre has not acknowledged, or 0 if everything is delivered.
    pub lag_ms: u64,
    /// The node's monotonic clock, which [`Down::Time`] echoes.
    pub asked_ms: u64,
    /// The node's activity, for status pages.
    pub counts: Counts,
    /// The program's version.
    pub version: String,
}

/// A node's totals over the logs that it holds. Only `acknowledged` includes drills.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Counts {
    /// Candidates that signed in here.
    pub signed_in: u32,
    /// Open attempts that this node serves.
    pub open: u32,
    /// Submitted attempts that this node served last.
    pub submitted: u32,
    /// Answers acknowledged from this node's own logs.
    pub acknowledged: u64,
}

/// A message from the coordinator on an [`Open::Ship`] stream.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Down {
    /// How far the centre has each of the requested logs. An unknown log, or one of another site, is at sequence zero.
    Watermarks(Vec<(LogId, Watermark)>) = 0,
    /// A majority of the coordinators has committed the log up to `watermark`.
    Delivered {
        /// The log that the frames belong to.
        log: LogId,
        /// The last committed sequence, and its frame's hash.
        watermark: Watermark,
    } = 1,
    /// The frames were refused.
    Refused {
        /// The log whose frames were refused.
        log: LogId,
        /// Why they were refused, which tells the node what to do next.
        reason: Refusal,
    } = 2,
    /// The centre's time.
    Time {
        /// The [`Report::asked_ms`] of the report that this answers.
        asked_ms: u64,
        /// The coordinator's time when it answered, or -1 while the centre's time is unconfirmed. A node ignores -1.
        now: Instant,
    } = 3,
}

/// Why the centre refused frames.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// The centre cannot take frames now: for example, it has no leader, its disks are full, or too many of the node's
    /// batches are waiting. The node should retry later.
    #[error("the centre cannot take frames just now ({0}); send them again")]
    Busy(String) = 0,
    /// Earlier frames are missing. The node should resend from this sequence.
    #[error("frames are missing; send from sequence {0}")]
    Gap(Sequence) = 1,
    /// The centre already has different frames at this sequence. The new frames are kept for the auditor and raise an
    /// alarm, but are never merged.
    #[error(
        "another history was delivered for sequence {0} of this log; the node must take a new incarnation"
    )]
    Fork(Sequence) = 2,
    /// A frame is damaged or was altered.
    #[error("the frame is damaged or altered: {0}")]
    Damaged(String) = 3,
    /// The sender may not deliver this log.
    #[error("this node may not deliver that log: {0}")]
    NotYours(String) = 4,
}

/// A message from the coordinator on a feed stream.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FeedMessage {
    /// A document. Entries arrive in the order of their revisions.
    Entry(Box<FeedEntry>) = 0,
    /// Everything up to this revision has been sent. It is sent as soon as the stream is idle, and then every two
    /// seconds by default. A coordinator that is cut off from the others does not send it.
    UpToDate(Revision) = 1,
    /// A document that replaces the node's copy, whatever the revisions are.
    Instead(Box<FeedEntry>) = 2,
    /// Documents that the node listed but the centre does not have.
    Gone(Vec<DocumentKey>) = 3,
    /// The centre's time at which the next [`Self::UpToDate`] was true. A node compares it with the time of a bundle.
    AsOf(Instant) = 4,
}

/// A message from the coordinator on a blob stream.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BlobAnswer {
    /// The next bytes, at most [`crate::limits::BLOB_CHUNK_BYTES`].
    Chunk(Bytes) = 0,
    /// The blob is complete.
    End = 1,
    /// There is no such blob, or the centre cannot make the requested bundle now.
    Unknown = 2,
}

/// A message on a frames stream, from the coordinator or peer that has the log.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FramesAnswer {
    /// The next frames in order.
    Frames(Vec<Bytes>) = 0,
    /// There are no more frames. A peer gives the end of its copy of the log. A coordinator gives the end of the last
    /// frame that it sent, or zero if it sent none.
    End(Watermark) = 1,
}
