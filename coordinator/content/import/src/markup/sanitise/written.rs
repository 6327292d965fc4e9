//! Repairs hand-written HTML so that it means what its author intended. It escapes a `<` that begins no element, and
//! converts the line breaks of Moodle's own format.

use super::tags::{Tag, tags};

/// The most bytes that are scanned for the ends of tags, as a multiple of the text's length. In real texts a tag ends
/// soon.
const LOOKS_MAX: usize = 50;

/// Escapes each `<` that is a less-than sign rather than the start of a tag.
pub(super) fn meant(written: &str) -> String {
    let mut meant = String::with_capacity(written.len());
    let (mut from, mut looked_at) = (0, 0);
    // Scan again after each less-than sign, so that it cannot hide a real tag that follows.
    while let Some(tag) = tags(&written[from..]).next() {
        let (start, end) = (from + tag.start, from + tag.end);
        looked_at += end - start;
        if looked_at > LOOKS_MAX * written.len() {
            break;
        }
        meant.push_str(&written[from..start]);
        if is_sign(&tag, &written[start..end]) {
            meant.push_str("&lt;");
            from = start + 1;
            continue;
        }
        meant.push_str(&written[start..end]);
        from = end;
    }
    meant.push_str(&written[from..]);
    meant
}

/// Returns whether the `<` of an apparent tag is a less-than sign: the tag never ends, contains another `<`, or looks
/// like `<b and c>` or `$a<b$`.
fn is_sign(tag: &Tag<'_>, written: &str) -> bool {
    let attributes = tag.attributes.trim().trim_end_matches('/');
    let is_open = tag.name.contains(['<', '$', '\\', '^', '+'])
        || !written.ends_with('>')
        || (attributes.contains('<') && !attributes.contains(['"', '\'']));
    let is_text = tag.name.len() == 1 && !attributes.is_empty() && !attributes.contains('=');
    !tag.is_closing && (is_open || is_text)
}

/// Replaces each line break in the text with `<br>`. Those inside tags and stylesheets, where Word also breaks lines,
/// are not converted.
pub(super) fn with_breaks(html: &str) -> String {
    let mut broken = String::with_capacity(html.len());
    let mut from = 0;
    for tag in tags(html) {
        let text = &html[from..tag.start];
        let is_css = tag.is_closing && tag.name.eq_ignore_ascii_case("style");
        broken.push_str(&text.replace('\n', if is_css { " " } else { "<br>" }));
        broken.push_str(&html[tag.start..tag.end]);
        from = tag.end;
    }
    broken + &html[from..].replace('\n', "<br>")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sign_that_begins_no_element_is_a_sign() {
        for (written, expected) in [
            ("If a <b and b <c, which?", "If a &lt;b and b &lt;c, which?"),
            ("<p>a<b</p>", "<p>a&lt;b</p>"),
            ("a <b and c> d", "a &lt;b and c> d"),
            (
                "<b>a</b> <img alt=\"a < b\" src=\"x\">",
                "<b>a</b> <img alt=\"a < b\" src=\"x\">",
            ),
        ] {
            assert_eq!(meant(written), expected);
        }
    }
}
