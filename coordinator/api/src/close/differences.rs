//! What changed in an exam after anybody could begin it, as the preview of its closing shows it.

pub use exams::difference::{Attention, FieldChange};
use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

/// The changes that a closing or an exception would sign. The exam's list `changes` has each of them with its values.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Differences {
    /// The exam's short name.
    pub exam: String,
    /// The number of changes, including changes that were undone.
    pub count: u64,
    /// Every change that should be reviewed individually, the most important first. This list is never truncated.
    pub unusual: Vec<DifferenceRow>,
    /// All other changes, grouped by what they change. The `hall` groups come before the `routine` ones, each with the
    /// smallest first.
    pub groups: Vec<DifferenceGroup>,
}

/// What one command or one act in a hall changed.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DifferenceRow {
    /// Why the change needs attention.
    pub attention: Attention,
    /// When the change was made.
    pub at: i64,
    /// The account, token or invigilator that made it.
    pub by: String,
    /// The candidate concerned. Null for a change to a sitting or to the exam.
    pub candidate: Option<CandidateId>,
    /// The candidate's present name, or else the sitting or the exam, in English.
    pub subject: String,
    /// If one person alone planned or changed a sitting, its candidates. Otherwise empty.
    pub touched: Vec<CandidateId>,
    /// Each field with its old and new value.
    pub changes: Vec<FieldChange>,
}

/// Routine changes of one kind.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DifferenceGroup {
    /// Either `hall` or `routine`.
    pub attention: Attention,
    /// What they change, in English.
    pub title: String,
    /// The number of changes in the group.
    pub count: u64,
    /// Everybody who made one of the changes.
    pub by: std::collections::BTreeSet<String>,
    /// All candidates whom the changes affect.
    pub candidates: std::collections::BTreeSet<CandidateId>,
    /// The first 500 changes.
    pub first: Vec<DifferenceRow>,
}

impl Differences {
    /// Splits `unusual` into sections of consecutive rows with the same [`Attention`].
    pub fn unusual_sections(&self) -> impl Iterator<Item = (Attention, &[DifferenceRow])> {
        let runs = self.unusual.chunk_by(|one, next| one.attention == next.attention);
        runs.map(|run| (run[0].attention, run))
    }

    /// Splits `groups` into sections of consecutive groups with the same [`Attention`].
    pub fn grouped_sections(&self) -> impl Iterator<Item = (Attention, &[DifferenceGroup])> {
        let runs = self.groups.chunk_by(|one, next| one.attention == next.attention);
        runs.map(|run| (run[0].attention, run))
    }
}
