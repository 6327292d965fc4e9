//! Reclassifies lines that look like headings in isolation, but are not headings in their context.

use std::collections::BTreeMap;

use super::{LOOKAHEAD, Outline};
use crate::documents::{
    blocks::{Line, Role, Style},
    document::{
        kinds::{Kind, UNSTYLED, has_marker},
        labels::{Label, Name},
        shape::Shape,
    },
};

impl Outline<'_> {
    pub(super) fn check_headings(&mut self) {
        let blocks = self.blocks;
        let keys = self.kinds.iter().filter(|kind| **kind == Kind::Key).count();
        let mut notes: BTreeMap<Shape, usize> = BTreeMap::new();
        let below_keys = (1..blocks.len()).filter(|at| self.kinds[at - 1] == Kind::Key);
        for shape in below_keys
            .filter_map(|at| Shape::of(&blocks[at]))
            .filter(Shape::is_note)
        {
            *notes.entry(shape).or_default() += 1;
        }
        for at in (0..blocks.len()).rev().filter(|at| blocks[*at].said().is_none()) {
            let is_usual = || {
                Shape::of(&blocks[at])
                    .and_then(|shape| notes.get(&shape))
                    .is_some_and(|count| *count > 2.max(keys / 2))
            };
            let is_above_question = || {
                self.next_label(at)
                    .is_some_and(|(next, _)| next == at + 1 && self.is_question(next))
            };
            self.kinds[at] = match (self.kinds[at], blocks[at].as_line().map(|line| line.role)) {
                // A line is not a heading if it is directly above a key, or if similar-looking lines follow most keys.
                (Kind::Prominent, _) if self.kinds.get(at + 1) == Some(&Kind::Key) || is_usual() => {
                    Kind::Text
                }
                // `Solutions` above a question may be the title of a chemistry section, not of a list of keys.
                (Kind::KeyHeading, Some(Role::Heading(level))) if is_above_question() => Kind::Heading(level),
                (kind @ Kind::Heading(..UNSTYLED), _) if !has_marker(self.text(at)) => {
                    self.question_in_style(at).unwrap_or(kind)
                }
                (kind, _) => kind,
            };
        }
    }

    /// Returns the real kind of a styled heading that is actually part of a question. Some people format their
    /// questions with a Heading style.
    fn question_in_style(&self, at: usize) -> Option<Kind> {
        if at > 0 && self.is_below_bare_label(at) {
            return Some(Kind::Text);
        }
        let is_lettered =
            matches!(self.kinds.get(at + 1), Some(Kind::Labelled(next)) if next.name.number().is_none());
        let is_above_key = self
            .numbered_options(at)
            .is_some_and(|end| self.kinds[end] == Kind::Key);
        match Label::at(self.text(at)) {
            _ if !self.is_above_options(at) => None,
            Some(label) if is_lettered || is_above_key || self.is_asking(at) => Some(Kind::Labelled(label)),
            _ => {
                (self.is_asking(at) || self.is_above_own_key(at) || self.fills_gap(at)).then_some(Kind::Text)
            }
        }
    }

    /// Returns whether only lettered options stand between block `at` and a key, which no heading has.
    fn is_above_own_key(&self, at: usize) -> bool {
        let is_option = |kind: Kind| match kind {
            Kind::Labelled(label) => label.name.number().is_none(),
            other => other == Kind::Table,
        };
        let mut below = self.ahead(at).map(|(_, kind)| kind);
        below.find(|kind| !is_option(*kind)) == Some(Kind::Key)
    }

    /// Returns whether the numbers of the questions around block `at` leave out exactly one.
    fn fills_gap(&self, at: usize) -> bool {
        let last = (0..at)
            .rev()
            .take(LOOKAHEAD)
            .find_map(|before| match self.kinds[before] {
                Kind::Labelled(label) if label.name.number().is_some() && self.is_question(before) => {
                    Some(label)
                }
                _ => None,
            });
        last.is_some() && self.is_before_gap(at, last)
    }

    /// Returns whether the heading-like line at `at`, below the last option, may be that option's second line. That is
    /// so if it begins in lower case or continues the option's bold text.
    pub(super) fn may_end_option(&self, at: usize) -> bool {
        let is_bold = |line: &Line| line.styles().last().is_some_and(|style| style.has(Style::BOLD));
        let ends_bold = |at: usize| self.blocks[at].as_line().is_some_and(is_bold);
        let is_all_bold = |at: usize| {
            self.blocks[at]
                .as_line()
                .is_some_and(|line| line.is_all(Style::BOLD))
        };
        let stands_out =
            ends_bold(at) && ends_bold(at - 1) && !(at > 1 && is_all_bold(at - 1) && is_all_bold(at - 2));
        let restarts = self
            .next_label(at)
            .is_some_and(|(_, next)| next.name == Name::Number(1));
        !restarts && (stands_out || self.text(at).starts_with(char::is_lowercase))
    }
}
