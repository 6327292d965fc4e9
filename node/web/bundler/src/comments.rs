//! Strips comments from scripts and styles.

/// Blanks comment lines, and removes indentation and inline type annotations. It recognises lines that begin with `//`,
/// and block comments that occupy whole lines. Line numbers are preserved, so that a browser's error points to the
/// right source line. Template literals that span lines are refused, because their content could be mistaken for a
/// comment.
pub(crate) fn without_comments(text: &str, name: &str) -> Result<String, String> {
    let mut lean = String::with_capacity(text.len());
    let mut is_in_block = false;
    for (index, line) in text.lines().enumerate() {
        let content = line.trim();
        let refused = |what| Err(format!("{name}:{}: {what}", index + 1));
        let content = without_types(content);
        let content = content.as_str();
        if is_in_block || content.starts_with("/*") {
            match content.find("*/") {
                None => is_in_block = true,
                Some(at) if at + 2 == content.len() => is_in_block = false,
                Some(_) => return refused("something follows a comment; begin a line of its own"),
            }
        } else if !content.starts_with("//") {
            if line.matches('`').count() % 2 == 1 {
                return refused("a text in back quotes goes on in the next line; join it from pieces");
            }
            lean.push_str(content);
        }
        lean.push('\n');
    }
    Ok(lean)
}

/// Removes inline `/** @type … */` annotations from `line`.
fn without_types(line: &str) -> String {
    let mut lean = String::with_capacity(line.len());
    let mut rest = line;
    while let Some((before, comment)) = rest.split_once("/** @type") {
        let Some((_, after)) = comment.split_once("*/") else {
            break;
        };
        lean.push_str(before);
        rest = after.trim_start();
    }
    lean.push_str(rest);
    lean
}
