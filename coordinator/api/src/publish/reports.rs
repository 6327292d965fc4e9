//! The report on closed exams by topic and by group. It is computed for each request, and is not signed.

pub use results::report::{
    ANSWERS_MIN, Figure, Group, Grouping, LeftOut, Listing, Matching, OwnTopic, People, QUESTIONS_MIN,
    Report, ReportRow,
};
use serde::{Deserialize, Serialize};

use crate::operation::operations;

/// The maximum number of exams in one report.
pub const REPORTED_EXAMS_MAX: usize = 5_000;
/// The maximum number of exams that [`ListReportChoices`] lists.
pub const OFFERED_EXAMS_MAX: usize = 200;

operations! {
    /// Reports the share of the marks by topic and by group. An examiner gets it for her tests, the role `district` for the tests in
    /// its districts, and officers and auditors for all exams. It covers at most 5,000 exams, 100 topics and 2,000 groups.
    Get "/api/v1/report", Candidates [Shows("report")],
    GetReport {
        /// The names of exams, separated by commas. Without them it covers all closed tests that are not hidden.
        exams: Option<String>,
        /// Keeps only the exams that have most of their questions from the bank with this title.
        bank: Option<String>,
        /// Keeps only the people of these districts, whose names are separated by commas.
        districts: Option<String>,
        /// Keeps only the exams that began on this day or later, such as `2027-01-31`.
        first_day: Option<String>,
        /// Keeps only the exams that began on this day or earlier.
        last_day: Option<String>,
        /// The kind of tag that the topics are. The reply lists the possible ones in `kinds`, and the first is the default.
        topics: Option<String>,
        /// `district`, `batch`, `person`, or the header of a further column of the tests' lists. The default is the first of the three
        /// that divides the people.
        groups: Option<String>,
        /// Compares the first of the exams that lists a person with the last, and counts only those who sat both.
        gain: Option<bool>,
        /// Also takes entries with the same name and roll number for one person. Otherwise they need the same candidate number, or
        /// the same ID in the same district.
        join_by_name: Option<bool>,
    } => ExamsReport;

    /// Lists the exams, banks and districts that the caller can choose for a report.
    Get "/api/v1/report/choices", Candidates,
    ListReportChoices {} => ReportChoices;
}

/// A report, with the exams that it covers.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamsReport {
    /// The exams, the oldest first.
    pub exams: Vec<ReportedExam>,
    /// The kinds of tags that can be the topics: `topic`, `unit`, `outcome`, `section`, `tag`, `sheet`, `bloom`, `level` or
    /// `difficulty`.
    pub kinds: Vec<String>,
    /// What is left out and what is doubtful, as English sentences.
    pub notes: Vec<String>,
    /// The figures.
    pub report: Report,
}

/// A closed exam.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReportedExam {
    /// The exam's short name.
    pub name: String,
    /// The title that candidates see.
    pub title: String,
    /// The name of a test's district. Empty for an exam of the board.
    pub district: String,
    /// When its first sitting opened.
    pub opens: i64,
}

/// What a report can be asked about.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReportChoices {
    /// The newest 200 closed exams that are not hidden, the newest first.
    pub exams: Vec<ReportedExam>,
    /// The titles of the shared banks, and of the caller's own.
    pub banks: Vec<String>,
    /// The names of the caller's districts.
    pub districts: Vec<String>,
}
