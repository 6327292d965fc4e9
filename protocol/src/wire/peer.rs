//! Nodes of one site: each copies the other's logs continuously.

use bytes::Bytes;
use numbered::numbered;
use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    ids::{AttemptKey, DeviceTag, LogId, Sequence, SittingId},
    time::Instant,
    watermark::Watermark,
};

/// What a stream is for: its opener's first message.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Open {
    /// The opener's log is to be copied: the other side answers with [`Copied`] (how far it has it), then gets
    /// [`CopyFrame`]s and answers each with [`Copied`] once it is on its disk.
    Copy {
        /// Which log; its node is the opener.
        log: LogId,
        /// How far it goes.
        head: Watermark,
    } = 0,
    /// Asks which logs the other side holds, its own first; answered by [`Logs`].
    Logs = 1,
    /// The frames of a log the other side holds: then [`super::centre::FramesAnswer`]s. Of a log that it held whole and removed
    /// when its retention time had passed there are no frames, only how far it went; an unknown log ends at zero.
    Frames {
        /// The log whose frames are wanted.
        log: LogId,
        /// The first sequence that is wanted.
        from: Sequence,
    } = 2,
    /// Asks how the opener looks from the other side; answered by [`Seen`]. This and what follows since [`super::centre::WEB_SINCE`].
    Look = 3,
    /// The other side is to take part in a drill; answered by a `Result<(), String>`.
    Drill(Drill) = 4,
    /// Offers the bundle with this [head](crate::bundle::Head); answered by a [`BundleAnswer`]. Since [`crate::feed::BUNDLES_SINCE`].
    Bundle(Bytes) = 5,
    /// Asks whose pages the other side has heard; answered by a [`PresenceReport`]. Since [`crate::feed::HALLS_SINCE`].
    Presence {
        /// By the other side's time; `None` asks for all that it knows.
        since: Option<Instant>,
    } = 6,
    /// Asks for what the other side has of a sealed paper; answered by [`PaperAnswer`]s. Since [`crate::feed::EXAMS_SINCE`].
    Paper {
        /// BLAKE3 of the whole blob.
        hash: Hash,
        /// Where to begin.
        offset: u64,
    } = 7,
}

/// What a node sends of a sealed paper: any number of chunks, and then one of the others.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PaperAnswer {
    /// The next bytes, at most [`crate::limits::BLOB_CHUNK_BYTES`].
    Chunk(Bytes) = 0,
    /// That was the whole paper.
    End = 1,
    /// It lacks the rest, and fetches it from the centre: the opener is to ask again.
    Coming = 2,
    /// It lacks the rest, and leaves fetching it to the opener.
    Lacking = 3,
}

/// What a node knows for the hall page beyond its log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresenceReport {
    /// Its district time.
    pub at: Instant,
    /// Its own logs: how far each goes, and how far the centre has it.
    pub logs: Vec<(LogId, Sequence, Sequence)>,
    /// The attempts of which it has news.
    pub sightings: Vec<(AttemptKey, Sighting)>,
}

/// What was seen of the devices of one attempt.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sighting {
    /// When the page that holds the attempt last made a request.
    pub heard: Option<Instant>,
    /// How many answers it still had, by its last heartbeat.
    pub unsent: Option<u16>,
    /// Other devices that have asked for the attempt, each with the last time.
    pub waiting: Vec<(DeviceTag, Instant)>,
}

/// What a node says to a bundle that it is offered.
///
/// Part of the wire protocol: any release may add variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BundleAnswer {
    /// The opener is to send the whole file, as messages of plain bytes, and finish the stream. Another answer follows.
    Wanted = 0,
    /// The node has all that the bundle holds, or something newer.
    Held = 1,
    /// The node cannot take it; why, in words for people.
    Refused(String) = 2,
}

/// How a node looks from another one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seen {
    /// The version of the program that looked.
    pub version: String,
    /// Why the port of the exam page cannot be reached from there.
    pub page_trouble: Option<String>,
}

/// A practice exam for simulated candidates that the nodes of a district hold by themselves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drill {
    /// Its number, see [`SittingId::is_drill`].
    pub sitting: SittingId,
    /// When it began.
    pub opens: Instant,
    /// What its candidates' access codes are made of.
    pub secret: Hash,
    /// How far it is.
    pub stage: DrillStage,
}

/// How far a drill is.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DrillStage {
    /// Its candidates may sit.
    Sitting = 0,
    /// They sit, and the node does without the centre.
    LineCut = 1,
    /// It is over.
    Over = 2,
}

/// A frame to be copied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopyFrame {
    /// One frame, unchanged bytes.
    pub frame: Bytes,
}

/// The copy is on disk up to here.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Copied {
    /// The last durable sequence of the copy, and its frame's hash.
    pub watermark: Watermark,
}

/// The logs a node holds and how far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logs {
    /// Each log once.
    pub logs: Vec<(LogId, Watermark)>,
}
