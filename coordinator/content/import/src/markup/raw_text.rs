//! Detects content that candidates would see raw: TeX, HTML in a format without HTML, and characters that only one font
//! can show. A question about TeX or HTML may show such code.

use std::collections::BTreeMap;

use crate::{fault::excerpt, markup::tex};

/// Lower-case words which show that a question is about markup. `tag` alone is not listed, because it is also a term of
/// English grammar.
const MARKUP_WORDS: [&str; 11] = [
    "html",
    "xml",
    "markup",
    "browser",
    "web page",
    "webpage",
    "hyperlink",
    "javascript",
    "which tag",
    "what tag",
    "एचटीएमएल",
];

/// The names of the character references that editors commonly write.
const ENTITIES: &str = "nbsp amp lt gt quot apos deg times divide plusmn minus radic le ge ne sup2 sup3 frac12 frac14 frac34 pi \
     alpha beta gamma delta theta mu omega rarr larr ndash mdash lsquo rsquo ldquo rdquo hellip middot";

/// Words after a tag which show that the tag is mentioned rather than used, as in `What does <br> do?`
const SPOKEN_OF: [&str; 6] = ["tag", "element", "do", "does", "is", "mean"];

/// Content that would be shown raw. The message says what to do.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum RawText {
    #[error("{}", tex::INSTEAD)]
    Tex,
    #[error(
        "`{0}` is HTML, which candidates would see as it is typed; write signs such as 10² and H₂O themselves, or format the text in \
         a cell of an Excel workbook. If the question is about such code, write the word HTML in it"
    )]
    Html(String),
    #[error(
        "the character U+{:04X} in `{context}` has a meaning only in the font that it was typed in, such as Symbol, or stands for \
         something that was lost; type the sign itself there, e.g. π, √ or ≤", u32::from(*.character)
    )]
    Character { character: char, context: String },
}

/// Whether a question is about TeX or markup, in which case its texts may show such code.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Topic {
    is_tex: bool,
    is_markup: bool,
}

impl Topic {
    /// Detects a question's topic from its stem in each language.
    pub(crate) fn of(stems: impl IntoIterator<Item: AsRef<str>>) -> Self {
        let mut topic = Self::default();
        for stem in stems {
            // Match the exact capitalisation, because "latex" is also rubber.
            topic.is_tex |= stem.as_ref().contains("TeX");
            let lower = stem.as_ref().to_lowercase();
            topic.is_markup |= MARKUP_WORDS.iter().any(|word| lower.contains(word));
        }
        topic
    }

    pub(crate) fn is_tex(self) -> bool {
        self.is_tex
    }

    pub(crate) fn is_markup(self) -> bool {
        self.is_markup
    }

    /// Checks the displayed text of any format for font-specific characters and leftover TeX.
    pub(crate) fn check(self, text: &str) -> Result<(), RawText> {
        check_characters(text)?;
        if !self.is_tex && tex::is_in(text) {
            return Err(RawText::Tex);
        }
        Ok(())
    }

    /// Checks that a text from a format without HTML contains no HTML.
    pub(crate) fn check_html(self, text: &str) -> Result<(), RawText> {
        match html_in(text) {
            Some(html) if !self.is_markup => Err(RawText::Html(excerpt(html))),
            Some(_) | None => Ok(()),
        }
    }
}

/// Refuses private-use characters, and the replacement characters that programs write for a lost letter or object.
/// Private-use characters are never converted, because the same code is π in Symbol and a box in Wingdings.
pub(crate) fn check_characters(text: &str) -> Result<(), RawText> {
    let is_raw =
        |letter: char| matches!(letter, '\u{e000}'..='\u{f8ff}' | '\u{fffc}' | '\u{fffd}' | '\u{f0000}'..);
    let Some((place, character)) = text.char_indices().find(|(_, letter)| is_raw(*letter)) else {
        return Ok(());
    };
    let start = text[..place].char_indices().rev().take(15).last();
    let context = excerpt(&text[start.map_or(place, |(start, _)| start)..]).replace(is_raw, "□");
    Err(RawText::Character { character, context })
}

/// Returns whether a text that may be HTML is formatted by it. `a<b`, `List<String>` and `What does <br> do?` are not.
pub(crate) fn uses_html(text: &str) -> bool {
    let lower = text.to_ascii_lowercase();
    let has_entity = lower.split('&').skip(1).any(|rest| {
        let name = rest.split_once(';').map_or("", |(name, _)| name);
        name.len() > 1
            && name
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || byte == b'#')
    });
    // An editor leaves a tag that it does not close next to a word, and a writer puts spaces around one that she mentions.
    let is_left_open = |(place, tag): (usize, &str)| {
        lower[..place].ends_with(|last: char| !last.is_whitespace() && !"\"'“‘(`".contains(last))
            || lower[place + tag.len()..].starts_with(|next: char| next.is_alphanumeric() || next == '<')
    };
    let mut open = ["<p>", "<br>", "<br/>", "<br />", "<li>", "</p>", "<b>", "<i>"]
        .iter()
        .flat_map(|tag| lower.match_indices(tag));
    let mut tags = lower.split('<').skip(1).filter_map(|rest| rest.split_once('>'));
    let has_attribute = tags.any(|(inside, _)| inside.contains("=\"") || inside.contains("='"));
    has_entity || html_in(text).is_some() || open.any(is_left_open) || lower.contains("<!--") || has_attribute
}

/// Returns the first HTML tag or entity that is used to format `text`. A tag that is only mentioned, as in the option
/// `<b>`, does not count.
fn html_in(text: &str) -> Option<&str> {
    let lower = text.to_ascii_lowercase();
    let tags: Vec<(usize, &str)> = lower
        .match_indices('<')
        .filter_map(|(place, _)| {
            let (inside, rest) = lower[place + 1..].split_at(lower[place + 1..].find(['<', '>'])?);
            rest.starts_with('>').then_some((place, inside))
        })
        .collect();
    let last_ends: BTreeMap<&str, usize> = tags
        .iter()
        .filter_map(|(place, inside)| Some((inside.strip_prefix('/')?, *place)))
        .collect();
    let tag = tags.iter().find_map(|(place, inside)| {
        let end = place + inside.len() + 2;
        let name = inside.split([' ', '/']).next().filter(|name| !name.is_empty())?;
        let is_closed = last_ends.get(name).is_some_and(|last| last > place);
        let formats = match name {
            _ if is_closed => !lower[end..]
                .trim_start_matches(['.', '…', ' '])
                .starts_with(&format!("</{name}>")),
            "br" | "hr" | "sup" | "sub" => *place > 0 && is_followed_by_text(&lower[end..]),
            "img" => inside.contains("src="),
            _ => false,
        };
        formats.then(|| &text[*place..end])
    });
    let mut entities = text
        .match_indices('&')
        .filter_map(|(place, _)| entity_at(&text[place..]));
    tag.or_else(|| entities.find(|entity| *entity != text))
}

/// Returns whether `after`, the text after a tag, is content that the tag formats rather than the rest of a sentence
/// about the tag.
fn is_followed_by_text(after: &str) -> bool {
    let word = after.trim_start().split([' ', '.', ',', '?']).next();
    word.is_some_and(|word| !word.is_empty() && !SPOKEN_OF.contains(&word))
}

fn entity_at(text: &str) -> Option<&str> {
    let (end, _) = text.char_indices().take(12).find(|(_, letter)| *letter == ';')?;
    let name = &text[1..end];
    let number = name
        .strip_prefix('#')
        .map(|number| number.trim_start_matches(['x', 'X']));
    let is_number = number.is_some_and(|number| u32::from_str_radix(number, 16).is_ok());
    let is_known = ENTITIES.split(' ').any(|known| known.eq_ignore_ascii_case(name));
    (is_number || is_known).then(|| &text[..=end])
}

#[cfg(test)]
mod tests;
