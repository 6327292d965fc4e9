//! A draft: what an importer makes of one question, before it becomes part of a deliverable paper. It carries everything
//! that the file says, also what no node can deliver yet, so that a later step can. [`deliver`] is the rule that makes
//! today's item and key of it, or says by name why not.
//!
//! A draft holds what is right: it stays at whoever prepares the paper, and shows nothing of it by `Debug`.

mod deliver;
mod fraction;
pub(crate) mod lettering;
mod number_range;
mod passage;

use std::{collections::BTreeMap, sync::Arc};

pub(crate) use deliver::{Delivered, Seen, delivered, file_named};
pub use deliver::{Undeliverable, item_of};
pub use fraction::{Fraction, NotAFraction};
pub use number_range::NumberRange;
pub use passage::{Markup, PASSAGE_CHARS_MAX, Passage, PassageFault, Shown};

use protocol::ids::OptionId;
use qti::marks::Marks;

/// A text by language code.
pub type Passages = BTreeMap<String, Passage>;

/// Answers (options, accepted texts, pairs, …) of one draft.
pub const ANSWERS_MAX: usize = 100;

/// One question as its file says it.
#[derive(Clone, PartialEq, Eq)]
pub struct Draft {
    /// The line of the file on which it begins, from 1.
    pub line: u64,
    /// The identifier that the file gives it.
    pub id: Option<String>,
    /// Its name; not shown to candidates.
    pub title: Option<String>,
    /// The category or section it stands in.
    pub category: Option<String>,
    /// The elective that its section belongs to; `None` for a section that everybody gets.
    pub elective: Option<String>,
    /// The least that its section asks for, where the file says it here.
    pub minimum: Option<Marks>,
    /// The labels that its file gives it; [`crate::tagged`] selects by them.
    pub tags: Vec<String>,
    /// What the question is about, with others; empty for nothing.
    pub about: Passages,
    /// The question's own text, without its options.
    pub stem: Passages,
    /// Whether the answer stands within the stem, at the underscores.
    pub is_embedded: bool,
    /// How it is answered, and what is right.
    pub interaction: Interaction,
    /// Whether its options keep the file's order for everybody. They also do where one of them speaks of the others.
    pub is_fixed: bool,
    /// Options that keep their place when the others are shuffled, from 0.
    pub fixed_options: Vec<usize>,
    /// What its file says of it and no paper can, for a person to look at.
    pub remarks: Vec<String>,
    /// Marks for a right response.
    pub marks: Marks,
    /// Marks taken for any wrong response, beside what single answers take.
    pub penalty: Marks,
    /// Shown after an answer by the system that the file is of; kept aside, never part of a paper.
    pub feedback: Option<Passage>,
    /// Files that the question brings with it.
    pub files: Vec<AttachedFile>,
}

/// How a draft is answered, and what is right.
#[derive(Clone, PartialEq, Eq)]
pub enum Interaction {
    /// Choose one option.
    Choice(Vec<DraftOption>),
    /// Choose any options.
    Choices(Vec<DraftOption>, ChoicesRule),
    /// Say whether the stem is true.
    TrueFalse {
        /// What is right.
        is_true: bool,
        /// Kept aside: the first and the second feedback of the file.
        feedback: [Option<Passage>; 2],
    },
    /// Type a number.
    Number(Vec<AcceptedNumber>),
    /// Type a short text.
    ShortText {
        /// What is accepted; `*` stands for any text.
        accepted: Vec<AcceptedText>,
        /// Whether capitals must be as written.
        is_case_sensitive: bool,
    },
    /// Find the answer to each prompt.
    Matching(Vec<Pair>),
    /// The same in several languages: each prompt with its answer, or an answer alone that belongs to none.
    MatchingRows(Vec<(Option<Passages>, Passages)>),
    /// Put the options into an order.
    Order {
        /// They, as the file lists them.
        options: Vec<Passages>,
        /// What is right: options by number, from 1.
        right: Vec<OptionId>,
    },
    /// Write; marked by hand.
    ExtendedText,
    /// Nothing to answer: a text between questions.
    Description,
}

/// How several chosen options are scored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChoicesRule {
    /// Exactly the options with a positive fraction, or nothing.
    AllOrNothing,
    /// The sum of the chosen options' fractions, never below zero.
    SumOfFractions,
}

/// One option of a choice question, as its file gives it.
#[derive(Clone, PartialEq, Eq)]
pub struct DraftOption {
    /// What it says.
    pub text: Passages,
    /// What choosing it brings.
    pub fraction: Fraction,
    /// The file's feedback for this answer; it is read, but candidates never see it.
    pub feedback: Option<Passage>,
}

/// A number that is accepted.
#[derive(Clone, PartialEq, Eq)]
pub struct AcceptedNumber {
    /// The numbers that earn the fraction.
    pub range: NumberRange,
    /// What they bring.
    pub fraction: Fraction,
    /// The file's feedback for this answer; it is read, but candidates never see it.
    pub feedback: Option<Passage>,
}

/// A text that is accepted.
#[derive(Clone, PartialEq, Eq)]
pub struct AcceptedText {
    /// What is to be typed.
    pub text: Passage,
    /// What it brings.
    pub fraction: Fraction,
    /// The file's feedback for this answer; it is read, but candidates never see it.
    pub feedback: Option<Passage>,
}

/// A prompt and its answer.
#[derive(Clone, PartialEq, Eq)]
pub struct Pair {
    /// What is to be matched; `None` for an answer that belongs to no prompt.
    pub prompt: Option<Passage>,
    /// What belongs to the prompt.
    pub answer: Passage,
}

/// A file within the imported one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AttachedFile {
    /// Its name as the texts use it.
    pub name: String,
    /// Its length in bytes.
    pub bytes: usize,
    /// The bytes; many questions may show one picture.
    pub content: Arc<[u8]>,
}

impl Draft {
    /// A draft with nothing but a stem and how it is answered.
    pub fn new(line: u64, stem: Passages, interaction: Interaction) -> Self {
        Self {
            line,
            id: None,
            title: None,
            category: None,
            elective: None,
            minimum: None,
            tags: Vec::new(),
            about: Passages::new(),
            stem,
            is_embedded: false,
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

    /// How a message names it: by its title, else by its text.
    pub(crate) fn name(&self) -> String {
        let stem = || self.stem.values().next().map(Passage::text).unwrap_or_default();
        self.title.clone().unwrap_or_else(stem)
    }

    /// Every text that a candidate would read: the stem, what it is about, then options or prompts and answers, as `(what, texts)`.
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
                // Pairs have one language, the stem's.
                let language = self.stem.keys().next().cloned().unwrap_or_default();
                for (number, pair) in (1..).zip(pairs) {
                    let texts = pair.prompt.iter().chain([&pair.answer]);
                    shown.extend(texts.map(|text| {
                        let texts = Passages::from([(language.clone(), text.clone())]);
                        (format!("pair {number}"), texts)
                    }));
                }
            }
            Interaction::MatchingRows(rows) => {
                for (number, (prompt, answer)) in (1..).zip(rows) {
                    let texts = prompt.iter().chain([answer]).cloned();
                    shown.extend(texts.map(|texts| (format!("pair {number}"), texts)));
                }
            }
            Interaction::Order { options, .. } => {
                let named = options.iter().enumerate();
                shown.extend(named.map(|(place, option)| (option_name(place), option.clone())));
            }
            Interaction::TrueFalse { .. }
            | Interaction::Number(_)
            | Interaction::ShortText { .. }
            | Interaction::ExtendedText
            | Interaction::Description => {}
        }
        shown
    }
}

/// How an option is named to a person: by its letter, or beyond Z by its number.
pub(crate) fn option_name(place: usize) -> String {
    match u8::try_from(place) {
        Ok(place @ 0..26) => format!("option {}", char::from(b'A' + place)),
        Ok(_) | Err(_) => format!("option {}", place + 1),
    }
}

impl Interaction {
    /// The interaction's name in reports; part of the JSON that `parikshactl paper check` prints.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Choice(_) => "choice",
            Self::Choices(..) => "choices",
            Self::TrueFalse { .. } => "true-false",
            Self::Number(_) => "number",
            Self::ShortText { .. } => "short-text",
            Self::Matching(_) | Self::MatchingRows(_) => "matching",
            Self::Order { .. } => "order",
            Self::ExtendedText => "extended-text",
            Self::Description => "description",
        }
    }
}
