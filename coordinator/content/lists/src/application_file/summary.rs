//! What an import would do, as shown to the user before they confirm it.

use std::collections::BTreeMap;

use ops_api::{NamedCandidates, prepare::registrations::FieldChange};
use protocol::ids::CandidateId;
use serde::Serialize;

/// What importing the valid rows of a file would do.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Summary {
    /// One summary per exam, in the order in which the import names them.
    pub exams: Vec<ExamSummary>,
    /// The number of distinct people in the rows.
    pub people: usize,
    /// The number of people who get a newly generated access code. If it is 0, there is no codes file.
    pub codes_needed: usize,
    /// The people whose current access code stops working.
    pub replaced_codes: NamedCandidates,
    /// The number of rows that are skipped: those for none of the import's exams, and those of a file of access codes
    /// that would create a registration.
    pub for_other_exams: usize,
    /// A message in English for each row that matches a debarment or a disqualification. The row is still imported.
    pub sanctioned: Vec<String>,
    /// A message in English for each person who seems to have several applications for one exam, in the file or already
    /// registered.
    pub applied_twice: Vec<String>,
}

#[derive(Debug, Clone, Default, Serialize)]
pub struct ExamSummary {
    /// The exam's short name, such as `tet-1`.
    pub exam: String,
    pub title: String,
    /// The number of people who are not yet registered for the exam.
    pub new: usize,
    /// The number of registrations whose data changes.
    pub changed: usize,
    /// The number of registrations that already match the file, except perhaps for the access code.
    pub unchanged: usize,
    /// The number of registered people who are not in the file. Their registrations are left unchanged.
    pub not_in_file: u64,
    /// The number of registrations that change, by field name.
    pub fields: BTreeMap<String, usize>,
    /// The first 50 changes.
    pub examples: Vec<ChangedEntry>,
    /// The people in the file who were removed from this exam, and remain removed.
    pub removed: NamedCandidates,
    /// The number of people whose name in the file is spelt differently from that in another exam.
    pub other_names: usize,
    /// The first 50 differently spelt names.
    pub other_name_examples: Vec<OtherName>,
    /// The people for whom the file has a value that has since been corrected by hand. The corrections are kept.
    pub kept_corrections: NamedCandidates,
    /// The people whose admit card the import makes out of date.
    pub outdated_cards: NamedCandidates,
}

/// A registration that a row changes.
#[derive(Debug, Clone, Serialize)]
pub struct ChangedEntry {
    /// The row's line in the file or its sheet.
    pub line: u64,
    pub number: CandidateId,
    /// The fields that differ, with their old and new values; at least one.
    pub changes: Vec<FieldChange>,
}

/// A name that is spelt in two ways.
#[derive(Debug, Clone, Serialize)]
pub struct OtherName {
    /// The row's line in the file or its sheet.
    pub line: u64,
    pub number: CandidateId,
    /// The name as the file spells it.
    pub name: String,
    /// The name as another exam spells it.
    pub other: String,
}
