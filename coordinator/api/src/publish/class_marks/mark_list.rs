//! A class test's marks with what its list says about each person. Both of a lecturer's workbooks are made from it.

use std::collections::BTreeMap;

use protocol::ids::ItemNo;
use serde::{Deserialize, Serialize};

use crate::publish::{
    reports::OwnTopic,
    results::{ExamResult, Points},
};

/// The marks of everybody in a class test.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MarkList {
    /// The title that candidates see.
    pub title: String,
    /// The name of the college or board.
    #[serde(default)]
    pub board: String,
    /// When the test's first batch opened.
    #[serde(default)]
    pub opens: Option<i64>,
    /// When marks were last shown to the candidates, with or without the answers.
    #[serde(default)]
    pub shown_at: Option<i64>,
    /// Whether the marks that were shown then are the marks in this list.
    #[serde(default)]
    pub is_current: bool,
    /// The candidates, by roll number.
    pub people: Vec<ListedMarks>,
}

/// One person's row in a mark list.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ListedMarks {
    /// The result, in the same form as in the list of results.
    pub result: ExamResult,
    /// Their ID in the test's list, such as a staff number; may be empty.
    #[serde(default)]
    pub id: String,
    /// The title of their own batch, even if they sat a make-up.
    #[serde(default)]
    pub batch: String,
    /// The further columns of the test's list, such as their school, as pairs of header and value.
    #[serde(default)]
    pub columns: Vec<(String, String)>,
    /// The marks for each question that they had, by its number in the paper. Empty if the result has no marks.
    #[serde(default)]
    pub questions: BTreeMap<ItemNo, Points>,
    /// Their marks by topic. Empty if the result has no marks, or the paper has no topics.
    #[serde(default)]
    pub topics: Vec<OwnTopic>,
}
