//! Separates a key from the reason that follows it on its line, as in `Ans: (b) - It pumps blood`.

use super::{Split, comparable, labelled_text, names_another};
use crate::documents::{
    blocks::text_of,
    document::{kinds::lone_name, words},
};

/// The signs between a key and its reason. A word such as `because` is part of the reason.
const SIGNS: [&str; 8] = [" - ", " – ", " — ", "—", ": ", ". ", ")- ", ")– "];
const BECAUSE: &str = "because|since|कारण|क्योंकि|کیونکہ";
/// The maximum number of places in one line at which a reason may begin.
const PLACES_MAX: usize = 8;

/// Returns the places at which a reason of several words may begin in `text`: where the key would end, and where the
/// reason would begin. A full stop directly after a letter or number belongs to its label.
pub(in crate::documents::document) fn reasons(text: &str) -> impl Iterator<Item = (usize, usize)> {
    let place = move |(at, _): (usize, char)| {
        let rest = &text[at..];
        let sign = SIGNS.iter().find(|sign| rest.starts_with(**sign));
        match sign {
            Some(&". ") if lone_name(&text[..at]).is_some() && !text[..at].ends_with([')', ']']) => None,
            Some(sign) => Some((at + usize::from(sign.starts_with(')')), at + sign.len())),
            None => words::after_word(rest.strip_prefix(' ')?, BECAUSE)
                .map(|_| (text[..at].trim_end_matches(',').len(), at + 1)),
        }
    };
    let has_words = move |(_, start): &(usize, usize)| {
        let reason = text[*start..].trim();
        reason.contains(' ') && reason.contains(char::is_alphabetic)
    };
    text.char_indices()
        .skip(1)
        .filter_map(place)
        .take(PLACES_MAX)
        .filter(has_words)
}

impl Split {
    /// Returns the key at the beginning of `text` and the reason behind it, if there is one.
    pub(in crate::documents::document) fn key_and_reason<'a>(
        &self,
        text: &'a str,
    ) -> Option<(&'a str, &'a str)> {
        let is_option = |text: &str| {
            let text = comparable(text);
            self.options
                .iter()
                .any(|option| comparable(&text_of(&option.blocks)) == text)
        };
        let repeats =
            |key: &str| is_option(key) || labelled_text(key).is_some_and(|(_, text)| is_option(text));
        let is_key = |key: &str| {
            if self.options.is_empty() {
                words::truth(key).is_some()
            } else {
                lone_name(key).is_some() || repeats(key) || self.places_of(key).is_some()
            }
        };
        let parts = reasons(text).map(|(end, start)| (text[..end].trim(), text[start..].trim()));
        let (key, reason) = parts.filter(|(key, _)| is_key(key)).last()?;
        let is_reason =
            !repeats(text) && !is_option(reason) && !names_another(reason) && !self.ends_with_option(reason);
        is_reason.then_some((key, reason))
    }
}
