//! Finds formulas written in TeX (`\frac{1}{2}`, `$x + 2$`, `\(x = 3\)`), and detects leftover TeX. Prices, paths and
//! the `$` of reasoning questions (`P $ Q`) are not formulas.

mod spans;

pub(crate) use spans::{Span, spans, without_formulas};

/// The advice for TeX that would not be typeset, used by every format.
pub(crate) const INSTEAD: &str = "a formula is written as for TeX, but would be shown as it is typed; put all of it between \\( and \\), \
     with no formatting inside. In a section's name or an answer to be typed, write it without TeX, e.g. 1/2";

/// Commands that are recognised without braces. Any other word between a backslash and a brace also counts as a
/// command.
const COMMANDS: &str = "frac dfrac tfrac cfrac sqrt times div cdot cdots ldots dots pm mp le leq ge geq ne neq approx equiv sim \
     cong propto infty circ degree angle triangle perp parallel sum prod int partial nabla in notin subset subseteq cup cap \
     emptyset forall exists therefore because to rightarrow leftarrow leftrightarrow rightleftharpoons implies left right quad \
     displaystyle overline bar vec hat alpha beta gamma delta epsilon varepsilon zeta eta theta kappa lambda mu nu xi pi rho sigma \
     tau phi varphi chi psi omega";

/// Function names that belong to formulas, with or without a backslash.
pub(crate) const FUNCTIONS: [&str; 13] = [
    "sin", "cos", "tan", "cot", "sec", "cosec", "csc", "log", "exp", "lim", "mod", "min", "max",
];

/// Returns whether `text` appears to contain TeX.
pub(crate) fn is_in(text: &str) -> bool {
    ["^{", "_{", "[/tex]", "[/latex]"]
        .iter()
        .any(|sign| text.contains(sign))
        || text.split_whitespace().any(has_command)
        || has_bracketed(text, "\\(", "\\)")
        || has_bracketed(text, "\\[", "\\]")
        || has_dollars(text)
}

fn has_command(word: &str) -> bool {
    let drive = word
        .split_once(":\\")
        .map(|(drive, _)| drive.trim_start_matches(['(', '"', '\'']));
    let is_path = drive.is_some_and(|drive| drive.len() == 1);
    let is_command = |after: &str| {
        let rest = after.trim_start_matches(|letter: char| letter.is_ascii_alphabetic());
        let name = &after[..after.len() - rest.len()];
        let mut known = COMMANDS.split(' ').chain(FUNCTIONS);
        // A single letter before a brace is a regular expression, as in `\d{3}`.
        name.len() > 1 && (rest.starts_with('{') || known.any(|known| known.eq_ignore_ascii_case(name)))
    };
    !is_path && word.split('\\').skip(1).any(is_command)
}

fn has_bracketed(text: &str, open: &str, close: &str) -> bool {
    let mut rest = text;
    while let Some((before, opened)) = rest.split_once(open)
        && let Some((inside, after)) = opened.split_once(close)
    {
        if !is_pattern(before, inside) && !inside.trim().is_empty() {
            return true;
        }
        rest = after;
    }
    false
}

/// Returns whether the delimiters are part of a quoted regular expression, such as `'\(a\)'`.
fn is_pattern(before: &str, inside: &str) -> bool {
    before.ends_with(['\'', '"', '/']) && !inside.contains(['^', '_', '=', '\\', ' '])
}

/// Returns whether there is a formula between any two consecutive dollar signs.
fn has_dollars(text: &str) -> bool {
    let pieces: Vec<&str> = text.split('$').collect();
    let is_displayed = |pieces: &[&str]| matches!(pieces, [_, "", inside, "", _] if inside.contains(char::is_alphanumeric) && !has_prose(inside));
    pieces.windows(5).any(is_displayed)
        || pieces
            .windows(3)
            .any(|pieces| is_formula(pieces[0], pieces[1], pieces[2]))
}

/// Returns whether `inside`, the text between two dollar signs, is a formula, judging by it and by its surroundings.
fn is_formula(before: &str, inside: &str, after: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    let are_prices = inside.trim_start().starts_with(is_digit) && after.trim_start().starts_with(is_digit);
    if inside.contains('\\') || (inside.contains('^') && !(are_prices && has_prose(inside))) {
        return true;
    }
    let bare = inside.trim();
    let is_code = is_name(bare) || bare.contains(['#', '@', '&', '\n']);
    if has_prose(inside) || !bare.contains(char::is_alphanumeric) || is_code {
        return false;
    }
    // A subscript or an ordinal is a formula, as in `H$_2$O` and `$n$th`.
    if (inside.starts_with('_') && inside.ends_with(is_digit))
        || (inside.len() == 1 && after.starts_with("th"))
    {
        return true;
    }
    let is_whole = bare.starts_with(|first: char| first.is_alphanumeric() || "([{|-+√".contains(first))
        && bare.ends_with(|last: char| last.is_alphanumeric() || ")]}|!'%°".contains(last));
    if bare == inside {
        return is_whole
            && !before.ends_with(char::is_alphanumeric)
            && !after.starts_with(char::is_alphanumeric);
    }
    let is_spaced = inside.starts_with(' ') && inside.ends_with(' ');
    is_whole && is_spaced && bare.contains(['=', '_', '+', '<', '>']) && !has_operands(before, after)
}

/// Returns whether `text` looks like an identifier in a program, such as `total` or `my_sum2`. Products of variables
/// and names of polygons do not, because their letters have no vowel or are in alphabetical order (`lbh`, `abc`,
/// `ABCDE`). Nor does a single letter with a subscript (`v_final`).
fn is_name(text: &str) -> bool {
    let is_spoken = |word: &str| {
        let lower = word.to_ascii_lowercase();
        let is_small = word.bytes().skip(1).all(|byte| byte.is_ascii_lowercase());
        word.len() >= if is_small { 3 } else { 5 }
            && lower.contains(['a', 'e', 'i', 'o', 'u'])
            && !lower.bytes().is_sorted()
            && !FUNCTIONS
                .iter()
                .any(|name| lower.strip_prefix(name).is_some_and(|rest| rest.len() < 2))
    };
    text.bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        && text.find('_') != Some(1)
        && text
            .split(|letter: char| !letter.is_ascii_alphabetic())
            .any(is_spoken)
}

/// Returns whether a number or a single letter is next to the pair of dollar signs. A spaced `$` is then more likely an
/// operator or a currency: `a $ b = b $ a`, `$ 5 + x = y + $ 2`.
fn has_operands(before: &str, after: &str) -> bool {
    let is_operand = |word: &str| {
        word.starts_with(|first: char| first.is_ascii_digit())
            || word.chars().filter(|letter| letter.is_alphabetic()).count() == 1
    };
    let words = [
        before.split_whitespace().next_back(),
        after.split_whitespace().next(),
    ];
    words.into_iter().flatten().any(is_operand)
}

/// Returns whether `text` has several words, of which at least one is natural language. A single word may be a product
/// of variables, such as `abc`.
fn has_prose(text: &str) -> bool {
    text.contains(char::is_whitespace) && text.split_whitespace().any(is_word)
}

fn is_word(word: &str) -> bool {
    let word = word.trim_matches(|letter: char| letter.is_ascii_punctuation());
    let is_latin = word.len() > 2 && word.bytes().all(|byte| byte.is_ascii_lowercase());
    let is_indic =
        word.contains(|letter| ('\u{900}'..='\u{dff}').contains(&letter) && char::is_alphabetic(letter));
    is_indic || ["or", "to", "in", "of", "at"].contains(&word) || (is_latin && !FUNCTIONS.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_are_found_however_they_are_marked() {
        for text in [
            "$\\frac{1}{4}$",
            "How much is $x^2$?",
            "If $x + 2 = 5$, find it.",
            "What is $x$?",
            "Solve $ 2x = 6 $ now.",
            "What is $H_2O$?",
            "H$_2$O",
            "$abc$",
            "$lbh$",
            "$ABCDE$",
            "$AOB$",
            "$NaCl$",
            "$sinx$",
            "$v_final$",
            "the $n$th term",
            "$x$ ची किंमत किती?",
            "$$a + b$$",
            "A pen costs $5. Find $y$.",
            "\\(x = 3\\)",
            "\\(7 - 2\\)",
            "\\(x\\)",
            "\\[a_1\\]",
            "\\dfrac{1}{2} of 8",
            "\\mathbb{R}",
            "3 \\times 4",
            "2\\pi r",
            "10^{-3}",
            "[tex]x[/tex]",
        ] {
            assert!(is_in(text), "{text}");
        }
    }

    #[test]
    fn prices_paths_and_codes_are_no_formulas() {
        for text in [
            "It costs $5, not $6",
            "$5 + $6 = $11",
            "$ 5 + $ 6 = $ 11",
            "$5-$10",
            "5$ or 6$",
            "$5 or 6$",
            "US$5 = AU$7",
            "Price range $5-$10 in US$ or A$?",
            "Price ($) and tax ($)",
            "पेन $5 आणि वही $6",
            "From $5 he saves 2^3 cents and earns $6",
            "If P $ Q means P is the father of Q, what is R $ S?",
            "If a $ b = b $ a, find 4 $ 2 + 3 $ 1.",
            "'$' means '+' and '#' means '$'",
            "R$T5$K",
            "$3#7$",
            "=SUM($A$1:$B$2)",
            "echo $a.$b;",
            "$$$",
            "$total$",
            "Is $Name$ or $my_sum2$ valid?",
            "$TOTAL$",
            "2^3",
            "grep '\\(a\\)'",
            "\\d{3}",
            "printf(\"a\\tb\\n\")",
            "C:\\temp\\in",
            "A \\ B",
        ] {
            assert!(!is_in(text) && spans(text).is_empty(), "{text}");
        }
    }
}
