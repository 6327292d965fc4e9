//! Rust source as a row of names and signs, without comments, texts and lifetimes. No more is needed to see who names whom.

/// A name (keywords too), or one sign; `::` is one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Token {
    /// `Centre`, `use`, `crate`.
    Name(String),
    /// `{`, `;`, `*`.
    Sign(char),
    /// The path separator `::`.
    Path,
}

/// The tokens of a file.
pub(crate) fn tokens(source: &str) -> Vec<Token> {
    let mut tokens = Vec::new();
    let mut rest = source;
    while let Some(first) = rest.chars().next() {
        rest = if rest.starts_with("//") {
            after(rest, "\n")
        } else if rest.starts_with("/*") {
            after(rest, "*/")
        } else if let Some(text) = raw_text(rest) {
            text
        } else if first == '"' {
            text_end(&rest[1..], '"')
        } else if first == '\'' {
            character_or_lifetime(rest)
        } else if let Some(path) = rest.strip_prefix("::") {
            tokens.push(Token::Path);
            path
        } else if first.is_alphanumeric() || first == '_' {
            let end = rest.find(|c: char| !c.is_alphanumeric() && c != '_');
            let (name, after) = rest.split_at(end.unwrap_or(rest.len()));
            tokens.push(Token::Name(name.to_owned()));
            after
        } else {
            if !first.is_whitespace() {
                tokens.push(Token::Sign(first));
            }
            &rest[first.len_utf8()..]
        };
    }
    tokens
}

fn after<'a>(text: &'a str, end: &str) -> &'a str {
    text.find(end).map_or("", |at| &text[at + end.len()..])
}

/// What follows a text whose opening quote was passed.
fn text_end(text: &str, quote: char) -> &str {
    let mut is_escaped = false;
    for (at, c) in text.char_indices() {
        match c {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            c if c == quote => return &text[at + 1..],
            _ => {}
        }
    }
    ""
}

/// What follows `r"…"` or `r#"…"#`; `None` where none begins.
fn raw_text(text: &str) -> Option<&str> {
    let body = text.strip_prefix("br").or_else(|| text.strip_prefix('r'))?;
    let hashes = body.len() - body.trim_start_matches('#').len();
    let body = body[hashes..].strip_prefix('"')?;
    Some(after(body, &format!("\"{}", "#".repeat(hashes))))
}

/// `'a'` is a text, `'a` is none.
fn character_or_lifetime(text: &str) -> &str {
    let mut characters = text[1..].chars();
    let first = characters.next();
    if first == Some('\\') || characters.next() == Some('\'') {
        text_end(&text[1..], '\'')
    } else {
        &text[1..]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_texts_and_lifetimes_are_no_names() {
        let source =
            "use a::B; // use c\n/* d */ fn f<'x>(_: &'x str) { g(\"h \\\" i\", r#\"j\" k\"#, 'l', '\\''); }";
        let names: Vec<String> = tokens(source)
            .into_iter()
            .filter_map(|token| match token {
                Token::Name(name) => Some(name),
                Token::Sign(_) | Token::Path => None,
            })
            .collect();
        assert_eq!(names.join(" "), "use a B fn f x _ x str g");
    }
}
