//! Corrections in tests. A corrected key, an accepted answer or a dropped question holds in all tests of the same examiner
//! that have the question. `CorrectKey` makes one, and the main server then writes it into the other papers.

use protocol::ids::ItemNo;
use serde::{Deserialize, Serialize};

use crate::{Decided, KeyPreview, operation::operations};

/// The maximum number of questions in one [`Disagreements`]. The others follow once these are decided.
pub const DISAGREEMENTS_LISTED_MAX: usize = 100;

operations! {
    /// Reports how many of the caller's tests still wait for her corrections. Lists and reports have the new marks at
    /// once, and candidates see them when their test's turn has come.
    Get "/api/v1/corrections/progress", Records,
    GetCorrectionProgress {
        /// Asks about this programme, as its manager.
        programme: Option<String>,
    } => CorrectionProgress;

    /// Lists the questions that have different keys in the caller's closed tests and banks, and those to which a
    /// correction could not be applied. Their tests show no marks until she has decided.
    Get "/api/v1/corrections/disagreements", Records,
    ListDisagreements {
        /// Asks about this programme, as its manager.
        programme: Option<String>,
    } => Disagreements;

    /// Reports which tests would get the key that one copy of a question has. Changes nothing.
    Post "/api/v1/corrections/preview", Officers [Shows("preview of a key correction")],
    PreviewKeyChoice {
        /// Asks about this programme, as its manager.
        programme: Option<String>,
    } with KeyChoice => KeyPreview;

    /// Says that one copy of a question has the right key. That is a correction like any other.
    Post "/api/v1/corrections", Officers,
    ChooseKey {
        /// Decides for this programme, as its manager.
        programme: Option<String>,
    } with KeyChoice => Decided;
}

/// How far the main server is with an examiner's corrections.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CorrectionProgress {
    /// Whether any work is left.
    pub is_running: bool,
    /// The number of tests that are done.
    pub done: u32,
    /// The number of tests that are concerned. It grows while the main server looks for them.
    pub total: u32,
}

/// The questions that wait for an examiner's decision.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Disagreements {
    /// How many there are.
    pub total: usize,
    /// The first 100.
    pub questions: Vec<Disagreement>,
}

/// A question whose key is in doubt.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Disagreement {
    /// The beginning of its text.
    pub text: String,
    /// The keys that its copies have. There is only one if a correction could not be applied to that copy.
    pub keys: Vec<KeyInUse>,
}

/// One key of a question, and where it is in use.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyInUse {
    /// A paper that has this key, such as `1v1`.
    pub paper: String,
    /// The question's number in that paper.
    pub item: ItemNo,
    /// The key in words.
    pub key: String,
    /// The titles of the tests or rounds that have it.
    pub tests: Vec<String>,
    /// The titles of the banks that have it.
    pub banks: Vec<String>,
}

/// The copy of a question whose key is right.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct KeyChoice {
    /// A paper of a closed test or of a bank, such as `1v1`.
    pub paper: String,
    /// The question's number in that paper.
    pub item: ItemNo,
    /// The short names of the tests that keep what they have.
    #[serde(default)]
    pub leave_out: Vec<String>,
}
