//! The meanings that the board has given to words in its imported lists, remembered so that nobody is asked twice.

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The kind of column in which a word appears.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Topic {
    /// The meaning is a district's name, or empty for no district.
    District = 0,
    /// The meaning is a language code, or empty for no medium.
    Medium = 1,
    /// The meaning is `yes` if rows with this word applied for the given exam, and otherwise `no`.
    Exam = 2,
    /// The meaning is a comma-separated list of the given exam's electives, or empty for none.
    Electives = 3,
    /// The meaning is a category, as the board spells it.
    Category = 4,
    /// The meaning is a gender, as the board spells it.
    Gender = 5,
    /// The meaning is `yes` for a disability, or `no`.
    Disability = 6,
    /// The meaning is a comma-separated list of needs, or `none`.
    Needs = 7,
    /// The meaning is `yes` or `no`, for any other yes-or-no column.
    YesNo = 8,
    /// The meaning is the number or title of one of the given exam's sittings, or empty for no sitting.
    Sitting = 9,
}

impl Topic {
    /// Returns the lowest command level at which the cluster can store a [`Meaning`] with this topic.
    pub fn level(self) -> u16 {
        if self > Self::Electives { 10 } else { 9 }
    }
}

/// A word in an imported list, and what it means.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Meaning {
    /// The kind of column, which determines the form of `means`.
    pub topic: Topic,
    /// The name of the exam that the meaning applies to. It is empty if the meaning applies to all exams, as for
    /// districts and mediums.
    #[serde(default)]
    pub exam: String,
    /// The word as it appears in the list. Case and spacing are ignored.
    pub value: String,
    /// The value that the word stands for, in the main server's own terms.
    pub means: String,
}

/// Normalises a word or name for comparison: ASCII letters in lower case, and single spaces. Stored keys are derived
/// from the result, so it must not depend on the Unicode version.
pub fn fold(text: &str) -> String {
    let mut folded = String::with_capacity(text.len());
    for word in text.split_ascii_whitespace() {
        if !folded.is_empty() {
            folded.push(' ');
        }
        folded.push_str(word);
    }
    folded.make_ascii_lowercase();
    folded
}
