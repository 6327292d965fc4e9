//! Scoring rules beyond the correct response: dropped and bonus items, and section minimums. Key corrections add them;
//! a freshly imported key has at most sections.

use std::collections::BTreeSet;

use protocol::ids::ItemNo;
use qti::marks::Marks;
use serde::{Deserialize, Serialize};

/// The maximum number of sections in an answer key.
pub const SECTIONS_MAX: usize = 500;

/// Whether an item counts normally, or has been cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ItemStatus {
    /// The item is scored by its key.
    #[default]
    Counts,
    /// The item counts for nobody: it earns no marks or penalty, and is excluded from the maximum total.
    Dropped,
    /// Everybody who started gets the item's full marks.
    Bonus,
}

impl ItemStatus {
    #[expect(
        clippy::trivially_copy_pass_by_ref,
        reason = "serde calls it with a reference"
    )]
    pub(super) fn counts(&self) -> bool {
        *self == Self::Counts
    }
}

/// A section of the paper.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// The name by which keys and results refer to the section.
    pub name: String,
    /// The numbers of the items that belong to it.
    pub items: BTreeSet<ItemNo>,
    /// The minimum marks required in this section. A result below it is flagged, but keeps its total.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minimum: Option<Marks>,
}
