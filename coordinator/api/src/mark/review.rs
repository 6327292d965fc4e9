//! Answers that wait for a person's decision, and corrections of names in results, as JSON.

use protocol::{
    ids::{CandidateId, ItemNo, SittingId},
    response::Response,
};
use serde::{Deserialize, Serialize};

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

/// Corrects names in the results of one sitting; at most 500 at once.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CorrectNames {
    /// The corrections. Candidates who have no attempt in the sitting are skipped.
    pub candidates: Vec<NameCorrection>,
}

/// One candidate's correct name and roll number. An omitted field keeps its value.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NameCorrection {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The name as it is to be shown.
    #[serde(default)]
    pub name: Option<String>,
    /// The roll number as it is to be shown.
    #[serde(default)]
    pub roll: Option<String>,
    /// The expected name and roll number. If they are given, the result is corrected only if it still shows them. That
    /// keeps a roster import from renaming somebody who had the same candidate number earlier.
    #[serde(default)]
    pub was: Option<ShownName>,
}

/// A name and roll number as results show them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ShownName {
    /// The name as it is shown.
    pub name: String,
    /// The roll number; may be empty.
    pub roll: String,
}

/// The requested change of name or roll number for one result.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NameChange {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// What the result showed.
    pub from: ShownName,
    /// The requested name and roll number.
    pub to: ShownName,
}

/// What a correction of names did.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NamesCorrected {
    /// Results that show another name or roll number now.
    pub corrected: Vec<NameChange>,
    /// The results that were not changed, because they do not show the name and roll number in `was`.
    pub skipped: Vec<NameChange>,
    /// The number of results that were already correct.
    pub unchanged: u64,
    /// The number of listed candidates who have no attempt in the sitting.
    pub absent: u64,
}

/// A past sitting that is affected because a roster import changes its candidates' names or roll numbers.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PastSitting {
    /// The sitting, which has closed or was scored.
    pub sitting: SittingId,
    /// The number of renamed candidates in the sitting.
    pub candidates: u64,
    /// Whether the sitting's results keep the former names. It is false until the upgrade to a version with this
    /// feature is finished.
    pub keeps_names: bool,
}
