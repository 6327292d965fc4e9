//! One question in one language, and its conversion to the texts that candidates see.

use std::rc::Rc;

use qti::marks::Marks;

use super::{
    key::Answer,
    key_list::Written,
    kinds::key_in,
    labels::{self, Label, Punctuation},
    options::{Choice, Split},
    words::{self, after_word},
};
use crate::{
    Options,
    documents::{
        blocks::{Block, Line, Style, html, is_blank, lines, styles, text_of},
        decisions::Decision,
    },
    draft::{AttachedFile, Passage, option_name},
    fault::excerpt,
    markup::raw_text::Topic,
};

pub(super) const FLOATING: &str = "a picture floats beside its options or key, so its place is not known; set it `In Line with Text` (Wrap Text) where it belongs";
/// The maximum indentation that is kept, in spaces.
const INDENT_MAX: usize = 40;

#[derive(Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "these are independent facts about a question"
)]
pub(super) struct Question {
    pub(super) number: u16,
    /// The question's line number in a text file; 0 in Word.
    pub(super) line: u64,
    /// The index of the question's first line in its `Source`.
    pub(super) at: usize,
    pub(super) split: Option<Split>,
    /// All blocks of a question whose text and options could not be told apart.
    pub(super) unsplit: Vec<Block>,
    /// The key below such a question, as it is written.
    pub(super) unused_key: Option<String>,
    pub(super) passage: Option<Rc<Stimulus>>,
    /// The keys as written below the question and in lists of keys. They must all agree.
    pub(super) keys: Vec<Written>,
    /// The key below the question together with its reason, if it has one.
    pub(super) reasoned_key: Option<String>,
    /// The number of lines below the question that state a key.
    pub(super) key_lines: usize,
    /// The key that the setter chose by hand, which overrides all others.
    pub(super) decided: Option<Result<Answer, String>>,
    /// The blocks between the question's key and the next question, heading, passage or explanation.
    pub(super) below_key: Vec<Block>,
    /// The blocks that are labelled as the question's explanation, without their caption.
    pub(super) explanation: Vec<Block>,
    /// Whether the question has no number although other questions do.
    pub(super) is_unnumbered: bool,
    /// Whether the setter said that a question begins here, which ends all doubts about its beginning.
    pub(super) is_confirmed: bool,
    /// The quoted text without a label that was left out directly above the question, and may be its beginning.
    pub(super) dropped_above: Option<String>,
    /// Whether its number was counted, because it has none or only `Q.`, among questions that begin with `Q.`
    pub(super) is_counted: bool,
    pub(super) is_left_out: bool,
    pub(super) marks: Option<String>,
    pub(super) fault: Option<String>,
    pub(super) warnings: Vec<String>,
}

/// A passage, converted once for all its questions.
pub(super) struct Stimulus {
    text: Result<Passage, String>,
    /// What can be read of a passage that cannot be shown.
    rest: Option<Passage>,
    /// Whether the passage has blanks, so that it cannot serve as the text of each of its questions.
    has_blanks: bool,
    pub(super) files: Vec<AttachedFile>,
}

/// The parts of a question that candidates see.
pub(super) struct Texts {
    pub(super) about: Option<Passage>,
    pub(super) stem: Passage,
    pub(super) options: Vec<Passage>,
    pub(super) files: Vec<AttachedFile>,
}

pub(super) fn files(blocks: &[Block]) -> Vec<AttachedFile> {
    lines(blocks)
        .iter()
        .flat_map(|line| line.pictures())
        .map(|picture| picture.file.clone())
        .collect()
}

fn floats(blocks: &[Block]) -> bool {
    lines(blocks)
        .iter()
        .flat_map(|line| line.pictures())
        .any(|picture| picture.is_floating)
}

/// Preserves the indentation of code with non-breaking spaces. Skips labelled lines, which are indented only for
/// appearance, and the first line, which follows a label.
pub(super) fn indented(blocks: &[Block]) -> Vec<Block> {
    let is_free = |line: &&Line| Label::at(&line.text).is_none();
    let below = || blocks.iter().skip(1).filter_map(Block::as_line).filter(is_free);
    let opens = |line: &&Line| line.text.starts_with(char::is_lowercase) && line.text.ends_with([':', '{']);
    let first = blocks.first().and_then(Block::as_line).filter(opens);
    let margin = below().chain(first).map(|line| line.indent).min().unwrap_or(0);
    let indent = |(place, block): (usize, &Block)| match block.as_line().filter(is_free) {
        Some(line) if place > 0 && line.indent > margin + 1 => {
            let mut shown = Line::plain(&"\u{a0}".repeat((line.indent - margin).min(INDENT_MAX)));
            shown.append(line);
            Block::Line(shown)
        }
        _ => block.clone(),
    };
    blocks.iter().enumerate().map(indent).collect()
}

impl Stimulus {
    pub(super) fn of(blocks: &[Block]) -> Self {
        let (shown, words) = (indented(blocks), text_of(blocks));
        let text = html::passage(&shown, Style::default());
        let is_gap = |(_, label): (usize, Label)| {
            label.name.number().is_some() && label.punctuation == Punctuation::Brackets
        };
        Self {
            rest: text
                .is_err()
                .then(|| html::despite_losses(&shown, Style::default())),
            text,
            has_blanks: words::has_blank(&words) || labels::within(&words).any(is_gap),
            files: files(blocks),
        }
    }

    pub(super) fn despite_losses(&self) -> Option<Passage> {
        self.text.as_ref().ok().or(self.rest.as_ref()).cloned()
    }
}

impl Question {
    pub(super) fn new(split: Result<Split, String>) -> Self {
        let fault = split.as_ref().err().cloned();
        let mut split = split.ok();
        let marks = split.as_mut().and_then(|split| take_marks(&mut split.stem));
        Self {
            split,
            marks,
            fault,
            ..Self::default()
        }
    }

    pub(super) fn refuse(&mut self, why: String) {
        self.fault.get_or_insert(why);
    }

    /// Notes that the next number has no question. A text of several lines may then hold that question too.
    pub(super) fn warn_of_missing_next(&mut self) {
        if self.split.as_ref().is_some_and(|split| split.stem.len() > 1) {
            self.warnings.push(format!(
                "there is no question {} below it; check that its text does not hold that one too",
                self.number.saturating_add(1)
            ));
        }
    }

    /// Returns the stem and options, or the reason why the question is refused.
    pub(super) fn parts(&self) -> Result<&Split, String> {
        self.split
            .as_ref()
            .filter(|_| self.fault.is_none())
            .ok_or_else(|| self.fault.clone().unwrap_or_default())
    }

    /// Returns whether the question has options, or a key that needs no options.
    pub(super) fn is_complete(&self) -> bool {
        self.split.as_ref().is_some_and(|split| {
            !split.options.is_empty()
                || self
                    .keys
                    .iter()
                    .flatten()
                    .any(|key| Answer::typed_in(key, split.sign).is_some() || split.fills_blank(key))
        })
    }

    pub(super) fn marks(&self) -> Result<Marks, String> {
        self.marks
            .as_deref()
            .map_or(Ok(Marks::ONE), crate::text::numbers::marks)
            .map_err(|why| why.to_string())
    }

    /// Returns the key that this file gives for the question, if any. Fails if its keys disagree.
    pub(super) fn key(&self, options: &Options) -> Result<Option<Answer>, String> {
        let split = self.parts()?;
        if self.key_lines > 1 {
            return Err(
                "two keys stand below it; delete one, or number the question between them".to_owned(),
            );
        }
        let written = self.keys.iter().map(|key| split.answer(&key.clone()?));
        let mut answers: Vec<Answer> = written.collect::<Result<_, _>>()?;
        if options.key_from_emphasis {
            let marked = split.marked();
            if answers.is_empty() && marked.iter().any(|(_, places)| places.len() > 1) {
                return Err("several of its options are marked alike, and only one can be right; mark one, or write `Ans: b` below them".to_owned());
            }
            answers.extend(split.emphasised().map(|(place, _)| Answer::Option(place)));
        }
        answers.sort();
        answers.dedup();
        match answers.as_slice() {
            [one, other, ..] => Err(format!(
                "both {one} and {other} are given as its key; correct one"
            )),
            _ => Ok(answers.pop()),
        }
    }

    /// Refuses a text without words, numbers, symbols or pictures, such as `}`. It is the end of a text that was cut
    /// off. Below directions a question needs no text of its own, and below a passage a blank is enough.
    fn check_words(&self, split: &Split) -> Result<(), String> {
        let (text, passage) = (text_of(&split.stem), self.passage.as_deref());
        let is_sign = |one: char| one.is_ascii_punctuation() || is_blank(one) || "।۔؟،…–—‘’“”•".contains(one);
        if split.stem.is_empty() {
            let is_directed = passage.is_some_and(|passage| !passage.has_blanks);
            return is_directed.then_some(()).ok_or_else(|| {
                "it has no text; write one behind its number, or put `Directions (Q. 5-8):` with what to do above it".to_owned()
            });
        }
        let is_lost = lines(&split.stem).iter().any(|line| line.loss.is_some());
        if self.is_confirmed
            || is_lost
            || !text.chars().all(is_sign)
            || passage.is_some() && words::has_blank(&text)
        {
            return Ok(());
        }
        Err(format!(
            "its text `{}` has no words or formula, so the rest may be lost; correct it, or say in the console where the question begins",
            excerpt(&text)
        ))
    }

    fn doubts_about_text(&self, split: &Split, key: &Answer) -> impl Iterator<Item = String> {
        let own = || split.stem.iter().filter_map(Block::as_line);
        // With neither options nor a key line, nothing shows where the question ends.
        let is_open_ended = split.options.is_empty() && self.key_lines == 0 && split.stem.len() > 1;
        let last = own()
            .next_back()
            .filter(|line| is_open_ended && line.said.is_none());
        let stray = last.map(|line| {
            format!(
                "its text ends with the line `{}`; if that belongs to the next questions, say in the console what it is",
                excerpt(&line.text)
            )
        });
        let unread = own().find_map(|line| unread_marks(&line.text));
        let has_marks = self.marks.is_some() || matches!(key, Answer::Essay(_));
        let marks = unread.filter(|_| !has_marks).map(|text| {
            format!(
                "`{}` is not read as marks, so it brings 1; for another worth, write it like `[2 marks]` or `[0.5 marks]`",
                excerpt(text)
            )
        });
        [
            solution_warning(&split.stem),
            swallowed_option(split),
            stray,
            marks,
        ]
        .into_iter()
        .flatten()
    }

    /// Builds the texts for candidates, without any emphasis that would give the key away. Appends any doubts to
    /// `warnings`.
    pub(super) fn texts(
        &self,
        key: &Answer,
        is_decided: bool,
        options: &Options,
        warnings: &mut Vec<String>,
    ) -> Result<Texts, String> {
        let split = self.parts()?;
        split.check()?;
        self.check_words(split)?;
        let mut hidden = Style::default();
        for (style, places) in split.marked() {
            let is_key = places == key.places();
            if is_key || is_decided {
                hidden = hidden.with(style);
                if !is_decided && !options.key_from_emphasis {
                    warnings.push(
                        "the right option alone is emphasised; candidates see it like the others".to_owned(),
                    );
                }
            } else if style == Style::TICK {
                return Err(format!(
                    "its key is {key}, but another option has a tick; correct one"
                ));
            } else if let [place] = places.as_slice() {
                warnings.push(format!(
                    "{} alone is emphasised, but the key is {key}; check the key",
                    option_name(*place)
                ));
            }
        }
        let visible = Style::BOLD
            .with(Style::ITALIC)
            .with(Style::UNDERLINE)
            .without(hidden);
        let formatted = split.only(|option| styles(&option.blocks).iter().any(|style| style.has(visible)));
        if formatted.map(Answer::Option).as_ref() == Some(key) {
            warnings.push("only the right option has bold, italic or underlined words, and candidates see them; check that they do not give it away".to_owned());
        }
        warnings.extend(self.doubts_about_text(split, key));
        warnings.extend(doubts_about_looks(&split.stem));
        let about = self
            .passage
            .as_ref()
            .map(|passage| passage.text.clone())
            .transpose();
        let mut texts = Texts {
            about: about.map_err(|why| format!("its passage: {why}"))?,
            stem: html::passage(&indented(&split.stem), Style::default())?,
            options: Vec::new(),
            files: files(&split.stem),
        };
        if split.stem.is_empty()
            && let Some(directions) = texts.about.take()
        {
            texts.stem = directions;
        }
        texts
            .files
            .extend(self.passage.iter().flat_map(|passage| passage.files.clone()));
        for option in &split.options {
            texts
                .options
                .push(html::passage(&indented(&option.blocks), hidden)?);
            texts.files.extend(files(&option.blocks));
        }
        Ok(texts)
    }
}

fn doubts_about_looks(stem: &[Block]) -> impl Iterator<Item = String> {
    let styles = styles(stem);
    let is_coloured = |style: &Style| style.has(Style::COLOUR.with(Style::HIGHLIGHT));
    let colour = (styles.iter().any(is_coloured) && styles.contains(&Style::default()))
        .then_some("some of its text is coloured, which candidates do not see; underline it if it matters");
    let picture = floats(stem)
        .then_some("a floating picture is shown below its text; check in the preview that it belongs there");
    [colour, picture].into_iter().flatten().map(str::to_owned)
}

/// Warns of a line in the text that has the label of one of the options. It may be what is left of another question.
/// Statements and options are often both numbered `1.`, so those do not count.
fn swallowed_option(split: &Split) -> Option<String> {
    let labels = || {
        split
            .options
            .iter()
            .filter_map(|option| Label::at(&option.label.text))
    };
    let is_option = |own: Label| {
        (own.name.number().is_none() || own.punctuation != Punctuation::Stop)
            && labels().any(|label| label.name == own.name && label.is_like(own))
    };
    let mut below = split.stem.iter().skip(1).filter_map(Block::as_line);
    let line = below.find(|line| line.said.is_none() && Label::at(&line.text).is_some_and(is_option))?;
    Some(format!(
        "`{}` in its text is labelled like an option; check that it does not belong to another question",
        excerpt(&line.text)
    ))
}

fn solution_warning(stem: &[Block]) -> Option<String> {
    let line = stem
        .iter()
        .filter_map(Block::as_line)
        .find(|line| words::has_caption(&line.text, words::SOLUTION))?;
    Some(format!(
        "candidates see `{}`; if it gives the key away, move it below the options",
        excerpt(&line.text)
    ))
}

/// Returns the bracketed end of `line` if it looks like marks in an unsupported form, such as `(2M)`, `[1/2 mark]` or
/// `(3)`.
fn unread_marks(line: &str) -> Option<&str> {
    let bracketed = &line[line.rfind(" (").max(line.rfind(" ["))? + 1..];
    let inner = bracketed[1..].strip_suffix([')', ']'])?;
    let unit = inner.trim_start_matches(|sign: char| sign.is_numeric() || "./ ".contains(sign));
    // A bare number of several digits is taken for a year.
    let is_amount = inner.starts_with(char::is_numeric) && (!unit.is_empty() || inner.chars().count() == 1);
    (is_amount && (["", "M"].contains(&unit) || after_word(unit, words::MARKS) == Some("")))
        .then_some(bracketed)
}

/// Removes marks such as `[2 marks]` from the end of a line of the stem, and returns their value.
fn take_marks(stem: &mut Vec<Block>) -> Option<String> {
    let marks = stem.iter_mut().find_map(|block| {
        let Block::Line(line) = block else { return None };
        let start = line
            .text
            .rfind(['(', '['])
            .or_else(|| line.text.contains(':').then_some(0))?;
        let marks = words::marks(&line.text[start..])?;
        *line = line.slice(0..start);
        Some(marks)
    });
    stem.retain(|block| block.as_line().is_none_or(|line| !line.is_empty()));
    marks
}

impl Split {
    /// Refuses a question that would show a key or raw markup to candidates.
    fn check(&self) -> Result<(), String> {
        let stem = text_of(&self.stem);
        let topic = Topic::of([&stem]);
        topic.check_html(&stem).map_err(|raw| raw.to_string())?;
        let is_note = |line: &&&Line| {
            let bracketed = line.text.rfind(['(', '[']).map_or("", |at| &line.text[at..]);
            key_in(bracketed).is_some()
                || after_word(&line.text, words::EXPLANATION)
                    .is_some_and(|rest| rest.starts_with(words::is_colon))
        };
        if let Some(line) = lines(&self.stem)
            .iter()
            .filter(|line| line.said != Some(Decision::Continues))
            .find(is_note)
        {
            return Err(format!(
                "`{}` holds a key or an explanation that candidates would see; move that below the options",
                excerpt(&line.text)
            ));
        }
        for option in &self.options {
            topic
                .check_html(&text_of(&option.blocks))
                .map_err(|raw| raw.to_string())?;
            if floats(&option.blocks) {
                return Err(FLOATING.to_owned());
            }
        }
        let has_note = |option: &Choice| {
            let text = text_of(&option.blocks);
            let mut words = text.match_indices([' ', '(', '[']).map(|(at, _)| &text[at + 1..]);
            let is_note = |rest| {
                [words::ANSWER, words::REMARK]
                    .iter()
                    .any(|list| after_word(rest, list).is_some_and(|rest| rest.starts_with(':')))
            };
            text.contains(words::TICKS) && text.contains(char::is_alphanumeric) || words.any(is_note)
        };
        let is_doubted = |place: &usize| self.options[*place].label.said != Some(Decision::Option);
        match (
            self.only(has_note).filter(is_doubted),
            self.starred().filter(is_doubted),
        ) {
            (Some(place), _) => Err(format!(
                "{} has a tick or a note that candidates would see; delete it, and write `Ans:` or `Explanation:` on a line below the options",
                option_name(place)
            )),
            (_, Some(place)) => Err(format!(
                "{} alone ends with `*` or `√`, which may mark the key; delete the sign, or say in the console that the line is the key (the sign goes) or an option (it stays)",
                option_name(place)
            )),
            (None, None) => Ok(()),
        }
    }
}
