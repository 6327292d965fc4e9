//! One question in one language: which option its keys mean, and what candidates see of it.

use std::{collections::BTreeSet, rc::Rc};

use qti::marks::Marks;

use super::{
    kinds::{key_in, lone_name},
    labels::{Label, Name, Sequence, name_at},
    options::{Choice, Split},
    words::{self, after_word},
};
use crate::{
    Options, digits,
    documents::blocks::{Block, Line, OBJECT, Style, html, lines, text_of},
    draft::{AttachedFile, Passage, option_name},
    fault::excerpt,
    markup::raw_text::Topic,
};

pub(super) const FLOATING: &str = "a picture floats beside its options or key, so its place is not known; set it `In Line with Text` (Wrap Text) where it belongs";
/// The formats by which people mark the right option.
const EMPHASES: [Style; 4] = [Style::BOLD, Style::COLOUR, Style::HIGHLIGHT, Style::UNDERLINE];

pub(super) struct Question {
    pub(super) number: u16,
    /// Its line in a text file; 0 in Word.
    pub(super) line: u64,
    pub(super) split: Option<Split>,
    pub(super) passage: Option<Rc<Stimulus>>,
    /// As they are written, below it and in lists. All must agree.
    pub(super) keys: Vec<String>,
    pub(super) marks: Option<String>,
    pub(super) fault: Option<String>,
    pub(super) warnings: Vec<String>,
}

/// A passage, converted once for all its questions.
pub(super) struct Stimulus {
    text: Result<Passage, String>,
    files: Vec<AttachedFile>,
}

/// What candidates see of a question.
pub(super) struct Texts {
    pub(super) about: Option<Passage>,
    pub(super) stem: Passage,
    pub(super) options: Vec<Passage>,
    pub(super) files: Vec<AttachedFile>,
}

fn files(blocks: &[Block]) -> Vec<AttachedFile> {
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

fn styles(blocks: &[Block]) -> Vec<Style> {
    lines(blocks).iter().flat_map(|line| line.styles()).collect()
}

impl Stimulus {
    pub(super) fn of(blocks: &[Block]) -> Self {
        Self {
            text: html::passage(blocks, Style::default()),
            files: files(blocks),
        }
    }
}

impl Question {
    pub(super) fn new(number: u16, line: u64, split: Result<Split, String>) -> Self {
        let fault = split.as_ref().err().cloned();
        let mut split = split.ok();
        let marks = split.as_mut().and_then(|split| take_marks(&mut split.stem));
        Self {
            number,
            line,
            split,
            passage: None,
            keys: Vec::new(),
            marks,
            fault,
            warnings: Vec::new(),
        }
    }

    pub(super) fn refuse(&mut self, why: String) {
        self.fault.get_or_insert(why);
    }

    /// Its text and options, unless it is refused.
    pub(super) fn parts(&self) -> Result<&Split, String> {
        self.split
            .as_ref()
            .filter(|_| self.fault.is_none())
            .ok_or_else(|| self.fault.clone().unwrap_or_default())
    }

    pub(super) fn marks(&self) -> Result<Marks, String> {
        self.marks
            .as_deref()
            .map_or(Ok(Marks::ONE), str::parse::<Marks>)
            .map_err(|why| why.to_string())
    }

    /// The right option, if this file says it.
    pub(super) fn key(&self, options: &Options) -> Result<Option<usize>, String> {
        let split = self.parts()?;
        let mut places: BTreeSet<usize> = self
            .keys
            .iter()
            .map(|key| split.place_of(key))
            .collect::<Result<_, _>>()?;
        if options.key_from_emphasis {
            places.extend(split.emphasised().map(|(place, _)| place));
        }
        match (places.pop_first(), places.pop_first()) {
            (Some(one), Some(other)) => Err(format!(
                "both {} and {} are given as its key; correct one",
                option_name(one),
                option_name(other)
            )),
            (place, _) => Ok(place),
        }
    }

    /// The texts without any emphasis that would give the key away.
    pub(super) fn texts(
        &self,
        key: usize,
        options: &Options,
        warnings: &mut Vec<String>,
    ) -> Result<Texts, String> {
        let split = self.parts()?;
        split.check()?;
        let mut hidden = Style::default();
        for (place, style) in split.emphasised() {
            if place != key {
                warnings.push(format!(
                    "{} alone is emphasised, but the key is {}; check the key",
                    option_name(place),
                    option_name(key)
                ));
                continue;
            }
            hidden = hidden.with(style);
            if !options.key_from_emphasis {
                warnings.push(
                    "the right option alone is emphasised; candidates see it like the others".to_owned(),
                );
            }
        }
        let visible = Style::BOLD
            .with(Style::ITALIC)
            .with(Style::UNDERLINE)
            .without(hidden);
        if split.only(|option| styles(&option.blocks).iter().any(|style| style.has(visible))) == Some(key) {
            warnings.push("only the right option has bold, italic or underlined words, and candidates see them; check that they do not give it away".to_owned());
        }
        warnings.extend(solution_warning(&split.stem));
        let stem = styles(&split.stem);
        if stem
            .iter()
            .any(|style| style.has(Style::COLOUR.with(Style::HIGHLIGHT)))
            && stem.contains(&Style::default())
        {
            warnings.push(
                "some of its text is coloured, which candidates do not see; underline it if it matters"
                    .to_owned(),
            );
        }
        if floats(&split.stem) {
            warnings.push(
                "a floating picture is shown below its text; check in the preview that it belongs there"
                    .to_owned(),
            );
        }
        let about = self
            .passage
            .as_ref()
            .map(|passage| passage.text.clone())
            .transpose();
        let mut texts = Texts {
            about: about.map_err(|why| format!("its passage: {why}"))?,
            stem: html::passage(&split.stem, Style::default())?,
            options: Vec::new(),
            files: files(&split.stem),
        };
        texts
            .files
            .extend(self.passage.iter().flat_map(|passage| passage.files.clone()));
        for option in &split.options {
            texts.options.push(html::passage(&option.blocks, hidden)?);
            texts.files.extend(files(&option.blocks));
        }
        Ok(texts)
    }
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

/// Takes `[2 marks]` off the end of a line of the question.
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

fn comparable(text: &str) -> String {
    let words: Vec<&str> = text
        .trim_end_matches(['.', '।', '۔'])
        .split_whitespace()
        .collect();
    digits::plain(&words.join(" ")).to_lowercase()
}

impl Split {
    /// The place of the one option that is so.
    fn only(&self, is_so: impl Fn(&Choice) -> bool) -> Option<usize> {
        let mut found = (0..self.options.len()).filter(|place| is_so(&self.options[*place]));
        found.next().filter(|_| found.next().is_none())
    }

    /// For each emphasis, the one option that has it in all of its text, or else in its label.
    pub(super) fn emphasised(&self) -> impl Iterator<Item = (usize, Style)> {
        EMPHASES.into_iter().filter_map(|style| {
            let has_some = |option: &Choice| styles(&option.blocks).iter().any(|own| own.has(style));
            let has_all = |place: &usize| {
                styles(&self.options[*place].blocks)
                    .iter()
                    .all(|own| own.has(style))
            };
            let by_label = || {
                self.only(|option| option.label.is_all(style) || has_some(option))
                    .filter(|place| self.options[*place].label.is_all(style))
            };
            Some((self.only(has_some).filter(has_all).or_else(by_label)?, style))
        })
    }

    /// Refuses what would show a key or markup to candidates.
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
        if let Some(line) = lines(&self.stem).iter().find(is_note) {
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
        let is_ticked = |option: &Choice| {
            let text = text_of(&option.blocks).to_lowercase();
            let mut words = text.match_indices([' ', '(', '[']).map(|(at, _)| &text[at + 1..]);
            let is_note = |rest| {
                [words::ANSWER, words::REMARK]
                    .iter()
                    .any(|list| after_word(rest, list).is_some_and(|rest| rest.starts_with(':')))
            };
            let has_sign = text.contains(['✓', '✔', '☑', '✅'])
                || text.ends_with(['*', '√'])
                || text.ends_with("(correct)")
                || text.ends_with("(ans)");
            has_sign && text.contains(char::is_alphanumeric) || words.any(is_note)
        };
        match self.only(is_ticked) {
            Some(place) => Err(format!(
                "{} has a tick or a note that candidates would see; delete it, and write `Ans:` or `Explanation:` on a line below the options",
                option_name(place)
            )),
            None => Ok(()),
        }
    }

    /// The option that a written key means: by its label, its text, or both.
    pub(super) fn place_of(&self, key: &str) -> Result<usize, String> {
        let by_text = |text: &str| {
            let text = comparable(text);
            self.only(|option| !text.contains(OBJECT) && comparable(&text_of(&option.blocks)) == text)
        };
        let unknown = || {
            format!(
                "the key `{}` is not one of its options; write the label of the one that is right",
                excerpt(key)
            )
        };
        let ambiguous = |one, other| {
            format!(
                "the key `{}` can mean {} or {}; write only the label, as it stands before the option",
                excerpt(key),
                option_name(one),
                option_name(other)
            )
        };
        let (name, text) = match (lone_name(key), by_text(key)) {
            (Some(name), _) => (name, None),
            (None, Some(place)) => return Ok(place),
            (None, None) => labelled_text(key)
                .map(|(name, text)| (name, Some(text)))
                .ok_or_else(unknown)?,
        };
        let exists = |place: &usize| *place < self.options.len();
        let own = self.sequence.place(name);
        // `2` or `ब` for the option (b). With numbers as options, a number that is none of them may be a slip.
        let foreign = || {
            let is_numeric = |option: &Choice| {
                text_of(&option.blocks).starts_with(|first| first == OBJECT || digits::digit(first).is_some())
            };
            let places: BTreeSet<usize> = Sequence::all()
                .filter_map(|sequence| sequence.place(name))
                .filter(exists)
                .collect();
            let is_clear = places.len() == 1
                && (name.number().is_none()
                    || by_text(key).is_some()
                    || !self.options.iter().any(is_numeric));
            places.first().copied().filter(|_| is_clear)
        };
        let by_label = own.or_else(foreign).filter(exists);
        let named = text
            .or(own.is_none_or(|place| !exists(&place)).then_some(key))
            .and_then(by_text);
        match (by_label, named) {
            (Some(one), Some(other)) if one != other => Err(ambiguous(one, other)),
            (Some(_), None) if text.is_some_and(names_another) => Err(unknown()),
            (one, other) => one.or(other).ok_or_else(unknown),
        }
    }
}

/// `(b) Godavari`, `b - Godavari` or `b (Godavari)`.
fn labelled_text(key: &str) -> Option<(Name, &str)> {
    let key = after_word(key, words::OPTION).unwrap_or(key);
    if let Some(label) = Label::at(key) {
        return Some((label.name, key[label.length..].trim()));
    }
    let (name, rest) = name_at(key)?;
    let text = ["\t", " - ", " – ", ": ", " ("]
        .iter()
        .find_map(|mark| rest.strip_prefix(mark))?;
    Some((name, text.trim_end_matches(')').trim()))
}

/// Whether what follows a key's label is a second one: `(a) and (c)`.
fn names_another(text: &str) -> bool {
    let text = text.trim_start_matches([',', ';', '/', '&', '،', ' ']);
    after_word(text, words::AND_OR).is_some()
        || Label::at(text).is_some()
        || text.split(['\t', ',']).next().and_then(lone_name).is_some()
}
