//! The identifiers and positions of an item's choices in its QTI source file; candidates see the choices in a different
//! order. A key correction refers to the file, because that is what the board works from.

use serde::{Deserialize, Serialize};

/// The source file's names for an item's choices, in the order of the option numbers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileNames {
    /// The options or, for pairs, the choices for the first member.
    pub first: Vec<FileName>,
    /// For pairs, the choices for the second member. Otherwise empty.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub second: Vec<FileName>,
}

/// The identifier and position of one choice in the source file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileName {
    /// The choice's `identifier` in the QTI file.
    pub identifier: String,
    /// The choice's position in the file, counted from 1; 0 if that was not recorded.
    #[serde(default)]
    pub place: u8,
}
