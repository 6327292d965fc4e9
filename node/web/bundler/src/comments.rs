//! Takes out what is for authors only.

/// The text with its comment lines empty: those that begin with `//`, and blocks that begin and end with their lines; and
/// without indentation and types within a line. Every line stays where it is, so that an error in a browser names the line
/// that its author sees. What only looks like a comment, in a text over several lines, is refused.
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

/// A line without `/** @type … */` before a value in it.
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
