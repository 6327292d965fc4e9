//! What the board has said that a word in its lists means, so that nobody is asked twice.

use numbered::numbered;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The kind of column that a word stands in.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Topic {
    /// It means a district's name, or nothing for no district.
    District = 0,
    /// It means the code of a language, or nothing for no medium.
    Medium = 1,
    /// For one exam, it means `yes` if such rows applied for that exam, and otherwise `no`.
    Exam = 2,
    /// For one exam, it means electives with commas between them, or nothing for none.
    Electives = 3,
    /// It means a category as the board spells it.
    Category = 4,
    /// It means a gender as the board spells it.
    Gender = 5,
    /// It means `yes` for a disability, or `no`.
    Disability = 6,
    /// It means needs with commas between them, or `none`.
    Needs = 7,
    /// In any other column of yes or no, it means one of the two.
    YesNo = 8,
    /// For one exam, it means a sitting's number or title, or nothing for no sitting.
    Sitting = 9,
}

impl Topic {
    /// The command level from which a meaning of this topic can be stored.
    pub fn level(self) -> u16 {
        if self > Self::Electives { 10 } else { 9 }
    }
}

/// One word, and what it stands for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Meaning {
    /// Says what `means` holds.
    pub topic: Topic,
    /// The name of the exam that it holds for. Empty if it holds for all, as districts and mediums do.
    #[serde(default)]
    pub exam: String,
    /// As the list has it. Case and spaces do not count.
    pub value: String,
    /// In the centre's own terms.
    pub means: String,
}

/// The form in which words and names are compared: ASCII letters in lower case, and single spaces. Stored keys are made from it, so it
/// must not depend on a version of Unicode.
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
