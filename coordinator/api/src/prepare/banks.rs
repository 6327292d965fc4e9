//! Papers that are drawn from a bank, which is a set of sealed papers that nobody sits. Replies have only counts until a key is open.

use std::fmt;

pub use exams::blueprint::{Blueprint, BlueprintRow};
use protocol::ids::ItemNo;
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

operations! {
    /// Counts the questions of some sealed papers by their tags and marks.
    Get "/api/v1/bank", Manage,
    CountBank {
        /// The papers, with commas between them.
        sources: Option<String>,
        /// Whether questions that were drawn or sat before count too.
        reuse: bool,
    } => BankCounts;

    /// Lists the draws of papers, the oldest first.
    Get "/api/v1/draws", Content,
    ListDraws {} => Vec<PaperDrawRow>;

    /// Says whether a bank has enough questions for a blueprint. Changes nothing.
    Post "/api/v1/draws/preview", Manage,
    PreviewDraw {} with NewDraw => DrawPreview;

    /// Withdraws the sources for good, and draws papers from them. The papers are sealed in the background after the last approval.
    Post "/api/v1/draws", Officers,
    DrawPapers {} with NewDraw => Decided;

    /// Says where each question of a drawn paper came from, once its answer key is open.
    Get "/api/v1/papers/{paper}/sources", Manage,
    TracePaper { paper: String } => Vec<TracedQuestion>;
}

/// A draw as an officer asks for it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewDraw {
    /// Sealed papers such as `1v1`, which were never released, dealt in shares or planned.
    pub sources: Vec<String>,
    /// What the draw makes.
    pub blueprint: Blueprint,
}

/// What a bank holds, without its duplicates.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankCounts {
    /// One row for each unit and worth, with the number of its questions.
    pub units: Vec<BlueprintRow>,
    /// Each tag's kind and value, and how many questions have it.
    pub tags: Vec<(String, String, usize)>,
    /// The names of the electives that its questions are for.
    pub electives: protocol::choices::Electives,
}

/// What a draw would find. While papers of an earlier draw are secret from officers, it counts as if that had had another seed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DrawPreview {
    /// How many questions the sources have.
    pub questions: usize,
    /// How many of them are left out because they repeat another.
    pub duplicates: usize,
    /// How many were drawn or sat before.
    pub used: usize,
    /// How many are left out because a key correction has cancelled them, or has found a faulty translation.
    pub faulty: usize,
    /// The codes of the papers' languages.
    pub languages: Vec<String>,
    /// In the blueprint's order.
    pub rows: Vec<RowSupply>,
}

/// How a bank meets one row of a blueprint.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RowSupply {
    /// The row, with its marks filled in.
    pub row: BlueprintRow,
    /// How many questions all papers need together.
    pub needed: usize,
    /// How many fit it. Some may fit other rows too.
    pub available: usize,
    /// How many more have its tags, but share a passage with too many others, or with some that do not fit.
    pub tied_to_passages: usize,
    /// How many it lacks after the scarcer rows have taken theirs.
    pub lacking: usize,
}

/// A draw that was approved.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperDrawRow {
    /// From 1.
    pub number: u32,
    /// What was approved.
    pub request: NewDraw,
    /// The names of the officers who approved the draw.
    pub by: String,
    /// The time of the last approval.
    pub at: i64,
    /// The papers that are sealed so far.
    pub papers: Vec<String>,
    /// Whether more are to come.
    pub is_running: bool,
    /// Why it sealed nothing, in English.
    pub failure: Option<String>,
}

/// Where a question of a drawn paper came from.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TracedQuestion {
    /// Its number in the drawn paper.
    pub item: ItemNo,
    /// The sealed paper that it was drawn from.
    pub source: String,
    /// That paper's title.
    pub title: String,
    /// Its number there.
    pub source_item: ItemNo,
}

impl DrawPreview {
    /// Says which rows lack questions, if any do.
    pub fn shortage(&self) -> Option<String> {
        let short = (1..).zip(&self.rows).filter(|(_, one)| one.lacking > 0);
        let each: Vec<_> = short
            .map(|(number, one): (usize, _)| {
                format!(
                    "row {number} ({}) lacks {} of {}",
                    one.row, one.lacking, one.needed
                )
            })
            .collect();
        let tied = self
            .rows
            .iter()
            .any(|one| one.lacking > 0 && one.tied_to_passages > 0)
            .then_some(" A passage is drawn only with all its questions.");
        let reuse = (self.used > 0).then_some(", allow used questions");
        (!each.is_empty()).then(|| {
            format!(
                "there are too few questions: {}.{} Ask for fewer{}, or add questions",
                each.join("; "),
                tied.unwrap_or_default(),
                reuse.unwrap_or_default()
            )
        })
    }
}

impl fmt::Display for DrawPreview {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            questions,
            duplicates,
            used,
            faulty,
            ..
        } = self;
        write!(
            f,
            "questions in the bank: {questions}; duplicates: {duplicates}; used before: {used}; found faulty: {faulty}; languages: {}",
            self.languages.join(", ")
        )
    }
}
