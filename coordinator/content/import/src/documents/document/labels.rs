//! Parses the labels before questions, statements and options: `Q.1`, `(a)`, `२)`, `الف)`.

use super::words::{self, after_word};
use crate::{
    digits::{self, digit},
    documents::blocks::is_blank,
};

/// The letter sequences that label lists. Some share letters: `क` is the third letter in Marathi lists and the first in
/// Hindi lists.
const ALPHABETS: [&str; 22] = [
    "a b c d e f g h i j k l m n o p q r s t u v w x y z",
    "i ii iii iv v vi vii viii ix x",
    "अ ब क ड इ फ",
    "अ ब क ड ई",
    "अ ब स द य",
    "अ आ इ ई उ ऊ",
    "क ख ग घ ङ च",
    "ए बी सी डी ई",
    "ا ب ج د ه و",
    "ا ب پ ت ٹ",
    "ا ب ت ث",
    "ا ب ٻ ڀ",
    "ক খ গ ঘ ঙ",
    "অ আ ই ঈ",
    "અ બ ક ડ ઇ",
    "ક ખ ગ ઘ",
    "ಅ ಆ ಇ ಈ ಉ",
    "ಅ ಬ ಕ ಡ",
    "ಎ ಬಿ ಸಿ ಡಿ",
    "అ ఆ ఇ ఈ ఉ",
    "ఎ బి సి డి",
    "அ ஆ இ ஈ உ",
];
/// The maximum length of a label's [`Name`], as in `viii` and `1000`.
const NAME_CHARS_MAX: usize = 4;
/// The maximum number of labels examined in one line: ten for each option of the longest list.
const LINE_LABELS_MAX: usize = 260;

/// The number or letter of a label, without its punctuation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Name {
    Number(u16),
    Letter(&'static str),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Sequence {
    Numbers,
    Letters(&'static str),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Punctuation {
    /// As in `1.`
    Stop,
    /// As in `1)`.
    Closing,
    /// As in `(1)`.
    Brackets,
    /// As in `Q.1`, with any punctuation after the number.
    QuestionWord,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Label {
    pub(super) name: Name,
    pub(super) punctuation: Punctuation,
    pub(super) is_capital: bool,
    /// The label's length in bytes, including its punctuation.
    pub(super) length: usize,
}

impl Name {
    pub(super) fn of(word: &str) -> Option<Self> {
        if word.chars().nth(NAME_CHARS_MAX).is_some() {
            return None;
        }
        if word.chars().all(|character| digit(character).is_some()) {
            return digits::plain(word).parse().ok().map(Self::Number);
        }
        let word = match word {
            "الف" | "أ" => "ا",
            "ہ" | "ھ" => "ه",
            other => other,
        };
        let alphabets = ALPHABETS
            .iter()
            .filter(|alphabet| alphabet.is_ascii() == word.is_ascii());
        alphabets
            .flat_map(|alphabet| alphabet.split(' '))
            .find(|letter| letter.eq_ignore_ascii_case(word))
            .map(Self::Letter)
    }

    pub(super) fn number(self) -> Option<u16> {
        match self {
            Self::Number(number) => Some(number),
            Self::Letter(_) => None,
        }
    }

    pub(super) fn follows(self, other: Self) -> bool {
        Sequence::all().any(|sequence| {
            sequence
                .place(other)
                .is_some_and(|place| sequence.place(self) == Some(place + 1))
        })
    }

    /// Returns the sequences that begin with this name.
    pub(super) fn begins(self) -> impl Iterator<Item = Sequence> {
        Sequence::all().filter(move |sequence| match (sequence, self) {
            (Sequence::Letters(alphabet), Self::Letter(letter)) => alphabet.split(' ').next() == Some(letter),
            _ => sequence.place(self) == Some(0),
        })
    }
}

impl Sequence {
    pub(super) const LATIN: Self = Self::Letters(ALPHABETS[0]);

    pub(super) fn all() -> impl Iterator<Item = Self> {
        [Self::Numbers].into_iter().chain(ALPHABETS.map(Self::Letters))
    }

    /// Returns the index of `name` in this sequence, from 0.
    pub(super) fn place(self, name: Name) -> Option<usize> {
        match (self, name) {
            (Self::Numbers, Name::Number(number @ 1..=26)) => Some(usize::from(number) - 1),
            (Self::Letters(alphabet), Name::Letter(letter)) => {
                alphabet.split(' ').position(|own| own == letter)
            }
            _ => None,
        }
    }
}

/// Parses the number or letter at the beginning of `text`, and returns it with the rest of the text.
pub(super) fn name_at(text: &str) -> Option<(Name, &str)> {
    let is_number = digit(text.chars().next()?).is_some();
    let belongs = |character: &char| {
        if is_number {
            digit(*character).is_some()
        } else {
            words::is_letter(*character)
        }
    };
    let length = text
        .chars()
        .take(NAME_CHARS_MAX + 1)
        .take_while(belongs)
        .map(char::len_utf8)
        .sum();
    Some((Name::of(&text[..length])?, &text[length..]))
}

impl Label {
    /// Parses the label at the beginning of a line, which may be a question label such as `Q.1`.
    pub(super) fn of_line(text: &str) -> Option<Self> {
        Self::with_question_word(text).or_else(|| Self::at(text))
    }

    /// Parses the label of an option or a statement at the beginning of `text`.
    pub(super) fn at(text: &str) -> Option<Self> {
        let opened = text
            .strip_prefix(['(', '['])
            .map(|rest| rest.trim_start_matches(is_blank));
        let written = opened.unwrap_or(text);
        let (name, after) = name_at(written)?;
        let spaced = after.trim_start_matches(is_blank);
        let closed = spaced
            .strip_prefix([')', ']'])
            .or_else(|| after.strip_prefix(".)"));
        let (punctuation, rest) = match (opened, closed) {
            (Some(_), closed) => (Punctuation::Brackets, closed?),
            (None, Some(rest)) => (Punctuation::Closing, rest),
            (None, None) => {
                let rest = after.strip_prefix(['.', '۔', '।'])?;
                // Neither `1.5 kg` nor `i.e.` begins with a label.
                let is_word = rest.starts_with(words::is_letter) && rest.chars().nth(1) != Some('.');
                let is_apart = rest
                    .chars()
                    .next()
                    .is_none_or(|next| is_blank(next) || next == crate::documents::blocks::OBJECT);
                (Punctuation::Stop, (is_apart || is_word).then_some(rest)?)
            }
        };
        let rest = rest
            .strip_prefix(". ")
            .filter(|_| closed.is_some())
            .unwrap_or(rest);
        Some(Self {
            name,
            punctuation,
            is_capital: written.starts_with(char::is_uppercase),
            length: text.len() - rest.len(),
        })
    }

    fn with_question_word(text: &str) -> Option<Self> {
        let (number, after) = words::question_number(after_word(text, words::QUESTION)?)?;
        let spaced = after.trim_start_matches(is_blank);
        let marks = [".)", ":-", ".", ")", ":", "۔", "।", "- ", "– "];
        let rest = match marks.iter().find_map(|mark| spaced.strip_prefix(mark)) {
            Some(rest) => rest,
            // In `Q1 = 5` and `Q1 is`, `Q1` is a quartile and not a label.
            None if spaced.starts_with(|next: char| next.is_lowercase() || "=,-–".contains(next)) => {
                return None;
            }
            None => spaced,
        };
        Some(Self {
            name: Name::Number(number),
            punctuation: Punctuation::QuestionWord,
            is_capital: false,
            length: text.len() - rest.len(),
        })
    }

    /// Returns whether a list of options or statements can begin with this label.
    pub(super) fn is_first(self) -> bool {
        self.punctuation != Punctuation::QuestionWord && self.name.begins().next().is_some()
    }

    /// Returns whether both labels have the same style: punctuation, case, and number or letter.
    pub(super) fn is_like(self, other: Self) -> bool {
        let shape = |label: Self| (label.punctuation, label.is_capital, label.name.number().is_some());
        shape(self) == shape(other)
    }
}

/// Returns the length of a word for question that begins `text` without a number, as in `Q. Which` or `Question:`.
pub(super) fn question_word(text: &str) -> Option<usize> {
    let after = after_word(text, words::ONE_QUESTION)?;
    let marks = [".)", ".:", ":-", ".", ")", ":", "ः", "۔", "।", "- ", "– "];
    let rest = marks.iter().find_map(|mark| after.strip_prefix(mark))?;
    // A small `q.` labels an entry of a list, and `Q.E.D.` labels nothing.
    let is_other = text.starts_with('q')
        || rest.starts_with(words::is_letter) && rest.chars().nth(1) == Some('.')
        || Label::with_question_word(text).is_some()
        || after_word(rest.trim_start(), words::NUMBER)
            .is_some_and(|rest| rest.chars().all(words::is_separator));
    (!is_other).then_some(text.len() - rest.len())
}

/// Returns the labels that follow a blank within a line, with their byte offsets.
pub(super) fn within(text: &str) -> impl Iterator<Item = (usize, Label)> {
    let (mut is_in_brackets, mut is_after_blank) = (false, false);
    text.char_indices()
        .filter_map(move |(at, character)| {
            let label = is_after_blank.then(|| Label::at(&text[at..])).flatten();
            // The `3)` in `(2 + 3)` closes a bracket, and is not a label.
            let label = label.filter(|label| !is_in_brackets || label.punctuation != Punctuation::Closing);
            is_after_blank = is_blank(character);
            is_in_brackets = "([".contains(character) || is_in_brackets && !")]\t".contains(character);
            Some((at, label?))
        })
        .take(LINE_LABELS_MAX)
}

/// Parses a number that lacks its full stop and is followed by a sentence, as in `2 Who`. Returns the number and the
/// sentence.
pub(super) fn number_before_sentence(text: &str) -> Option<(u16, &str)> {
    let (name, rest) = name_at(text)?;
    let rest = rest.trim_start_matches(words::is_separator);
    let is_sentence = rest.starts_with(|first: char| first.is_alphabetic() && !first.is_lowercase());
    Some((name.number().filter(|_| is_sentence)?, rest))
}
