//! Finds the starts of further questions in a block that should contain only one. GIFT needs a blank line between
//! questions, and people forget it.

use super::rich::unescaped;

const CATEGORY: &str = "$CATEGORY";
/// The maximum number of characters after `::` that are searched for the end of a name.
const NAME_CHARS_MAX: usize = 300;
/// The number of characters before `::` that are examined to decide whether a question can begin there.
const PREFIX_CHARS: usize = 16;

/// Returns the byte offsets at which further questions begin: at each `::name::`, and before each further set of
/// answers on a later line.
pub(super) fn later_starts(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    let mut name_end = 0;
    // The offset of the current question's latest opening brace, or of its closing brace once that is seen.
    let mut answers: Option<usize> = None;
    let mut is_open = false;
    let first = text.len() - text.trim_start().len();
    for (place, character) in unescaped(text) {
        if place < name_end {
            continue;
        }
        match character {
            ':' => {
                if let Some(end) = name_at(text, place) {
                    starts.extend((place > first).then_some(place));
                    (name_end, answers, is_open) = (end, None, false);
                }
            }
            '{' if opens_answers(&text[place + 1..]) => {
                if let Some(earlier) = answers {
                    let between = &text[earlier..place];
                    let line_end = if is_open {
                        between.rfind('\n')
                    } else {
                        between.find('\n')
                    };
                    starts.extend(line_end.map(|end| earlier + end + 1));
                }
                (answers, is_open) = (Some(place), true);
            }
            '}' if is_open => (answers, is_open) = (Some(place), false),
            _ => {}
        }
    }
    starts
}

pub(crate) fn begins_with_name(line: &str) -> bool {
    name_at(line.trim_start(), 0).is_some()
}

/// Returns whether `line` contains a question's answers or its `::name::`.
pub(super) fn has_question(line: &str) -> bool {
    unescaped(line).any(|(place, character)| match character {
        ':' => name_at(line, place).is_some(),
        '{' => opens_answers(&line[place + 1..]),
        _ => false,
    })
}

/// Returns the byte offset of `$CATEGORY:` in `text`.
pub(crate) fn category_in(text: &str) -> Option<usize> {
    let mut places = text.match_indices('$').map(|(place, _)| place);
    places.find(|place| after_category(&text[*place..]).is_some())
}

/// Returns the text after a leading `$CATEGORY:`, which is matched case-insensitively.
pub(super) fn after_category(text: &str) -> Option<&str> {
    let (word, rest) = text.split_at_checked(CATEGORY.len())?;
    let name = rest.trim_start_matches(' ').strip_prefix(':');
    name.filter(|_| word.eq_ignore_ascii_case(CATEGORY))
}

/// If a `::name::` begins at offset `place`, returns its end. Colons within a sentence are usually not a name, as in
/// `cat : kitten :: dog : ?` and `std::cout`.
fn name_at(text: &str, place: usize) -> Option<usize> {
    let rest = text[place..].strip_prefix("::")?;
    if text[..place].ends_with(char::is_alphanumeric) || rest.starts_with(":::") {
        return None;
    }
    let mut line = unescaped(rest)
        .take(NAME_CHARS_MAX)
        .take_while(|(_, letter)| *letter != '\n');
    let (length, _) = line.find(|(place, _)| rest[*place..].starts_with("::"))?;
    let name = &rest[..length];
    let end = place + name.len() + 4;
    let start = text[..place]
        .char_indices()
        .rev()
        .take(PREFIX_CHARS)
        .take_while(|(_, letter)| *letter != '\n')
        .last();
    let before = text[start.map_or(place, |(start, _)| start)..place].trim();
    let is_label = before.len() < 7 && before.ends_with(['.', ')']);
    let is_first = before.is_empty()
        || is_label
        || before.ends_with('}')
        || ["[html]", "[moodle]", "[plain]", "[markdown]"].contains(&before);
    let stands_apart = text[..place].ends_with(char::is_whitespace)
        && !name.starts_with(char::is_whitespace)
        && !name.contains(':')
        && text[end..].chars().next().is_none_or(char::is_whitespace);
    (is_first || stands_apart).then_some(end)
}

/// Returns whether `after`, the text after an opening brace, looks like answers rather than the members of a set.
pub(super) fn opens_answers(after: &str) -> bool {
    let after = after.trim_start();
    let is_truth = ["TRUE", "FALSE", "T", "F"]
        .iter()
        .filter_map(|word| after.strip_prefix(word))
        .any(|rest| rest.trim_start().starts_with(['}', '#']));
    is_truth || after.starts_with(['=', '~', '#', '}'])
}
