//! The export of all that the centre stores about one candidate, for a request under the data protection law. It is
//! handed to that candidate, so it has no other candidate's rows and none of the board's secrets.

use protocol::{
    audit::{AuditOutcome, ValueChange},
    ids::{CandidateId, ItemNo, SittingId},
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    AttemptRow,
    exam_day::cases::Case,
    operation::operations,
    prepare::candidates::CandidateRecord,
    publish::{objections::ObjectionRow, results::Explanation},
};

operations! {
    /// Exports all data on one person, for a request under the data protection law. Answers and marks that are still
    /// sealed are left out. It reads each of their sittings and publications, which takes a while after a large exam.
    Get "/api/v1/candidates/{candidate}/export", Records [Shows("all data of one candidate")],
    ExportCandidate { candidate: CandidateId } => CandidateData;
}

/// Everything that the centre holds about one candidate.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CandidateData {
    /// When the export was made.
    pub at: i64,
    /// The data that this export omits because it is still sealed or is stored elsewhere, with one English sentence for
    /// each part.
    pub left_out: Vec<String>,
    /// The candidate's details and registrations, and what happened in each of their sittings.
    pub record: CandidateRecord,
    /// The candidate's answers, marks and cases in each sitting.
    pub sittings: Vec<SittingData>,
    /// The candidate's changes of details, answer sheets, results and objections in each exam.
    pub exams: Vec<ExamData>,
    /// The audit log entries that name the candidate. They show who changed or looked up the candidate's data.
    pub audit: Vec<AuditMention>,
}

/// One candidate's data in one sitting.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SittingData {
    /// The sitting's number. The export's `record` has its title and times.
    pub sitting: SittingId,
    /// The candidate's attempt. Null if nothing was recorded, or while the sitting's answers are sealed.
    pub attempt: Option<AttemptRow>,
    /// Their total in each stored scoring of the sitting.
    pub scores: Vec<StoredScore>,
    /// The marks and decisions that people gave on their answers.
    pub judgements: Vec<Judgement>,
    /// The cases that name the candidate. Other candidates' details are left out.
    pub cases: Vec<Case>,
}

/// A candidate's total by one version of the answer key.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct StoredScore {
    /// The version of the answer key that was used.
    pub key_version: u16,
    /// Whether late answers counted.
    pub count_late: bool,
    /// The marks over all questions, as decimal text.
    pub total: String,
    /// The most marks that they could get.
    pub max: String,
}

/// A marker's mark for one answer, or an officer's decision on it.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Judgement {
    /// The question's number in the paper.
    pub item: ItemNo,
    /// The mark or the decision with its reason, in English.
    pub what: String,
    /// The name of the marker or officer.
    pub by: String,
    /// When it was given.
    pub at: i64,
}

/// One candidate's data in one exam.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamData {
    /// The exam's short name, such as `tet-1`.
    pub exam: String,
    /// The values from the list of applicants (`listed`), and the values with which staff replaced them (`corrected`).
    /// Null if nothing was changed.
    pub corrections: Value,
    /// The candidate's ID and further columns in a test's list, as pairs of header and value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub listed: Vec<(String, String)>,
    /// Each earlier seat, as a pair of the time until which the candidate had it and the seat.
    pub former_seats: Vec<(i64, String)>,
    /// The changes to the candidate's registration after the exam could first be begun, with old and new values.
    pub differences: Vec<Value>,
    /// The candidate's answer sheets: one object with `edition`, `sheet` and `identity` for each signed edition of the
    /// exam's sheets that includes them.
    pub sheets: Vec<Value>,
    /// The officers' orders that name the candidate, such as a disqualification, the oldest first.
    pub orders: Vec<OwnOrder>,
    /// The candidate's result as it would be declared now. Null until the exam is closed.
    pub result: Option<Explanation>,
    /// The candidate's result in each publication, and their objections to it.
    pub publications: Vec<PublicationData>,
}

/// An officers' order about a candidate's result, such as an award of marks. Other candidates whom it names are left
/// out.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OwnOrder {
    /// What the order did.
    pub kind: crate::publish::results::OrderKind,
    /// A description of the order in English, such as `award of 1 mark`.
    #[serde(default)]
    pub what: String,
    /// The reason that the first officer gave.
    pub reason: String,
    /// The officers who approved it.
    pub by: String,
    /// When the second officer approved it.
    pub at: i64,
}

/// One candidate's part in one publication.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PublicationData {
    /// The publication's number in its exam.
    pub number: u32,
    /// The declared result. Null for a provisional key, and if the candidate had no answer sheet yet.
    pub result: Option<Explanation>,
    /// The candidate's objections with the board's answers, including withdrawn objections.
    pub objections: Vec<ObjectionRow>,
}

/// An entry of the audit log, as far as it concerns one candidate.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AuditMention {
    /// When the centre wrote the entry.
    pub at: i64,
    /// Who acted, such as `officer NAME`.
    pub by: String,
    /// What they did, such as `correct registration`.
    pub operation: String,
    /// Whether it was done, only asked for, or refused.
    pub outcome: AuditOutcome,
    /// The reason that they gave, or why they were refused.
    pub reason: String,
    /// The changes to this candidate's values.
    pub changes: Vec<ValueChange>,
}
