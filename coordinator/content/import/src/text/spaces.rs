//! Keeps the spaces that carry meaning in a plain text. A browser shows a run of spaces as one, and none at a line's start.

const KEPT: char = '\u{a0}';
const TAB: &str = "    ";

/// Makes the runs of spaces non-breaking in a text with an indented line, and between quotation marks in any text.
pub(crate) fn kept(text: &str) -> String {
    let is_indented =
        text.contains("\n  ") || text.contains("\n\t") || text.starts_with(' ') && text.contains("\n ");
    if !is_indented && !text.contains("  ") {
        return text.to_owned();
    }
    let text = if is_indented {
        text.replace('\t', TAB)
    } else {
        text.to_owned()
    };
    let (mut kept, mut is_quoted) = (String::with_capacity(text.len()), false);
    for (place, sign) in text.char_indices() {
        is_quoted ^= sign == '"';
        let is_in_run =
            || place == 0 || text[..place].ends_with([' ', '\n']) || text[place + 1..].starts_with(' ');
        kept.push(if sign == ' ' && (is_indented || is_quoted) && is_in_run() {
            KEPT
        } else {
            sign
        });
    }
    kept
}

/// Trims a text, but for the indentation of the first of several lines.
pub(crate) fn trimmed(text: &str) -> &str {
    if text.trim().contains('\n') {
        text.trim_ascii_start().trim_end()
    } else {
        text.trim()
    }
}
