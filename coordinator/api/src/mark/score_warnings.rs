//! Warnings that anybody who reads a set of scores must know before relying on it.

use serde::{Deserialize, Serialize};

/// The header that lists the warnings of a table or stream of scores, as comma-separated `sitting=kind` pairs. It is
/// absent if there are no warnings.
pub const WARNINGS_HEADER: &str = "pariksha-warnings";

/// One warning about the scores of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScoreWarning {
    /// What it is about, for programs.
    pub kind: WarningKind,
    /// Whether the scores are out of date, so that the sitting must be scored again.
    pub outdated: bool,
    /// The warning in English, as a clause about the sitting. It names no command.
    pub text: String,
}

/// What a warning is about. The first five make scores out of date.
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
    /// This version of the program scores the same inputs differently.
    Rules,
    /// The paper was withdrawn.
    Withdrawn,
    /// Some attempts are not handed in.
    Open,
    /// Some answers wait for a person.
    Review,
    /// Some attempts have candidate numbers that the roster lacks, and so have no score.
    Unregistered,
    /// The roster now has a different name or roll number for some of the candidates.
    Roster,
    /// These scores treat late answers differently from the set that is in force, or was until now.
    Policy,
    /// A node is not connected, and may have more answers.
    Unheard,
    /// The sitting was cancelled in some districts or venues, or in all.
    Cancelled,
    /// Some candidates sat a reserve paper, whose results are under another sitting number.
    Reserve,
    /// The sitting is a resit, or has one.
    Resit,
    /// Candidates have different maxima, because of their electives.
    Maximum,
    /// Something irregular happened: one person changed something without a second approval, or answers arrived after
    /// the answer key became readable. Scoring again does not clear this warning.
    Irregular,
    /// The answer key now has corrections for single mediums (question languages), or with `spread` or `attempted`.
    /// Only the exam's results apply them, and the sitting cannot be scored again.
    Mediums,
    /// Some candidates are withheld, disqualified, removed, or named in an annulment or an award. Only the exam's
    /// results take that into account.
    Orders,
    /// Another sitting in the merit list had the same paper, but the two are ranked separately.
    SamePaper,
    /// A sitting in the merit list has too few candidates for its percentiles to be comparable with the other
    /// sittings'.
    SmallSlot,
    /// A kind of warning that only a newer version knows.
    #[serde(other)]
    Other,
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
