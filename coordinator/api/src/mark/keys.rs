//! Corrected answer keys: what a correction would do, and what it did.

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{Decided, InputError};

/// Candidates that are named with their marks; the others are counted.
pub const CHANGES_NAMED_MAX: usize = 1_000;

/// A corrected answer key.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyCorrected {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The new version; the earlier ones are kept.
    pub key_version: u16,
    /// Items and sections that the file changed.
    pub changed: u64,
    /// Items that are dropped now, in any medium.
    pub dropped: u64,
    /// Items that are a bonus now, in any medium.
    pub bonus: u64,
    /// What was taken but looks like a slip.
    #[serde(default)]
    pub warnings: Vec<InputError>,
    /// The paper's sittings whose scores were computed under an earlier key.
    #[serde(default)]
    pub score_again: Vec<ScoreAgain>,
    /// The exam that has the paper. Its results follow the new key without scoring.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<String>,
    /// The codes of the mediums that have corrections of their own now. `score_again` is then empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mediums: Vec<String>,
    /// Present while it waits for a second officer. The other fields then say what would be.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits: Option<Decided>,
}

/// A sitting that must be scored again for a corrected key to count.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScoreAgain {
    /// The sitting's number.
    pub sitting: SittingId,
    /// Whether its scores count late answers, so that the next ones should too.
    pub count_late: bool,
}

/// What a correction would do; nothing was changed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyPreview {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The version that it was compared with.
    pub key_version: u16,
    /// What would be right.
    pub changes: Vec<KeyChange>,
    /// The paper's sittings that somebody has begun.
    pub sittings: Vec<KeyEffect>,
    /// Whether nothing of this is told yet, because somebody may sit the paper.
    #[serde(default)]
    pub is_hidden: bool,
    /// What would be taken but looks like a slip.
    #[serde(default)]
    pub warnings: Vec<InputError>,
}

/// What is right for an item before and after, in the question's own words.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyChange {
    /// `item 7`, or `section Physics`; by medium, `item 7, only in Urdu` or `item 7, except in Urdu`.
    pub what: String,
    /// How the question begins; empty for a section.
    pub question: String,
    /// What the key accepts now, in words.
    pub before: String,
    /// What it would accept after the correction.
    pub after: String,
}

/// Whose marks another key changes in a sitting, by the answers that the centre has.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyEffect {
    /// A sitting that uses the paper.
    pub sitting: SittingId,
    /// The title of that sitting.
    pub title: String,
    /// How many gain marks.
    pub gain: u64,
    /// How many lose some.
    pub lose: u64,
    /// How many candidates keep their total.
    pub same: u64,
    /// In an exam, how many qualify by it. A section's minimum or another maximum can do that without changing any marks.
    #[serde(default)]
    pub now_qualified: u64,
    /// In an exam, how many no longer qualify.
    #[serde(default)]
    pub no_longer_qualified: u64,
    /// How many of those have a certificate by the latest final or revised result.
    #[serde(default)]
    pub lost_certificates: u64,
    /// The first of those whose marks change, at most 1,000.
    pub candidates: Vec<MarksChange>,
}

/// A candidate's total before and after.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MarksChange {
    /// The number on the admit card.
    pub candidate: CandidateId,
    /// The roll number as the results show it.
    pub roll: String,
    /// The name as the results show it.
    pub name: String,
    /// The total before; none for somebody who had none.
    pub from: Option<String>,
    /// The new total, as decimal text.
    pub to: String,
    /// What it comes from.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub why: String,
}
