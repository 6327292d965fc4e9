//! Answers that wait for a person's decision.

use protocol::{
    ids::{CandidateId, ItemNo, SittingId},
    response::Response,
};
use serde::{Deserialize, Serialize};

use crate::operation::operations;

operations! {
    /// Lists the answers under review. Their questions are shown once the paper is released.
    Get "/api/v1/sittings/{sitting}/review", Results [Shows("answers under review")],
    ListReviews { sitting: SittingId } => Vec<ReviewRow>;

    /// Decides an answer under review.
    Post "/api/v1/sittings/{sitting}/review", Scoring,
    DecideReview { sitting: SittingId } with Decide => ReviewRow;
}

/// An item of one attempt that no rule can score.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReviewRow {
    /// Whose attempt it is.
    pub candidate: CandidateId,
    /// The item's number in the paper.
    pub item: ItemNo,
    /// The beginning of the question; empty while the paper is not released.
    pub question: String,
    /// The item's maximum marks, as decimal text.
    pub max: String,
    /// The answers to decide on. There are several if exam servers saved different answers, and one if the key cannot
    /// judge the answer.
    pub answers: Vec<ReviewAnswer>,
    /// The decision that counts; `null` while the item waits.
    pub decision: Option<DecisionRow>,
}

/// One of the answers among which a person decides.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReviewAnswer {
    /// Names this answer in a decision. No other answer ever gets the same id.
    pub id: String,
    /// The candidate's response. Null if the candidate cleared it.
    pub response: Option<Response>,
    /// The response in the question's own words, or as JSON while the paper is not released.
    pub words: String,
    /// The device on which the answer was given, as in the exported table `events`.
    pub device: u32,
    /// When a node accepted the answer. It is 0 if the answer is on a sheet and its time is not known.
    pub at: i64,
    /// Whether the answer came after the deadline, and so counts only if late answers do.
    pub late: bool,
    /// Whether this is the answer that a person handed in. It is set only among several answers on an exam's sheet.
    #[serde(default)]
    pub handed_in: bool,
}

/// A decision that was made.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DecisionRow {
    /// The id of the answer that counts.
    pub answer: String,
    /// The marks that were given by hand, if the answer key cannot judge the answer.
    pub marks: Option<String>,
    /// The reason that the person gave.
    pub reason: String,
    /// The caller's name, as in the audit log.
    pub by: String,
    /// When it was made.
    pub at: i64,
}

/// Decides an answer under review.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Decide {
    /// Whose attempt it is.
    pub candidate: CandidateId,
    /// The item's number in the paper.
    pub item: ItemNo,
    /// Where there are several answers: the id of the answer that counts.
    #[serde(default)]
    pub answer: Option<String>,
    /// Where the key cannot judge the answer: its marks, as decimal text.
    #[serde(default)]
    pub marks: Option<String>,
    /// The reason, which is stored with the decision.
    pub reason: String,
}
