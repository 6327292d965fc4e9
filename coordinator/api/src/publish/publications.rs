//! An exam's numbered publications: the provisional key, the interim and the final result, and corrections. None is ever changed.

pub use exams::Stage;
use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use super::results::{Counts, ResultDifference, Summary};
use crate::{Decided, Download, Upload, operation::operations};

operations! {
    /// Lists an exam's publications, the oldest first.
    Get "/api/v1/exams/{exam}/publications", Records,
    ListPublications { exam: String } => Vec<PublicationRow>;

    /// Previews a publication: what it would declare, how that differs from the previous one, and what blocks it.
    /// Changes nothing.
    Post "/api/v1/exams/{exam}/publications/preview", Manage [Shows("preview of a publication")],
    PreviewPublication { exam: String } with NewPublication => PublicationPreview;

    /// Publishes an exam's key or result. Both officers approve the same root hash, each with a fresh code. If anything
    /// changes between their approvals, the first must ask again.
    Post "/api/v1/exams/{exam}/publications", Officers,
    Publish { exam: String } with NewPublication => Decided;

    /// Downloads one of the files with which an auditor verifies a publication. The answer sheets come from
    /// `ExportClosing`, once for each of the publication's `editions`.
    Get "/api/v1/exams/{exam}/publications/{number}/files/{file}", Records [Shows("file of a publication")],
    ExportPublication {
        exam: String,
        number: u32,
        /// `publication.tlog-proof`, `decisions.json`, `keys.jsonl`, `marks.jsonl` or `results.jsonl`.
        file: String,
    } => Download as [TEXT];

    /// Downloads the file that proves one candidate's sheet, marks and status.
    Get "/api/v1/exams/{exam}/publications/{number}/candidates/{candidate}", Records [Shows("one candidate's file")],
    ExportCandidateFile { exam: String, number: u32, candidate: CandidateId } => Download as [TEXT];

    /// Recovers a publication that a restored centre lacks, with its keys, rules and orders. The centre must already
    /// have the exam's closing and the earlier publications. The body is a JSON object with the texts of four files:
    /// `proof`, `decisions`, `keys` and `marks`.
    Post "/api/v1/exams/{exam}/publications/take-back", Manage,
    TakeBackPublication { exam: String } with Upload => PublicationRow;
}

/// A request for a publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPublication {
    /// The stage, such as a provisional key or a final result.
    pub stage: Stage,
    /// A public note: one line of at most 390 bytes, which should name no candidate. It is required for a corrected
    /// result.
    #[serde(default)]
    pub note: String,
    /// The one-time code from the officer's authenticator app. A preview needs none, and an officer without an account
    /// has none.
    #[serde(default)]
    pub code: Option<crate::access::accounts::Secret>,
}

/// What a publication would declare.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PublicationPreview {
    /// The number that it would get.
    pub number: u32,
    /// The stage, such as a provisional key or a final result.
    pub stage: Stage,
    /// The board's public note.
    pub note: String,
    /// The root hash that the officers approve, in hexadecimal. Only the preview of a waiting request has it;
    /// `PreviewPublication` always returns null.
    pub root: Option<String>,
    /// The summary of the result, with this publication's `blockers` and `warnings`. A provisional key does not declare
    /// the counts.
    pub summary: Summary,
    /// The newest publication that has results; null if there is none.
    pub compared_with: Option<u32>,
    /// How the results differ from those of the publication `compared_with`.
    pub difference: ResultDifference,
    /// Each exception, and each change of key, marks, rules or orders since the publication before, in English.
    pub changes: Vec<String>,
}

/// A publication that two officers approved.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PublicationRow {
    /// The publication's number within the exam, from 1.
    pub number: u32,
    /// The stage, such as a provisional key or a final result.
    pub stage: Stage,
    /// The board's public note.
    pub note: String,
    /// The officers who approved the publication. If a restore has lost their names, it says so, and who took it back.
    pub by: String,
    /// When the first officer asked for it. Its manifest has this time.
    pub at: i64,
    /// The signed root hash, in hexadecimal.
    pub root: String,
    /// The number of editions of the answer sheets that the publication is based on.
    pub editions: u32,
    /// How many registrations it has.
    pub candidates: u32,
    /// The counts of the declared results. Empty for a provisional key.
    pub counts: Counts,
}
