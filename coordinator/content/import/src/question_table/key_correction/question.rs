//! The item that one row of a correction is about.

use papers::answer_key::{FileNames, ItemKey, PairLine};
use protocol::{
    ids::OptionId,
    outline::ItemOutline,
    paper::{Choice, Item},
};

/// What is known of the item that a row names.
pub(super) struct Question<'a> {
    pub(super) outline: &'a ItemOutline,
    pub(super) held: &'a ItemKey,
    /// The item with its texts, if the caller has the paper.
    pub(super) item: Option<&'a Item>,
    /// For a QTI item, the identifiers and file positions of its choices.
    pub(super) names: Option<FileNames>,
    /// For a matching or ordering item from another format, its lines in the file's order. `None` if an earlier version imported
    /// it.
    pub(super) pair_lines: Option<&'a [PairLine]>,
}

impl Question<'_> {
    /// Returns the options in the order of the paper's file, and numbered by it. Empty if the caller lacks the paper.
    pub(super) fn options_of_file(&self) -> Vec<Choice> {
        let options = self.item.map_or(&[][..], |item| item.kind.options());
        let Some(lines) = self.pair_lines else {
            return options.to_vec();
        };
        let each = (1..).zip(lines).filter_map(|(place, line)| {
            let option = options.iter().find(|one| one.id == line.column)?.clone();
            Some(Choice {
                id: OptionId(place),
                ..option
            })
        });
        each.collect()
    }
}
