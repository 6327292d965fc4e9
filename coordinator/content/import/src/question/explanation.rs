//! The text that a file labels as a question's explanation. It is plain text, is never part of a paper, and is never a
//! reason to refuse a question.

use protocol::paper::Text;

use super::draft::{Passage, Shown};

/// The maximum length of an explanation in one language. A longer one is cut, and ends with `…`.
const CHARS_MAX: usize = 2_000;

/// Appends `passage` to the explanation in `language`, on a line of its own.
pub(crate) fn add(explanation: &mut Text, language: &str, passage: &Passage) {
    let text = match passage.shown() {
        Shown::Html(fragment) => fragment.readable(),
        Shown::Plain(_) | Shown::Unrendered => passage.text(),
    };
    let earlier = explanation.remove(language).unwrap_or_default();
    let lines = earlier.lines().chain(text.lines()).map(str::trim);
    let lines: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
    let mut whole = lines
        .join("\n")
        .replace(|one: char| one.is_control() && one != '\n', " ");
    if let Some((end, _)) = whole.char_indices().nth(CHARS_MAX) {
        whole.truncate(end);
        whole.push('…');
    }
    if !whole.is_empty() {
        explanation.insert(language.to_owned(), whole);
    }
}
