//! The item that one row of a correction is about.

use papers::answer_key::{FileNames, ItemKey, PairLine};
use protocol::{outline::ItemOutline, paper::Item};

/// What is known of the item that a row names.
pub(super) struct Question<'a> {
    pub(super) outline: &'a ItemOutline,
    pub(super) held: &'a ItemKey,
    /// Its texts, where the caller has the paper.
    pub(super) item: Option<&'a Item>,
    /// The identifiers and places of a QTI item's choices.
    pub(super) names: Option<FileNames>,
    /// The lines of another format's matching item, unless an earlier version imported it.
    pub(super) pair_lines: Option<&'a [PairLine]>,
}
