//! A simple scanner for HTML tags. It is enough to count tags, to name them and to read an attribute of a sanitised
//! tag. It never decides what is safe.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Tag<'a> {
    /// The tag's name as written, in its original case.
    pub(super) name: &'a str,
    pub(super) is_closing: bool,
    /// The raw text between the name and the `>`.
    pub(super) attributes: &'a str,
    /// The byte offset of the `<`.
    pub(super) start: usize,
    /// The byte offset just after the tag.
    pub(super) end: usize,
}

/// Returns all tags of `html` in order, skipping comments.
pub(super) fn tags(html: &str) -> Tags<'_> {
    Tags { html, from: 0 }
}

pub(super) struct Tags<'a> {
    html: &'a str,
    from: usize,
}

impl<'a> Iterator for Tags<'a> {
    type Item = Tag<'a>;

    fn next(&mut self) -> Option<Tag<'a>> {
        loop {
            let start = self.from + self.html[self.from..].find('<')?;
            let rest = &self.html[start..];
            if rest.starts_with("<!--") {
                self.from = rest.find("-->").map_or(self.html.len(), |end| start + end + 3);
                continue;
            }
            let tag = tag_at(rest, start);
            self.from = tag.map_or(start + 1, |tag| tag.end);
            if tag.is_some() {
                return tag;
            }
        }
    }
}

fn tag_at(rest: &str, start: usize) -> Option<Tag<'_>> {
    let is_closing = rest.starts_with("</");
    let body = &rest[if is_closing { 2 } else { 1 }..];
    if !body.starts_with(|c: char| c.is_ascii_alphabetic()) {
        return None;
    }
    let name_length = body
        .find(|c: char| c.is_ascii_whitespace() || matches!(c, '>' | '/'))
        .unwrap_or(body.len());
    let (name, after) = body.split_at(name_length);
    let length = attributes_length(after);
    let attributes = &after[..length];
    let before = rest.len() - after.len();
    let end = (start + before + length + 1).min(start + rest.len());
    Some(Tag {
        name,
        is_closing,
        attributes,
        start,
        end,
    })
}

/// Returns the length of the attributes, which end at the first `>` outside a quoted value.
fn attributes_length(text: &str) -> usize {
    let (mut quote, mut follows_equals) = (None, false);
    for (place, byte) in text.bytes().enumerate() {
        match (quote, byte) {
            (None, b'>') => return place,
            (None, b'"' | b'\'') if follows_equals => quote = Some(byte),
            (Some(open), _) if open == byte => quote = None,
            (None | Some(_), _) => {}
        }
        if !byte.is_ascii_whitespace() {
            follows_equals = byte == b'=';
        }
    }
    text.len()
}

impl<'a> Tag<'a> {
    /// Returns the names and values of an unsanitised tag's attributes, however they are quoted. Entities are not
    /// resolved.
    pub(super) fn written_attributes(&self) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
        let mut rest = self.attributes.trim_end_matches('/').trim();
        std::iter::from_fn(move || {
            let first = rest.chars().next()?.len_utf8();
            let length = rest[first..].find(|c: char| c == '=' || c.is_whitespace());
            let (name, after) = rest.split_at(length.map_or(rest.len(), |length| first + length));
            let (value, after) = match after.trim_start().strip_prefix('=').map(str::trim_start) {
                Some(quoted) if quoted.starts_with(['"', '\'']) => quoted[1..].split_once(&quoted[..1])?,
                Some(bare) => bare.split_once(char::is_whitespace).unwrap_or((bare, "")),
                None => ("", after),
            };
            rest = after.trim_start();
            Some((name, value))
        })
    }

    /// Returns an attribute of a sanitised tag, with its entities resolved. It relies on the sanitiser's double quotes.
    pub(super) fn attribute(&self, name: &str) -> Option<String> {
        let wanted = format!(" {name}=\"");
        let from = self.attributes.find(&wanted)? + wanted.len();
        let value = self.attributes[from..].split('"').next()?;
        Some(without_entities(value))
    }
}

/// Resolves the five entities that sanitised HTML can contain.
pub(super) fn without_entities(text: &str) -> String {
    if !text.contains('&') {
        return text.to_owned();
    }
    // Replace `&amp;` last, so that its result is not resolved a second time.
    text.replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&quot;", "\"")
        .replace("&nbsp;", "\u{a0}")
        .replace("&amp;", "&")
}
