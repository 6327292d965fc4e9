//! Handles content of untrusted HTML that is outside its visible text: stylesheets, formulas in scripts, and what Word
//! puts into its own elements and into conditional comments.

use qti::markup::Loss;

use super::tags::{Tag, tags};
use crate::fault::excerpt;

/// Word's elements that only wrap ordinary text, such as paragraph ends and content controls.
const AROUND_TEXT: [&str; 4] = ["o:p", "o:smarttagtype", "w:sdt", "w:sdtpr"];

/// Returns whether `name` is a Word element that leaves its text unchanged. Smart tags such as `st1:place` mark names
/// that Word recognised.
pub(super) fn is_around_text(name: &str) -> bool {
    let is_smart_tag = name.split_once(':').is_some_and(|(prefix, _)| {
        matches!(prefix.trim_end_matches(|c: char| c.is_ascii_digit()), "st" | "ns")
    });
    is_smart_tag || AROUND_TEXT.contains(&name)
}

pub(super) fn css(html: &str) -> String {
    let styles = tags(html).filter(|tag| !tag.is_closing && tag.name.eq_ignore_ascii_case("style"));
    let mut css = String::new();
    let mut read_to = 0;
    for style in styles {
        if style.end >= read_to {
            let content = html[style.end..].split("</").next().unwrap_or_default();
            css.push_str(content);
            read_to = style.end + content.len();
        }
    }
    css
}

/// Refuses equations, drawings, and conditional comments with content. An equation or drawing in a comment is accepted
/// if a picture is next to it, as Word writes them. Everybody sees that picture, so nothing is lost.
pub(super) fn check(html: &str) -> Result<(), Loss> {
    // `loss` and `has_picture` cover the markup since the last visible text.
    let (mut loss, mut has_picture) = (None, false);
    let mut from = 0;
    for tag in tags(html).map(Some).chain([None]) {
        let between = &html[from..tag.map_or(html.len(), |tag| tag.start)];
        for piece in pieces(between) {
            match piece {
                Piece::Comment(comment) => loss = loss.or_else(|| in_comment(comment)),
                Piece::Text(text) if is_blank(text) => {}
                Piece::Text(_) => {
                    settle(loss.take(), has_picture)?;
                    has_picture = false;
                }
            }
        }
        let Some(tag) = tag else { break };
        from = tag.end;
        has_picture |= tag.name.eq_ignore_ascii_case("img");
        if let Some(object) = object(&tag) {
            return Err(object);
        }
    }
    settle(loss, has_picture)
}

fn settle(loss: Option<Loss>, has_picture: bool) -> Result<(), Loss> {
    match loss {
        Some(Loss::Equation(_)) if has_picture => Ok(()),
        Some(loss) => Err(loss),
        None => Ok(()),
    }
}

/// Returns a [`Loss`] if `tag` is an equation, a drawing or an embedded object.
fn object(tag: &Tag<'_>) -> Option<Loss> {
    let name = tag.name.to_ascii_lowercase();
    let is_drawing = name.starts_with("v:") && !matches!(name.as_str(), "v:background" | "v:fill");
    if name.starts_with("m:omath") || is_drawing || name == "o:oleobject" {
        return Some(Loss::Equation(excerpt(tag.name)));
    }
    // MathJax reads formulas from scripts.
    (name == "script" && tag.attributes.contains("math/")).then(|| Loss::Attribute {
        element: name,
        attribute: "type=\"math/…\"".to_owned(),
    })
}

/// Returns a [`Loss`] if a conditional comment contains anything other than Word's settings (`xml`), styles and field
/// codes.
fn in_comment(comment: &str) -> Option<Loss> {
    let (condition, content) = comment.strip_prefix("[if")?.split_once("]>")?;
    if let Some(object) = tags(content).find_map(|tag| object(&tag)) {
        return Some(object);
    }
    let mut text = String::new();
    let (mut from, mut is_in_settings) = (0, false);
    for tag in tags(content) {
        if !is_in_settings {
            text.push_str(&content[from..tag.start]);
        }
        from = tag.end;
        match tag.name.to_ascii_lowercase().as_str() {
            "xml" | "style" => is_in_settings = !tag.is_closing,
            "img" => text.push_str("img"),
            _ => {}
        }
    }
    text.push_str(content[from..].split("<![").next().unwrap_or_default());
    // A field's result follows the comment as ordinary text, except for an equation field such as `EQ \f(3,4)`.
    if condition.contains("supportFields") {
        let is_equation = text
            .split_whitespace()
            .any(|word| word.eq_ignore_ascii_case("eq"));
        return is_equation.then(|| Loss::Equation(excerpt(text.trim())));
    }
    (!is_blank(&text)).then(|| Loss::ConditionalComment(excerpt(&format!("if{condition}"))))
}

fn is_blank(text: &str) -> bool {
    text.split("&nbsp;").all(|piece| piece.trim().is_empty())
}

enum Piece<'a> {
    Text(&'a str),
    Comment(&'a str),
}

/// Splits the markup between two tags into texts and comments. Markers such as `<![endif]>` count as comments.
fn pieces(mut rest: &str) -> impl Iterator<Item = Piece<'_>> {
    std::iter::from_fn(move || {
        let opened = [("<!--", "-->"), ("<!", ">")]
            .into_iter()
            .find_map(|(begin, end)| Some((rest.strip_prefix(begin)?, end)));
        if let Some((inside, end)) = opened {
            let (comment, after) = inside.split_once(end).unwrap_or((inside, ""));
            rest = after;
            return Some(Piece::Comment(comment));
        }
        let (text, after) = rest.split_at(rest.find("<!").unwrap_or(rest.len()));
        rest = after;
        (!text.is_empty()).then_some(Piece::Text(text))
    })
}
