//! What a column is, by the name that people gave it: `Q. No`, `Option 1`, `Correct Answer`, `पर्याय अ`, `stem_mr`.

use protocol::{language::Language, limits::OPTIONS_MAX};

use super::{
    letter,
    words::{KEY_FROM_ZERO, KEY_POSITION, KEY_TEXT, VOCABULARY},
};
use crate::{
    mapping::SKIP,
    tables::vocabulary::{readings, words},
};

/// What people call an option, before its letter or number.
const OPTION: [&str; 5] = ["option ", "choice ", "opt ", "पर्याय ", "विकल्प "];

/// What stands behind the names of columns that somebody left over, and is no language.
const LEFT_OVER: [&str; 4] = ["old", "new", "bak", "tmp"];

/// Headers that only look like an option with a language's code.
const NO_OPTIONS: [&str; 5] = ["q_no", "q_id", "q_num", "q_ans", "s_no"];

/// The letters that papers in Marathi and in Hindi give to options, in their order.
pub(crate) const DEVANAGARI: [&str; 3] = ["अबकडइफ", "कखगघङच", "अबसद"];

/// How keys name options.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeyStyle {
    /// By letter or number: `B`, `2`.
    Positions,
    /// By number, as programs count: `0` is the first.
    FromZero,
    /// By what they say: `Godavari`.
    Texts,
}

/// A column's name, understood.
pub(super) struct Name {
    pub(super) meaning: Meaning,
    /// What it is called here: `key`, `a_mr`.
    pub(super) own: String,
    /// Whether it is an option with a number.
    pub(super) is_numbered: bool,
    /// How the keys are meant, where this is a name of their column that says so.
    pub(super) key_style: Option<KeyStyle>,
}

/// A column's meaning. Texts have the code of their language, or none where the column names none.
pub(super) enum Meaning {
    /// What candidates never see.
    Skipped,
    Plain(Plain),
    Section(String),
    Stem(String),
    Passage(String),
    Option(usize, String),
}

/// Columns that a file has once.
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

/// What an option is called without the word before it: `B` of `Option B`.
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

/// The letters by which these name options: `क` is the third in Marathi and the first in Hindi, so that one alone says nothing.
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

/// The letters that a header gives to options.
pub(super) fn alphabet_of(header: &[String]) -> Option<&'static str> {
    let labels = header
        .iter()
        .filter_map(|cell| option_label(&without_languages(cell).0));
    alphabet(labels.collect::<Vec<_>>().iter().map(String::as_str))
}

/// The code of a language by its name.
pub(crate) fn language_code(name: &str) -> Option<&'static str> {
    Language::named(name).map(|language| language.code)
}

/// A header's other words, and the codes of the languages that it names.
fn without_languages(header: &str) -> (Vec<String>, Vec<&'static str>) {
    let (mut words, mut codes) = (words(header), Vec::new());
    words.retain(|word| {
        // These codes are English words too.
        let code = language_code(word).filter(|_| !matches!(word.as_str(), "as" | "or"));
        codes.extend(code);
        code.is_none()
    });
    codes.dedup();
    (words, codes)
}

/// The letter or number in the header of an option: `Option 1`, `optiona`, `Answer B`, `(C)`.
fn option_label(words: &[String]) -> Option<String> {
    let words: Vec<&str> = words
        .iter()
        .map(String::as_str)
        .filter(|word| !matches!(*word, "text" | "in"))
        .collect();
    let mut prefixes = OPTION.iter().map(|word| word.trim_end()).chain(["answer", "ans"]);
    let is_letter = |label: &str| label.chars().count() == 1 && label.chars().all(char::is_alphabetic);
    let label = match words[..] {
        // `Q.` is the question, and `Answer(s)` the key.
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
    /// Options may have these letters.
    pub(super) fn of(written: &str, letters: Option<&str>) -> Option<Self> {
        let lower = written.to_ascii_lowercase();
        if let Some(name) = Self::exact(&lower).filter(|_| !NO_OPTIONS.contains(&lower.as_str())) {
            return Some(name);
        }
        if super::classifier::Classifier::of(written).is_some() {
            return Some(Self::new(Meaning::Skipped, SKIP));
        }
        // A language counts also where it stands in a remark.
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

/// A text column's name in the file; a language without a code has none behind it.
pub(super) fn column_name(base: &str, language: &str) -> String {
    if language.is_empty() {
        base.to_owned()
    } else {
        format!("{base}_{language}")
    }
}
