//! Source maps (version 3), by which a browser's developer tools show the file and line that the author wrote for each line of a
//! joined file. Nobody else fetches them.

use std::collections::BTreeMap;

use serde_json::json;

use crate::bundle::Bundle;

const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// The map of a file; `texts` has the modules as their authors wrote them.
pub(crate) fn source_map(file: &Bundle, texts: &BTreeMap<String, String>) -> String {
    let mut sources: Vec<&str> = Vec::new();
    let mut mappings = String::new();
    let mut before = (0, 0);
    for line in &file.lines {
        if let Some((name, number)) = &line.source {
            // The lines of a module stand together.
            if sources.last() != Some(&name.as_str()) {
                sources.push(name);
            }
            let now = (sources.len() as i64 - 1, *number as i64);
            // From the line's first column: the source, its line, and its first column, each as the difference to the last.
            for difference in [0, now.0 - before.0, now.1 - before.1, 0] {
                write_number(difference, &mut mappings);
            }
            before = now;
        }
        mappings.push(';');
    }
    let contents: Vec<&String> = sources.iter().map(|name| &texts[*name]).collect();
    json!({
        "version": 3, "sourceRoot": "/", "sources": sources, "sourcesContent": contents,
        "names": [], "mappings": mappings,
    })
    .to_string()
}

/// Writes a number in base 64: five bits a digit, the lowest first with the sign, the sixth where more follow.
fn write_number(number: i64, text: &mut String) {
    let mut rest = number.unsigned_abs() << 1 | u64::from(number < 0);
    loop {
        let digit = (rest & 31) as usize;
        rest >>= 5;
        text.push(char::from(DIGITS[if rest > 0 { digit | 32 } else { digit }]));
        if rest == 0 {
            return;
        }
    }
}
