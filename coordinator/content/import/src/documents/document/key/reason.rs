//! Separates a key from the reason that follows it on its line, as in `Ans: (b) - It pumps blood`.

use super::{Split, comparable, labelled_text, names_another};
use crate::documents::{
    blocks::{is_blank, text_of},
    document::{
        kinds::lone_name,
        labels::{Name, Sequence, name_at},
        words,
    },
};

/// The signs between a key and its reason. A word such as `because` is part of the reason.
const SIGNS: [&str; 8] = [" - ", " – ", " — ", "—", ": ", ". ", ")- ", ")– "];
const BECAUSE: &str = "because|since|कारण|क्योंकि|کیونکہ";
/// Words that accept a second option without its label.
const ALSO: &str = "also correct|also right|also accept|also accepted|also acceptable";
/// Words that follow the label `a`, and never the article.
const AFTER_LABEL: &str = "is|was|also|too|and|or|as|can|may|will|if|accepted";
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

/// Returns the letters and numbers that stand alone in `text`, apart from the article `a`.
fn names(text: &str) -> impl Iterator<Item = Name> {
    let is_gap = |sign| is_blank(sign) || "([,;/&،:-–—‘“\"".contains(sign);
    let starts = text.match_indices(is_gap).map(|(at, gap)| at + gap.len());
    [0].into_iter().chain(starts).filter_map(move |at| {
        let (name, rest) = name_at(&text[at..])?;
        let is_article = name == Name::Letter("a")
            && rest.strip_prefix(' ').is_some_and(|next| {
                next.starts_with(char::is_alphanumeric) && words::after_word(next, AFTER_LABEL).is_none()
            });
        (!is_article).then_some(name)
    })
}

impl Split {
    /// Returns whether the written `key` may accept an option besides the `right` ones, as `b (d is also accepted)`
    /// does. What it repeats of the right options' texts does not count.
    pub(in crate::documents::document) fn may_accept_another(&self, key: &str, right: &[usize]) -> bool {
        let Some(first) = right.first() else { return false };
        let texts = right.iter().filter_map(|place| self.options.get(*place));
        let repeated = texts
            .map(|option| text_of(&option.blocks))
            .collect::<Vec<_>>()
            .join(" ");
        // A key may be written with other labels than the options have.
        let label = names(key).next();
        let is_used = |sequence: &Sequence| {
            *sequence == self.sequence || label.and_then(|label| sequence.place(label)) == Some(*first)
        };
        let is_another = |name: Name| {
            let mut places = Sequence::all()
                .filter(is_used)
                .filter_map(|sequence| sequence.place(name));
            Some(name) != label
                && places.any(|place| place < self.options.len() && !right.contains(&place))
                && names(&repeated).all(|own| own != name)
        };
        names(key).any(is_another) || words::mentions(key, ALSO) && !words::mentions(&repeated, ALSO)
    }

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
