//! Builds the sections and questions of one document. Text between questions becomes a heading, a passage or a remark,
//! or else is reported.

mod headings;
mod instructions;
mod passages;
mod questions;

use std::{ops::RangeInclusive, rc::Rc};

use qti::number::DecimalSign;

use super::{
    key::{self, Answer},
    key_list::{self, KeyList},
    kinds::{Heading, Kind, UNSTYLED, key_in},
    labels::Sequence,
    neighbours,
    note::Note,
    options::Split,
    outline::{Outline, Piece},
    question::{FLOATING, Question, Stimulus},
    repeats,
    source::Source,
    strays,
    words::{self, after_word},
};
use crate::{
    documents::{
        blocks::{Block, Line, Style, lines, quoted, text_of},
        decisions::{Decision, Role},
    },
    fault::excerpt,
};

const DASHES: [char; 3] = ['-', '–', '—'];

const SECTIONS_MAX: usize = 200;
const QUOTED_MAX: usize = 20;

#[derive(Default)]
pub(super) struct Document {
    pub(super) sections: Vec<Section>,
    pub(super) keys: KeyList,
    /// Errors that belong to no particular question.
    pub(super) errors: Vec<Note>,
    pub(super) warnings: Vec<Note>,
    pub(super) is_numbered: bool,
    /// The instructions above the first question, which candidates are shown.
    pub(super) instructions: String,
}

pub(super) struct Section {
    pub(super) heading: Heading,
    pub(super) questions: Vec<Question>,
}

/// Where the reader is in the document. This decides the role of text that has no caption or label.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    /// In the title and instructions, above the first question.
    Preamble,
    BelowHeading,
    Passage,
    BelowQuestion,
    Remark,
}

#[expect(
    clippy::struct_excessive_bools,
    reason = "these are independent facts about the document"
)]
struct Reader<'a> {
    outline: &'a Outline<'a>,
    source: &'a mut Source,
    sign: DecimalSign,
    document: Document,
    state: State,
    /// The text collected since the current state began.
    pending: Vec<Block>,
    /// The enclosing headings with their levels. A section inherits the markers of the headings above it.
    headings: Vec<(u8, Heading)>,
    is_new_section: bool,
    /// Whether the setter marked the pending text as an explanation, so that no warning is needed.
    is_quiet: bool,
    /// The first block of a labelled explanation, which the pending text continues.
    explanation: Option<Block>,
    has_heading_styles: bool,
    /// Whether any question has a number, and not only `Q.`
    has_numbers: bool,
    /// Short lines that were assumed to be headings because they are bold or follow a blank line.
    assumed: Vec<&'a Line>,
    passage: Option<Rc<Stimulus>>,
    /// The question numbers that the current passage says it is for.
    range: Option<RangeInclusive<u16>>,
    /// The numbers of the latest question and of the question before it.
    numbers: [u16; 2],
    /// If set, the reason for which the next question will be refused.
    fault: Option<String>,
    count: usize,
}

impl Section {
    /// Warns about questions with an unusual number of options, where an option may have been lost or cut in two. Also
    /// warns if the heading mentions marks but no question states any.
    fn check(&mut self) {
        let count = |question: &Question| question.split.as_ref().map_or(0, |split| split.options.len());
        let mut counts: Vec<usize> = self
            .questions
            .iter()
            .map(count)
            .filter(|count| *count > 0)
            .collect();
        counts.sort_unstable();
        let usual = counts.get(counts.len() / 2).copied().unwrap_or_default();
        for question in &mut self.questions {
            let own = count(question);
            if own != usual && own > 2 {
                question.warnings.push(format!(
                    "it has {own} options, and others in its section have {usual}; check them in the preview"
                ));
            }
        }
        let names_marks = self
            .heading
            .name
            .split([' ', '(', '['])
            .any(|word| after_word(word, words::MARKS).is_some());
        let is_essay = |question: &Question| matches!(question.decided, Some(Ok(Answer::Essay(_))));
        if names_marks
            && !self.questions.iter().all(is_essay)
            && self.questions.iter().all(|question| question.marks.is_none())
        {
            self.questions[0].warnings.push("marks in a heading are not applied, so each question here brings 1; for more, end its text with `[2 marks]`".to_owned());
        }
    }
}

impl Document {
    pub(super) fn read(blocks: &[Block], source: &mut Source, sign: DecimalSign) -> Result<Self, String> {
        let outline = Outline::new(blocks);
        let pieces = outline.pieces();
        let styled = outline
            .kinds
            .iter()
            .filter(|kind| matches!(kind, Kind::Heading(..UNSTYLED)));
        let mut reader = Reader {
            outline: &outline,
            source,
            sign,
            document: Self {
                is_numbered: pieces
                    .iter()
                    .any(|piece| matches!(piece, Piece::Question(Some(_), _))),
                ..Self::default()
            },
            state: State::Preamble,
            pending: Vec::new(),
            headings: Vec::new(),
            is_new_section: true,
            is_quiet: false,
            explanation: None,
            has_heading_styles: styled.count() > 1,
            has_numbers: pieces.iter().any(
                |piece| matches!(piece, Piece::Question(Some(_), range) if !outline.is_numberless[range.start]),
            ),
            assumed: Vec::new(),
            passage: None,
            range: None,
            numbers: [0; 2],
            fault: None,
            count: 0,
        };
        for (place, piece) in pieces.iter().enumerate() {
            match piece {
                Piece::Question(label, range) => {
                    reader.question(*label, range.clone(), &pieces[place + 1..])?;
                }
                Piece::Keys(range) => {
                    reader.flush();
                    reader.source.set(&blocks[range.clone()], Role::KeyList);
                    reader.document.keys.read(&blocks[range.clone()])?;
                }
                Piece::Between(at) => reader.between(*at),
            }
        }
        Ok(reader.finish())
    }

    /// Assigns the keys in `list` to the questions. Returns a note about any keys that have no question.
    pub(super) fn take_keys(&mut self, list: &KeyList) -> Option<Note> {
        let names: Vec<Vec<&Heading>> = self
            .sections
            .iter()
            .map(|section| vec![&section.heading])
            .collect();
        let numbers: Vec<(usize, u16)> = self
            .sections
            .iter()
            .enumerate()
            .flat_map(|(index, section)| {
                section
                    .questions
                    .iter()
                    .map(move |question| (index, question.number))
            })
            .collect();
        let (assigned, surplus) = list.assign(&names, &numbers);
        let mut questions: Vec<&mut Question> = self
            .sections
            .iter_mut()
            .flat_map(|section| &mut section.questions)
            .collect();
        let last = numbers.last().map_or(0, |(_, number)| *number);
        for (index, key) in assigned {
            let question = &mut *questions[index];
            let key = if question.is_counted {
                list.for_counted(key, last)
            } else {
                key
            };
            question.keys.push(key);
        }
        if let Some(question) = questions
            .last_mut()
            .filter(|_| surplus.is_some() && list.goes_beyond(last))
        {
            question.warn_of_missing_next();
        }
        surplus
    }

    /// Returns the emphasis, such as bold, that the document usually marks the right option with. It must account for
    /// more than half of the cases in which exactly one option is emphasised.
    pub(super) fn emphasis(&self) -> Option<Style> {
        let splits = self.questions().filter_map(|question| question.split.as_ref());
        let all: Vec<Style> = splits
            .flat_map(Split::emphasised)
            .map(|(_, style)| style)
            .collect();
        let is_usual = |style: &Style| all.iter().filter(|own| *own == style).count() * 2 > all.len();
        key::EMPHASES.into_iter().find(is_usual)
    }

    pub(super) fn questions(&self) -> impl Iterator<Item = &Question> {
        self.sections.iter().flat_map(|section| &section.questions)
    }
}

/// Returns `block` without its caption, if the file or the setter labels it as an explanation.
fn explanation_in(block: &Block) -> Option<Block> {
    let captioned = block
        .as_line()
        .and_then(|line| Some(Block::Line(line.after(words::explanation_start(&line.text)?))));
    captioned.or_else(|| (block.said() == Some(&Decision::Explanation)).then(|| block.clone()))
}

impl Reader<'_> {
    fn last(&mut self) -> Option<&mut Question> {
        self.document.sections.last_mut()?.questions.last_mut()
    }

    fn between(&mut self, at: usize) {
        let outline = self.outline;
        let (block, text, kind) = (&outline.blocks[at], outline.text(at), outline.kinds[at]);
        let own = std::slice::from_ref(block);
        let is_below_question = matches!(self.state, State::BelowQuestion | State::Remark);
        let is_said = block.said().is_some();
        let is_remark = kind == Kind::Remark
            || words::has_caption(text, words::REMARK_AFTER_KEY) && kind != Kind::Passage && !is_said;
        let continues_key = outline.is_said(at, &Decision::Continues)
            && self.state == State::BelowQuestion
            && self.pending.is_empty()
            && self.last().is_some_and(|last| last.key_lines > 0);
        match (kind, block) {
            (Kind::Rule | Kind::Title, _) => {}
            (Kind::Key | Kind::Marks, Block::Line(line)) if is_below_question => self.annotate(line, kind),
            (Kind::Key, _) => {
                self.source.set(own, Role::Unclear);
                let why = format!(
                    "{} stands below no question; number its question, and write the key directly below the options",
                    quoted(own)
                );
                self.document.errors.push(Note::of_lines(
                    lines(own).iter().map(|line| line.at).collect(),
                    why,
                ));
            }
            _ if is_remark && (is_below_question || is_said) || continues_key => {
                self.enter(State::Remark);
                self.source.set(own, Role::Explanation);
                self.is_quiet = is_said;
                self.explanation = explanation_in(block).filter(|_| is_below_question);
            }
            (Kind::Heading(level), Block::Line(line)) => self.heading(level, line),
            (Kind::Prominent, Block::Line(line)) if self.is_heading(at, line) => {
                self.assumed.push(line);
                self.heading(UNSTYLED, line);
            }
            (Kind::Passage, _) if is_said || self.is_passage(text) => self.begin_passage(block),
            _ => {
                let is_front_matter = matches!(kind, Kind::Instructions | Kind::Labelled(_))
                    || after_word(text, words::PARTICULARS).is_some_and(|_| text.contains(':'));
                if self.count == 0 && self.state == State::BelowHeading && is_front_matter {
                    self.state = State::Preamble;
                } else if kind == Kind::Instructions && is_below_question {
                    self.enter(State::Passage);
                }
                self.pending.push(block.clone());
            }
        }
        let is_prose = self.state == State::Remark || self.state == State::Passage && self.pending.len() > 1;
        if !is_prose && kind != Kind::Key {
            self.check_for_choice(own);
        }
    }

    /// Applies a key line or a marks line to the latest question.
    fn annotate(&mut self, line: &Line, kind: Kind) {
        if self.state == State::BelowQuestion {
            self.flush();
        }
        self.source.roles[line.at] = if kind == Kind::Key { Role::Key } else { Role::Marks };
        let Some(question) = self.last() else { return };
        if line.pictures().any(|picture| picture.is_floating) {
            question.refuse(FLOATING.to_owned());
        }
        if kind == Kind::Marks {
            question.fault = question.fault.take().or(line.loss.as_deref().map(str::to_owned));
            question.marks = words::marks(&line.text);
            return;
        }
        question.key_lines += 1;
        let mut key = key_in(&line.text).unwrap_or_else(|| key::stated(&line.text));
        let Some(split) = &question.split else {
            question.unused_key = Some(key.to_owned());
            return;
        };
        // In `Ans:-5` the dash may be a minus sign.
        let before = line.text.strip_suffix(key).unwrap_or_default();
        if let Some((short, reason)) = split.key_and_reason(key)
            && let Some(start) = line.text.rfind(reason)
        {
            let reason = line.slice(start..start + reason.len());
            question.explanation.push(Block::Line(reason));
            question.reasoned_key = Some(key.to_owned());
            // The whole text is checked against the options, so it is preferred.
            key = if split.answer(key).is_ok() { key } else { short };
        }
        let is_number = matches!(Answer::typed_in(key, split.sign), Some(Answer::Number(_)));
        let is_blank = split.options.is_empty() && split.fills_blank(key);
        // The dash of `Ans:- 5` and `Ans - 5` belongs to the caption, but one that stands apart from a colon may not.
        let is_apart = before.trim_end().strip_suffix(DASHES).is_some_and(|caption| {
            caption.ends_with(' ')
                && caption.contains(words::is_colon)
                && (is_number || is_blank && !before.ends_with(' '))
        });
        let has_sign = is_apart || is_number && (before.ends_with(DASHES) || before.ends_with('.'));
        let key = if split.options.is_empty() && has_sign {
            Err(format!(
                "in `{}` the sign before the number may be part of it; write the key like `Ans: 5` or `Ans: -5`",
                excerpt(&line.text)
            ))
        } else if is_blank && key_list::has_power(line) {
            Err(key_list::POWER.to_owned())
        } else {
            key_list::written(key, &[line])
        };
        if line.said.is_some() {
            let typed = |key: &str| Answer::typed_in(key, split.sign).filter(|_| split.options.is_empty());
            let answer = key.and_then(|key| typed(&key).map_or_else(|| split.answer(&key), Ok));
            question.decided.get_or_insert(answer);
        } else {
            question.keys.push(key);
        }
    }

    fn enter(&mut self, state: State) {
        self.flush();
        (self.state, self.is_quiet) = (state, false);
    }

    /// Disposes of the pending text, which is no part of the paper, usually with a warning. Text directly below a
    /// question is kept for [`strays`], which needs the whole document.
    fn flush(&mut self) {
        if self.state != State::Remark && self.last().is_none() {
            self.take_instructions();
        }
        let (skipped, state) = (std::mem::take(&mut self.pending), self.state);
        if let Some(first) = self.explanation.take()
            && let Some(last) = self.last()
        {
            last.explanation.push(first);
            last.explanation.extend(skipped.iter().cloned());
        }
        let place = match (state, self.last()) {
            _ if skipped.is_empty() => return,
            (State::BelowQuestion, Some(last)) => {
                return match &mut last.split {
                    Some(split) if last.key_lines == 0 => split.rest.extend(skipped),
                    _ => last.below_key.extend(skipped),
                };
            }
            (State::Remark, Some(last)) => {
                format!("is taken for the explanation of question {}", last.number)
            }
            (_, Some(last)) => format!("stands below question {}", last.number),
            (_, None) => "stands above the first question".to_owned(),
        };
        self.source.set(
            &skipped,
            if state == State::Remark {
                Role::Explanation
            } else {
                Role::LeftOut
            },
        );
        let marks = if words::mentions_marks(&text_of(&skipped)) {
            ". What it says of marks is not applied"
        } else {
            ""
        };
        let text = format!(
            "the text from {} {place} and is not shown in the exam; if questions need it, begin it with `Passage`{marks}",
            quoted(&skipped)
        );
        let places = lines(&skipped).iter().map(|line| line.at).collect();
        self.document
            .warnings
            .extend((!self.is_quiet).then(|| Note::of_lines(places, text)));
    }

    fn finish(mut self) -> Document {
        self.flush();
        let mut document = self.document;
        let sections = document.sections.iter_mut();
        let mut questions: Vec<&mut Question> = sections.flat_map(|section| &mut section.questions).collect();
        document
            .warnings
            .extend(repeats::leave_out(&mut questions, self.source));
        document
            .warnings
            .extend(strays::settle(&mut questions, self.source));
        neighbours::compare(&mut questions);
        let has_keys = !document.keys.entries.is_empty() || questions.iter().any(|one| !one.keys.is_empty());
        let mut splits: Vec<_> = questions
            .iter_mut()
            .filter_map(|question| question.split.as_mut())
            .collect();
        let has_numbers = splits.iter().any(|split| split.sequence == Sequence::Numbers);
        let stars_are_ticks = !has_keys && key::are_starred(&splits);
        for split in &mut splits {
            split.take_ticks();
            if stars_are_ticks {
                split.take_star();
            }
            if has_numbers && split.options.is_empty() {
                split.sequence = Sequence::Numbers;
            }
        }
        document.sections.iter_mut().for_each(Section::check);
        if !self.assumed.is_empty() {
            let quoted = self
                .assumed
                .iter()
                .take(QUOTED_MAX)
                .map(|line| format!("`{}`", excerpt(&line.text)));
            let text = format!(
                "these lines were taken for headings or a title: {}; to settle it, give the sections' headings a Heading style, or `# ` in plain text",
                quoted.collect::<Vec<_>>().join(", ")
            );
            document.warnings.push(Note::of_lines(
                self.assumed.iter().map(|line| line.at).collect(),
                text,
            ));
        }
        document
    }
}
