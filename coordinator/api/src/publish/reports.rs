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
        /// A programme's short name. The report then covers its rounds, and a trainer gets her own groups.
        programme: Option<String>,
        /// At most 12 of the programme's rounds, such as `1,2`. Of a round and its repeats, a person's best attempt counts. The default
        /// is the newest round that has marks, and with a gain the newest two.
        rounds: Option<String>,
        /// Keeps only the people of this trainer of the programme.
        trainer: Option<String>,
        /// The names of exams, separated by commas. Without them it covers all closed tests that are not hidden, and in no round.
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
        /// `district`, `trainer`, `batch`, `person`, or the header of a further column of the lists. The default is the first of the
        /// four that divides the people.
        groups: Option<String>,
        /// Compares the first of the exams that lists a person with the last, and counts only those who sat both.
        gain: Option<bool>,
        /// Also takes entries with the same name and roll number for one person. Otherwise they need the same candidate number, or
        /// the same ID in the same district.
        join_by_name: Option<bool>,
    } => ExamsReport;

    /// Lists the exams, banks and districts that the caller can choose for a report.
    Get "/api/v1/report/choices", Candidates,
    ListReportChoices {
        /// Lists this programme's rounds and trainers instead of exams and banks.
        programme: Option<String>,
    } => ReportChoices;
}

/// A report, with the exams that it covers.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ExamsReport {
    /// The exams, or a programme's rounds, the oldest first.
    pub exams: Vec<ReportedExam>,
    /// Whether `exams` lists rounds.
    #[serde(default)]
    pub has_rounds: bool,
    /// The kinds of tags that can be the topics: `topic`, `unit`, `outcome`, `section`, `tag`, `sheet`, `bloom`, `level` or
    /// `difficulty`.
    pub kinds: Vec<String>,
    /// What is left out and what is doubtful, as English sentences.
    pub notes: Vec<String>,
    /// The figures.
    pub report: Report,
}

/// A closed exam, or a round that has marks.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReportedExam {
    /// The exam's short name, or the round's number.
    pub name: String,
    /// The title that candidates see.
    pub title: String,
    /// The name of a test's district. Empty for a round, and for an exam of the board.
    pub district: String,
    /// When its first sitting opened.
    pub opens: i64,
}

/// What a report can be asked about.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReportChoices {
    /// The newest 200 closed exams that are not hidden and in no round, the newest first. For a programme, these are its rounds.
    pub exams: Vec<ReportedExam>,
    /// The short names and titles of the programmes that an officer, an auditor or a district's account can choose. For a
    /// programme, it has only that one.
    #[serde(default)]
    pub programmes: Vec<(String, String)>,
    /// The trainers of the programme's newest round that has marks.
    #[serde(default)]
    pub trainers: Vec<String>,
    /// The titles of the shared banks, and of the caller's own.
    pub banks: Vec<String>,
    /// The names of the caller's districts.
    pub districts: Vec<String>,
}
