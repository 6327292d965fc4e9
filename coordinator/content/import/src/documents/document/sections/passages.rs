//! Decides where a passage begins, and which questions show it.

use std::rc::Rc;

use super::{Reader, State};
use crate::{
    documents::{
        blocks::{Block, Line, quoted, text_of},
        decisions::Role,
        document::{
            labels::Label,
            note::Note,
            options::Choice,
            question::{Question, Stimulus},
            words::{self, after_word},
        },
    },
    fault::excerpt,
};

impl Reader<'_> {
    /// Returns whether a line that looks like the start of a passage really is one. An explanation may mention a range
    /// of earlier questions, and a paper's instructions may also begin with `Read the following`.
    pub(super) fn is_passage(&mut self, text: &str) -> bool {
        let next = self.last().map_or(1, |last| last.number.saturating_add(1));
        match (self.state, words::question_range(text)) {
            _ if after_word(text, words::PASSAGE).is_some() => true,
            (State::Remark, Some((range, _))) => *range.start() == next,
            (State::Preamble | State::BelowHeading, None) => !text.contains("instructions"),
            _ => true,
        }
    }

    pub(super) fn begin_passage(&mut self, block: &Block) {
        self.source.set(std::slice::from_ref(block), Role::Passage);
        if self.state != State::Passage {
            if self.state != State::BelowHeading || self.count == 0 {
                self.enter(State::Passage);
            }
            (self.state, self.range) = (State::Passage, None);
        }
        let Block::Line(line) = block else {
            return self.pending.push(block.clone());
        };
        let mut shown = line.clone();
        if let Some((range, bytes)) = words::question_range(&line.text) {
            // If the setter marked this line as a passage and its question range does not fit, ignore the range. The
            // mismatch is presumably why they marked it.
            let is_due = [1, self.numbers[0].saturating_add(1)].contains(range.start());
            self.range = (is_due || line.said.is_none()).then_some(range);
            // Remove the range from the text, because candidates see the questions under other numbers.
            if line.text[..bytes.start].ends_with(['(', '['])
                && line.text[bytes.end..].starts_with([')', ']'])
            {
                shown = line.slice(0..bytes.start - 1);
                if line.text[bytes.end + 1..].starts_with(' ') {
                    shown.append(&Line::plain(" "));
                }
                shown.append(&line.after(bytes.end + 1));
            } else if bytes.start == 0 && line.text[bytes.end..].starts_with([':', ')']) {
                shown = line.after(bytes.end + 1);
            } else {
                self.document.warnings.push(Note::of_lines(vec![line.at], format!(
                    "a passage says `{}`, but candidates may see other numbers; write the numbers in brackets, which are not shown: `Passage (Q. 5-8):`",
                    excerpt(&line.text[bytes])
                )));
            }
        }
        if let Some(rest) = after_word(&shown.text, words::PASSAGE)
            .filter(|rest| rest.chars().next().is_none_or(words::is_colon))
        {
            shown = shown.after(shown.text.len() - rest.trim_start_matches(words::is_colon).len());
        }
        self.pending
            .extend((!shown.is_empty()).then_some(Block::Line(shown)));
    }

    /// Ends the current passage before a question that shows none. Any pending text above that question is left out.
    pub(super) fn end_passage(&mut self) {
        self.flush();
        (self.passage, self.range) = (None, None);
    }

    pub(super) fn attach_passage(&mut self, question: &mut Question) {
        if matches!(self.state, State::Passage | State::BelowHeading) && !self.pending.is_empty() {
            let blocks = std::mem::take(&mut self.pending);
            self.source.set(&blocks, Role::Passage);
            if let Some(options) = lost_options(&blocks, question) {
                self.source.set(options, Role::Unclear);
                question.refuse(format!(
                    "{} above it may be an option of a question that has no number; number that question, or say in the console that the lines go on the passage",
                    quoted(&options[..1])
                ));
            }
            match &self.range {
                Some(range) if *range.start() != question.number => {
                    question.refuse(format!("the passage above it is for questions {} to {}; correct these numbers, or move the passage", range.start(), range.end()));
                }
                Some(_) => {}
                None => question.warnings.push(format!(
                    "{} is shown with each question from here to the next heading or passage; to limit it, begin it with `Passage (Q. 5-8):`", quoted(&blocks)
                )),
            }
            if self.state == State::BelowHeading && words::mentions_marks(&text_of(&blocks)) {
                question.warnings.push(
                    "what the text below its heading says of marks is not applied; end each question with `[2 marks]`"
                        .to_owned(),
                );
            }
            self.passage = Some(Rc::new(Stimulus::of(&blocks)));
        }
        if self
            .range
            .as_ref()
            .is_none_or(|range| range.contains(&question.number))
        {
            question.passage.clone_from(&self.passage);
        }
        if self
            .range
            .take_if(|range| *range.end() <= question.number)
            .is_some()
        {
            self.passage = None;
        }
    }
}

/// Returns the last lines of a passage, if they are labelled exactly like the first options of the question below it.
fn lost_options<'a>(passage: &'a [Block], question: &Question) -> Option<&'a [Block]> {
    let options = &question.split.as_ref()?.options;
    let is_like = |block: &Block, option: &Choice| {
        let own = block
            .as_line()
            .filter(|line| line.said.is_none())
            .and_then(|line| Label::at(&line.text));
        own.zip(Label::at(&option.label.text))
            .is_some_and(|(own, other)| {
                own.name == other.name && own.is_like(other) && own.name.number().is_none()
            })
    };
    let lines = &passage[passage
        .iter()
        .rposition(|block| options.first().is_some_and(|first| is_like(block, first)))?..];
    (lines.len() > 1
        && lines
            .iter()
            .zip(options)
            .all(|(block, option)| is_like(block, option)))
    .then_some(lines)
}
