//! Drawing papers at random from a question bank, which is a set of sealed papers that nobody sits. Replies have only
//! counts until the answer key may be read.

use std::fmt;

pub use exams::blueprint::{Blueprint, BlueprintRow};
use protocol::ids::ItemNo;
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

operations! {
    /// Counts the questions of some sealed papers by their tags and marks.
    Get "/api/v1/bank", Manage,
    CountBank {
        /// The versions of the papers, separated by commas.
        sources: Option<String>,
        /// Whether questions that were drawn or sat before count too.
        reuse: bool,
    } => BankCounts;

    /// Lists the random draws of papers from a question bank, the oldest first. An examiner gets her own, and
    /// everybody else the board's.
    Get "/api/v1/draws", Content,
    ListDraws {} => Vec<PaperDrawRow>;

    /// Reports whether a bank has enough questions for a blueprint. Changes nothing.
    Post "/api/v1/draws/preview", Manage,
    PreviewDraw {} with NewDraw => DrawPreview;

    /// Draws papers from the source papers, which are permanently withdrawn. The new papers are sealed in the
    /// background after the last approval. An examiner draws alone, from her own banks and the shared ones.
    Post "/api/v1/draws", Officers,
    DrawPapers {} with NewDraw => Decided;

    /// Reports where each question of a drawn paper came from. It is available once the paper's answer key may be read.
    Get "/api/v1/papers/{paper}/sources", Manage,
    TracePaper { paper: String } => Vec<TracedQuestion>;
}

/// A request to draw papers from a bank.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewDraw {
    /// The sealed papers to draw from, such as `1v1`. They must never have been released or planned for a sitting, and
    /// their keys never split into shares.
    pub sources: Vec<String>,
    /// The specification of the papers to be drawn.
    pub blueprint: Blueprint,
}

/// The numbers of questions in a bank, not counting duplicates and questions that were found faulty or are disputed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankCounts {
    /// One row for each combination of unit and marks, with the number of its questions.
    pub units: Vec<BlueprintRow>,
    /// Each tag's kind and value, and how many questions have it.
    pub tags: Vec<(String, String, usize)>,
    /// The names of the electives that its questions are for.
    pub electives: protocol::choices::Electives,
}

/// The questions that are available for a draw. While the papers of an earlier draw are secret from officers, the
/// counts are computed as if that draw had used another seed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DrawPreview {
    /// How many questions the sources have.
    pub questions: usize,
    /// The number of questions that are left out because they repeat another.
    pub duplicates: usize,
    /// The number of questions that were drawn or sat before, or share a passage with such a question.
    pub used: usize,
    /// The number of questions that are left out because a key correction has cancelled them, or has found a faulty
    /// translation. Questions that share their passage count too.
    pub faulty: usize,
    /// The number of questions that are left out because their key corrections conflict, or do not fit the bank's copy.
    /// Questions that share their passage count too. Corrections of keys that are still sealed are applied, but not
    /// counted.
    #[serde(default)]
    pub disputed: usize,
    /// The minimums that the sources set for their sections.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub minimums: Vec<SourceMinimum>,
    /// The codes of the papers' languages.
    pub languages: Vec<String>,
    /// The supply for each row of the blueprint, in the blueprint's order.
    pub rows: Vec<RowSupply>,
}

/// The minimum marks of a section in a draw's source.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SourceMinimum {
    /// The section's name.
    pub section: String,
    /// The marks that a candidate needs in the section.
    pub minimum: String,
    /// The marks of the whole section in the source.
    pub total: String,
    /// Whether the drawn papers have this minimum. They do if their section has the same name and total, and no other
    /// source gives it another minimum or total.
    pub is_kept: bool,
}

/// The questions that a bank has for one row of a blueprint.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RowSupply {
    /// The row, with its marks filled in.
    pub row: BlueprintRow,
    /// The number of questions that all papers together need for this row.
    pub needed: usize,
    /// The number of questions that fit this row. Some may fit other rows too.
    pub available: usize,
    /// The number of further questions that have the row's tags but cannot be used. They share a passage with too many
    /// other questions, or with questions that do not fit.
    pub tied_to_passages: usize,
    /// The number of questions that this row lacks, after the rows with fewer available questions have been filled.
    pub lacking: usize,
}

/// A draw that was approved.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PaperDrawRow {
    /// The draw's number, from 1.
    pub number: u32,
    /// What was approved.
    pub request: NewDraw,
    /// The names of the officers who approved the draw.
    pub by: String,
    /// The time of the last approval.
    pub at: i64,
    /// The papers that are sealed so far.
    pub papers: Vec<String>,
    /// Whether more papers are still being sealed.
    pub is_running: bool,
    /// Why the draw sealed no papers, in English. Null unless it failed.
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
    /// The title of the source paper.
    pub title: String,
    /// The question's number in the source paper.
    pub source_item: ItemNo,
}

impl DrawPreview {
    /// Returns an English message that names the rows that lack questions, or `None` if no row does.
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
        let disputed =
            (self.disputed > 0).then_some(" Questions whose key corrections conflict are left out.");
        let reuse = (self.used > 0).then_some(", allow used questions");
        (!each.is_empty()).then(|| {
            format!(
                "there are too few questions: {}.{}{} Ask for fewer{}, or add questions",
                each.join("; "),
                tied.unwrap_or_default(),
                disputed.unwrap_or_default(),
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
            disputed,
            ..
        } = self;
        write!(
            f,
            "questions in the bank: {questions}; duplicates: {duplicates}; used before: {used}; found faulty: {faulty}; disputed: {disputed}; languages: {}",
            self.languages.join(", ")
        )?;
        self.minimums.iter().try_for_each(|one| write!(f, ". {one}"))
    }
}

impl fmt::Display for SourceMinimum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            section,
            minimum,
            total,
            is_kept,
        } = self;
        let fate = if *is_kept {
            "and so do the drawn papers"
        } else {
            "but the drawn papers do not, because their section or another source differs"
        };
        write!(
            f,
            "A source has a minimum of {minimum} of {total} marks in section {section}, {fate}"
        )
    }
}
