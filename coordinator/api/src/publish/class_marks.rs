//! The marks of a closed class test (an exam with sign-in slips): listing all marked sheets at once, and showing the
//! marks to the class. Showing them with the answers is a publication on the portals. A test can also show marks
//! only, which publishes nothing.

mod mark_list;

use serde::{Deserialize, Serialize};

pub use self::mark_list::{ListedMarks, MarkList};
use super::results::Explanation;
use crate::{
    Decided, KeyPreview, access::accounts::Secret, mark::doubts::DoubtfulKey, operation::operations,
};

/// The maximum number of sheets in one [`ListMarkedSheets`]. A class test can exceed it only if applicants were
/// imported into it.
pub const MARKED_SHEETS_MAX: usize = 2_000;

operations! {
    /// Returns every candidate's result in a class test with each of their answers, by roll number. Refused for more
    /// than 2,000 candidates.
    Get "/api/v1/exams/{exam}/marked-sheets", Records [Shows("marked sheets")],
    ListMarkedSheets { exam: String, publication: Option<u32> } => Vec<Explanation>;

    /// Returns a class test's marks by person, question and topic, with each person's ID, batch and further columns.
    /// Refused for more than 2,000 candidates.
    Get "/api/v1/exams/{exam}/mark-list", Records [Shows("marks of a class test")],
    GetMarkList { exam: String, publication: Option<u32> } => MarkList;

    /// Reports which marks the class sees, and what to know before showing the current marks.
    Get "/api/v1/exams/{exam}/shown-marks", Records,
    GetShownMarks { exam: String } => ShownMarks;

    /// Returns the explanations that a closed test's candidates read once its answers are shown, and those that they
    /// do not because the key has changed. A question that is in several of its papers is listed once.
    Get "/api/v1/exams/{exam}/explanations", Records,
    ListExplanations { exam: String } => Vec<QuestionExplanation>;

    /// Shows the current marks on the portals. It publishes them as an interim result or, after a final result, as a
    /// revised result. If a second officer must approve, it returns the request: call it again after the approval.
    /// With `marks_only` it publishes nothing, and the portals get only each candidate's encrypted marks.
    Post "/api/v1/exams/{exam}/shown-marks", Officers,
    ShowMarks { exam: String } with Showing => Option<Decided>;

    /// Reports who would gain and lose marks if a paper got the corrected key of its other version. `GetShownMarks`
    /// lists such papers in `older_keys`. Changes nothing.
    Post "/api/v1/papers/{paper}/shared-key/preview", Manage [Shows("preview of a key correction")],
    PreviewSharedKey { paper: String } => KeyPreview;

    /// Gives a paper the corrected key of its other version. `GetShownMarks` lists such papers in `older_keys`. A test
    /// has none, because a correction reaches all its papers.
    Post "/api/v1/papers/{paper}/shared-key", Officers,
    ShareKey { paper: String } => Decided;
}

/// What a class sees of its marks.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ShownMarks {
    /// When the marks were last shown, with or without the answers.
    pub shown_at: Option<i64>,
    /// Whether the marks that were shown then are the present marks.
    pub is_current: bool,
    /// Whether a publication is live, so that candidates can read the paper and its key.
    #[serde(default)]
    pub are_answers_shown: bool,
    /// What only a test has. Null for any other exam, whose marks are always shown with the answers.
    #[serde(default)]
    pub test: Option<ShownTest>,
    /// Why the marks cannot be shown, in English. Each says what to do.
    pub blockers: Vec<String>,
    /// How many candidates are absent, and might still want a make-up.
    pub absentees: usize,
    /// The titles of the coming class-test sittings that have some of the same questions.
    pub repeated_in: Vec<String>,
    /// The papers that lack a key correction which was made to another version with the same questions.
    pub older_keys: Vec<String>,
    /// The questions whose key may be wrong. They do not keep the marks from being shown.
    #[serde(default)]
    pub doubtful_keys: Vec<DoubtfulKey>,
}

/// The ways in which a test can show its marks. It can always show marks only.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ShownTest {
    /// Why the answers can never be shown, in English. Null if they can.
    pub answers_refusal: Option<String>,
    /// Whether candidates may be allowed to object. They cannot in an examiner's test.
    pub takes_objections: bool,
    /// The portals that do not get the marks by themselves, in English. Each says what to do.
    pub warnings: Vec<String>,
}

/// The text that a test's file labels as the explanation of a question.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct QuestionExplanation {
    /// The paper, such as `1v1`.
    pub paper: String,
    /// The question's number in that paper.
    pub item: u16,
    /// The beginning of the question.
    pub question: String,
    /// The explanation as plain text, by language.
    pub text: std::collections::BTreeMap<String, String>,
    /// The explanation in each language in which it has formulas, powers or code, in the form of a question's `body`.
    #[serde(default)]
    #[cfg_attr(
        test,
        schemars(with = "std::collections::BTreeMap<String, Vec<serde_json::Value>>")
    )]
    pub body: protocol::paper::Flow,
    /// Whether the question's key was corrected, or the question cancelled. No candidate then sees the explanation.
    pub is_outdated: bool,
}

/// How the marks are shown.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Showing {
    /// Whether a test's candidates see only their marks, and no question, key or answer. By default they see all.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub marks_only: bool,
    /// For how many days candidates can object. By default they cannot, unless the marks being replaced still accept
    /// objections.
    #[serde(default)]
    pub objection_days: u16,
    /// The one-time code from the officer's authenticator app, if they have one.
    #[serde(default)]
    pub code: Option<Secret>,
}

/// Returns a key that sorts roll numbers in natural order: `A9` before `A10`, and an empty roll number last.
pub fn roll_order(roll: &str) -> (bool, String, usize, String) {
    let (letters, digits) = roll.split_at(roll.trim_end_matches(char::is_numeric).len());
    let digits = digits.trim_start_matches('0');
    (
        roll.is_empty(),
        letters.to_uppercase(),
        digits.len(),
        digits.to_owned(),
    )
}
