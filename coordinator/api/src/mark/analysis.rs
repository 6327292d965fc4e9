//! The item analysis of a closed sitting.

use std::collections::BTreeMap;

use papers::analysis::ItemReport;
use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use crate::{
    SittingItem,
    mark::doubts::{KeyDoubt, KeyedQuestion, TypedAnswer},
    operation::operations,
};

operations! {
    /// Returns the item analysis of a closed sitting, from its answer sheets.
    Get "/api/v1/sittings/{sitting}/analysis", Results,
    AnalyseItems {
        sitting: SittingId,
        /// The version of the answer key. The default is the newest.
        key_version: Option<u16>,
        /// The number of a question to return whole, in `question`.
        item: Option<u16>,
        /// Analyses all closed batches and make-ups of the sitting's class test together, by their newest keys. A question
        /// that several of them had with the same key appears once. It goes with neither `key_version` nor `item`.
        whole_test: bool,
    } => AnalysisRow;
}

/// The item analysis of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AnalysisRow {
    /// The sitting that was analysed.
    pub sitting: SittingId,
    /// The version of the answer key that was used.
    pub key_version: u16,
    /// Always `in-time-only`: each answer sheet says which of its late answers count.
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
    /// With `whole_test`, the sittings that are counted. `sitting` and `key_version` are those of the first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sittings: Vec<SittingId>,
    /// With `whole_test`, where each question was asked, by item number. Questions that the first sitting lacks are
    /// numbered after its own.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub copies: BTreeMap<u16, Vec<SittingItem>>,
}
