//! Finds where lists of keys begin and end.

use super::Outline;
use crate::documents::document::{
    key_list::{self, KeyList},
    kinds::Kind,
    labels::{self, Name, Punctuation},
};

impl Outline<'_> {
    /// Returns the first block of a list of keys that has no heading. Such a list ends the document, directly follows
    /// the last question's options, starts from 1, and has only numbers and labels.
    pub(super) fn trailing_keys(&self) -> Option<usize> {
        if self
            .kinds
            .iter()
            .any(|kind| matches!(kind, Kind::Key | Kind::KeyHeading))
        {
            return None;
        }
        let bare = (0..self.blocks.len())
            .rev()
            .take_while(|at| key_list::is_bare(&self.blocks[*at]));
        let mut starts = bare.filter(|at| {
            self.kinds[*at] == Kind::Table
                || labels::name_at(self.text(*at)).is_some_and(|(name, _)| name == Name::Number(1))
        });
        let start = starts.next()?;
        let above = (0..start)
            .rev()
            .find(|at| matches!(self.kinds[*at], Kind::Labelled(_) | Kind::Table))?;
        let is_option = match self.kinds[above] {
            Kind::Labelled(label) => {
                label.name.number().is_none() || label.punctuation == Punctuation::Brackets
            }
            _ => self.holds_options[above],
        };
        let mut list = KeyList::default();
        list.read(&self.blocks[start..]).ok()?;
        // Options such as `1) A  2) B` below statements look the same, so the number of entries must equal the last
        // question's number.
        let last = self.kinds[..above].iter().rev().find_map(|kind| match kind {
            Kind::Labelled(label) if label.punctuation != Punctuation::Brackets => label.name.number(),
            _ => None,
        });
        (is_option && list.entries.len() == usize::from(last?)).then_some(start)
    }

    /// Returns the exclusive end of the list of keys that begins at `start`. The list ends before the next question,
    /// and before any headings or passage above that question.
    pub(super) fn keys_end(&self, start: usize) -> usize {
        let Some(question) = (start + 1..self.kinds.len()).find(|at| self.is_question(*at)) else {
            return self.kinds.len();
        };
        let opens = |at: &usize| matches!(self.kinds[*at], Kind::Heading(_) | Kind::Passage);
        let end = (start + 2..question).find(opens).unwrap_or(question);
        let is_entry = |at: &usize| {
            matches!(self.kinds[*at], Kind::Labelled(_) | Kind::Table) || key_list::is_bare(&self.blocks[*at])
        };
        (start + 1..end).rfind(is_entry).unwrap_or(start) + 1
    }
}
