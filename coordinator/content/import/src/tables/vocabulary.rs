//! Recognises a header by its words, regardless of their order, case, spacing or language. `Name of the Teacher`,
//! `studentName` and `शिक्षकाचे नाव` all reduce to the terms `person` and `name`. A header with any unknown word is not
//! recognised, and the user is asked about it.

use std::collections::{BTreeSet, HashMap};

use crate::digits::digit;

/// The maximum size of a header. A longer cell is a sentence.
const HEADER_BYTES_MAX: usize = 200;

/// The maximum number of words that form one vocabulary entry, as `hall ticket` does.
const PHRASE_WORDS_MAX: usize = 3;

/// The suffixes that are ignored: the English plural, and Marathi's possessive endings.
const ENDINGS: [&str; 11] = ["", "s", "चे", "चा", "ची", "ाचे", "ाचा", "ाची", "ांचे", "ांचा", "ेचे"];

/// A term and its space-separated synonyms. A phrase is written as one word.
pub(crate) type Synonyms = (&'static str, &'static str);

/// A column's name, the terms that its header must have, and the further terms that it may have.
pub(crate) type Rule = (&'static str, &'static str, &'static str);

/// The synonyms shared by every kind of table. The empty term is for filler words.
const COMMON: [Synonyms; 6] = [
    ("", "of the for in your का की के"),
    ("no", "number num nr क्र क्रं क्रमांक संख्या सं नंबर नं نمبر"),
    // `No. of students` is a count, not a person's number.
    ("count", "noof numberof"),
    ("serial", "sr sl s sn अ अनु क्रम"),
    ("id", "आयडी आईडी"),
    ("name", "नाव नांव नाम نام"),
];

pub(crate) struct Vocabulary {
    terms: HashMap<&'static str, &'static str>,
    rules: &'static [Rule],
}

impl Vocabulary {
    pub(crate) fn new(synonyms: &[Synonyms], rules: &'static [Rule]) -> Self {
        let entries = COMMON.iter().chain(synonyms).flat_map(|(term, words)| {
            term.split_whitespace()
                .chain(words.split_whitespace())
                .map(|word| (word, *term))
        });
        Self {
            terms: entries.collect(),
            rules,
        }
    }

    /// Returns the column name of the first rule that matches these [`words`].
    pub(crate) fn name_of(&self, words: &[String]) -> Option<&'static str> {
        let terms = self.terms_of(words)?;
        let fits = |(_, required, optional): &&Rule| {
            let allowed = || required.split(' ').chain(optional.split(' '));
            required.split(' ').all(|term| terms.contains(term))
                && terms.iter().all(|term| allowed().any(|known| known == *term))
        };
        self.rules.iter().find(fits).map(|(name, ..)| *name)
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &'static str> {
        self.rules.iter().map(|(name, ..)| *name)
    }

    fn terms_of(&self, mut words: &[String]) -> Option<BTreeSet<&'static str>> {
        let mut terms = BTreeSet::new();
        while let Some(word) = words.first() {
            let mut lengths = (1..=words.len().min(PHRASE_WORDS_MAX)).rev();
            let phrase = lengths.find_map(|length| Some((length, self.term(&words[..length].concat())?)));
            match phrase {
                Some((_, term)) => terms.extend([term]),
                None => terms.extend(self.compound(word)?),
            }
            words = &words[phrase.map_or(1, |(length, _)| length)..];
        }
        terms.remove("");
        Some(terms)
    }

    fn term(&self, word: &str) -> Option<&'static str> {
        ENDINGS
            .iter()
            .find_map(|ending| self.terms.get(word.strip_suffix(ending)?).copied())
    }

    /// Splits a word that is two known words without a space, such as `correctanswer`.
    fn compound(&self, word: &str) -> Option<[&'static str; 2]> {
        let halves = word.char_indices().map(|(at, _)| word.split_at(at));
        halves
            .filter_map(|(first, second)| Some([self.term(first)?, self.term(second)?]))
            // Neither half may be a filler word: `incorrect` is not `in correct`.
            .find(|terms| !terms.contains(&""))
    }
}

/// Splits a header into lower-case words with ASCII digits. It splits at punctuation, spaces, camel case and the edges
/// of numbers.
pub(crate) fn words(header: &str) -> Vec<String> {
    if header.len() > HEADER_BYTES_MAX {
        return Vec::new();
    }
    let (mut spaced, mut last) = (String::new(), ' ');
    for letter in header
        .chars()
        .filter(|letter| !matches!(letter, '\u{200c}' | '\u{200d}'))
    {
        let letter = digit(letter).unwrap_or(letter);
        let is_sign = letter.is_ascii_punctuation() || matches!(letter, '’' | '–' | '—' | '।' | '॰');
        if is_sign
            || letter.is_ascii_digit() != last.is_ascii_digit()
            || (letter.is_uppercase() && last.is_lowercase())
        {
            spaced.push(' ');
        }
        spaced.extend(letter.to_lowercase().filter(|_| !is_sign));
        last = letter;
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

/// Returns the forms of a header to try: all of it, then without its last bracketed remark, then without any.
/// `Marks (each)` thus also reads as `Marks`.
pub(crate) fn readings(header: &str) -> impl Iterator<Item = &str> {
    let shorter = [header.rsplit_once('('), header.split_once('(')];
    std::iter::once(header).chain(shorter.into_iter().flatten().map(|(start, _)| start))
}
