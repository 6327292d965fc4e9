//! Handles TeX formulas in GIFT, where braces, `=` and backslashes are special in both syntaxes. Moodle's exports
//! escape these characters (`\\frac\{1\}\{2\}`), but people mostly do not. Each formula is normalised to the escaped
//! form before its line is parsed.

use super::{rich::unescaped, starts::opens_answers};
use crate::markup::tex;

/// Commands after which `\{` is the brace of a set, and not the start of an argument.
const BEFORE_SETS: &str = "left big Big bigg bigl in notin cup cap subset subseteq supset supseteq setminus times div cdot ne neq to \
    rightarrow min max quad";

/// Lines with more dollar signs and backslashes than this are not searched for formulas. No displayable question has so
/// many.
const SIGNS_MAX: usize = 100_000;

/// Returns `line` with GIFT's escapes added to its formulas.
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

/// Returns whether the special characters in an apparent formula are really GIFT syntax, as in `{=$5 =5$}` and
/// `$x = {=3 ~4}$`.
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
    // For each unclosed `\{`, whether it is a visible set brace.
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

/// Returns whether the `\\` between `before` and `after` is half of `\\\\`, which is TeX's row end already escaped for
/// GIFT.
fn is_half_of_row_end(before: &str, after: &str) -> bool {
    before.ends_with("\\\\") || after.starts_with("\\\\")
}

/// Returns whether a `\{` is meant as a visible brace, as in `A = \{1, 2\}`. Read as a GIFT escape, it would open an
/// invisible TeX group.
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
