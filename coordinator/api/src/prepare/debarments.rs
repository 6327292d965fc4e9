//! The list of debarred people. Changing it needs two officers, and it is never published. A match with the list only
//! produces a warning, and never refuses a candidate.

use std::collections::BTreeSet;

pub use exams::Debarment;
use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use crate::{Decided, Download, Upload, operation::operations};

operations! {
    /// Lists the debarments, the newest first.
    Get "/api/v1/debarments", Records [Shows("list of the debarred")],
    ListDebarments {
        /// Lists only the debarments that contain all of these words.
        text: Option<String>,
        /// The number of debarments to skip.
        skip: Option<u32>,
        /// The most debarments to return: up to 100, which is the default.
        limit: Option<u32>,
    } => DebarmentList;

    /// Exports all debarments, as a file that can be imported again.
    Get "/api/v1/debarments/export", Records [Shows("file of the debarred")],
    ExportDebarments {} => Download as [CSV];

    /// Reports whom a change to the debarments would concern. Changes nothing.
    Post "/api/v1/debarments/preview", Manage [Shows("preview of a debarment")],
    PreviewDebarment {} with DebarmentChange => DebarmentPreview;

    /// Debars one person, or lifts debarments. Lifting deletes the entries.
    Post "/api/v1/debarments", Officers [Quotes],
    ChangeDebarments {} with DebarmentChange => Decided;

    /// Reports whom a file would debar. Changes nothing.
    Post "/api/v1/debarments/import/preview", Manage [Shows("preview of a debarment")],
    PreviewDebarmentFile { columns: Option<String>, until: Option<String>, reason: Option<String> } with Upload => DebarmentPreview;

    /// Debars up to 10,000 people from CSV or a workbook. It skips rows that are already listed or past their last day.
    /// If another row has an error, nobody is debarred.
    Post "/api/v1/debarments/import", Officers [Quotes],
    ImportDebarments {
        /// The meaning of the file's columns, as lines such as `Seat No=skip`.
        columns: Option<String>,
        /// The last day of all the debarments, such as `2032-01-01`. It is refused if any row has its own. A debarment
        /// without a last day is for life.
        until: Option<String>,
        /// The reason for the rows that have none.
        reason: Option<String>,
    } with Upload => Decided;
}

/// A change to the list of the debarred.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum DebarmentChange {
    /// Debars somebody. Details that are left out are taken from their newest registration.
    Add(Debarment),
    /// Ends debarments by deleting their entries.
    Lift(Lifting),
}

/// A request to delete entries from the list of debarred people.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct Lifting {
    /// Lifts every entry of these candidates.
    pub candidates: BTreeSet<CandidateId>,
    /// Lifts the entries with these numbers.
    pub entries: BTreeSet<u32>,
    /// Deletes the entries whose last day has passed, up to 10,000 at once.
    pub ended: bool,
    /// The reason, as one line of at most 390 bytes. It is recorded in the audit log, so it should contain no name.
    pub reason: String,
}

/// A part of the list of the debarred.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DebarmentList {
    /// How many entries were found.
    pub total: usize,
    /// How many entries of the whole list are past their last day.
    pub ended: usize,
    /// One page of the entries that were found, the newest first.
    pub rows: Vec<DebarmentRow>,
}

/// An entry in the debarment list.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DebarmentRow {
    /// The entry's number, by which warnings name it.
    pub entry: u32,
    /// Who is debarred, for how long and why.
    pub person: Debarment,
    /// Whether its last day has passed.
    pub has_ended: bool,
    /// The officers who approved it.
    pub by: String,
    /// When the second officer approved.
    pub at: i64,
}

/// Whom a change to the list of the debarred concerns.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DebarmentPreview {
    /// Whether the entries are deleted. Otherwise they are added.
    pub is_lifting: bool,
    /// Every entry that is added or deleted.
    pub people: Vec<Debarment>,
    /// What the officers should know, such as the exams that these people are in; in English.
    pub warnings: Vec<String>,
}

impl From<&ImportDebarments> for PreviewDebarmentFile {
    fn from(import: &ImportDebarments) -> Self {
        Self {
            columns: import.columns.clone(),
            until: import.until.clone(),
            reason: import.reason.clone(),
            body: Upload(import.body.0.clone()),
        }
    }
}
