//! Warnings that anybody who reads a sitting's stored scores or its reconciliation must know.

use serde::{Deserialize, Serialize};

/// One warning about a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScoreWarning {
    /// What it is about, for programs.
    pub kind: WarningKind,
    /// Whether the sitting's stored scores are out of date.
    pub outdated: bool,
    /// The warning in English, as a clause about the sitting. It names no command.
    pub text: String,
}

/// What a warning is about. The first five make stored scores out of date.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum WarningKind {
    /// The answer key has a newer version.
    Key,
    /// The answers that count have changed since the scoring.
    Answers,
    /// Markers or a moderator changed marks.
    Marks,
    /// A tolerance changed which marks agree.
    Tolerance,
    /// A person decided an answer under review.
    Decisions,
    /// The paper was withdrawn.
    Withdrawn,
    /// An exam server has not delivered the sitting, and may have more answers.
    Unheard,
    /// The sitting was cancelled in some districts or venues, or in all.
    Cancelled,
    /// Some candidates sat a reserve paper, whose results are under another sitting number.
    Reserve,
    /// The sitting is a resit, or has one.
    Resit,
    /// Something irregular happened: one person changed something without a second approval, or answers arrived after
    /// the answer key became readable.
    Irregular,
}

impl ScoreWarning {
    /// Creates a warning, and derives `outdated` from `kind`.
    pub fn new(kind: WarningKind, text: impl Into<String>) -> Self {
        Self {
            kind,
            outdated: kind <= WarningKind::Decisions,
            text: text.into(),
        }
    }

    /// Returns why the scores are out of date, or `None` if they are current.
    pub fn why_outdated(warnings: &[Self]) -> Option<String> {
        let outdated = warnings.iter().filter(|warning| warning.outdated);
        let texts: Vec<&str> = outdated.map(|warning| warning.text.as_str()).collect();
        (!texts.is_empty()).then(|| texts.join("; "))
    }
}

impl WarningKind {
    /// Returns the name that is used in JSON.
    pub fn name(self) -> String {
        let json = serde_json::to_value(self).unwrap_or_default();
        json.as_str().unwrap_or_default().to_owned()
    }
}
