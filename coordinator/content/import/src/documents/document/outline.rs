//! Splits a document into questions, lists of keys, and the blocks between them. Numbers are the hard part: `2.` may
//! begin a question, an option, a statement, an instruction, or a step of an explanation.

mod headings;
mod key_lists;
mod question_word;
mod unnumbered;

use std::{cell::OnceCell, ops::Range};

use super::{
    assignments, key_list,
    kinds::{Kind, UNSTYLED, has_marker},
    labels::{self, Label, Name, Punctuation},
    options, tables, words,
};
use crate::documents::{blocks::Block, decisions::Decision};

/// The maximum number of neighbouring blocks examined to classify a line.
const LOOKAHEAD: usize = 100;

pub(super) enum Piece {
    /// The blocks from a question's number up to, but not including, its key. The label is the question's number, if it
    /// has one.
    Question(Option<Label>, Range<usize>),
    Keys(Range<usize>),
    /// One block outside of any question.
    Between(usize),
}

pub(super) struct Outline<'a> {
    pub(super) blocks: &'a [Block],
    pub(super) kinds: Vec<Kind>,
    /// For each block, whether it is a table of options, or has options after its text.
    holds_options: Vec<bool>,
    /// For each block, whether it begins a question with `Q.` and no number.
    pub(super) is_numberless: Vec<bool>,
    /// A cache of the last label on each block's line, because many lines look ahead to the same block.
    last_labels: Vec<OnceCell<Label>>,
}

fn follows(label: Label, before: Label) -> bool {
    before
        .name
        .number()
        .is_some_and(|number| label.name == Name::Number(number.saturating_add(1)))
}

pub(super) fn continues(label: Label, before: Label) -> bool {
    follows(label, before) && label.is_like(before)
}

impl<'a> Outline<'a> {
    pub(super) fn new(blocks: &'a [Block]) -> Self {
        let holds_options = |block: &Block| match block {
            _ if block.said() == Some(&Decision::Option) => true,
            _ if block.said().is_some_and(|said| *said != Decision::Question) => false,
            Block::Line(line) => options::inline_start(&line.text).is_some(),
            Block::Table(rows) => tables::options(rows).is_some(),
        };
        let mut outline = Self {
            blocks,
            kinds: assignments::kinds(blocks),
            is_numberless: vec![false; blocks.len()],
            last_labels: vec![OnceCell::new(); blocks.len()],
            holds_options: blocks.iter().map(holds_options).collect(),
        };
        outline.label_question_words();
        outline.check_headings();
        outline
    }

    pub(super) fn text(&self, at: usize) -> &'a str {
        self.blocks[at].as_line().map_or("", |line| &line.text)
    }

    pub(super) fn is_said(&self, at: usize, decision: &Decision) -> bool {
        self.blocks[at].said() == Some(decision)
    }

    /// Returns whether the setter marked block `at` with a role that ends the current question, such as a heading or a
    /// key.
    fn is_boundary(&self, at: usize) -> bool {
        self.blocks[at]
            .said()
            .is_some_and(|said| !matches!(said, Decision::Option | Decision::Continues))
    }

    pub(super) fn pieces(&self) -> Vec<Piece> {
        let numbered = self.numbered();
        let questions = numbered
            .iter()
            .filter(|piece| matches!(piece, Piece::Question(Some(_), _)))
            .count();
        let keys = self.kinds.iter().filter(|kind| **kind == Kind::Key).count();
        // Numbered options look like questions, but a real question's key is not directly below its number.
        let is_real = |piece: &Piece| {
            let Piece::Question(Some(_), range) = piece else {
                return false;
            };
            range.len() > 1
                || self.holds_options[range.start]
                || self.is_above_typed_key(range.start)
                || words::has_blank(self.text(range.start))
        };
        if keys > questions * 2 || keys > 0 && !numbered.iter().any(is_real) {
            self.unnumbered()
        } else {
            numbered
        }
    }

    fn numbered(&self) -> Vec<Piece> {
        let mut pieces = Vec::new();
        // `last` is the label of the latest question. `passed` is the latest number since then that was passed over,
        // because it did not begin a question.
        let (mut last, mut passed): (Option<Label>, Option<Label>) = (None, None);
        // `run` is the (block index, piece index) at which the current run of passed-over numbers began. `missed` is a
        // passed-over block that turned out to be a question.
        let (mut run, mut missed) = ((0, 0), None);
        let (mut at, mut awaits_key, counts) = (0, false, self.is_numberless.contains(&true));
        let end = self.trailing_keys().unwrap_or(self.kinds.len());
        while at < end {
            let is_said = self.is_said(at, &Decision::Question);
            let mut next = at + 1;
            match self.kinds[at] {
                Kind::Labelled(label) if label.name.number().is_some() => {
                    let label = self.with_due_number(at, label, last);
                    let is_in_list = passed.is_some_and(|passed| continues(label, passed));
                    let is_next = last.is_some_and(|last| follows(label, last));
                    if !is_said && missed != Some(at) && !self.begins_question(at, label, last, passed) {
                        run = if is_in_list && !is_next {
                            run
                        } else {
                            (at, pieces.len())
                        };
                        passed = Some(label);
                        pieces.push(Piece::Between(at));
                    } else if is_in_list && !is_next && !is_said && missed < Some(run.0) {
                        // The numbers that lead up to this one are questions without options, so go back and parse them
                        // again.
                        pieces.truncate(run.1);
                        (next, missed, passed) = (run.0, Some(run.0), None);
                    } else {
                        next = self.question_end(at, label, end);
                        pieces.push(Piece::Question(Some(label), at..next));
                        (last, passed, awaits_key) = (Some(label), None, true);
                    }
                }
                Kind::KeyHeading if last.is_some() || self.is_boundary(at) => {
                    next = self.keys_end(at);
                    pieces.push(Piece::Keys(at..next));
                }
                _ if is_said || self.has_lost_its_number(at, last, awaits_key) => {
                    let own = unnumbered::after(last);
                    next = self.question_end(at, own, end);
                    pieces.push(Piece::Question(None, at..next));
                    (passed, awaits_key) = (None, true);
                    last = if counts || self.is_before_gap(at, last) {
                        Some(own)
                    } else {
                        last
                    };
                }
                kind => {
                    awaits_key &= kind != Kind::Key;
                    pieces.push(Piece::Between(at));
                }
            }
            at = next;
        }
        pieces.extend((end < self.kinds.len()).then_some(Piece::Keys(end..self.kinds.len())));
        pieces
    }

    /// Gives a `Q.` without a number the one that follows `last`.
    fn with_due_number(&self, at: usize, label: Label, last: Option<Label>) -> Label {
        let due = self.is_numberless[at].then(|| unnumbered::after(last).name);
        let name = due.unwrap_or(label.name);
        Label { name, ..label }
    }

    /// Returns the label of an option that directly follows the question's number, as in `1. (A) He goes.`
    fn label_behind(&self, at: usize, label: Label) -> Option<Label> {
        Label::at(self.text(at).get(label.length..)?.trim_start()).filter(|own| own.is_first())
    }

    fn begins_question(&self, at: usize, label: Label, last: Option<Label>, passed: Option<Label>) -> bool {
        let is_in_list = passed.is_some_and(|passed| continues(label, passed));
        let is_due = !is_in_list && last.is_some_and(|last| continues(label, last));
        let is_foreign = last.is_some_and(|last| !label.is_like(last) && is_in_list);
        let is_instruction = last.is_none() && is_in_list && self.is_instruction(at);
        // The first question's option `1` may be missing, so that its options begin at `2`.
        let is_second = |(next, second): (usize, Label)| {
            second.name == Name::Number(2)
                && !second.is_like(label)
                && self
                    .next_label(next)
                    .is_some_and(|(third, own)| continues(own, second) && third == next + 1)
        };
        label.punctuation == Punctuation::QuestionWord
            || is_due
            || last.is_none() && label.is_first() && self.next_label(at).is_some_and(is_second)
            || !is_foreign && !is_instruction && self.has_options(at, label, passed)
    }

    fn ahead(&self, at: usize) -> impl Iterator<Item = (usize, Kind)> {
        (at + 1..)
            .zip(self.kinds[at + 1..].iter().copied())
            .take(LOOKAHEAD)
            .take_while(|(next, _)| !self.is_said(*next, &Decision::Question))
    }

    /// Returns the next label after block `at` with its block index, unless a key or a styled heading comes first.
    fn next_label(&self, at: usize) -> Option<(usize, Label)> {
        match self.ahead(at).find(|(_, kind)| {
            matches!(
                kind,
                Kind::Labelled(_) | Kind::Key | Kind::KeyHeading | Kind::Heading(..UNSTYLED)
            )
        })? {
            (at, Kind::Labelled(label)) => Some((at, label)),
            _ => None,
        }
    }

    /// Returns the last label of a line such as `1) Tapi  2) Mula`.
    fn last_on_line(&self, at: usize, label: Label) -> Label {
        *self.last_labels[at].get_or_init(|| {
            labels::within(self.text(at)).fold(
                label,
                |last, (_, next)| if continues(next, last) { next } else { last },
            )
        })
    }

    /// Returns whether `label` begins a list, rather than a question: it is a `1.`, and its `2.` follows with no
    /// options in between.
    fn begins_list(&self, at: usize, label: Label) -> bool {
        let is_second =
            |(second, next)| continues(next, label) && !self.holds_options[at..second].contains(&true);
        label.is_first()
            && (self.last_on_line(at, label) != label || self.next_label(at).is_some_and(is_second))
    }

    /// Returns whether the number at block `at` is followed by options before the next number.
    fn has_options(&self, at: usize, label: Label, passed: Option<Label>) -> bool {
        let is_in_list = passed.is_some_and(|passed| continues(label, passed));
        let verdict = |(next, kind)| match kind {
            Kind::Labelled(other) if other.name.number().is_none() => Some(true),
            Kind::Labelled(other)
                if !other.is_like(label)
                    && self
                        .label_behind(at, label)
                        .is_some_and(|first| continues(other, first)) =>
            {
                Some(true)
            }
            // In a numbered list of instructions, the `1.` after the last entry is question 1, not that entry's first
            // option.
            Kind::Labelled(other) => Some(
                self.begins_list(next, other)
                    && !(is_in_list && other.is_like(label) && self.is_asking(next)),
            ),
            Kind::Key => Some(true),
            Kind::KeyHeading | Kind::Heading(_) => Some(false),
            _ => self.holds_options[next].then_some(true),
        };
        self.holds_options[at] || self.ahead(at).find_map(verdict).unwrap_or(false)
    }

    /// Returns whether the numbered line at `at` is an instruction with a list of its own, such as `3. Do not bring:`.
    /// It must be below an `Instructions` line, with question 1 still to come.
    fn is_instruction(&self, at: usize) -> bool {
        let verdict = |(next, kind)| match kind {
            Kind::Labelled(label) if label.name == Name::Number(1) => {
                Some(!self.begins_list(next, label) && self.has_options(next, label, None))
            }
            Kind::Key | Kind::KeyHeading => Some(false),
            _ => self.is_asking(next).then_some(false),
        };
        self.text(at).ends_with(words::is_separator)
            && self.kinds[at.saturating_sub(LOOKAHEAD)..at].contains(&Kind::Instructions)
            && self.ahead(at).find_map(verdict) == Some(true)
    }

    fn is_asking(&self, at: usize) -> bool {
        self.text(at).ends_with(['?', '؟'])
    }

    /// Returns whether the next label after block `at` begins a question rather than options.
    fn is_above_question(&self, at: usize) -> bool {
        self.next_label(at).is_some_and(|(next, label)| {
            label.punctuation == Punctuation::QuestionWord
                || label.name.number().is_some()
                    && !self.begins_list(next, label)
                    && self.has_options(next, label, None)
        })
    }

    fn question_end(&self, start: usize, own: Label, end: usize) -> usize {
        let mut has_list = self.holds_options[start];
        // `inner` is the latest label within the question, and `first` is the first label of its latest list.
        let (mut inner, mut first): (Option<Label>, Option<Label>) = (None, None);
        if let Some(behind) = self
            .label_behind(start, own)
            .filter(|behind| behind.name.number().is_some())
        {
            inner = Some(behind).filter(|behind| !behind.is_like(own));
        }
        for at in start + 1..end {
            let is_below_options = || match self.next_label(at) {
                next if has_list => next.is_none() || self.is_above_question(at),
                next => {
                    next.is_some_and(|(_, next)| continues(next, own))
                        && !self.holds_options[at..].iter().take(2).any(|holds| *holds)
                }
            };
            let ends = match self.kinds[at] {
                _ if self.is_boundary(at) => true,
                Kind::Heading(..UNSTYLED) | Kind::Title | Kind::Key => true,
                Kind::Heading(_) => {
                    has_marker(self.text(at))
                        || self.is_above_question(at)
                        || is_below_options()
                        || has_list
                            && self
                                .next_label(at)
                                .is_none_or(|(_, next)| next.name.number().is_some())
                }
                Kind::KeyHeading => {
                    has_list || self.blocks[at..].iter().take(2).skip(1).any(key_list::is_bare)
                }
                Kind::Remark => has_list || is_below_options(),
                Kind::Prominent if has_list && self.may_end_option(at) => false,
                Kind::Passage => {
                    is_below_options() || has_list && words::question_range(self.text(at)).is_some()
                }
                Kind::Prominent | Kind::Instructions | Kind::Rule | Kind::Marks => {
                    is_below_options() && !self.is_below_bare_label(at)
                }
                Kind::Labelled(label) => {
                    let ends = self.is_next_question(at, label, own, inner);
                    inner = Some(self.last_on_line(at, label));
                    first = if label.is_first() && first.is_none_or(|first| !first.is_like(label)) {
                        Some(label)
                    } else {
                        first
                    };
                    has_list = true;
                    ends
                }
                Kind::Text => first.is_some_and(|first| self.begins_again(at, own, first)),
                Kind::Table => false,
            };
            if ends {
                return at;
            }
            has_list |= self.holds_options[at];
        }
        end
    }

    /// Returns whether the line above `at` is nothing but a label, so that line `at` is the text of that option or
    /// question.
    fn is_below_bare_label(&self, at: usize) -> bool {
        matches!(self.kinds[at - 1], Kind::Labelled(label) if label.length == self.text(at - 1).len())
    }

    /// Returns whether `label`, found within the question labelled `own`, begins the next question. `inner` is the
    /// previous label within the question.
    fn is_next_question(&self, at: usize, label: Label, own: Label, inner: Option<Label>) -> bool {
        if label.punctuation == Punctuation::QuestionWord {
            // In a list labelled P, Q, R, the line `Q. 1857` is not a question.
            return self.is_numberless[at] || inner.is_none_or(|inner| inner.name != Name::Letter("p"));
        }
        if matches!(label.name, Name::Letter(_) | Name::Number(1)) {
            return false;
        }
        if inner.is_some_and(|inner| continues(label, inner)) {
            // After the options 1. to 4. of question 4, `5.` is a question if its own options follow.
            let is_contested = continues(label, own) && label.name != Name::Number(2);
            return is_contested
                && self.next_label(at).is_some_and(|(below, next)| {
                    next.is_first() && next.is_like(label) && !self.kinds[at..below].contains(&Kind::Remark)
                });
        }
        if inner.is_some_and(|inner| label.is_like(inner)) && !label.is_like(own) {
            // This is still the inner list, with an option missing or duplicated.
            return false;
        }
        continues(label, own)
            || (follows(label, own) || label.is_like(own) && inner.is_some())
                && self.has_options(at, label, None)
    }

    /// Returns whether line `at` begins a question rather than an entry in a list of keys.
    fn is_question(&self, at: usize) -> bool {
        match self.kinds[at] {
            _ if self.is_said(at, &Decision::Question) => true,
            Kind::Labelled(label) => {
                let rest = self.text(at)[label.length..].trim();
                let is_entry =
                    !rest.is_empty() && key_list::is_bare(&self.blocks[at]) || Label::at(rest).is_some();
                label.name.number().is_some() && !is_entry && self.has_options(at, label, None)
            }
            _ => false,
        }
    }
}
