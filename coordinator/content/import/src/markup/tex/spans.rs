//! Finds where the TeX formulas of a text begin and end. This is stricter than [`super::is_in`], which only detects
//! possible TeX. A dollar sign that may be a price or an operator opens no formula, so a doubtful text is refused as
//! leftover TeX.

use std::ops::Range;

use super::{has_operands, has_prose, is_formula, is_in, is_pattern, is_word};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Span<'a> {
    /// The formula's byte range, including the delimiters.
    pub(crate) range: Range<usize>,
    /// The TeX between the delimiters.
    pub(crate) source: &'a str,
    /// Whether the formula is displayed on a line of its own, as with `$$…$$` and `\[…\]`.
    pub(crate) is_displayed: bool,
}

pub(crate) fn spans(text: &str) -> Vec<Span<'_>> {
    let delimiters = delimiters(text);
    let has_tex = delimiters.len() > 1 && is_in(text);
    let mut spans: Vec<Span<'_>> = Vec::new();
    for (index, &(start, sign)) in delimiters.iter().enumerate() {
        let family: &[u8] = match sign {
            _ if spans.last().is_some_and(|last| start < last.range.end) => continue,
            b'(' => b"()",
            b'[' => b"[]",
            b'$' => b"$",
            _ => continue,
        };
        let mut later = delimiters[index + 1..]
            .iter()
            .filter(|(_, other)| family.contains(other));
        let width = if sign != b'$' || text[start..].starts_with("$$") {
            2
        } else {
            1
        };
        let Some(&(close, closing)) = later.nth(usize::from(sign == b'$' && width == 2)) else {
            continue;
        };
        let (before, source) = (&text[..start], &text[start + width..close]);
        let is_span = match (sign, width) {
            (b'$', 1) => {
                is_inline(before, source, &text[close + 1..]).is_some_and(|is_certain| is_certain || has_tex)
            }
            (b'$', _) => text[close..]
                .strip_prefix("$$")
                .is_some_and(|after| is_displayed(before, source, after)),
            _ => closing != sign && !is_pattern(before, source),
        };
        if is_span && !source.trim().is_empty() {
            spans.push(Span {
                range: start..close + width,
                source,
                is_displayed: width == 2 && sign != b'(',
            });
        }
    }
    spans
}

/// Returns the offset and the last byte of each `$`, `\(`, `\)`, `\[` and `\]`. `\$` and `\\[` are not delimiters.
fn delimiters(text: &str) -> Vec<(usize, u8)> {
    let mut found = Vec::new();
    let mut bytes = text.bytes().enumerate();
    while let Some((place, byte)) = bytes.next() {
        match byte {
            b'$' => found.push((place, byte)),
            b'\\' => found.extend(
                bytes
                    .next()
                    .filter(|(_, next)| b"()[]".contains(next))
                    .map(|(_, next)| (place, next)),
            ),
            _ => {}
        }
    }
    found
}

/// Classifies the text between single dollar signs. Returns `Some(true)` for a certain formula, `Some(false)` if it
/// counts only in a text with other TeX (`$-$`), and otherwise `None`.
fn is_inline(before: &str, inside: &str, after: &str) -> Option<bool> {
    let (before, after) = neighbours(before, after);
    let bare = outside_braces(inside);
    // Such a formula may touch a letter or digit, as in `H$_2$O` and `3$\times$4`.
    let is_attached = inside.starts_with(['_', '^', '\\']);
    let is_currency =
        before.ends_with(|last: char| last.is_ascii_alphanumeric()) || after.starts_with(char::is_numeric);
    if is_sentence(&bare) || inside.contains("\\(") || (is_currency && !is_attached) {
        return None;
    }
    let is_apart = !after.starts_with(|first: char| first.is_ascii_alphanumeric());
    if inside.trim() != inside {
        let is_operator = !inside.contains('\\') && has_operands(before, after);
        // Tolerate one stray space inside the dollar signs, as in `$x + 2 $`.
        let has_stray_space = inside.len() == inside.trim().len() + 1 && inside.contains(['=', '+', '_']);
        let inside = if has_stray_space { inside.trim() } else { inside };
        return (is_apart && !is_operator && !has_prose(&bare) && is_formula(before, inside, after))
            .then_some(true);
    }
    // Marathi attaches suffixes directly to a formula, as in `$x$ची`.
    if is_formula(before, inside, if is_apart { "" } else { after }) {
        return Some(true);
    }
    let is_code =
        inside.contains(['#', '@', '&', '"']) || inside.starts_with(['\'', '’', '”', ')', ',', '/']);
    let is_price = inside.starts_with(char::is_numeric) && has_prose(inside);
    let is_whole = is_apart || inside.ends_with(char::is_alphanumeric);
    // A relation is a formula, as in `$V = lbh$` and `$<$`.
    let is_relation =
        inside.contains(['=', '<', '>']) && (inside.len() == 1 || inside.contains(char::is_alphanumeric));
    (is_whole && !is_code && !is_currency)
        .then_some(is_apart && !is_price && (is_relation || inside.contains(" + ")))
}

fn is_displayed(before: &str, inside: &str, after: &str) -> bool {
    let (before, after) = neighbours(before, after);
    let is_operator = inside.trim() != inside && has_operands(before, after);
    let is_mathematics =
        inside.contains(['=', '<', '>']) || (inside.contains(char::is_alphanumeric) && !has_prose(inside));
    inside.contains(['\\', '^']) || (is_mathematics && !is_operator && !is_sentence(inside))
}

/// Cuts the text before and after a pair of dollar signs at the nearest other dollar signs.
fn neighbours<'a>(before: &'a str, after: &'a str) -> (&'a str, &'a str) {
    (
        before.rsplit('$').next().unwrap_or(before),
        after.split('$').next().unwrap_or(after),
    )
}

/// Returns whether `text` has two consecutive natural-language words. A single one may be a product of variables, as in
/// `V = lbh`.
fn is_sentence(text: &str) -> bool {
    let words = text.split_whitespace().map(is_word);
    words.clone().zip(words.skip(1)).any(|(one, next)| one && next)
}

/// Removes the arguments of commands, as in `\text{and so on}`, and replaces backslashes so that command names do not
/// look like words.
fn outside_braces(text: &str) -> String {
    let mut depth = 0_usize;
    let outside = text.chars().filter_map(|sign| {
        depth = (depth + usize::from(sign == '{')).saturating_sub(usize::from(sign == '}'));
        (depth == 0).then_some(if sign == '\\' { '0' } else { sign })
    });
    outside.collect()
}

/// Replaces each formula with placeholder words, so that the surrounding text can be checked.
pub(crate) fn without_formulas(text: &str) -> String {
    let mut rest = String::new();
    let mut from = 0;
    for span in spans(text) {
        rest.extend([&text[from..span.range.start], " a formula "]);
        from = span.range.end;
    }
    rest.push_str(&text[from..]);
    if from > 0 { rest.replace("\\$", "") } else { rest }
}
