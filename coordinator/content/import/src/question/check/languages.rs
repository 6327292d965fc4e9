//! Checks that a question is the same in every language, and that its images can be shown. A candidate who reads
//! Marathi must get the same options, numbers and pictures as one who reads English.

use std::collections::{BTreeMap, BTreeSet};

use super::Finding;
use crate::{
    digits::digit,
    draft::{Draft, Passage, Passages, Shown, file_named},
};

/// Whether a language may have pictures of its own. It may in a paper with one document per language, because diagrams
/// have translated labels.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pictures {
    Shared,
    Translatable,
}

pub(super) fn all<'a>(drafts: impl Iterator<Item = &'a Draft>) -> BTreeSet<String> {
    drafts.flat_map(|draft| draft.stem.keys().cloned()).collect()
}

/// Returns findings for texts that are missing in a language, or whose numbers or images differ between languages.
pub(super) fn differences(draft: &Draft, languages: &BTreeSet<String>, pictures: Pictures) -> Vec<Finding> {
    if languages.len() < 2 {
        return Vec::new();
    }
    let texts = draft.shown();
    let pictures = if pictures == Pictures::Translatable && has_moved_picture(draft) {
        Pictures::Shared
    } else {
        pictures
    };
    texts
        .iter()
        .flat_map(|(part, texts)| of_text(draft, part, texts, languages, pictures))
        .collect()
}

fn of_text(
    draft: &Draft,
    part: &str,
    texts: &Passages,
    languages: &BTreeSet<String>,
    pictures: Pictures,
) -> Vec<Finding> {
    let mut found = Vec::new();
    let missing = languages
        .iter()
        .filter(|language| texts.get(*language).is_none_or(Passage::is_empty));
    for language in missing {
        let problem = format!("{part} has no text in `{language}`, which the paper is given in; write it");
        found.push(Finding::blocks(draft, problem));
    }
    let mut given = texts.iter();
    let Some((main, first)) = given.next() else {
        return found;
    };
    let mut translated = Vec::new();
    for (language, other) in given {
        let (here, there) = (numbers(&with_powers(first)), numbers(&with_powers(other)));
        if here != there {
            let problem = format!(
                "{part} has the numbers {} in `{main}` but {} in `{language}`; make them the same",
                listed(&here),
                listed(&there)
            );
            found.push(Finding::blocks(draft, problem));
        }
        let (here, there) = (names(first), names(other));
        if here == there {
            continue;
        }
        if pictures == Pictures::Translatable && here.len() == there.len() {
            translated.push(language.as_str());
        } else {
            let problem =
                format!("{part} shows other images in `{main}` than in `{language}`; show the same");
            found.push(Finding::blocks(draft, problem));
        }
    }
    if !translated.is_empty() {
        let problem = format!(
            "{part} has another picture in `{}` than in `{main}`, and each language shows its own; check in the proof that only their words differ",
            translated.join("`, `")
        );
        found.push(Finding::warns(draft, problem));
    }
    found
}

/// Returns whether two languages show the same picture in different places, such as in different options. That cannot
/// be a translation, and among options it changes the right answer.
fn has_moved_picture(draft: &Draft) -> bool {
    let mut places: BTreeMap<String, BTreeMap<String, Vec<_>>> = BTreeMap::new();
    for (part, (_, texts)) in draft.shown().into_iter().enumerate() {
        for (language, text) in texts {
            for (index, name) in names(&text).into_iter().enumerate() {
                let by_language = places.entry(name).or_default();
                by_language
                    .entry(language.clone())
                    .or_default()
                    .push((part, index));
            }
        }
    }
    places
        .values()
        .any(|by_language| by_language.values().min() != by_language.values().max())
}

fn names(passage: &Passage) -> Vec<String> {
    passage.images().into_iter().map(|image| image.name).collect()
}

fn listed(numbers: &[String]) -> String {
    match numbers {
        [] => "(none)".to_owned(),
        numbers => numbers.join(", "),
    }
}

/// Returns the text with `^` around superscripts and subscripts, whether they are written like `10³` or like
/// `१०<sup>३</sup>`.
fn with_powers(passage: &Passage) -> String {
    let text = match passage.shown() {
        Shown::Html(fragment) => fragment.text_with_powers(),
        Shown::Plain(_) | Shown::Unrendered => passage.text(),
    };
    let mut apart = String::with_capacity(text.len());
    let mut was_power = false;
    for character in text.chars() {
        let power = power(character);
        if power.is_some() != was_power {
            apart.push('^');
        }
        was_power = power.is_some();
        apart.push(power.unwrap_or(character));
    }
    apart
}

/// Converts a superscript or subscript digit to its ASCII digit.
fn power(sign: char) -> Option<char> {
    match sign {
        '¹' => Some('1'),
        '²' => Some('2'),
        '³' => Some('3'),
        '⁰' | '⁴'..='⁹' => char::from_digit(u32::from(sign) - 0x2070, 10),
        '₀'..='₉' => char::from_digit(u32::from(sign) - 0x2080, 10),
        _ => None,
    }
}

/// Returns the numbers in `text`, sorted as strings. Digits of all supported scripts are converted to ASCII, and
/// grouping separators are dropped.
fn numbers(text: &str) -> Vec<String> {
    let mut numbers: Vec<String> = Vec::new();
    let mut number = String::new();
    let text = crate::digits::plain(text);
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let continues = characters.peek().is_some_and(|next| digit(*next).is_some());
        match (digit(character), character) {
            (Some(digit), _) => number.push(digit),
            (None, '.' | '٫') if !number.is_empty() && continues => number.push('.'),
            (None, ',' | '٬') if !number.is_empty() && continues => {}
            (None, _) if !number.is_empty() => numbers.push(std::mem::take(&mut number)),
            (None, _) => {}
        }
    }
    if !number.is_empty() {
        numbers.push(number);
    }
    numbers.sort();
    numbers
}

/// Returns findings for images that are missing, external, or have no alternative text.
pub(super) fn images(draft: &Draft) -> Vec<Finding> {
    let mut found = Vec::new();
    for (part, texts) in draft.shown() {
        for image in texts.values().flat_map(Passage::images) {
            let name = image.name.as_str();
            if name.is_empty() {
                let problem = format!("{part} shows an image from elsewhere; put the file into the import");
                found.push(Finding::blocks(draft, problem));
            } else if texts
                .values()
                .map(Passage::files)
                .chain([&draft.files[..]])
                .all(|files| file_named(files, name).is_none())
            {
                let problem = format!("{part} shows the image `{name}`, which is not in the file; add it");
                found.push(Finding::blocks(draft, problem));
            }
            if image.text.trim().is_empty() {
                let problem = format!(
                    "{part}: the image `{name}` has no text for those who do not see it; write what it shows as its alternative text"
                );
                found.push(Finding::blocks(draft, problem));
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::draft::Markup;

    #[test]
    fn numbers_are_compared_by_value_of_their_digits_not_by_script_or_grouping() {
        assert_eq!(numbers("1,00,000 and 3.5."), ["100000", "3.5"]);
        assert_eq!(numbers("३.५ और १००,०००"), ["100000", "3.5"]);
        assert_eq!(numbers("a1b2, 3"), ["1", "2", "3"]);
        assert!(numbers("none").is_empty());
    }

    #[test]
    fn a_power_is_the_same_however_it_is_written() {
        let read = |markup, text| numbers(&with_powers(&Passage::new(markup, text).unwrap()));
        let signs = read(Markup::Plain, "10³ m, x¹², H₂O");
        assert_eq!(signs, ["10", "12", "2", "3"]);
        assert_eq!(
            read(Markup::Html, "१०<sup>३</sup> m, x<sup>१२</sup>, H<sub>2</sub>O"),
            signs
        );
        assert_ne!(
            read(Markup::Html, "१०<sup>४</sup> m"),
            read(Markup::Plain, "10³ m")
        );
    }
}
