//! What helps to find a wrong key and to correct it: the doubts about a key, the wrong answers that were typed, and the
//! question itself.

use protocol::ids::{ItemNo, SittingId};
use serde::{Deserialize, Serialize};

/// The maximum number of wrong typed answers that are listed for one question.
pub const TYPED_ANSWERS_MAX: usize = 8;

/// Why a question's key may be wrong. A class test's batches and make-ups are counted together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyDoubt {
    /// Whether a clear majority of those who answered gave the same answer against the key.
    pub has_majority_against: bool,
    /// Whether weak candidates did significantly better than strong ones.
    pub favours_weak: bool,
    /// The reasons, in English sentences.
    pub why: String,
}

/// A question of a class test whose key may be wrong.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DoubtfulKey {
    /// The first sitting that had the question with this key.
    pub sitting: SittingId,
    /// That sitting's paper, such as `1v1`.
    pub paper: String,
    /// The question's number in that paper.
    pub item: ItemNo,
    /// How the question begins.
    pub question: String,
    /// Why the key may be wrong.
    pub doubt: KeyDoubt,
}

/// A typed text or number that the key rejects.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TypedAnswer {
    /// The answer, in lower case unless capitals matter.
    pub answer: String,
    /// How many candidates gave it.
    pub candidates: u32,
    /// What a key correction needs in its column `also` to accept exactly this answer. Null if that cannot be written.
    pub also: Option<String>,
}

/// A question as plain text, for the person who corrects its key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct KeyedQuestion {
    /// The question's number in the paper.
    pub item: ItemNo,
    /// The whole question, in the paper's first language that has it.
    pub text: String,
    /// The options in the order of the paper's file. Empty for typed answers and pairs.
    pub options: Vec<NamedOption>,
    /// Whether an answer is exactly one of the options.
    pub is_single_choice: bool,
}

/// An option of a question.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NamedOption {
    /// What a key correction calls the option: its letter, or its identifier in a QTI file.
    pub name: String,
    /// The option's plain text.
    pub text: String,
}
