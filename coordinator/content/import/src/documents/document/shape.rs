//! Classifies lines by their shape, so that similar lines can be grouped. Lines of the same shape share one warning
//! when they are left out, and the paper setter can leave them all out at once.

use super::{labels::Label, words};
use crate::{
    digits,
    documents::blocks::{Block, OBJECT},
};

/// The maximum number of words before the colon of a [`Shape::Field`].
const CAPTION_WORDS_MAX: usize = 4;
const EXAM_WORDS_MAX: usize = 10;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Shape {
    /// A line such as `QuestionID : 501`, identified by its caption.
    Field(String),
    /// A line such as `State TET 2019`, which names the exam in which a question was asked.
    Exam,
    /// Any other line, identified by its first two words.
    Words(String),
}

/// Returns the words of `text` in lower case, without digits and punctuation.
fn letters(text: &str) -> Vec<String> {
    let words = text.split(|character| !words::is_letter(character));
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

pub(super) fn first_word(text: &str) -> Option<String> {
    letters(text).into_iter().next()
}

fn names_exam(text: &str) -> bool {
    let plain = digits::plain(text);
    let mut numbers = plain.split(|character: char| !character.is_ascii_digit());
    let is_acronym =
        |word: &str| word.matches(char::is_uppercase).count() > 1 && !word.contains(char::is_lowercase);
    numbers.any(|number| number.parse().is_ok_and(|year: u16| (1950..2100).contains(&year)))
        && text.split_whitespace().nth(EXAM_WORDS_MAX).is_none()
        && !text.starts_with(char::is_lowercase)
        && (text.split_whitespace().any(is_acronym)
            || text.starts_with(['(', '['])
            || words::mentions(text, words::EXAM))
}

impl Shape {
    /// Returns `None` for tables and for lines with pictures or formulas, which never match another line.
    pub(super) fn of(block: &Block) -> Option<Self> {
        let text = block
            .as_line()
            .map(|line| line.text.as_str())
            .filter(|text| !text.contains(OBJECT))?;
        let is_free = Label::of_line(text).is_none();
        let caption = text.split_once([':', '：']).map(|(caption, _)| letters(caption));
        match caption.filter(|caption| (1..=CAPTION_WORDS_MAX).contains(&caption.len())) {
            Some(caption) if is_free => Some(Self::Field(caption.join(" "))),
            _ if is_free && names_exam(text) => Some(Self::Exam),
            _ => match letters(text).as_slice() {
                [one, two, ..] => Some(Self::Words(format!("{one} {two}"))),
                _ if is_free => Some(Self::Words(text.replace(|one| digits::digit(one).is_some(), ""))),
                _ => Some(Self::Words(text.to_owned())),
            },
        }
    }

    /// Returns whether the line is a note about a question (a field or an exam's name), rather than prose.
    pub(super) fn is_note(&self) -> bool {
        !matches!(self, Self::Words(_))
    }
}
