//! Finds the questions that begin with `Q.` and no number. The same letter also labels the second entry of a list P, Q,
//! R, and may introduce the last line of a numbered question.

use super::{Outline, continues};
use crate::documents::{
    decisions::Decision,
    document::{
        kinds::Kind,
        labels::{self, Label, Name, Punctuation},
        words,
    },
};

impl Outline<'_> {
    /// Gives each `Q.` that begins a question a label. Its number is provisional, because only [`Self::pieces`] knows
    /// the question above.
    pub(super) fn label_question_words(&mut self) {
        let all: Vec<(usize, usize)> = (0..self.blocks.len())
            .filter_map(|at| Some((at, self.question_word(at)?)))
            .collect();
        let starts = std::iter::once(0).chain(all.iter().map(|(at, _)| at + 1));
        let are_free: Vec<bool> = starts
            .zip(&all)
            .map(|(start, (at, _))| !self.has_open_number(start, *at))
            .collect();
        // If most such lines begin a question, a number above one of the others is an instruction or a step.
        let is_usual = are_free.iter().filter(|is_free| **is_free).count() * 2 >= all.len();
        let before = self.kinds.clone();
        for ((at, length), is_free) in all.iter().zip(are_free) {
            if is_free || is_usual && !self.is_below_question_number(*at) {
                self.is_numberless[*at] = true;
                self.kinds[*at] = Kind::Labelled(Label {
                    name: Name::Number(0),
                    punctuation: Punctuation::QuestionWord,
                    is_capital: false,
                    length: *length,
                });
            }
        }
        let mut count = 0u16;
        for (at, _) in all {
            let Kind::Labelled(label) = self.kinds[at] else {
                continue;
            };
            if !self.is_numberless[at] {
                continue;
            }
            // `Q. Choose the right option:` above numbered questions is their direction.
            let is_direction = self.next_label(at).is_some_and(|(next, other)| {
                other.punctuation != Punctuation::QuestionWord && other.name.number().is_some() && {
                    !self.holds_options[at..next].contains(&true)
                        && !self.begins_list(next, other)
                        && self.has_options(next, other, None)
                }
            });
            if is_direction && !self.is_said(at, &Decision::Question) {
                (self.kinds[at], self.is_numberless[at]) = (before[at], false);
            } else {
                count = count.saturating_add(1);
                let name = Name::Number(count);
                self.kinds[at] = Kind::Labelled(Label { name, ..label });
            }
        }
    }

    /// Returns the length of the word for question that begins line `at`, unless it is an entry in a list P, Q, R.
    fn question_word(&self, at: usize) -> Option<usize> {
        let may_begin = match self.kinds[at] {
            Kind::Text | Kind::Prominent | Kind::Heading(_) => true,
            Kind::Labelled(label) => label.name.number().is_none(),
            _ => false,
        };
        let is_open = self.blocks[at]
            .said()
            .is_none_or(|said| *said == Decision::Question);
        let length = labels::question_word(self.text(at)).filter(|_| may_begin && is_open)?;
        let is_entry = |other: usize, letter: char| {
            let rest = self.text(other).strip_prefix(letter);
            rest.is_some_and(|rest| rest.trim_start().starts_with(['.', ':', ')', '-', '–']))
        };
        let is_inside = |other: &usize| {
            !matches!(self.kinds[*other], Kind::Key | Kind::Labelled(_))
                || is_entry(*other, 'P')
                || is_entry(*other, 'R')
        };
        let mut above = (0..at).rev().take_while(is_inside).take(2);
        let mut below = (at + 1..self.blocks.len()).take_while(is_inside).take(2);
        let is_listed = words::after_word(self.text(at), "q").is_some()
            && (above.any(|other| is_entry(other, 'P')) || below.any(|other| is_entry(other, 'R')));
        (!is_listed).then_some(length)
    }

    /// Returns whether the line above `at` is only a question's number, or begins with one such as `Q.1`.
    fn is_below_question_number(&self, at: usize) -> bool {
        at > 0
            && !self.is_numberless[at - 1]
            && matches!(self.kinds[at - 1], Kind::Labelled(label) if label.name.number().is_some()
                && (label.punctuation == Punctuation::QuestionWord || self.is_below_bare_label(at)))
    }

    /// Returns whether the blocks from `start` up to `end` have a number that is in no list, with no key below it.
    fn has_open_number(&self, start: usize, end: usize) -> bool {
        let (mut is_open, mut before) = (false, None);
        for at in start..end {
            match self.kinds[at] {
                Kind::Key | Kind::KeyHeading => (is_open, before) = (false, None),
                Kind::Labelled(label) if label.name.number().is_some() => {
                    is_open |= label.punctuation == Punctuation::QuestionWord
                        || !self.begins_list(at, label)
                            && before.is_none_or(|before| !continues(label, before));
                    before = Some(self.last_on_line(at, label));
                }
                _ => {}
            }
        }
        is_open
    }
}
