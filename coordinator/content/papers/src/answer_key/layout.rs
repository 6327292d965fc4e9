//! Records how the board's source file numbered items and pairs, where the paper numbers them differently. A key
//! correction refers to the file, because that is what the board works from. The order of pairs reveals the solution,
//! so this is stored with the answer key and not in the paper.

use std::collections::BTreeMap;

use protocol::ids::{ItemNo, OptionId};
use serde::{Deserialize, Serialize};

/// The numbering of the file that a paper was imported from. Scoring never reads it.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct FileLayout {
    /// Each item's number within its section; empty unless the file's numbers begin again in each section.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub numbers: BTreeMap<ItemNo, String>,
    /// The lines of each matching or ordering item in the file's order. QTI items have [`super::FileNames`] instead.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub pairs: BTreeMap<ItemNo, Vec<PairLine>>,
}

/// One line of a matching item, such as `Pune -> Mutha`, given as the option ids that its two sides have in the paper.
/// For a line of an ordering item, `column` is its id, and `row` is the id of the first line with the same text.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PairLine {
    /// The left half; `None` for a line that only offers a wrong answer.
    pub row: Option<OptionId>,
    /// The right half. Lines with the same right half have the same option id.
    pub column: OptionId,
}
