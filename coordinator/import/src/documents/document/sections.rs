//! The sections and questions of one document. Whatever stands between questions becomes a heading, a passage or a remark, or is reported.

mod headings;
mod passages;

use std::{
    ops::{Range, RangeInclusive},
    rc::Rc,
};

use super::{
    key_list::KeyList,
    kinds::{Heading, Kind, UNSTYLED, key_in},
    labels::{Label, Name, name_at},
    options,
    outline::{Outline, Piece},
    question::{Question, Stimulus},
    words::{self, after_word},
};
use crate::{
    documents::blocks::{Block, Line, OBJECT, lines, text_of},
    drafts::{DRAFTS_MAX, Reason},
    fault::excerpt,
};

/// Sections of one document.
const SECTIONS_MAX: usize = 200;
const STRAY: &str =
    "begin it with `Passage` or `Explanation:`, make it a heading, join it to its question, or delete it";

#[derive(Default)]
pub(super) struct Document {
    pub(super) sections: Vec<Section>,
    pub(super) keys: KeyList,
    pub(super) warnings: Vec<String>,
    pub(super) is_numbered: bool,
}

pub(super) struct Section {
    pub(super) heading: Heading,
    pub(super) questions: Vec<Question>,
}

/// What unannounced text is, where the reader stands.
#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    /// The title and instructions.
    Preamble,
    BelowHeading,
    Passage,
    BelowQuestion,
    Remark,
}

struct Reader<'a> {
    outline: &'a Outline<'a>,
    document: Document,
    state: State,
    /// The text since the state began.
    pending: Vec<Block>,
    /// The open headings with their levels. A section inherits the markers of those above it.
    headings: Vec<(u8, Heading)>,
    is_new_section: bool,
    has_heading_styles: bool,
    /// Prominent lines that were taken for headings.
    assumed: Vec<String>,
    passage: Option<Rc<Stimulus>>,
    /// The questions that the passage names.
    range: Option<RangeInclusive<u16>>,
    /// The last number since the last question that began none.
    passed: Option<u16>,
    /// Why the next question is refused.
    fault: Option<String>,
    count: usize,
}

impl Section {
    /// Warns where an option may have been lost or cut in two, and of marks that only the heading names.
    fn check(&mut self) {
        let count = |question: &Question| question.split.as_ref().map_or(0, |split| split.options.len());
        let mut counts: Vec<usize> = self.questions.iter().map(count).collect();
        counts.sort_unstable();
        let Some(usual) = counts.get(counts.len() / 2).copied() else {
            return;
        };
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
        if names_marks && self.questions.iter().all(|question| question.marks.is_none()) {
            self.questions[0].warnings.push("marks in a heading are not applied, so each question here brings 1; for more, end its text with `[2 marks]`".to_owned());
        }
    }
}

impl Document {
    pub(super) fn read(blocks: &[Block]) -> Result<Self, String> {
        let outline = Outline::new(blocks);
        let styled = outline
            .kinds
            .iter()
            .filter(|kind| matches!(kind, Kind::Heading(..UNSTYLED)));
        let mut reader = Reader {
            outline: &outline,
            document: Self::default(),
            state: State::Preamble,
            pending: Vec::new(),
            headings: Vec::new(),
            is_new_section: true,
            has_heading_styles: styled.count() > 1,
            assumed: Vec::new(),
            passage: None,
            range: None,
            passed: None,
            fault: None,
            count: 0,
        };
        for piece in outline.pieces() {
            match piece {
                Piece::Question(label, range) => reader.question(label, range)?,
                Piece::Keys(range) => {
                    reader.skip_pending();
                    reader.document.keys.read(&blocks[range])?;
                }
                Piece::Between(at) => reader.between(at)?,
            }
        }
        Ok(reader.finish())
    }

    /// Gives the questions their keys from a list.
    pub(super) fn take_keys(&mut self, list: &KeyList) -> Result<(), String> {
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
        let assigned = list.assign(&names, &numbers)?;
        let mut questions: Vec<&mut Question> = self
            .sections
            .iter_mut()
            .flat_map(|section| &mut section.questions)
            .collect();
        for (index, key) in assigned {
            questions[index].keys.push(key.to_owned());
        }
        Ok(())
    }

    pub(super) fn questions(&self) -> impl Iterator<Item = &Question> {
        self.sections.iter().flat_map(|section| &section.questions)
    }
}

fn quoted(blocks: &[Block]) -> String {
    let text = format!(
        "`{}`",
        excerpt(&text_of(blocks)).replace(OBJECT, "[picture or formula]")
    );
    match lines(blocks).iter().find_map(|line| line.loss.as_deref()) {
        Some(loss) => format!("{text} ({loss})"),
        None => text,
    }
}

impl Reader<'_> {
    fn last(&mut self) -> Option<&mut Question> {
        self.document.sections.last_mut()?.questions.last_mut()
    }

    fn between(&mut self, at: usize) -> Result<(), String> {
        let (block, text) = (&self.outline.blocks[at], self.outline.text(at));
        let is_below_question = matches!(self.state, State::BelowQuestion | State::Remark);
        let kind = self.outline.kinds[at];
        let is_remark = kind == Kind::Remark
            || words::has_caption(text, words::REMARK_AFTER_KEY) && kind != Kind::Passage;
        match (kind, block) {
            (Kind::Rule | Kind::Title, _) => {}
            (Kind::Key | Kind::Marks, Block::Line(line)) if is_below_question => self.annotate(line),
            (Kind::Key, _) => {
                return Err(format!(
                    "`{}` stands below no question; number its question, and write the key directly below the options",
                    excerpt(text)
                ));
            }
            _ if is_remark && is_below_question => self.enter(State::Remark),
            (Kind::Heading(level), Block::Line(line)) => self.heading(level, line)?,
            (Kind::Prominent, Block::Line(line)) if self.is_heading(at) => {
                self.assumed.push(format!("`{}`", excerpt(text)));
                self.heading(UNSTYLED, line)?;
            }
            (Kind::Passage, Block::Line(line)) if self.is_passage(text) => self.begin_passage(line),
            _ => {
                if let Kind::Labelled(label) = kind {
                    self.passed = label.name.number().or(self.passed);
                }
                if self.state == State::Remark && kind == Kind::Text && self.outline.is_above_list(at) {
                    self.check_explanation(text);
                }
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
        Ok(())
    }

    /// A question whose number lacks its full stop must not vanish into the explanation above it.
    fn check_explanation(&mut self, text: &str) {
        let Some(last) = self.last() else { return };
        let next = last.number.saturating_add(1);
        let is_sentence = |rest: &str| {
            rest.trim_start_matches(words::is_separator)
                .starts_with(|first: char| first.is_alphabetic() && !first.is_lowercase())
        };
        if name_at(text).is_some_and(|(name, rest)| name == Name::Number(next) && is_sentence(rest)) {
            last.refuse(format!("`{}` in its explanation looks like the next question; begin it with `{next}.`, or join it to the line above", excerpt(text)));
        }
    }

    /// Gives the last question its key or marks.
    fn annotate(&mut self, line: &Line) {
        let stray = (self.state == State::BelowQuestion && !self.pending.is_empty())
            .then(|| quoted(&std::mem::take(&mut self.pending)));
        let Some(question) = self.last() else { return };
        if let Some(stray) = stray {
            question.refuse(format!("{stray} stands below its options; move it above them, join it to the last option, or give it a number if it is a question"));
        }
        if let Some(loss) = &line.loss {
            question.refuse(loss.to_string());
        } else if line.pictures().any(|picture| picture.is_floating) {
            question.refuse(super::question::FLOATING.to_owned());
        }
        match key_in(&line.text) {
            Some(_) if !question.keys.is_empty() => question.refuse(
                "two keys stand below it; delete one, or number the question between them".to_owned(),
            ),
            Some(key) => question.keys.push(key.to_owned()),
            None => question.marks = words::marks(&line.text),
        }
    }

    /// Ends a state whose text is not shown. Stray text below a question may be part of it or of the next, so it is no mere warning.
    fn enter(&mut self, state: State) {
        if self.state == State::BelowQuestion && !self.pending.is_empty() {
            let why = format!(
                "{} stands below it and belongs to no question; {STRAY}",
                quoted(&std::mem::take(&mut self.pending))
            );
            if let Some(question) = self.last() {
                question.refuse(why);
            }
        }
        self.skip_pending();
        self.state = state;
    }

    fn skip_pending(&mut self) {
        let skipped = std::mem::take(&mut self.pending);
        if skipped.is_empty() {
            return;
        }
        let place = match (self.state, self.last()) {
            (State::Remark, Some(last)) => {
                format!("is taken for the explanation of question {}", last.number)
            }
            (_, Some(last)) => format!("stands below question {}", last.number),
            (_, None) => "stands above the first question".to_owned(),
        };
        let marks = if words::mentions_marks(&text_of(&skipped)) {
            ". What it says of marks is not applied"
        } else {
            ""
        };
        self.document.warnings.push(format!(
            "the text from {} {place} and is not shown; if questions need it, begin it with `Passage`{marks}",
            quoted(&skipped)
        ));
    }

    fn question(&mut self, label: Option<Label>, range: Range<usize>) -> Result<(), String> {
        self.count += 1;
        if self.count > DRAFTS_MAX {
            return Err(Reason::TooManyQuestions.to_string());
        }
        let mut body = self.outline.blocks[range].to_vec();
        let before = self.last().map_or(0, |last| last.number);
        let number = label
            .and_then(|label| label.name.number())
            .unwrap_or(before.saturating_add(1));
        let mut line_number = 0;
        if let Some(Block::Line(line)) = body.first_mut() {
            line_number = line.number;
            *line = line.after(label.map_or(0, |label| label.length));
        }
        // A loss is the first thing to mend: it may be why no options are found.
        let loss = lines(&body).iter().find_map(|line| line.loss.clone());
        let mut question = Question::new(
            number,
            line_number,
            options::split(body).map_err(|why| loss.map_or(why, |loss| loss.to_string())),
        );
        self.document.is_numbered |= label.is_some();
        if label.is_none() {
            self.check_unnumbered(&mut question);
        }
        self.check_number(&mut question, before);
        self.attach_passage(&mut question);
        self.enter(State::BelowQuestion);
        if let Some(fault) = self.fault.take() {
            question.refuse(fault);
        }
        if let Some(split) = &mut question.split {
            self.pending = std::mem::take(&mut split.rest);
        }
        if std::mem::take(&mut self.is_new_section) {
            if self.document.sections.len() == SECTIONS_MAX {
                return Err(format!(
                    "the document has more than {SECTIONS_MAX} sections; use headings only for sections"
                ));
            }
            let heading = self
                .headings
                .last()
                .map(|(_, heading)| heading.clone())
                .unwrap_or_default();
            self.document.sections.push(Section {
                heading,
                questions: Vec::new(),
            });
        }
        if let Some(section) = self.document.sections.last_mut() {
            section.questions.push(question);
        }
        Ok(())
    }

    /// Without numbers nothing tells where an explanation or a title ends and a question begins.
    fn check_unnumbered(&self, question: &mut Question) {
        let Some(split) = question.split.as_ref().filter(|split| split.stem.len() > 1) else {
            return;
        };
        let why = format!(
            "it has no number, so all from {} on would be its text; number the questions",
            quoted(&split.stem)
        );
        if self.state == State::Remark {
            question.refuse(why);
        } else {
            question.warnings.push(why);
        }
    }

    fn check_number(&mut self, question: &mut Question, before: u16) {
        let (number, passed) = (question.number, self.passed.take());
        if number == before.saturating_add(1) || number == 1 && self.is_new_section {
            return;
        }
        if number <= before && !self.is_new_section {
            question.refuse(format!("it follows question {before}; correct its number, or put a heading where the numbers begin again"));
        } else if let Some(passed) = passed.filter(|passed| passed.saturating_add(1) == number) {
            question.refuse(format!("question {passed} above it has no options; write them as (a), (b) and so on, or delete that question"));
        } else if number > before {
            question.warnings.push(format!(
                "there is no question {} above it; check that none is missing",
                number - 1
            ));
        }
    }

    fn finish(mut self) -> Document {
        // A closing line may stand below the last question, but no list or picture, which would be part of a question.
        let is_content = |line: &&Line| {
            Label::of_line(&line.text).is_some() || line.text.contains(OBJECT) || line.loss.is_some()
        };
        if lines(&self.pending).iter().any(is_content) {
            self.enter(State::Preamble);
        }
        self.skip_pending();
        self.document.sections.iter_mut().for_each(Section::check);
        if !self.assumed.is_empty() {
            self.assumed.truncate(20);
            self.document.warnings.push(format!(
                "these lines were taken for headings or a title: {}; to settle it, give the sections' headings a Heading style, or `# ` in plain text",
                self.assumed.join(", ")
            ));
        }
        self.document
    }
}
