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
    /// The roster names some of the candidates differently now.
    Roster,
    /// Another set of scores treats late answers differently.
    Policy,
    /// A node is not connected, and may have more answers.
    Unheard,
    /// The sitting was cancelled in some districts, or in all.
    Cancelled,
    /// Some candidates sat a reserve paper, whose results are under another sitting number.
    Reserve,
    /// The sitting is a resit, or has one.
    Resit,
    /// Candidates have different maxima, because of their electives.
    Maximum,
    /// One person alone changed something, or answers came after the key could be read. Scoring again does not clear it.
    Irregular,
    /// The answer key has corrections by medium now. Only the exam's results have them, and the sitting cannot be scored again.
    Mediums,
    /// Some candidates are withheld, disqualified or removed. Only the exam's results take that into account.
    Orders,
    /// Another slot of a merit list had the same paper, and the two are ranked apart.
    SamePaper,
    /// A slot of a merit list is too small for its percentiles to be compared with those of the others.
    SmallSlot,
    /// A kind of a newer version.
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
