//! Recognises a column from the header that people gave it: `Q. No`, `Option 1`, `Correct Answer`, `पर्याय अ`,
//! `stem_mr`.

use protocol::{language::Language, limits::OPTIONS_MAX};

use super::{
    letter,
    words::{KEY_FROM_ZERO, KEY_POSITION, KEY_TEXT, VOCABULARY},
};
use crate::{
    mapping::SKIP,
    tables::vocabulary::{readings, words},
};

/// The words for "option" that precede its letter or number.
const OPTION: [&str; 5] = ["option ", "choice ", "opt ", "पर्याय ", "विकल्प "];

/// Suffixes of leftover columns, as in `stem_old`, that must not be taken for language codes.
const LEFT_OVER: [&str; 4] = ["old", "new", "bak", "tmp"];

/// Headers that look like an option letter with a language code, but are not.
const NO_OPTIONS: [&str; 5] = ["q_no", "q_id", "q_num", "q_ans", "s_no"];

/// The words that head a column of explanations, and the other words that such a header may contain.
const EXPLANATION: &str = "explanation solution rationale feedback स्पष्टीकरण उकल व्याख्या وضاحت";
const EXPLANATION_FILLERS: &str = "answer ans correct general detailed text of the for in उत्तराचे";

/// The letters that papers in Marathi and in Hindi give to options, in their order.
pub(crate) const DEVANAGARI: [&str; 3] = ["अबकडइफ", "कखगघङच", "अबसद"];

/// How the cells of the key column name the right option.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeyStyle {
    /// By letter or by number from 1, such as `B` or `2`.
    Positions,
    /// By number from 0, as programs count.
    FromZero,
    /// By the option's text, such as `Godavari`.
    Texts,
}

pub(super) struct Name {
    pub(super) meaning: Meaning,
    /// The column's canonical name, such as `key` or `a_mr`.
    pub(super) own: String,
    /// Whether the column is an option that the header identifies by number.
    pub(super) is_numbered: bool,
    /// How the column's cells name the right option, if this is a key column whose header says so.
    pub(super) key_style: Option<KeyStyle>,
}

/// A column's meaning. Text columns carry their language code, which is empty if the header names no language.
pub(super) enum Meaning {
    /// A column that is not imported as content.
    Skipped,
    Plain(Plain),
    Section(String),
    Stem(String),
    Passage(String),
    Option(usize, String),
}

/// The columns that do not depend on the language, and so occur at most once.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Plain {
    Item,
    Section,
    Elective,
    Minimum,
    Kind,
    Marks,
    Penalty,
    Key,
    Also,
    Case,
    Fixed,
    Only,
    Tags,
}

const PLAIN: [(&str, Plain); 13] = [
    ("item", Plain::Item),
    ("section", Plain::Section),
    ("elective", Plain::Elective),
    ("minimum", Plain::Minimum),
    ("kind", Plain::Kind),
    ("marks", Plain::Marks),
    ("penalty", Plain::Penalty),
    ("key", Plain::Key),
    ("also", Plain::Also),
    ("case", Plain::Case),
    ("fixed", Plain::Fixed),
    ("only", Plain::Only),
    ("tags", Plain::Tags),
];

/// Strips the word for "option" from a name, so that `Option B` becomes `B`.
pub(crate) fn bare_option(name: &str) -> &str {
    let name = name.trim();
    let starts = |word: &&&str| {
        let start = name.get(..word.len());
        start.is_some_and(|start| start.to_lowercase() == **word)
    };
    OPTION
        .iter()
        .find(starts)
        .map_or(name, |word| name[word.len()..].trim())
}

/// Returns the Devanagari alphabet that `names` use as option letters, if it is unambiguous. `क` alone is not enough,
/// because it is the third letter in Marathi and the first in Hindi.
pub(crate) fn alphabet<'a>(names: impl Iterator<Item = &'a str>) -> Option<&'static str> {
    let is_one = |letter: &char| DEVANAGARI.iter().any(|letters| letters.contains(*letter));
    let used: Vec<char> = names
        .filter_map(|name| {
            let mut letters = name.chars();
            letters.next().filter(|_| letters.next().is_none())
        })
        .filter(is_one)
        .collect();
    let places = |letters: &str| -> Option<Vec<usize>> {
        used.iter()
            .map(|used| letters.chars().position(|letter| letter == *used))
            .collect()
    };
    let mut possible = DEVANAGARI
        .iter()
        .filter(|letters| !used.is_empty() && places(letters).is_some());
    let first = possible.next()?;
    possible
        .all(|other| places(other) == places(first))
        .then_some(first)
}

/// Returns the Devanagari alphabet with which a header row labels its options.
pub(super) fn alphabet_of(header: &[String]) -> Option<&'static str> {
    let labels = header
        .iter()
        .filter_map(|cell| option_label(&without_languages(cell).0));
    alphabet(labels.collect::<Vec<_>>().iter().map(String::as_str))
}

pub(crate) fn language_code(name: &str) -> Option<&'static str> {
    Language::named(name).map(|language| language.code)
}

/// Splits a header into its other words, and the codes of the languages that it names.
fn without_languages(header: &str) -> (Vec<String>, Vec<&'static str>) {
    let (mut words, mut codes) = (words(header), Vec::new());
    words.retain(|word| {
        // These language codes are also English words.
        let code = language_code(word).filter(|_| !matches!(word.as_str(), "as" | "or"));
        codes.extend(code);
        code.is_none()
    });
    codes.dedup();
    (words, codes)
}

/// Returns the language of a column of explanations, which is empty if its header names none. Returns `None` for any other
/// column.
pub(crate) fn explanation_language(header: &str) -> Option<&'static str> {
    let (words, codes) = without_languages(header);
    let is_in = |list: &str, word: &str| {
        list.split(' ')
            .any(|own| own == word || Some(own) == word.strip_suffix('s'))
    };
    let is_one = words.iter().any(|word| is_in(EXPLANATION, word))
        && words
            .iter()
            .all(|word| is_in(EXPLANATION, word) || is_in(EXPLANATION_FILLERS, word));
    (is_one && codes.len() < 2).then(|| codes.first().copied().unwrap_or_default())
}

/// Returns the letter or number in an option's header, such as `Option 1`, `optiona`, `Answer B` or `(C)`.
fn option_label(words: &[String]) -> Option<String> {
    let words: Vec<&str> = words
        .iter()
        .map(String::as_str)
        .filter(|word| !matches!(*word, "text" | "in"))
        .collect();
    let mut prefixes = OPTION.iter().map(|word| word.trim_end()).chain(["answer", "ans"]);
    let is_letter = |label: &str| label.chars().count() == 1 && label.chars().all(char::is_alphabetic);
    let label = match words[..] {
        // These are not options: `Q.` heads the question's column, and `Answer(s)` the key's.
        ["q"] | ["answer" | "ans", "s"] => None,
        [label] if is_letter(label) => Some(label),
        [word] => prefixes
            .find_map(|prefix| word.strip_prefix(prefix))
            .filter(|label| *label != "s"),
        [word, label] => prefixes.any(|prefix| prefix == word).then_some(label),
        _ => None,
    };
    label
        .filter(|label| is_letter(label) || label.parse::<usize>().is_ok())
        .map(str::to_owned)
}

impl Name {
    /// Parses a header cell. `letters` is the Devanagari alphabet of the options, if the table uses one.
    pub(super) fn of(written: &str, letters: Option<&str>) -> Option<Self> {
        let lower = written.to_ascii_lowercase();
        if let Some(name) = Self::exact(&lower).filter(|_| !NO_OPTIONS.contains(&lower.as_str())) {
            return Some(name);
        }
        if super::classifier::Classifier::of(written).is_some() || explanation_language(written).is_some() {
            return Some(Self::new(Meaning::Skipped, SKIP));
        }
        // Look for a language in the whole header, including any remark in it.
        let language = match without_languages(written).1[..] {
            [] => "",
            [code] => code,
            _ => return None,
        };
        readings(written).find_map(|text| Self::of_words(&without_languages(text).0, language, letters))
    }

    fn exact(own: &str) -> Option<Self> {
        Some(Self::new(Meaning::of(own)?, own))
    }

    fn new(meaning: Meaning, own: &str) -> Self {
        Self {
            meaning,
            own: own.to_owned(),
            is_numbered: false,
            key_style: None,
        }
    }

    fn of_words(words: &[String], language: &str, letters: Option<&str>) -> Option<Self> {
        if let Some(label) = option_label(words) {
            let number = label.parse::<usize>().ok();
            let place = match number {
                Some(number) => Some(number.checked_sub(1).filter(|place| *place < OPTIONS_MAX)?),
                None => letters
                    .unwrap_or_default()
                    .chars()
                    .position(|one| label.starts_with(one)),
            };
            let base = place.map_or(label, |place| letter(place).to_ascii_lowercase().to_string());
            return Some(Self {
                is_numbered: number.is_some(),
                ..Self::exact(&column_name(&base, language))?
            });
        }
        let (base, key_style) = match VOCABULARY.name_of(words)? {
            SKIP => return Some(Self::new(Meaning::Skipped, SKIP)),
            KEY_POSITION => ("key", Some(KeyStyle::Positions)),
            KEY_FROM_ZERO => ("key", Some(KeyStyle::FromZero)),
            KEY_TEXT => ("key", Some(KeyStyle::Texts)),
            base => (base, None),
        };
        Some(Self {
            key_style,
            ..Self::exact(&column_name(base, language))?
        })
    }
}

impl Meaning {
    fn of(name: &str) -> Option<Self> {
        if let Some((_, plain)) = PLAIN.iter().find(|(own, _)| *own == name) {
            return Some(Self::Plain(*plain));
        }
        let (base, language) = match name.split_once('_') {
            Some((base, language)) => {
                let is_code = (2..=3).contains(&language.len())
                    && language.bytes().all(|byte| byte.is_ascii_lowercase())
                    && !LEFT_OVER.contains(&language);
                (base, is_code.then(|| language.to_owned())?)
            }
            None => (name, String::new()),
        };
        match base {
            "section" => Some(Self::Section(language)),
            "stem" => Some(Self::Stem(language)),
            "passage" => Some(Self::Passage(language)),
            _ => match base.as_bytes() {
                [letter @ b'a'..=b'z'] => Some(Self::Option(usize::from(letter - b'a'), language)),
                _ => None,
            },
        }
    }
}

/// Builds a text column's canonical name, such as `stem_mr`. An empty `language` adds no suffix.
pub(super) fn column_name(base: &str, language: &str) -> String {
    if language.is_empty() {
        base.to_owned()
    } else {
        format!("{base}_{language}")
    }
}
