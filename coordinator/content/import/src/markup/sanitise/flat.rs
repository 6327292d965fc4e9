//! Converts sanitised HTML to plain text, for places that can show nothing else. [`plain`] accepts only paragraphs and
//! line breaks, and reports any other formatting.

use protocol::paper::Node;

use super::{
    formulas,
    nodes::nodes,
    tags::{Tag, tags, without_entities},
};
use crate::formula::linear;

/// Returns the text with line breaks for paragraphs. The error is the name of an element that plain text cannot
/// represent.
pub(super) fn plain(html: &str) -> Result<String, String> {
    let mut text = String::new();
    let mut from = 0;
    for tag in tags(html) {
        push(&html[from..tag.start], &mut text);
        from = tag.end;
        match tag.name {
            "br" => text.push('\n'),
            "p" | "div" => end_line(&mut text),
            "span" => {}
            other => return Err(other.to_owned()),
        }
    }
    push(&html[from..], &mut text);
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    Ok(lines.join("\n").trim().to_owned())
}

/// Returns all text, ignoring the elements. Formulas are rendered in linear form.
pub(super) fn text(html: &str) -> String {
    with_signs(html, |_| "")
}

/// Like [`text`], but with `^` on both sides of superscripts and subscripts.
pub(super) fn text_with_powers(html: &str) -> String {
    with_signs(html, |tag| {
        if matches!(tag.name, "sup" | "sub") {
            "^"
        } else {
            ""
        }
    })
}

/// Returns all text, with the result of `sign` in the place of each tag.
fn with_signs(html: &str, sign: fn(Tag<'_>) -> &'static str) -> String {
    let mut text = String::new();
    let mut from = 0;
    for formula in formulas::ranges(html) {
        if let Ok([Node::Element(math)]) = nodes(&html[formula.clone()]).as_deref() {
            push_with_signs(&html[from..formula.start], sign, &mut text);
            linear::push(math, &mut text);
            from = formula.end;
        }
    }
    push_with_signs(&html[from..], sign, &mut text);
    text
}

fn push_with_signs(html: &str, sign: fn(Tag<'_>) -> &'static str, text: &mut String) {
    let mut from = 0;
    for tag in tags(html) {
        push(&html[from..tag.start], text);
        text.push_str(sign(tag));
        from = tag.end;
    }
    push(&html[from..], text);
}

fn end_line(text: &mut String) {
    let is_inside_a_line = !text.trim_end_matches(' ').is_empty() && !text.ends_with('\n');
    if is_inside_a_line {
        text.push('\n');
    }
}

/// Appends `piece` to `text`, resolving entities and collapsing white space as HTML does.
fn push(piece: &str, text: &mut String) {
    let piece = without_entities(piece);
    for character in piece.chars() {
        if !character.is_ascii_whitespace() {
            text.push(character);
        } else if !text.ends_with([' ', '\n']) {
            text.push(' ');
        }
    }
}
