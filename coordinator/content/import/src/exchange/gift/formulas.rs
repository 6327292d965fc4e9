//! TeX in GIFT. Both give a meaning to braces, `=` and backslashes. Moodle's exports escape them (`\\frac\{1\}\{2\}`), and people
//! mostly do not. Each formula is brought to the escaped form before a line is read.

use super::{rich::unescaped, starts::opens_answers};
use crate::markup::tex;

/// Commands after which `\{` is the bracket of a set, and begins no argument.
const BEFORE_SETS: &str = "left big Big bigg bigl in notin cup cap subset subseteq supset supseteq setminus times div cdot ne neq to \
    rightarrow min max quad";

/// Dollar signs and backslashes of a line that is searched for formulas; no question that can be shown has more.
const SIGNS_MAX: usize = 100_000;

/// The line with GIFT's escapes in its formulas.
pub(super) fn escape(line: &str) -> String {
    if line.matches(['$', '\\']).count() > SIGNS_MAX {
        return line.to_owned();
    }
    let mut escaped = String::with_capacity(line.len());
    let mut from = 0;
    for span in tex::spans(line)
        .iter()
        .filter(|span| !crosses_answers(span.source))
    {
        escaped.push_str(&line[from..span.range.start]);
        escape_formula(&line[span.range.clone()], &mut escaped);
        from = span.range.end;
    }
    escaped + &line[from..]
}

/// Whether the signs in what looks like a formula are GIFT's own: `{=$5 =5$}`, `$x = {=3 ~4}$`.
fn crosses_answers(source: &str) -> bool {
    let mut depth = 0_usize;
    let has_commands = source.contains('\\');
    for (place, sign) in unescaped(source) {
        match sign {
            '{' if opens_answers(&source[place + 1..])
                && !source[place + 1..].starts_with(['}', 'T', 'F']) =>
            {
                return true;
            }
            '{' => depth += 1,
            '}' if depth > 0 => depth -= 1,
            '~' if has_commands && !source[..place].ends_with(' ') => {}
            '}' | '#' | '~' => return true,
            _ => {}
        }
    }
    depth > 0
        || source
            .chars()
            .all(|sign| sign.is_numeric() || " =.,%".contains(sign))
}

fn escape_formula(formula: &str, escaped: &mut String) {
    let has_bare_braces = unescaped(formula).any(|(_, sign)| sign == '{');
    let begins_word = |text: &str| text.starts_with(|first: char| first.is_ascii_alphabetic());
    let has_bare_commands =
        unescaped(formula).any(|(place, sign)| sign == '\\' && begins_word(&formula[place + 1..]));
    let is_doubled = formula.contains("\\\\") && !has_bare_commands;
    // For each open `\{`, whether it is seen.
    let mut are_sets = Vec::new();
    let mut signs = formula.char_indices();
    while let Some((place, sign)) = signs.next() {
        if sign != '\\' {
            escaped.extend("{}=~:".contains(sign).then_some('\\').into_iter().chain([sign]));
            continue;
        }
        let Some((_, next)) = signs.next() else { break };
        let (before, after) = (&formula[..place], signs.as_str());
        let is_tex = match next {
            _ if is_doubled => false,
            '{' | '}' | ':' if has_bare_braces => true,
            '{' => {
                are_sets.push(opens_set(before, after));
                are_sets.ends_with(&[true])
            }
            '}' => are_sets.pop().unwrap_or(true),
            '\\' => !is_half_of_row_end(before, after),
            'n' => begins_word(after),
            _ => false,
        };
        escaped.push_str(match (is_tex, next) {
            (false, _) => "\\",
            (true, 'n') => "\\\\",
            (true, _) => "\\\\\\",
        });
        escaped.push(next);
    }
}

/// Whether this `\\` is half of an escaped one.
fn is_half_of_row_end(before: &str, after: &str) -> bool {
    before.ends_with("\\\\") || after.starts_with("\\\\")
}

/// Whether a `\{` is meant to be seen, as in `A = \{1, 2\}`. As GIFT's escape it would be an invisible group.
fn opens_set(before: &str, after: &str) -> bool {
    let before = before.trim_end();
    let stem = before.trim_end_matches(|letter: char| letter.is_ascii_alphabetic());
    if stem.ends_with('\\') {
        return BEFORE_SETS.split(' ').any(|name| name == &before[stem.len()..]);
    }
    let (inside, rest) = after.split_at(after.find(['{', '}']).unwrap_or(after.len()));
    let is_base = (rest.starts_with("}^") || rest.starts_with("}_"))
        && inside.trim_end_matches('\\').chars().all(char::is_alphanumeric);
    let is_group = inside == ",\\"
        || ["\\rm", "\\bf", "\\over ", "\\choose"]
            .iter()
            .any(|name| inside.contains(name));
    !before.ends_with(['^', '_', '}', ']']) && !is_base && !is_group
}
