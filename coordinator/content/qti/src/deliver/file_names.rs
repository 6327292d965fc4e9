//! What the choices of an item are called in the file that it came from: QTI gives them identifiers, and candidates see them in
//! an order of their own. A correction of the key speaks of the file, because that is what the board has before it.

use serde::{Deserialize, Serialize};

/// The names, in the order of the options' numbers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileNames {
    /// Of the options; of pairs what stands first.
    pub first: Vec<FileName>,
    /// Of pairs what stands second.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub second: Vec<FileName>,
}

/// A choice as the file has it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileName {
    /// The choice's `identifier` in the QTI file.
    pub identifier: String,
    /// Its place, from 1; 0 where that was not kept.
    #[serde(default)]
    pub place: u8,
}
