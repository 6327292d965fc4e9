//! Finds questions that have no number, both in documents without any numbers and among numbered questions. A missing
//! number must not cause another question to be lost.

use super::{Outline, Piece, continues, follows};
use crate::documents::{
    decisions::Decision,
    document::{
        key::reasons,
        kinds::{Kind, key_in, lone_name},
        labels::{Label, Name, Punctuation, number_before_sentence},
        shape::Shape,
        words,
    },
};

/// Returns the label that the question after `last` would have.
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
    /// Splits a document whose questions have no numbers. Each question ends at its key.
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

    /// Returns whether the line below `at` is a key that needs no options: true, false, a decimal, or a number above 9.
    pub(super) fn is_above_typed_key(&self, at: usize) -> bool {
        let key = (self.kinds.get(at + 1) == Some(&Kind::Key)).then(|| key_in(self.text(at + 1)));
        key.flatten().is_some_and(|key| {
            key.contains('.') && key.parse::<f64>().is_ok_and(|number| number.fract() != 0.0)
                || words::truth(reasons(key).next().map_or(key, |(end, _)| &key[..end])).is_some()
                || lone_name(key)
                    .and_then(Name::number)
                    .is_some_and(|number| number > 9)
        })
    }

    /// Returns whether exactly one number is missing between `last` and the next numbered question after block `at`.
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

    /// Returns whether the numbering suggests a question at block `at`: either its number lacks only the full stop, as
    /// in `2 Who`, or the next question skips a number.
    fn is_due(&self, at: usize, last: Option<Label>) -> bool {
        number_before_sentence(self.text(at))
            .is_some_and(|(number, _)| Name::Number(number) == after(last).name)
            || self.is_before_gap(at, last)
    }

    /// Returns the exclusive end of a numbered list directly below line `at`, if the list is followed by a key or by a
    /// number in a different style.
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

    /// Returns whether line `at` begins a question although it has no number. The evidence is a gap in the numbering,
    /// or a key below it that no earlier question needs. `awaits_key` is whether the previous question still lacks its
    /// key.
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
        // Otherwise the labels of the list must not look like question numbers.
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

    /// Returns whether line `at`, within the question labelled `own`, begins a new, unnumbered question. The sign is
    /// that the option labels restart at `first` below it.
    pub(super) fn begins_again(&self, at: usize, own: Label, first: Label) -> bool {
        let is_again = matches!(self.kinds.get(at + 1), Some(Kind::Labelled(next)) if next.name == first.name && next.is_like(first));
        is_again && self.has_lost_its_number(at, Some(own), true)
    }
}
