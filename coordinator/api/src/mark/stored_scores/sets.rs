//! Sets of scores, what changed between two, and the item analysis, as JSON.

use std::collections::BTreeMap;

use papers::analysis::ItemReport;
use protocol::ids::{CandidateId, ItemNo, SittingId};
use serde::{Deserialize, Serialize};

use crate::{
    ScoreWarning,
    mark::doubts::{KeyDoubt, KeyedQuestion, TypedAnswer},
};

/// One set of scores of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScoreSetRow {
    /// The version of the answer key that was used.
    pub key_version: u16,
    /// Whether late answers count: `in-time-only` or `count-late`.
    pub policy: String,
    /// When the set was finished. Null while its rows are still being written.
    pub finished: Option<i64>,
    /// The number of candidates with a score.
    pub rows: u32,
    /// Whether this set is in force. The set that was finished last is.
    pub stands: bool,
    /// Why the set is out of date. Absent if it is current, or is not the set in force.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outdated: Option<String>,
    /// All warnings about the set, whether it is in force or not. Empty until the set is finished.
    #[serde(default)]
    pub warnings: Vec<ScoreWarning>,
}

/// A candidate whose score differs between two sets; one line of the NDJSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedRow {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The roll number as the results show it.
    pub roll: String,
    /// The total in the first set. Null if that set has no score for the candidate.
    pub from: Option<String>,
    /// The total in the second set. Candidates who have no score in that set are not listed.
    pub to: Option<String>,
    /// `to` minus `from`. Null if either is null.
    pub difference: Option<String>,
    /// The items that make the difference.
    pub items: Vec<ChangedItem>,
}

/// An item whose marks differ.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedItem {
    /// The item's number in the paper.
    pub item: ItemNo,
    /// Its marks in the first set; `null` where it has none.
    pub from: Option<String>,
    /// The marks in the second set.
    pub to: Option<String>,
}

/// The item analysis of a set of scores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AnalysisRow {
    /// The sitting that was analysed.
    pub sitting: SittingId,
    /// The version of the answer key that was used.
    pub key_version: u16,
    /// Whether late answers count: `in-time-only` or `count-late`.
    pub policy: String,
    /// How many candidates have a score.
    pub candidates: u32,
    /// Names of the districts by number.
    pub districts: BTreeMap<u16, String>,
    /// One report for each item of the paper.
    pub items: Vec<ItemReport>,
    /// How many candidates have each total, rounded down to whole marks.
    #[serde(default)]
    pub totals: BTreeMap<i64, u32>,
    /// For each item number, a pair: the beginning of the question, and the correct answer (null until the caller may
    /// read the answer key). Only accounts and named tokens get this field, once the paper is released.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub questions: BTreeMap<u16, (String, Option<String>)>,
    /// The questions whose key may be wrong, by item number.
    #[serde(default)]
    pub doubts: BTreeMap<u16, KeyDoubt>,
    /// The most frequent typed answers that the key rejects, by item number, and counted like `doubts`. Essays are never
    /// listed. Only those who get the correct answers in `questions` get this field.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub typed_answers: BTreeMap<u16, Vec<TypedAnswer>>,
    /// The question that the request's `item` names. Only those who get `questions` get this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<KeyedQuestion>,
    /// The warnings about the analysed scores.
    #[serde(default)]
    pub warnings: Vec<ScoreWarning>,
}
