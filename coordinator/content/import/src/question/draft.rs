//! A draft is an importer's result for one question, before it becomes part of a paper. It keeps what candidates
//! would see and what decides their marks, even if nodes cannot deliver it. [`deliver`] converts it to an item and its key, or
//! explains why that is impossible.
//!
//! A draft contains the right answers. It must stay with whoever prepares the paper, and its `Debug` output reveals
//! nothing of them.

mod deliver;
mod fraction;
pub(crate) mod lettering;
mod number_range;
pub(crate) mod order;
mod passage;

use std::{collections::BTreeMap, sync::Arc};

pub(crate) use deliver::{Delivered, Seen, Typesetter, delivered, file_named, true_and_false};
pub use deliver::{Undeliverable, item_of};
pub use fraction::{Fraction, NotAFraction};
pub use number_range::NumberRange;
pub use passage::{Markup, PASSAGE_CHARS_MAX, Passage, PassageFault, Shown};

use protocol::ids::OptionId;
use qti::marks::Marks;

/// The versions of one text, by language code.
pub type Passages = BTreeMap<String, Passage>;

/// The maximum number of answers (options, accepted texts, pairs, …) in one draft.
pub const ANSWERS_MAX: usize = 100;

/// One question as its file describes it.
#[derive(Clone, PartialEq, Eq)]
pub struct Draft {
    /// The line of the file on which the question begins, from 1.
    pub line: u64,
    /// The question's name, which candidates do not see.
    pub title: Option<String>,
    /// The question's category or section.
    pub category: Option<String>,
    /// The elective that the question's section belongs to. `None` for a section that everybody gets.
    pub elective: Option<String>,
    /// The marks needed to pass the question's section, if the file states them with this question.
    pub minimum: Option<Marks>,
    /// The question's tags, by which [`crate::tagged`] selects questions.
    pub tags: Vec<String>,
    /// The passage that the question is about, which other questions may share. Empty if there is none.
    pub about: Passages,
    /// The question's own text, without its options.
    pub stem: Passages,
    /// How the question is answered, and which answers are right.
    pub interaction: Interaction,
    /// Whether the options keep the file's order for everybody. Even if it is `false`, a choice question's options are
    /// not shuffled if one of them refers to the others.
    pub is_fixed: bool,
    /// The indices of the options that keep their position when the others are shuffled.
    pub fixed_options: Vec<usize>,
    /// Warnings about things in the file that a paper cannot express, for a person to check.
    pub remarks: Vec<String>,
    /// The marks for a right response.
    pub marks: Marks,
    /// The marks deducted for any wrong response, in addition to any negative fraction of the chosen answer.
    pub penalty: Marks,
    /// The question's general feedback, which a bank keeps as its explanation. It never becomes part of a paper.
    pub feedback: Option<Passage>,
    /// The files, such as pictures, that are attached to the question.
    pub files: Vec<AttachedFile>,
}

/// How a question is answered, and which answers are right.
#[derive(Clone, PartialEq, Eq)]
pub enum Interaction {
    /// Choose one option.
    Choice(Vec<DraftOption>),
    /// Choose any options.
    Choices(Vec<DraftOption>, ChoicesRule),
    /// Say whether the stem is true. Carries the right answer.
    TrueFalse(bool),
    /// Type a number.
    Number(Vec<AcceptedNumber>),
    /// Type a short text.
    ShortText {
        /// The accepted texts, in which `*` is a wildcard.
        accepted: Vec<AcceptedText>,
        /// Whether upper and lower case must match.
        is_case_sensitive: bool,
    },
    /// Match each prompt with its answer.
    Matching(Vec<Pair>),
    /// Put the options in order.
    Order {
        /// The options, in the file's order.
        options: Vec<Passages>,
        /// The right order, as option numbers from 1.
        right: Vec<OptionId>,
    },
    /// Write a long text, which a person marks.
    ExtendedText,
    /// A text between questions, with nothing to answer.
    Description,
}

/// How several chosen options are scored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChoicesRule {
    /// Full marks for choosing exactly the options with a positive fraction, and otherwise nothing.
    AllOrNothing,
    /// The sum of the chosen options' fractions, never below zero.
    SumOfFractions,
}

/// One option of a choice question, as its file gives it.
#[derive(Clone, PartialEq, Eq)]
pub struct DraftOption {
    /// The option's text in each language.
    pub text: Passages,
    /// The fraction of the marks that choosing the option earns.
    pub fraction: Fraction,
}

/// A number that is accepted.
#[derive(Clone, PartialEq, Eq)]
pub struct AcceptedNumber {
    /// The numbers that earn the fraction.
    pub range: NumberRange,
    /// The fraction of the marks that a number in the range earns.
    pub fraction: Fraction,
}

/// A text that is accepted.
#[derive(Clone, PartialEq, Eq)]
pub struct AcceptedText {
    /// The text that the candidate must type.
    pub text: Passage,
    /// The fraction of the marks that the text earns.
    pub fraction: Fraction,
}

/// A prompt and its answer.
#[derive(Clone, PartialEq, Eq)]
pub struct Pair {
    /// The text to be matched. `None` for an answer that belongs to no prompt.
    pub prompt: Option<Passages>,
    /// The right answer for the prompt.
    pub answer: Passages,
}

/// A file, such as a picture, that is embedded in the imported file or stored next to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AttachedFile {
    /// The name by which texts refer to the file.
    pub name: String,
    /// The length of `content`.
    pub bytes: usize,
    /// The file's bytes, which are shared because many questions may show one picture.
    pub content: Arc<[u8]>,
}

impl Draft {
    /// Creates a draft worth one mark, with only a stem and an interaction.
    pub fn new(line: u64, stem: Passages, interaction: Interaction) -> Self {
        Self {
            line,
            title: None,
            category: None,
            elective: None,
            minimum: None,
            tags: Vec::new(),
            about: Passages::new(),
            stem,
            interaction,
            is_fixed: false,
            fixed_options: Vec::new(),
            remarks: Vec::new(),
            marks: Marks::ONE,
            penalty: Marks::ZERO,
            feedback: None,
            files: Vec::new(),
        }
    }

    /// Returns the question's name for messages: its title, or else its stem.
    pub(crate) fn name(&self) -> String {
        let stem = || self.stem.values().next().map_or_default(Passage::text);
        self.title.clone().unwrap_or_else(stem)
    }

    /// Returns every text that a candidate would read, each with a description for messages. The order is stem,
    /// passage, and then the options or the prompts and answers.
    pub fn shown(&self) -> Vec<(String, Passages)> {
        let mut shown = vec![("stem".to_owned(), self.stem.clone())];
        if !self.about.is_empty() {
            shown.push(("passage".to_owned(), self.about.clone()));
        }
        match &self.interaction {
            Interaction::Choice(options) | Interaction::Choices(options, _) => {
                let named = options.iter().enumerate();
                shown.extend(named.map(|(place, option)| (option_name(place), option.text.clone())));
            }
            Interaction::Matching(pairs) => {
                for (number, pair) in (1..).zip(pairs) {
                    let texts = pair.prompt.iter().chain([&pair.answer]).cloned();
                    shown.extend(texts.map(|texts| (format!("pair {number}"), texts)));
                }
            }
            Interaction::Order { options, .. } => {
                let named = options.iter().enumerate();
                shown.extend(named.map(|(place, option)| (option_name(place), option.clone())));
            }
            Interaction::TrueFalse(_)
            | Interaction::Number(_)
            | Interaction::ShortText { .. }
            | Interaction::ExtendedText
            | Interaction::Description => {}
        }
        shown
    }
}

/// Returns how messages refer to the option at index `place`: by its letter, or beyond Z by its number.
pub(crate) fn option_name(place: usize) -> String {
    match u8::try_from(place) {
        Ok(place @ 0..26) => format!("option {}", char::from(b'A' + place)),
        Ok(_) | Err(_) => format!("option {}", place + 1),
    }
}

impl Interaction {
    /// Returns the interaction's name in reports. It is part of the JSON that `parikshactl paper check` prints.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Choice(_) => "choice",
            Self::Choices(..) => "choices",
            Self::TrueFalse(_) => "true-false",
            Self::Number(_) => "number",
            Self::ShortText { .. } => "short-text",
            Self::Matching(_) => "matching",
            Self::Order { .. } => "order",
            Self::ExtendedText => "extended-text",
            Self::Description => "description",
        }
    }
}
