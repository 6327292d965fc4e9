//! What saving a bank's file changes, or would change.

use serde::{Deserialize, Serialize};

use crate::{Decided, InputError, prepare::banks::BankCounts};

/// The result of `SaveBank`, and its preview.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankSaved {
    /// The bank's number. Null for a new bank in a preview, and while it waits for its approval.
    pub bank: Option<u32>,
    /// The bank's title. A new bank's gets a number if another bank has it.
    pub title: String,
    /// How many questions the file has.
    pub questions: usize,
    /// How many of them were used before.
    pub used: usize,
    /// The questions that a draw can take from the file.
    pub available: BankCounts,
    /// How the file differs from the one that it replaces. Null for a new bank.
    pub changes: Option<BankChanges>,
    /// The questions whose key in the file differs from a corrected one. Each must be settled before the file is sealed.
    pub doubts: Vec<KeyDoubt>,
    /// The sealed papers, such as `1v1`. Empty in a preview.
    pub papers: Vec<String>,
    /// The approval of a shared bank. Null in a preview, and for the caller's own bank.
    pub decided: Option<Decided>,
    /// Lines that were left out (only with `partial`).
    pub skipped: Vec<InputError>,
    /// The lines that were accepted but look like mistakes.
    pub warnings: Vec<InputError>,
}

impl BankSaved {
    /// Returns how many of the bank's questions the file lacks.
    pub fn gone(&self) -> u32 {
        self.changes
            .as_ref()
            .map_or(0, |changes| changes.gone.len() as u32)
    }
}

/// How a file differs from a bank's present one.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BankChanges {
    /// The questions that only the file has.
    pub new: Vec<ChangedQuestion>,
    /// The questions that both have, with a difference.
    pub changed: Vec<ChangedQuestion>,
    /// The questions that only the bank has, with their numbers there.
    pub gone: Vec<ChangedQuestion>,
    /// The bank's languages and the file's, by name. Null if they are the same.
    pub languages: Option<(String, String)>,
    /// Whether the file equals the bank's in every respect, so that it is not sealed again.
    pub is_same: bool,
}

/// A question that is new, changed or gone.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedQuestion {
    /// Its place in the file, from 1.
    pub number: usize,
    /// The beginning of its text.
    pub text: String,
    /// What has changed. Empty for a question that is new or gone.
    pub mended: Vec<Mended>,
}

/// One difference in a question.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Mended {
    /// `words`, `key`, `negative marks`, `tags` or `explanation`. The key includes the marks.
    pub what: String,
    /// What the bank has; may be empty.
    pub before: String,
    /// What the file has; may be empty.
    pub after: String,
}

/// A question whose key was corrected in a test, and which has another key in the file.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyDoubt {
    /// Its place in the file, from 1.
    pub number: usize,
    /// The beginning of its text.
    pub text: String,
    /// The file's key, in words.
    pub file_key: String,
    /// The corrected key, in words. Null if the corrections keep the question out of draws.
    pub corrected_key: Option<String>,
    /// The titles of the tests that have the question. If the file's key is right, they get it too, and their marks follow.
    #[serde(default)]
    pub tests: Vec<String>,
    /// Whether the request says that the file's key is right. Null if it does not settle the doubt.
    pub takes_file: Option<bool>,
}
