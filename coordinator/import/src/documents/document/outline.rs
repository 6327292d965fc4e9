//! Cuts a document into questions, lists of keys, and what stands between them. The hard part is a number: `2.` may begin a
//! question, an option, a statement, an instruction, or a step of an explanation.

use std::{cell::OnceCell, ops::Range};

use super::{
    key_list::{self, KeyList},
    kinds::{Kind, UNSTYLED, has_marker},
    labels::{self, Label, Name, Punctuation},
    options, tables, words,
};
use crate::documents::blocks::{Block, Role};

/// Blocks that are looked ahead to tell what a line is.
const LOOKAHEAD: usize = 100;

pub(super) enum Piece {
    /// From its number up to, not including, its key. There is no label in a document without numbers.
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
    /// For each block, its last label once that was asked for: many lines look ahead to the same one.
    last_labels: Vec<OnceCell<Label>>,
}

fn follows(label: Label, before: Label) -> bool {
    before
        .name
        .number()
        .is_some_and(|number| label.name == Name::Number(number.saturating_add(1)))
}

fn continues(label: Label, before: Label) -> bool {
    follows(label, before) && label.is_like(before)
}

impl<'a> Outline<'a> {
    pub(super) fn new(blocks: &'a [Block]) -> Self {
        let holds_options = |block: &Block| match block {
            Block::Line(line) => options::inline_start(&line.text).is_some(),
            Block::Table(rows) => tables::options(rows).is_some(),
        };
        let mut outline = Self {
            blocks,
            kinds: blocks.iter().map(Kind::of).collect(),
            last_labels: vec![OnceCell::new(); blocks.len()],
            holds_options: blocks.iter().map(holds_options).collect(),
        };
        for at in (0..blocks.len()).rev() {
            // `Solutions` may be a chapter of chemistry.
            if let (Kind::KeyHeading, Some(Role::Heading(level))) =
                (outline.kinds[at], blocks[at].as_line().map(|line| line.role))
                && outline
                    .next_label(at)
                    .is_some_and(|(next, _)| next == at + 1 && outline.is_question(next))
            {
                outline.kinds[at] = Kind::Heading(level);
            }
            // Some people set their questions in a Heading style.
            let has_options = matches!(outline.kinds.get(at + 1), Some(Kind::Labelled(next)) if next.is_first() && next.name.number().is_none());
            if let (Kind::Heading(_), true, Some(label)) =
                (outline.kinds[at], has_options, Label::at(outline.text(at)))
            {
                outline.kinds[at] = Kind::Labelled(label);
            }
        }
        outline
    }

    pub(super) fn text(&self, at: usize) -> &'a str {
        self.blocks[at].as_line().map_or("", |line| &line.text)
    }

    pub(super) fn pieces(&self) -> Vec<Piece> {
        let numbered = self.numbered();
        let questions = numbered
            .iter()
            .filter(|piece| matches!(piece, Piece::Question(..)))
            .count();
        let keys = self.kinds.iter().filter(|kind| **kind == Kind::Key).count();
        // Numbered options look like questions, but a question's key does not stand right below its number.
        let is_real = |piece: &Piece| matches!(piece, Piece::Question(_, range) if range.len() > 1 || self.holds_options[range.start]);
        if keys > questions * 2 || keys > 0 && !numbered.iter().any(is_real) {
            self.unnumbered()
        } else {
            numbered
        }
    }

    /// Without numbers, each question ends at its key.
    fn unnumbered(&self) -> Vec<Piece> {
        let mut pieces = Vec::new();
        let mut at = 0;
        while at < self.kinds.len() {
            let is_outside = matches!(
                self.kinds[at],
                Kind::Key | Kind::Remark | Kind::Marks | Kind::Heading(_) | Kind::Title | Kind::Rule
            );
            if is_outside || words::has_caption(self.text(at), words::REMARK_AFTER_KEY) {
                pieces.push(Piece::Between(at));
                at += 1;
            } else {
                let length = self.kinds[at..]
                    .iter()
                    .take_while(|kind| !matches!(kind, Kind::Key | Kind::Remark | Kind::Heading(_)))
                    .count();
                pieces.push(Piece::Question(None, at..at + length));
                at += length;
            }
        }
        pieces
    }

    fn numbered(&self) -> Vec<Piece> {
        let mut pieces = Vec::new();
        // The last question's label, and the last number since then that began no question.
        let (mut last, mut passed): (Option<Label>, Option<Label>) = (None, None);
        let mut at = 0;
        let end = self.trailing_keys().unwrap_or(self.kinds.len());
        while at < end {
            let mut next = at + 1;
            match self.kinds[at] {
                Kind::Labelled(label) if label.name.number().is_some() => {
                    let is_in_list = passed.is_some_and(|passed| continues(label, passed));
                    let is_due = !is_in_list && last.is_some_and(|last| continues(label, last));
                    let is_foreign = last.is_some_and(|last| !label.is_like(last) && is_in_list);
                    let is_instruction = last.is_none() && is_in_list && self.is_instruction(at);
                    if label.punctuation == Punctuation::QuestionWord
                        || is_due
                        || !is_foreign && !is_instruction && self.has_options(at, label, passed)
                    {
                        next = self.question_end(at, label, end);
                        pieces.push(Piece::Question(Some(label), at..next));
                        (last, passed) = (Some(label), None);
                    } else {
                        passed = Some(label);
                        pieces.push(Piece::Between(at));
                    }
                }
                Kind::KeyHeading if last.is_some() => {
                    next = self.keys_end(at);
                    pieces.push(Piece::Keys(at..next));
                }
                _ => pieces.push(Piece::Between(at)),
            }
            at = next;
        }
        pieces.extend((end < self.kinds.len()).then_some(Piece::Keys(end..self.kinds.len())));
        pieces
    }

    /// Where a list of keys without a heading begins: a bare list from 1 at the end, directly below the last question's options.
    fn trailing_keys(&self) -> Option<usize> {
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
        // Options `1) A  2) B` below statements look the same, so the list must end with the last question's number.
        let last = self.kinds[..above].iter().rev().find_map(|kind| match kind {
            Kind::Labelled(label) if label.punctuation != Punctuation::Brackets => label.name.number(),
            _ => None,
        });
        (is_option && list.entries.len() == usize::from(last?)).then_some(start)
    }

    fn ahead(&self, at: usize) -> impl Iterator<Item = (usize, Kind)> {
        (at + 1..)
            .zip(self.kinds[at + 1..].iter().copied())
            .take(LOOKAHEAD)
    }

    /// The next label, unless a key or a heading comes first.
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

    /// The last label of a line such as `1) Tapi  2) Mula`.
    fn last_on_line(&self, at: usize, label: Label) -> Label {
        *self.last_labels[at].get_or_init(|| {
            labels::within(self.text(at)).fold(
                label,
                |last, (_, next)| if continues(next, last) { next } else { last },
            )
        })
    }

    /// Whether this `1.` is directly followed by its `2.`, as a question's number is not.
    fn begins_list(&self, at: usize, label: Label) -> bool {
        let is_second =
            |(second, next)| continues(next, label) && !self.holds_options[at..second].contains(&true);
        label.is_first()
            && (self.last_on_line(at, label) != label || self.next_label(at).is_some_and(is_second))
    }

    /// Whether options follow a number before the next number does.
    fn has_options(&self, at: usize, label: Label, passed: Option<Label>) -> bool {
        let is_in_list = passed.is_some_and(|passed| continues(label, passed));
        let verdict = |(next, kind)| match kind {
            Kind::Labelled(other) if other.name.number().is_none() => Some(true),
            // The last of several instructions is followed by question 1, and that perhaps by its own list.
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

    /// Whether a number below `Instructions` opens a list of its own, as `3. Do not bring:` does, and question 1 is still to come.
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

    /// Whether the line after this one begins a list.
    pub(super) fn is_above_list(&self, at: usize) -> bool {
        matches!(self.kinds.get(at + 1), Some(Kind::Labelled(label)) if label.is_first())
    }

    fn is_asking(&self, at: usize) -> bool {
        self.text(at).ends_with(['?', '؟'])
    }

    /// Whether the next label begins a question rather than options.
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
        let mut inner: Option<Label> = None;
        for at in start + 1..end {
            let is_below_options =
                || has_list && self.next_label(at).is_none_or(|_| self.is_above_question(at));
            let ends = match self.kinds[at] {
                Kind::Heading(..UNSTYLED) | Kind::Title | Kind::Key => true,
                Kind::Heading(_) => {
                    has_marker(self.text(at))
                        || self.is_above_question(at)
                        || has_list
                            && self
                                .next_label(at)
                                .is_none_or(|(_, next)| next.name.number().is_some())
                }
                Kind::KeyHeading | Kind::Remark => has_list,
                Kind::Passage => {
                    is_below_options() || has_list && words::question_range(self.text(at)).is_some()
                }
                Kind::Prominent | Kind::Instructions | Kind::Rule | Kind::Marks => {
                    is_below_options() && !self.is_option_text(at)
                }
                Kind::Labelled(label) => {
                    let ends = self.is_next_question(at, label, own, inner);
                    inner = Some(self.last_on_line(at, label));
                    has_list = true;
                    ends
                }
                Kind::Text | Kind::Table => false,
            };
            if ends {
                return at;
            }
            has_list |= self.holds_options[at];
        }
        end
    }

    /// Whether a line is the text of an option whose label stands alone above it.
    fn is_option_text(&self, at: usize) -> bool {
        matches!(self.kinds[at - 1], Kind::Labelled(label) if label.length == self.text(at - 1).len())
    }

    /// Whether a label within the question `own` begins the next one. `inner` is the label before it.
    fn is_next_question(&self, at: usize, label: Label, own: Label, inner: Option<Label>) -> bool {
        if label.punctuation == Punctuation::QuestionWord {
            // In a list P, Q, R, the line `Q. 1857` is no question.
            return inner.is_none_or(|inner| inner.name != Name::Letter("p"));
        }
        if matches!(label.name, Name::Letter(_) | Name::Number(1)) {
            return false;
        }
        if inner.is_some_and(|inner| continues(label, inner)) {
            // After the options 1. to 4. of question 4, `5.` is a question if its own options follow.
            let is_contested = continues(label, own) && label.name != Name::Number(2);
            return is_contested
                && self
                    .next_label(at)
                    .is_some_and(|(_, next)| next.is_first() && next.is_like(label));
        }
        continues(label, own)
            || (follows(label, own) || label.is_like(own) && inner.is_some())
                && self.has_options(at, label, None)
    }

    /// Whether a line begins a question rather than an entry of a list of keys.
    fn is_question(&self, at: usize) -> bool {
        match self.kinds[at] {
            Kind::Labelled(label) => {
                let rest = self.text(at)[label.length..].trim();
                let is_entry =
                    !rest.is_empty() && key_list::is_bare(&self.blocks[at]) || Label::at(rest).is_some();
                label.name.number().is_some() && !is_entry && self.has_options(at, label, None)
            }
            _ => false,
        }
    }

    /// A list of keys lasts until the next question, or the headings and passage above that.
    fn keys_end(&self, start: usize) -> usize {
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
