//! Resolves HTML character references, using the table of the HTML parser that the sanitiser uses.

use html5ever::data::NAMED_ENTITIES;

const REFERENCE_BYTES_MAX: usize = 34;

/// Returns the characters of the reference `name`, such as `uarr`, `#8593` or `#x2191`.
pub(crate) fn characters(name: &str) -> Option<String> {
    let codes = match name.strip_prefix('#') {
        Some(number) => match number.strip_prefix(['x', 'X']) {
            Some(hex) => (u32::from_str_radix(hex, 16).ok()?, 0),
            None => (number.parse().ok()?, 0),
        },
        None => *NAMED_ENTITIES.get(format!("{name};").as_str())?,
    };
    [codes.0, codes.1]
        .into_iter()
        .filter(|code| *code != 0)
        .map(char::from_u32)
        .collect()
}

/// Resolves all character references in `text`. As in a browser, an `&` that begins no reference is kept.
pub(crate) fn resolve(text: &str) -> String {
    let mut pieces = text.split('&');
    let mut resolved = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let reference = piece
            .split_once(';')
            .filter(|(name, _)| name.len() < REFERENCE_BYTES_MAX);
        match reference.and_then(|(name, rest)| Some((characters(name)?, rest))) {
            Some((meant, rest)) => resolved.extend([&meant, rest]),
            None => resolved.extend(["&", piece]),
        }
    }
    resolved
}
