//! Manual marks as JSON.

use protocol::ids::{ItemNo, SittingId};
use serde::{Deserialize, Serialize};

/// The progress of one item's marking.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MarkingRow {
    /// The item's number in the paper.
    pub item: ItemNo,
    /// What the item is worth, as decimal text.
    pub max: String,
    /// By how many marks two markers may differ.
    pub tolerance: String,
    /// Whether one marker's mark is enough, as in an exam that was created while a sole officer could approve. A marked
    /// response then counts under `agreed`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub one_marker: bool,
    /// How many responses there are to mark.
    pub scripts: u32,
    /// The number of responses that nobody has marked.
    pub new: u32,
    /// The number of responses that only one marker has marked.
    pub once: u32,
    /// The number of responses on which two markers agree.
    pub agreed: u32,
    /// The number of responses on which two markers differ, so that a moderator must decide.
    pub differing: u32,
    /// The number of responses that a moderator has decided.
    pub moderated: u32,
    /// The number of marked scripts that are not now any candidate's response, because more of the attempt arrived
    /// later, or because of `count_late`.
    pub outdated: u32,
    /// With `whole_test`, where the question was asked. `item` is its number in the first of these sittings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub copies: Vec<SittingItem>,
}

/// The result of recording marks.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MarksTaken {
    /// The number of marks that are new or changed.
    pub taken: u64,
    /// The number of marks that had already been given with the same value.
    pub unchanged: u64,
    /// How many lines have no marks yet.
    pub empty: u64,
    /// Every mark that the file replaced with another.
    #[serde(default)]
    pub changed: Vec<ChangedMark>,
    /// What a person should check, although the file was accepted.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// The items in which every mark in the file equals another marker's. A warning names the other marker.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub suspected_copies: Vec<SittingItem>,
}

/// An item as it was asked in one sitting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SittingItem {
    /// The sitting's number.
    pub sitting: SittingId,
    /// The item's number in the paper.
    pub item: ItemNo,
}

/// A mark that replaces another. Both are scaled to the item's current maximum.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedMark {
    /// The item that the script answers.
    pub item: ItemNo,
    /// The script's 16 hexadecimal digits.
    pub script: String,
    /// The mark that counted before.
    pub from: String,
    /// The mark that counts now.
    pub to: String,
}

/// A mark that waits for a second officer, with what that officer needs to judge it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RequestedMark {
    /// The script, and this person's mark before and after. `from` is empty if they have given none.
    #[serde(flatten)]
    pub change: ChangedMark,
    /// What the candidate wrote. Null if the script is no longer any candidate's response.
    pub response: Option<String>,
    /// For a moderator's mark, what the two markers gave, such as `3/10`.
    pub markers: Vec<String>,
}

/// The result of withdrawing a person's marks.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MarksWithdrawn {
    /// The marker's name as the centre has stored it.
    pub marker: String,
    /// The number of this marker's marks that no longer count.
    pub withdrawn: u64,
    /// The number of moderators' marks that were withdrawn too, because their scripts no longer have two markers.
    pub moderations: u64,
    /// Earlier marks that count again.
    pub changed: Vec<ChangedMark>,
}

/// A question as plain text, for the people who mark it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MarkedQuestion {
    /// The question in each language of the paper, the main one first.
    pub question: Vec<String>,
    /// The question's passage in each language, in the same order. Empty if it has none.
    pub passage: Vec<String>,
    /// Whether candidates also saw pictures, of which the texts have only the descriptions.
    pub has_pictures: bool,
}

/// How far two markers may differ for an item.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SetTolerance {
    /// The item's number in the paper.
    pub item: ItemNo,
    /// By how many marks two markers may differ, as decimal text.
    pub tolerance: String,
}

/// One answer for a marker, without its candidate.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ScriptToMark {
    /// The sitting and the item to which its mark must be sent.
    #[serde(flatten)]
    pub asked: SittingItem,
    /// The identifier to send with the answer's mark.
    pub ticket: String,
    /// What the candidate wrote.
    pub response: String,
    /// What the item is worth, as decimal text.
    pub max: String,
    /// The mark that this person gave the answer before, if any.
    pub marks: Option<String>,
    /// For a moderator, what the two markers gave.
    pub differing: Vec<String>,
    /// How often this marker, or for a moderator any moderator, has given or changed the answer's mark.
    pub revision: u32,
    /// How many answers to the item this person has marked.
    pub marked: usize,
}

/// The mark for one answer.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewMark {
    /// The `ticket` that came with the answer.
    pub ticket: String,
    /// The mark, from 0 to `max`, as decimal text.
    pub marks: String,
    /// The `max` that came with the answer. The item's maximum may have changed since.
    pub max: String,
    /// The `revision` that came with the answer, which keeps a stale page from undoing a correction.
    pub revision: u32,
}
