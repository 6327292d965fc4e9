//! The marks that a test holds back because they may be wrong, and its examiner's decision on them.

use std::collections::BTreeSet;

use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

operations! {
    /// Lists the people of a test on whose answers its examiner must decide. Until then they have no marks in any list,
    /// and the portal says that their marks are being checked.
    Get "/api/v1/exams/{exam}/held-marks", Records [Shows("whose marks are held back")],
    ListHeldMarks { exam: String } => Vec<HeldMarks>;

    /// Counts these people's late answers, or decides that their marks stand without them. Marks that were shown follow.
    Post "/api/v1/exams/{exam}/held-marks", Officers [Quotes],
    DecideHeldMarks { exam: String } with HeldMarksDecision => Decided;
}

/// One person whose marks are held back.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct HeldMarks {
    /// The number on their slip.
    pub candidate: CandidateId,
    /// Their name. Empty if the list lacks them.
    pub name: String,
    /// What is in doubt.
    pub reason: HoldReason,
    /// What has happened, in English.
    pub text: String,
    /// Whether answers came after an invigilator's hand-in, or after the right answers were shown. `text` says which.
    pub has_warning: bool,
}

/// Why somebody's marks are held back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum HoldReason {
    /// Answers arrived after their time, their hand-in or the closing, and do not count yet.
    LateAnswers,
    /// They sat the test, and its list lacks them, as after a restore.
    Unlisted,
    /// They did not hand in, and the test was closed without an exam server that may have their last answers.
    MissingAnswers,
}

/// An examiner's decision on held marks.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct HeldMarksDecision {
    /// Whether the answers count. Otherwise the marks are given without the late or missing answers.
    pub counts: bool,
    /// Whom it concerns. By default it is everybody with the reason `late-answers`.
    #[serde(default)]
    pub candidates: BTreeSet<CandidateId>,
    /// The name of the one candidate, if the list lacks them and their answers are to count.
    #[serde(default)]
    pub name: Option<String>,
    /// Counts answers even if they have a warning. Without it such a decision is refused, so that nobody counts answers
    /// which came after she had looked.
    #[serde(default)]
    pub despite_warning: bool,
}
