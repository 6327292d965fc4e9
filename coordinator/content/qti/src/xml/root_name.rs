//! Detects the name of an XML file's root element from its first bytes alone. It only helps to choose an importer; the
//! parser decides whether the file is valid XML.

/// Returns the root element's name without its prefix, or `None` if `head` does not begin like XML.
pub fn root_name(head: &[u8]) -> Option<String> {
    let text = crate::text::decode(head);
    let mut rest = text.trim_start();
    while let Some(after) = rest.strip_prefix('<') {
        let end = if let Some(comment) = after.strip_prefix("!--") {
            comment.find("-->").map(|end| 1 + 3 + end + 3)
        } else if after.starts_with('?') {
            after.find("?>").map(|end| 1 + end + 2)
        } else if after.starts_with('!') {
            doctype_end(rest)
        } else {
            return element_name(after);
        };
        rest = rest.get(end?..)?.trim_start();
    }
    None
}

/// Normalises a root element's name across QTI versions: lower case, without QTI 3's `qti-` prefix and hyphens.
pub fn qti_name(root: &str) -> String {
    let plain = root.strip_prefix("qti-").unwrap_or(root);
    plain.replace('-', "").to_ascii_lowercase()
}

/// Returns the offset just past the end of the DOCTYPE, which is the first `>` outside its internal subset in brackets.
fn doctype_end(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (place, byte) in text.bytes().enumerate() {
        match byte {
            b'[' => depth += 1,
            b']' => depth = depth.saturating_sub(1),
            b'>' if depth == 0 => return Some(place + 1),
            _ => {}
        }
    }
    None
}

fn element_name(text: &str) -> Option<String> {
    let full = text
        .split(|c: char| c.is_whitespace() || matches!(c, '>' | '/'))
        .next()?;
    let name = full.rsplit(':').next()?;
    let is_name = name.starts_with(|c: char| c.is_alphabetic() || c == '_');
    is_name.then(|| name.chars().take(60).collect())
}
