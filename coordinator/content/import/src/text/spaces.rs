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

/// Returns the width of a single line's indentation, if that is more than one space.
pub(crate) fn indent(line: &str) -> Option<usize> {
    let blank = line.chars().take_while(|sign| matches!(*sign, ' ' | '\t' | KEPT));
    let width = blank.map(|sign| if sign == '\t' { TAB.len() } else { 1 }).sum();
    (width > 1 && !line.trim().contains('\n')).then_some(width)
}

/// Indents a single line so that the indentation is shown.
pub(crate) fn indented(line: &str, width: usize) -> String {
    std::iter::repeat_n(KEPT, width).chain(line.chars()).collect()
}

/// Trims a text, but for an indentation that is kept.
pub(crate) fn trimmed(text: &str) -> &str {
    if text.trim().contains('\n') || text.starts_with("\u{a0}\u{a0}") {
        text.trim_ascii_start().trim_end()
    } else {
        text.trim()
    }
}
