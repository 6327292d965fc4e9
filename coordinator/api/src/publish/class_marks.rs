//! The marks of a closed exam with slips: all marked sheets at once, and showing them to the class. That is a publication on the portals.

use serde::{Deserialize, Serialize};

use super::results::Explanation;
use crate::{Decided, KeyPreview, access::accounts::Secret, operation::operations};

/// The most sheets in one [`ListMarkedSheets`]. Only imported applicants can bring an exam with slips beyond it.
pub const MARKED_SHEETS_MAX: usize = 2_000;

operations! {
    /// Gives every candidate's result with each of their answers, by roll number.
    Get "/api/v1/exams/{exam}/marked-sheets", Records [Shows("marked sheets")],
    ListMarkedSheets { exam: String, publication: Option<u32> } => Vec<Explanation>;

    /// Says which marks the class sees, and what to know before showing the present ones.
    Get "/api/v1/exams/{exam}/shown-marks", Records,
    GetShownMarks { exam: String } => ShownMarks;

    /// Publishes the present marks as an interim result, or after a final one as a revised result, and puts that on the portals.
    /// If a second officer must approve, it returns the request. Ask again after the approval.
    Post "/api/v1/exams/{exam}/shown-marks", Officers,
    ShowMarks { exam: String } with Showing => Option<Decided>;

    /// Says who would gain and lose if a paper in `older_keys` got the corrected key of its other version. Changes nothing.
    Post "/api/v1/papers/{paper}/shared-key/preview", Manage [Shows("preview of a key correction")],
    PreviewSharedKey { paper: String } => KeyPreview;

    /// Makes that key correction.
    Post "/api/v1/papers/{paper}/shared-key", Officers,
    ShareKey { paper: String } => Decided;
}

/// What a class sees of its marks.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ShownMarks {
    /// When the portals began to show the newest publication that they show. From then on anybody can read the paper and its key.
    pub shown_at: Option<i64>,
    /// Whether that publication has the present marks.
    pub is_current: bool,
    /// Why the marks cannot be shown, in English. Each says what to do.
    pub blockers: Vec<String>,
    /// How many candidates are absent, and might still want a make-up.
    pub absentees: usize,
    /// The titles of the coming sittings with slips that have some of the same questions.
    pub repeated_in: Vec<String>,
    /// The papers that lack a key correction which another version with the same questions has got.
    pub older_keys: Vec<String>,
}

/// How the marks are shown.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Showing {
    /// For how many days candidates can object. Without it they cannot, unless the marks that these replace still take objections.
    #[serde(default)]
    pub objection_days: u16,
    /// The code that the officer's app shows, if they have one.
    #[serde(default)]
    pub code: Option<Secret>,
}

/// A key that sorts roll numbers as people do: `A9` before `A10`, and the empty one last.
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
