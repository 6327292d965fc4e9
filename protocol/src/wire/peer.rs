//! Messages between the nodes of one site, which continuously copy each other's logs.

use bytes::Bytes;
use numbered::numbered;
use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    ids::{AttemptKey, DeviceTag, LogId, Sequence, SittingId},
    time::Instant,
    watermark::Watermark,
};

/// The first message on a stream, which states the stream's purpose. The *opener* is the node that sends it.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Open {
    /// Starts copying the opener's log. The other side answers with a [`Copied`] that shows how far its copy goes. It
    /// then receives [`CopyFrame`]s, and acknowledges them with [`Copied`] once they are on its disk.
    Copy {
        /// The log to copy, which must be the opener's own.
        log: LogId,
        /// The current end of the log.
        head: Watermark,
    } = 0,
    /// Asks which logs the other side has. Answered by [`Logs`], with that node's own logs first.
    Logs = 1,
    /// Requests the frames of a log that the other side has. Answered by [`super::centre::FramesAnswer`]s. If a
    /// complete log was deleted after its retention time, the answer has no frames, only the log's end. An unknown log
    /// ends at zero.
    Frames {
        /// The log whose frames are wanted.
        log: LogId,
        /// The first sequence that is wanted.
        from: Sequence,
    } = 2,
    /// Asks the other side to check that it can reach the opener's exam page. Answered by [`Seen`].
    Look = 3,
    /// Asks the other side to take part in a drill. Answered by a `Result<(), String>`.
    Drill(Drill) = 4,
    /// Offers the bundle that has this [header](crate::bundle::Head). Answered by a [`BundleAnswer`].
    Bundle(Bytes) = 5,
    /// Asks which candidates' pages have contacted the other side. Answered by a [`PresenceReport`].
    Presence {
        /// Limits the report to contacts since this instant, by the other side's clock. `None` requests everything.
        since: Option<Instant>,
    } = 6,
    /// Requests as much of a sealed paper as the other side has. Answered by [`PaperAnswer`]s.
    Paper {
        /// The BLAKE3 hash of the whole blob.
        hash: Hash,
        /// The offset of the first byte that is wanted.
        offset: u64,
    } = 7,
}

/// A response to [`Open::Paper`]. A node sends any number of `Chunk`s, and then one of the other variants.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PaperAnswer {
    /// The next bytes, at most [`crate::limits::BLOB_CHUNK_BYTES`].
    Chunk(Bytes) = 0,
    /// The paper is complete.
    End = 1,
    /// The node lacks the rest, and is fetching it from the centre or is due to. The opener should ask again.
    Coming = 2,
    /// The node lacks the rest, and leaves it to the opener to fetch it.
    Lacking = 3,
}

/// The part of the invigilators' hall page that a node keeps only in memory, not in its log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresenceReport {
    /// The reporting node's district time.
    pub at: Instant,
    /// The node's own logs, each with its last sequence and the last sequence that the centre has.
    pub logs: Vec<(LogId, Sequence, Sequence)>,
    /// The attempts for which the node has news.
    pub sightings: Vec<(AttemptKey, Sighting)>,
}

/// A node's latest contacts with the devices of one attempt.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sighting {
    /// When the page at the attempt's current device last made a request.
    pub heard: Option<Instant>,
    /// The number of answers that the page had not yet delivered, according to its last heartbeat.
    pub unsent: Option<u16>,
    /// Devices that wait for the invigilator, each with the time of its last request. They were refused because another
    /// device holds the attempt, or because they are not locked down.
    pub waiting: Vec<(DeviceTag, Instant)>,
}

/// A node's response to the offer of a bundle.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum BundleAnswer {
    /// The opener should send the whole file, as messages of raw bytes, and finish the stream. Another answer follows.
    Wanted = 0,
    /// The node already has everything in the bundle, or something newer.
    Held = 1,
    /// The node refuses the bundle. The text explains why, for people.
    Refused(String) = 2,
}

/// The response to [`Open::Look`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Seen {
    /// The program version of the responding node.
    pub version: String,
    /// Why the responding node cannot reach the port of the opener's exam page, or `None` if it can.
    pub page_trouble: Option<String>,
}

/// A practice exam with simulated candidates, which a site's nodes run without the centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Drill {
    /// The drill's sitting id, for which [`SittingId::is_drill`] is true.
    pub sitting: SittingId,
    /// When the drill began.
    pub opens: Instant,
    /// The secret from which the simulated candidates' access codes are derived.
    pub secret: Hash,
    /// The drill's current stage.
    pub stage: DrillStage,
}

/// The stage of a drill.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum DrillStage {
    /// The simulated candidates may sit.
    Sitting = 0,
    /// The simulated candidates may sit, and the node works without its link to the centre.
    LineCut = 1,
    /// The drill is over.
    Over = 2,
}

/// A frame to be copied.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopyFrame {
    /// The frame's exact bytes.
    pub frame: Bytes,
}

/// Acknowledges that the copy of a log is durable up to a watermark.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Copied {
    /// The last durable sequence of the copy, and its frame's hash.
    pub watermark: Watermark,
}

/// The logs that a node or the centre has, and how far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logs {
    /// Each log, listed once with the end of the copy.
    pub logs: Vec<(LogId, Watermark)>,
}
