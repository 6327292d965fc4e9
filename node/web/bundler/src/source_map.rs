//! Source maps (version 3), with which a browser's developer tools show the original file and line for each line of a
//! bundle. Only those tools fetch them.

use std::collections::BTreeMap;

use serde_json::json;

use crate::bundle::Bundle;

const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// Builds the source map of `file`. `texts` has the modules' original sources.
pub(crate) fn source_map(file: &Bundle, texts: &BTreeMap<String, String>) -> String {
    let mut sources: Vec<&str> = Vec::new();
    let mut mappings = String::new();
    let mut before = (0, 0);
    for line in &file.lines {
        if let Some((name, number)) = &line.source {
            // A module's lines are contiguous, so only the last source needs comparing.
            if sources.last() != Some(&name.as_str()) {
                sources.push(name);
            }
            let now = (sources.len() as i64 - 1, *number as i64);
            // One segment per line: output column, source index, source line and source column, each as a difference
            // from the previous segment.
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

/// Appends `number` as a base-64 VLQ. Each digit carries five bits, lowest first, and its sixth bit means that more
/// follow. The very lowest bit is the sign.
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
