//! Corrected answer keys: what a correction would do, and what it did.

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{Decided, InputError};

/// The maximum number of candidates who are listed with their changed marks. The others are only counted.
pub const CHANGES_NAMED_MAX: usize = 1_000;

/// A corrected answer key.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyCorrected {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The key's new version. Earlier versions are kept.
    pub key_version: u16,
    /// The number of items and sections that the file changed.
    pub changed: u64,
    /// The number of items that are now dropped in any medium.
    pub dropped: u64,
    /// The number of items that are now a bonus in any medium.
    pub bonus: u64,
    /// The lines that were accepted but look like mistakes.
    #[serde(default)]
    pub warnings: Vec<InputError>,
    /// The name of the exam that uses the paper. Its results reflect the new key at once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<String>,
    /// The codes of the mediums (question languages) that now have key corrections of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mediums: Vec<String>,
    /// Whether the paper is a test's, so that the correction holds in all tests of its examiner.
    #[serde(default)]
    pub is_in_test: bool,
    /// The short name of the programme that owns that test.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub programme: Option<String>,
    /// The pending request, if the correction waits for a second officer. The other fields then describe what the
    /// correction would do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits: Option<Decided>,
}

/// What a correction would do; nothing was changed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyPreview {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The version of the key with which the correction was compared.
    pub key_version: u16,
    /// The changes to the correct answers.
    pub changes: Vec<KeyChange>,
    /// The effect on each of the paper's sittings that a candidate has begun. In an exam, normalisation can affect
    /// other papers' sittings, which are then listed too.
    pub sittings: Vec<KeyEffect>,
    /// For a test, the other tests of its examiner that have a corrected question. Future ones get the correction too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tests: Vec<ReachedTest>,
    /// Whether the preview's details are withheld, because somebody may still sit the paper.
    #[serde(default)]
    pub is_hidden: bool,
    /// The lines that would be accepted but look like mistakes.
    #[serde(default)]
    pub warnings: Vec<InputError>,
}

impl KeyPreview {
    /// Returns the number of other tests that have a corrected question, counting each test of a round.
    pub fn other_tests(&self) -> u32 {
        self.tests.iter().map(|one| one.tests_in_round.unwrap_or(1)).sum()
    }
}

/// An item's correct answer before and after a correction, in the question's own words.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyChange {
    /// What changes, such as `question 7` or `section Physics`. For a correction by medium, it is like
    /// `question 7, only in Urdu` or `question 7, except in Urdu`.
    pub what: String,
    /// How the question begins; empty for a section.
    pub question: String,
    /// What the key accepts now, in words.
    pub before: String,
    /// What it would accept after the correction.
    pub after: String,
}

/// The effect of a corrected key on the marks of one sitting, computed from the answers that the centre has. In an exam
/// that normalises marks, the normalised marks are compared.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyEffect {
    /// The sitting's number.
    pub sitting: SittingId,
    /// The title of that sitting.
    pub title: String,
    /// The number of candidates who gain marks.
    pub gain: u64,
    /// The number of candidates who lose marks.
    pub lose: u64,
    /// How many candidates keep their total.
    pub same: u64,
    /// In an exam, the number of candidates who qualify because of the correction. A changed section minimum or maximum
    /// can cause that without changing any marks.
    #[serde(default)]
    pub now_qualified: u64,
    /// In an exam, how many no longer qualify.
    #[serde(default)]
    pub no_longer_qualified: u64,
    /// How many of `no_longer_qualified` have a certificate from the latest final or revised result.
    #[serde(default)]
    pub lost_certificates: u64,
    /// The first 1,000 candidates whose total changes or, in an exam, who begin or cease to qualify.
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
    /// The previous total. Null if the candidate had none.
    pub from: Option<String>,
    /// The new total, as decimal text.
    pub to: String,
    /// Further effects in English, such as a new status.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub why: String,
}

/// Another test that has a question which is being corrected, or several tests of one round.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReachedTest {
    /// The test's short name, or the round's number.
    pub name: String,
    /// The title of the test or the round.
    pub title: String,
    /// For a round, the number of its tests in which the correction has this effect. A round cannot be left out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tests_in_round: Option<u32>,
    /// What the correction does there.
    pub effect: TestEffect,
    /// How many of its candidates gain marks, and how many lose some. It is counted for the newest 20 tests that change,
    /// and for the newest rounds with up to 2,000 tests in all.
    pub gain_and_lose: Option<(u64, u64)>,
}

/// What a correction does in another test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum TestEffect {
    /// Its copy has other words or options, so the correction cannot be applied there.
    Unfit,
    /// Its key changes, and its marks follow.
    Changes,
    /// It gets the correction when it closes.
    Planned,
    /// It has this key already.
    Same,
    /// It keeps what it has, as the request asks.
    LeftOut,
}
