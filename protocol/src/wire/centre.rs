//! Node and coordinator: frames go up, the feed comes down. Nodes dial out, nothing at the centre dials in.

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
    ids::{CandidateId, LogId, NodeId, Revision, Sequence, SittingId},
    site::SiteInfo,
    sitting::Sitting,
    time::Instant,
    watermark::Watermark,
    wire::{chain::Chain, checkup::Checkup, preparation::Preparation, renewal::CertificatesInUse},
};

pub use crate::feed::{AUTHORITIES_SINCE, FORMER_KEYS_SINCE, GATES_SINCE, WEB_SINCE};

/// What a stream is for: the node's first message on it.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Open {
    /// Frames go up: then [`Up`] from the node, [`Down`] from the coordinator.
    Ship = 0,
    /// The feed comes down from after this revision: then [`FeedMessage`]s from the coordinator, without end.
    Feed {
        /// What the node has.
        after: Revision,
    } = 1,
    /// A blob from an offset: then [`BlobAnswer`]s until its end.
    Blob {
        /// BLAKE3 of the whole blob.
        hash: Hash,
        /// Where to begin.
        offset: u64,
    } = 2,
    /// The frames of a log from a sequence, as the centre has them (refetch after quarantine): then [`FramesAnswer`]s.
    Frames {
        /// The log whose frames are wanted.
        log: LogId,
        /// The first sequence that is wanted.
        from: Sequence,
    } = 3,
    /// Which logs of the node's district the centre holds and how far; answered by [`super::peer::Logs`].
    Logs = 4,
    /// The feed for a node that holds these documents: first what differs, then every change, without end. On links of protocol
    /// version 4 and later ([`HELD_SINCE`]).
    Follow(Vec<HeldDocument>) = 5,
    /// Who the node is, once on each link of protocol version 4 and later; not answered.
    Introduce(Box<Introduction>) = 6,
    /// The node is reached elsewhere from now on; answered by a [`MoveAnswer`]. On links of protocol version 5 and later
    /// ([`FORMER_KEYS_SINCE`]).
    Move(Box<NewPlace>) = 7,
    /// Sittings that the node holds and the centre named as gone, at most [`LOST_MAX`]; not answered. On links of protocol version 5
    /// and later.
    Lost(Vec<Sitting>) = 8,
    /// What certificates the node has; answered by a `bool`, whether the centre has noted it. Since [`AUTHORITIES_SINCE`].
    Certificates(CertificatesInUse) = 9,
    /// A signing request for the name by which candidates reach the node, PEM; answered by a `bool`, whether the centre has noted it.
    /// Since [`WEB_SINCE`].
    WebRequest(String) = 10,
    /// A change that the node holds and the centre's feed lacks; answered by a `bool`, whether the centre has dealt with it. Since
    /// [`crate::feed::AMENDMENTS_SINCE`].
    LostChange(Box<LostChange>) = 11,
    /// In place of [`Self::Introduce`], from a node that knows its site. This and what follows since [`crate::feed::EXAMS_SINCE`].
    IntroduceAt(Box<(Introduction, SiteInfo)>) = 12,
    /// Somebody could not sign in here. Answered by an `Option` of their [`super::whereabouts::Whereabouts`], which is `None` unless the
    /// code is right and another site serves them.
    Whereabouts {
        /// The number that they typed.
        candidate: CandidateId,
        /// [`crate::roster::access_code_hash`] of the code that they typed.
        code_hash: Hash,
    } = 13,
    /// Asks for a [bundle](crate::bundle) of the node's site without the sealed papers, to pass on to a peer that has no line: then
    /// [`BlobAnswer`]s until its end. Since [`super::checkup::CHECKUP_SINCE`].
    Bundle = 14,
}

/// Sittings in one [`Open::Lost`].
pub const LOST_MAX: usize = 100;

/// Where a node is reached from now on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewPlace {
    /// By peers (QUIC), `host:port`.
    pub link_address: String,
    /// The URL at which candidates' browsers reach the node.
    pub public_url: String,
    /// Host names and addresses for the HTTPS certificate.
    pub https_names: Vec<String>,
    /// Shows that the node has the certificate's key; PEM. None where others issued the certificate.
    pub https_csr: Option<String>,
}

/// What came of a node's move.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MoveAnswer {
    /// The directory has it.
    Moved {
        /// The HTTPS certificate for the new names, PEM, where it was asked for.
        https_certificate: Option<String>,
        /// The CA's, PEM.
        ca_certificate: String,
    } = 0,
    /// Nothing was changed, in words.
    Refused(String) = 1,
}

/// Who a node is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Introduction {
    /// As the directory had it.
    pub entry: NodeEntry,
    /// The cluster's word for it, given when it joined.
    pub word: SignedEndorsement,
}

/// From the node, on a ship stream.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Up {
    /// Asks where to go on for these logs; answered by [`Down::Watermarks`].
    Logs(Vec<LogId>) = 0,
    /// Frames of one log in order, unchanged bytes; answered by [`Down::Delivered`] or [`Down::Refused`].
    Frames {
        /// The log that the frames belong to.
        log: LogId,
        /// Each one frame.
        frames: Vec<Bytes>,
    } = 1,
    /// Once a second: how far the node's log goes; also the heartbeat and the clock's question. Answered by [`Down::Time`].
    Report(Report) = 2,
    /// The same as [`Up::Frames`] in fewer bytes; on links of protocol version 2 and later ([`CHAINS_SINCE`]).
    Chain(Chain) = 3,
    /// Why the node cannot serve candidates; empty when it can. Sent when it changes and when a stream begins, on links of
    /// protocol version 3 and later ([`GATES_SINCE`]); not answered.
    NotReady(Vec<String>) = 4,
    /// What the centre cannot see by itself. Sent when it changes and when a stream begins, since [`HEALTH_SINCE`]; not answered.
    Health(Health) = 5,
    /// Sent like [`Self::Health`], since [`crate::feed::EXAMS_SINCE`].
    Preparation(Preparation) = 6,
    /// Sent like [`Self::Health`] once the node has examined itself, since [`super::checkup::CHECKUP_SINCE`].
    Checkup(Checkup) = 7,
    /// What a peer that has no link to the centre last said of its logs. Not answered, and sent since [`LOG_ENDS_SINCE`].
    PeerLogEnds(LogEnds) = 8,
}

/// The version of the protocol between members since which a coordinator takes [`Up::PeerLogEnds`].
pub const LOG_ENDS_SINCE: u16 = 14;

/// Where all logs of one node ended at an instant. Whoever holds them that far has every record that the node made until then.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LogEnds {
    /// The node that said it.
    pub node: NodeId,
    /// When it said so, in its district time.
    pub at: Instant,
    /// The last sequence of each log.
    pub logs: Vec<(LogId, Sequence)>,
}

impl LogEnds {
    /// The statement that `node` made at `at`.
    pub fn new(node: NodeId, at: Instant, logs: Vec<(LogId, Sequence)>) -> Self {
        Self { node, at, logs }
    }
}

/// The version of the protocol between members since which a node sends [`Up::Health`], and coordinators pass it on to each other.
pub const HEALTH_SINCE: u16 = 8;

/// Sittings in one [`Health`]: those that open first.
pub const HEALTH_SITTINGS_MAX: usize = 500;

/// How well a node is prepared to lose its line or its disk.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Health {
    /// Whether another node confirms this one's answers, so that each is on two disks.
    pub is_replicated: bool,
    /// The sittings that have not closed and whose sealed paper is on its disk, with that paper's hash.
    pub sittings: Vec<(SittingId, Hash)>,
    /// `None` while its line keeps up.
    pub slow_line: Option<SlowLine>,
}

/// How a backlog goes through a line that does not keep up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SlowLine {
    /// What the line carries for this node towards the centre.
    pub rate_kbit: u64,
    /// When the backlog will be through; `None` while it does not shrink.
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

/// The version of the protocol between members since which a coordinator takes [`Up::Chain`].
pub const CHAINS_SINCE: u16 = 2;

/// The version of the protocol between members since which a coordinator takes [`Open::Follow`].
pub const HELD_SINCE: u16 = 4;

/// Reasons in one [`Up::NotReady`]; what is beyond is not said.
pub const REASONS_MAX: usize = 16;

/// Bytes of one reason.
pub const REASON_BYTES_MAX: usize = 400;

/// What a node says of itself once a second.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// How far its own log goes, signed.
    pub checkpoint: SignedCheckpoint,
    /// Milliseconds since the oldest record that the centre has not acknowledged was made; 0 when all is delivered.
    pub lag_ms: u64,
    /// The node's monotonic clock, given back in [`Down::Time`].
    pub asked_ms: u64,
    /// What it has done, for status pages.
    pub counts: Counts,
    /// The program's version.
    pub version: String,
}

/// A node's counts since its log began.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Counts {
    /// Candidates that signed in here.
    pub signed_in: u32,
    /// Attempts that are open.
    pub open: u32,
    /// Attempts that were submitted.
    pub submitted: u32,
    /// Answers acknowledged from this log.
    pub acknowledged: u64,
}

/// From the coordinator, on a ship stream.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Down {
    /// How far the centre has the logs that were asked for; an unknown log is at zero.
    Watermarks(Vec<(LogId, Watermark)>) = 0,
    /// The centre holds the log up to here, committed by a majority.
    Delivered {
        /// The log that the frames belong to.
        log: LogId,
        /// The last committed sequence, and its frame's hash.
        watermark: Watermark,
    } = 1,
    /// The frames were not taken.
    Refused {
        /// The log whose frames were refused.
        log: LogId,
        /// Why they were refused, which tells the node what to do next.
        reason: Refusal,
    } = 2,
    /// The centre's time.
    Time {
        /// [`Report::asked_ms`] of the question.
        asked_ms: u64,
        /// The coordinator's time when it answered.
        now: Instant,
    } = 3,
}

/// Why frames were not taken.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// There is no leader or it did not answer; send again later.
    #[error("the centre cannot take frames just now ({0}); send them again")]
    Busy(String) = 0,
    /// Frames between are missing; go on from here.
    #[error("frames are missing; send from sequence {0}")]
    Gap(Sequence) = 1,
    /// Another history under the same sequence: kept for the auditor, alarmed, never merged.
    #[error(
        "another history was delivered for sequence {0} of this log; the node must take a new incarnation"
    )]
    Fork(Sequence) = 2,
    /// The bytes are not what they claim to be.
    #[error("the frame is damaged or altered: {0}")]
    Damaged(String) = 3,
    /// The sender may not deliver this log.
    #[error("this node may not deliver that log: {0}")]
    NotYours(String) = 4,
}

/// From the coordinator, on a feed stream.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FeedMessage {
    /// A document; revisions grow.
    Entry(Box<FeedEntry>) = 0,
    /// All there is has been sent up to this revision. Sent at once when idle and every two seconds.
    UpToDate(Revision) = 1,
    /// A document to be put in the place of the held one, whatever its revision. To [`Open::Follow`] alone, as what follows.
    Instead(Box<FeedEntry>) = 2,
    /// Documents that the centre does not have.
    Gone(Vec<DocumentKey>) = 3,
    /// The centre's time at which the [`Self::UpToDate`] that follows was true. A node compares it with the time of a bundle. Since
    /// [`crate::feed::BUNDLES_SINCE`].
    AsOf(Instant) = 4,
}

/// From the coordinator, on a blob stream.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BlobAnswer {
    /// The next bytes, at most [`crate::limits::BLOB_CHUNK_BYTES`].
    Chunk(Bytes) = 0,
    /// That was all.
    End = 1,
    /// There is no such blob.
    Unknown = 2,
}

/// From the holder, on a frames stream.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum FramesAnswer {
    /// The next frames in order.
    Frames(Vec<Bytes>) = 0,
    /// That was all up to this watermark.
    End(Watermark) = 1,
}
