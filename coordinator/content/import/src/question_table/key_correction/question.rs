//! The item that one row of a correction is about.

use papers::answer_key::{FileNames, ItemKey, PairLine};
use protocol::{outline::ItemOutline, paper::Item};

/// What is known of the item that a row names.
pub(super) struct Question<'a> {
    pub(super) outline: &'a ItemOutline,
    pub(super) held: &'a ItemKey,
    /// The item with its texts, if the caller has the paper.
    pub(super) item: Option<&'a Item>,
    /// For a QTI item, the identifiers and file positions of its choices.
    pub(super) names: Option<FileNames>,
    /// For a matching item from another format, its pairs in the file's order. `None` if an earlier version imported
    /// it.
    pub(super) pair_lines: Option<&'a [PairLine]>,
}
