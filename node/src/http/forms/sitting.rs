//! The JSON of sittings.

use protocol::{
    hash::Hash,
    ids::{PaperRef, SittingId},
    time::Instant,
};
use schemars::JsonSchema;
use serde::Serialize;

use super::{BoardForm, CandidateForm};

/// The reply to `GET sittings`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SittingsReply {
    /// District time when the reply was made, by which the page sets its timer.
    pub server_time: Instant,
    /// The error bound of `server_time`, in milliseconds.
    pub clock_error_ms: u32,
    /// The milliseconds until the page should list the sittings again. It is long while no sitting is near, and at most
    /// 15 seconds in the two minutes before a sitting opens.
    pub look_again_ms: u32,
    /// The candidate's current data.
    pub candidate: CandidateForm,
    /// The candidate's sittings.
    pub sittings: Vec<SittingForm>,
}

/// A sitting as its candidate sees it.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SittingForm {
    /// The id that `POST sittings/{id}/start` takes.
    pub id: SittingId,
    /// The name under which the page lists the sitting.
    pub title: String,
    /// The title of the exam that the sitting belongs to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub exam_title: Option<String>,
    /// The paper and the version of it that is sat.
    pub paper: PaperRef,
    /// The earliest start, in district time.
    pub opens: Instant,
    /// The end of the sitting's window, before extra time.
    pub closes: Instant,
    /// The sitting's duration in milliseconds, before extra time.
    pub duration_ms: u32,
    /// The candidate's own extra time plus the time that the board has added. An attempt started at time t ends at the
    /// earlier of t + `duration_ms` and `closes`, plus this.
    pub extra_ms: i64,
    /// What the candidate can do.
    pub state: SittingState,
    /// When the candidate's attempt ends; null until it is started.
    pub deadline: Option<Instant>,
    /// Whether the paper's key is at this node.
    pub released: bool,
    /// Where to download the sealed paper. Null until it has reached this node.
    pub sealed: Option<SealedForm>,
    /// What the examination board has changed; absent if nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub board: Option<BoardForm>,
    /// The original sitting that this one replaces, if the board has switched to a reserve paper.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reserve_of: Option<SittingId>,
    /// What a test's start screen shows. Absent in an exam of the board.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub test: Option<TestForm>,
}

/// What a candidate may know of a test before they begin.
#[derive(Debug, Clone, Hash, Serialize, JsonSchema)]
pub struct TestForm {
    /// Whether it needs no invigilator. The attempt can then be moved to another device without one, and responses count
    /// that arrive within 15 minutes of its deadline.
    pub unsupervised: bool,
    /// The number of the candidate's questions. Null until this node has heard of the paper.
    pub questions: Option<usize>,
    /// The most that a wrong answer costs, such as `0.25`. Absent without negative marks, and for a paper that was sealed
    /// before 0.9.0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub penalty: Option<String>,
    /// From when an unsupervised test goes on, if the board has this day or an attempt would run into the board's day. On
    /// that day itself, the sitting's titles are empty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paused_until: Option<Instant>,
}

/// What a candidate can do in a sitting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SittingState {
    /// The sitting has not opened yet.
    Waiting,
    /// The sitting is open and the candidate has not started. A start also needs the paper and its key at this node.
    Open,
    /// The candidate has an open attempt and can continue it.
    Started,
    /// The attempt was submitted, and the candidate can see the receipt.
    Submitted,
    /// The window has closed and the candidate cannot start any more.
    Closed,
    /// The paper was withdrawn or the sitting cancelled, so it cannot be sat.
    Withdrawn,
}

/// A sealed paper.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SealedForm {
    /// The path at this node from which the page downloads it.
    pub url: String,
    /// The size of the download in bytes.
    pub bytes: u32,
    /// The BLAKE3 hash of the download.
    pub hash: Hash,
}
