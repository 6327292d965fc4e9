//! Low-level parsing of GIFT text: escapes, markups, and the boundaries of a question's parts. All positions are byte
//! offsets into the text that was passed in.

use crate::{draft::Markup, drafts::Reason};

/// The characters that a backslash escapes. Before any other character, a backslash is literal.
const ESCAPED: [char; 8] = ['~', '=', '#', '{', '}', ':', '\\', 'n'];

/// The byte offset of a fault, and the fault.
pub(super) type LocatedFault = (usize, Reason);

/// A question without its name, split around its answers.
pub(super) struct Cut<'a> {
    pub(super) before: &'a str,
    /// The byte offset of the answers and their text, without the braces.
    pub(super) answers: Option<(usize, &'a str)>,
    pub(super) after: &'a str,
}

/// Returns the characters that are not escaped, each with its byte offset.
pub(super) fn unescaped(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut characters = text.char_indices().peekable();
    std::iter::from_fn(move || {
        loop {
            let (place, character) = characters.next()?;
            let escapes =
                character == '\\' && characters.next_if(|(_, next)| ESCAPED.contains(next)).is_some();
            if !escapes {
                return Some((place, character));
            }
        }
    })
}

/// Returns the offset of the first occurrence of `sequence` that does not begin with an escaped character.
pub(super) fn find(text: &str, sequence: &str) -> Option<usize> {
    unescaped(text)
        .map(|(place, _)| place)
        .find(|place| text[*place..].starts_with(sequence))
}

/// Parses an optional `::name::`, and returns it with the offset of the text after it. Returns `None` if the name is
/// not closed.
pub(super) fn title(text: &str) -> Option<(Option<String>, usize)> {
    let start = text.len() - text.trim_start().len();
    let Some(named) = text[start..].strip_prefix("::") else {
        return Some((None, start));
    };
    let end = find(named, "::")?;
    let name = written(&named[..end], Markup::Moodle);
    let title = (!name.is_empty()).then_some(name);
    Some((title, start + 2 + end + 2))
}

/// Splits the text from offset `from` around the braces of its answers.
pub(super) fn cut(text: &str, from: usize) -> Result<Cut<'_>, LocatedFault> {
    let body = &text[from..];
    let mut braces = unescaped(body).filter(|(_, character)| matches!(character, '{' | '}'));
    let Some((open, brace)) = braces.next() else {
        return Ok(Cut {
            before: body,
            answers: None,
            after: "",
        });
    };
    if brace == '}' {
        return Err((from + open, Reason::StrayBrace));
    }
    let Some((close, brace)) = braces.next() else {
        return Err((from + open, Reason::OpenBrace));
    };
    if brace == '{' {
        return Err((from + close, Reason::StrayBrace));
    }
    if let Some((stray, _)) = braces.next() {
        return Err((from + stray, Reason::StrayBrace));
    }
    Ok(Cut {
        before: &body[..open],
        answers: Some((from + open + 1, &body[open + 1..close])),
        after: &body[close + 1..],
    })
}

/// Returns the markup and the unescaped text. The markup is `default` unless the text declares its own, such as
/// `[html]`.
pub(super) fn rich(text: &str, default: Markup) -> (Markup, String) {
    let text = text.trim();
    let named = [
        ("[html]", Markup::Html),
        ("[moodle]", Markup::Moodle),
        ("[plain]", Markup::Plain),
        ("[markdown]", Markup::Markdown),
    ];
    let found = named
        .into_iter()
        .find_map(|(name, markup)| text.strip_prefix(name).map(|rest| (markup, rest)));
    let (markup, text) = found.unwrap_or((default, text));
    if markup == Markup::Moodle && (text.lines().filter(|line| is_listed(line)).count() > 1 || is_code(text))
    {
        return (markup, written(&text.replace('\n', "\\n"), markup));
    }
    (markup, written(text, markup))
}

/// Returns whether a line opens a block of a program, and the next is indented more. Code keeps its lines.
fn is_code(text: &str) -> bool {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut pairs = text.lines().skip(1).zip(text.lines().skip(2));
    pairs.any(|(line, next)| line.trim_end().ends_with([':', '{', ')']) && indent(next) > indent(line))
}

/// Returns whether `line` is an item of a typed list: `1. The Tapi …`, `(ii) …`, `b) …`. Such lists keep their line
/// breaks.
fn is_listed(line: &str) -> bool {
    let mark = line.split_whitespace().next().unwrap_or_default();
    let sign = mark.trim_start_matches('(').trim_end_matches(['.', ')']);
    let is_number = sign.chars().all(|letter| crate::digits::digit(letter).is_some());
    let is_roman = sign
        .chars()
        .all(|letter| matches!(letter, 'i' | 'v' | 'x' | 'I' | 'V' | 'X'));
    mark.ends_with(['.', ')']) && !sign.is_empty() && (is_number || is_roman || sign.chars().count() == 1)
}

/// Resolves the escapes in `text`. In Moodle's own markup, a line break in the file becomes a space.
pub(super) fn written(text: &str, markup: Markup) -> String {
    let text = text.trim();
    let mut meant = String::with_capacity(text.len());
    let (mut characters, mut is_indent) = (text.chars().peekable(), false);
    while let Some(character) = characters.next() {
        let escaped = match character {
            '\\' => characters.next_if(|next| ESCAPED.contains(next)),
            _ => None,
        };
        is_indent = escaped == Some('n') || is_indent && matches!(character, ' ' | '\t');
        match escaped {
            Some('n') => meant.push('\n'),
            Some(other) => meant.push(other),
            None if is_indent && matches!(character, ' ' | '\t') => meant.push(character),
            None if markup == Markup::Moodle && character.is_ascii_whitespace() => {
                if !meant.ends_with([' ', '\n']) {
                    meant.push(' ');
                }
            }
            None => meant.push(character),
        }
    }
    meant.trim().to_owned()
}
