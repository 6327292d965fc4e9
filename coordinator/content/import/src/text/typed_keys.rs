//! The syntax of a typed key in a table or a document: `|` separates answers, and backticks make a text mean itself.

/// Splits a key at each `|` that is outside brackets and backticks. `P(A|B)` and `|x|` are one answer.
pub(crate) fn alternatives(key: &str) -> Vec<&str> {
    if key.len() > 2 && key.starts_with('|') && key.ends_with('|') {
        return vec![key];
    }
    let count = |signs: [char; 3]| key.matches(signs).count();
    let are_balanced = count(['(', '[', '{']) == count([')', ']', '}']);
    let (mut depth, mut is_quoted, has_quotes) = (0, false, key.matches('`').count().is_multiple_of(2));
    let pieces = key.split(move |sign| {
        is_quoted ^= has_quotes && sign == '`';
        depth += i32::from("([{".contains(sign)) - i32::from(")]}".contains(sign));
        sign == '|' && !is_quoted && (depth <= 0 || !are_balanced)
    });
    pieces.map(str::trim).collect()
}

/// Returns the text between the backticks, if they enclose all of `answer`.
pub(crate) fn quoted(answer: &str) -> Option<&str> {
    answer
        .strip_prefix('`')?
        .strip_suffix('`')
        .filter(|text| !text.is_empty())
}

/// Returns the pattern that accepts exactly `answer`, whatever asterisks it has.
pub(crate) fn literal(answer: &str) -> String {
    quoted(answer)
        .unwrap_or(answer)
        .replace(r"\*", "*")
        .replace('*', r"\*")
}

/// Splits a pattern at its wildcards, and returns the texts around them as a candidate types them.
pub(crate) fn fixed_parts(pattern: &str) -> Vec<String> {
    let hidden = pattern.replace(r"\*", "\0");
    hidden.split('*').map(|part| part.replace('\0', "*")).collect()
}
