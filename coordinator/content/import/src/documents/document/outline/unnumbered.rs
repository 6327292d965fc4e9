//! Questions without a number: in a document that has none, and among numbered ones, where each must cost no other question.

use super::{Outline, Piece, continues, follows};
use crate::documents::{
    decisions::Decision,
    document::{
        kinds::{Kind, key_in, lone_name},
        labels::{Label, Name, Punctuation, number_before_sentence},
        shape::Shape,
        words,
    },
};

/// The label that the next question would have.
pub(super) fn after(last: Option<Label>) -> Label {
    let before = last.and_then(|last| last.name.number()).unwrap_or(0);
    Label {
        name: Name::Number(before.saturating_add(1)),
        punctuation: last.map_or(Punctuation::Stop, |last| last.punctuation),
        is_capital: false,
        length: 0,
    }
}

impl Outline<'_> {
    /// Without numbers, each question ends at its key.
    pub(super) fn unnumbered(&self) -> Vec<Piece> {
        let mut pieces = Vec::new();
        let mut at = 0;
        while at < self.kinds.len() {
            let is_outside = matches!(
                self.kinds[at],
                Kind::Key | Kind::Remark | Kind::Marks | Kind::Heading(_) | Kind::Title | Kind::Rule
            ) || words::has_caption(self.text(at), words::REMARK_AFTER_KEY);
            let is_said = self.is_said(at, &Decision::Question);
            if !is_said && (is_outside || self.is_boundary(at)) {
                pieces.push(Piece::Between(at));
                at += 1;
                continue;
            }
            let ends = |next: &usize| {
                self.is_boundary(*next)
                    || matches!(self.kinds[*next], Kind::Key | Kind::Remark | Kind::Heading(_))
            };
            let end = (at + 1..self.kinds.len()).find(ends).unwrap_or(self.kinds.len());
            let is_above_said = end < self.kinds.len() && self.is_said(end, &Decision::Question);
            if is_above_said && !is_said && !(at..end).any(|at| self.is_above_options(at)) {
                pieces.extend((at..end).map(Piece::Between));
            } else {
                pieces.push(Piece::Question(None, at..end));
            }
            at = end;
        }
        pieces
    }

    pub(super) fn is_above_options(&self, at: usize) -> bool {
        let is_list = matches!(self.kinds.get(at + 1), Some(Kind::Labelled(label))
            if label.is_first() && (label.name.number().is_none() || self.begins_list(at + 1, *label)));
        is_list
            || self.holds_options[at]
            || self.holds_options.get(at + 1) == Some(&true) && self.kinds[at + 1] == Kind::Table
    }

    /// Whether the key below a line is one that needs no options.
    pub(super) fn is_above_typed_key(&self, at: usize) -> bool {
        let key = (self.kinds.get(at + 1) == Some(&Kind::Key)).then(|| key_in(self.text(at + 1)));
        key.flatten().is_some_and(|key| {
            words::truth(key).is_some()
                || lone_name(key)
                    .and_then(Name::number)
                    .is_some_and(|number| number > 9)
        })
    }

    /// Whether the next numbered question skips a number.
    pub(super) fn is_before_gap(&self, at: usize, last: Option<Label>) -> bool {
        let is_question = |(next, kind)| match kind {
            Kind::Labelled(label)
                if last.is_none_or(|last| label.is_like(last)) && self.is_question(next) =>
            {
                Some(label)
            }
            _ => None,
        };
        self.ahead(at)
            .find_map(is_question)
            .is_some_and(|next| follows(next, after(last)))
    }

    /// Whether the numbers say that a question is due here: `2 Who` lacks only its full stop, or the next question skips one.
    fn is_due(&self, at: usize, last: Option<Label>) -> bool {
        number_before_sentence(self.text(at))
            .is_some_and(|(number, _)| Name::Number(number) == after(last).name)
            || self.is_before_gap(at, last)
    }

    /// Where a numbered list right below a line ends, if a key or a number of another look follows it.
    pub(super) fn numbered_options(&self, at: usize) -> Option<usize> {
        let mut before: Option<Label> = None;
        for (next, kind) in self.ahead(at) {
            match (kind, before) {
                (Kind::Labelled(label), None) if label.name == Name::Number(1) => before = Some(label),
                (Kind::Labelled(label), Some(own)) if continues(label, own) => before = Some(label),
                (Kind::Labelled(label), Some(own))
                    if label.name.number().is_some() && !label.is_like(own) =>
                {
                    return Some(next);
                }
                _ => return before.and((kind == Kind::Key).then_some(next)),
            }
        }
        None
    }

    /// Whether a line outside of any question begins one all the same. A key that no question awaits says so too.
    pub(super) fn has_lost_its_number(&self, at: usize, last: Option<Label>, awaits_key: bool) -> bool {
        if !matches!(self.kinds[at], Kind::Text | Kind::Prominent) || self.blocks[at].said().is_some() {
            return false;
        }
        if !self.is_above_options(at) {
            let is_prose = || Shape::of(&self.blocks[at]).is_none_or(|shape| !shape.is_note());
            return !awaits_key && self.is_above_typed_key(at) && is_prose();
        }
        if let Some(end) = self
            .numbered_options(at)
            .filter(|end| self.is_before_gap(*end - 1, last))
        {
            return self.kinds[end] != Kind::Key || !awaits_key;
        }
        // Otherwise numbers in the list must not be those of questions.
        let is_listed = |label: Label| match last {
            Some(last) => !label.is_like(last) && label.punctuation != Punctuation::QuestionWord,
            None => label.name.number().is_none() || label.punctuation == Punctuation::Brackets,
        };
        let mut below = self
            .ahead(at)
            .filter(|(_, kind)| !matches!(kind, Kind::Text | Kind::Table));
        let end = below.find(|(_, kind)| !matches!(kind, Kind::Labelled(label) if is_listed(*label)));
        let is_own_list = self.holds_options[at] || end.is_none_or(|(end, _)| end > at + 1);
        is_own_list
            && (!awaits_key && end.is_some_and(|(_, kind)| kind == Kind::Key) || self.is_due(at, last))
    }

    /// Whether a line within the question `own` begins the next, whose options are labelled from `first` again.
    pub(super) fn begins_again(&self, at: usize, own: Label, first: Label) -> bool {
        let is_again = matches!(self.kinds.get(at + 1), Some(Kind::Labelled(next)) if next.name == first.name && next.is_like(first));
        is_again && self.has_lost_its_number(at, Some(own), true)
    }
}
