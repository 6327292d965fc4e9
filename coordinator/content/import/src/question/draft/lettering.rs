//! Adds labels to the options of a question that has an option such as `Both (a) and (b)`. The labels become part of
//! the options' texts, in the script that the setter used, so that every page, printout and screen reader has them.

use super::{Draft, DraftOption, Passage, Passages, Shown};
use crate::text::order::{may_refer_to_others, named, names_letters};

/// The alphabets and numberings with which options are labelled.
const ALPHABETS: [&str; 11] = [
    "a b c d e f g h",
    "1 2 3 4 5 6 7 8",
    "i ii iii iv v vi",
    "अ ब क ड इ फ",
    "क ख ग घ ङ च",
    "الف ب ج د ہ و",
    "ا ب ج د ہ و",
    "ক খ গ ঘ ঙ",
    "અ બ ક ડ ઇ",
    "ಎ ಬಿ ಸಿ ಡಿ",
    "ఎ బి సి డి",
];

/// Returns the options' texts as candidates read them, with labels where they are needed.
pub(super) fn option_texts(draft: &Draft, options: &[DraftOption]) -> Vec<Passages> {
    let mut all: Vec<Passages> = options.iter().map(|option| option.text.clone()).collect();
    for language in draft.stem.keys() {
        for (texts, label) in all
            .iter_mut()
            .zip(labels(draft, options, language).unwrap_or_default())
        {
            if let Some(text) = texts.get_mut(language).filter(|text| !text.is_empty())
                && let Some(own) = labelled(text, &label)
            {
                *text = own;
            }
        }
    }
    all
}

/// Returns a label for each option, if one option unambiguously refers to earlier ones by their labels, as in
/// `Both (a) and (b)`. Otherwise `None`.
pub(crate) fn labels(draft: &Draft, options: &[DraftOption], language: &str) -> Option<Vec<String>> {
    let texts = options.iter().map(|option| option.text.get(language).map(plain));
    let texts: Vec<String> = texts.collect::<Option<_>>()?;
    let refers = |text: &str| {
        names_letters(text)
            || ["both", "option"]
                .iter()
                .any(|word| text.to_lowercase().contains(word))
                && named(text).len() > 1
    };
    texts
        .iter()
        .enumerate()
        .filter(|(_, text)| refers(text) && may_refer_to_others(text))
        .find_map(|(place, text)| {
            let names = named(text);
            let labels = ALPHABETS
                .iter()
                .map(|alphabet| alphabet.split(' ').collect::<Vec<_>>())
                .find(|labels| {
                    labels.len() >= texts.len()
                        && names.iter().all(|name| labels[..place].contains(&name.as_str()))
                })?;
            // The letters may instead refer to statements in the stem, or be part of the earlier options, as with
            // vitamins A and B.
            let are_used_in = |text: &str| {
                names.iter().all(|name| {
                    text.split(|sign: char| sign.is_whitespace() || sign.is_ascii_punctuation())
                        .any(|word| word == name)
                })
            };
            if are_used_in(&asked(draft, language))
                || are_used_in(&texts[..place].join(" ").to_lowercase())
                || texts[..place].iter().any(|text| names_letters(text))
            {
                return None;
            }
            let is_capital = text
                .split(|sign: char| !sign.is_alphabetic())
                .any(|word| names.iter().any(|name| name.to_uppercase() == word));
            Some(
                labels
                    .into_iter()
                    .map(|label| {
                        if is_capital {
                            label.to_uppercase()
                        } else {
                            label.to_owned()
                        }
                    })
                    .collect(),
            )
        })
}

/// Returns whether the stem or passage has a labelled statement for each letter that `option` mentions.
pub(crate) fn names_statements(draft: &Draft, language: &str, option: &str) -> bool {
    let asked = asked(draft, language);
    let labels = asked
        .split_whitespace()
        .filter(|word| word.ends_with([')', '.', ':']));
    named(option).iter().all(|name| {
        labels
            .clone()
            .any(|label| label.trim_matches(['(', ')', '.', ':']) == name)
    })
}

/// Normalises an option's text, so that `Both(a)&(b) are correct` becomes `Both (a) & (b)`.
fn plain(option: &Passage) -> String {
    let mut text = option.text();
    if text.to_lowercase().contains("both") {
        text = text.replace('(', " (").replace('&', " & ");
    }
    let bare = [" are correct", " are true"]
        .iter()
        .find_map(|end| text.trim_end_matches('.').strip_suffix(end));
    bare.unwrap_or(&text).to_owned()
}

/// Returns the passage and the stem in lower case.
fn asked(draft: &Draft, language: &str) -> String {
    let texts = [&draft.about, &draft.stem].map(|texts| texts.get(language).map_or_default(Passage::text));
    texts.join(" ").to_lowercase()
}

fn labelled(text: &Passage, label: &str) -> Option<Passage> {
    let written = text.written().trim_start();
    let is_paragraph = matches!(text.shown(), Shown::Html(_))
        && ["<p>", "<p ", "<div"].iter().any(|tag| written.starts_with(tag));
    let (tag, rest) = written.split_at(if is_paragraph { written.find('>')? + 1 } else { 0 });
    Passage::new(text.markup(), &format!("{tag}({label}) {rest}")).ok()
}
