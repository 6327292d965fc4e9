//! Computes the words that the exam page gives a screen reader for a text, by the same rules as
//! `node/web/js/question/kinds/spoken.js`. Both are tested against `node/web/tests/spoken.json`. English is enough
//! here, because the page's other languages translate it word for word.

use protocol::paper::{Element, Node};
use qti::html::is_block;

const RAISED: &str = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁼⁽⁾ⁿˣᵐᵃ";
const LOWERED: &str = "₀₁₂₃₄₅₆₇₈₉₊₋₌₍₎ₙₓₘₐ";
const LEVEL: &str = "0123456789+-=()nxma";

/// The fractions that are a single character, in the same order as their spellings in [`FRACTIONS_WRITTEN`].
const FRACTIONS: &str = "¼½¾⅐⅑⅒⅓⅔⅕⅖⅗⅘⅙⅚⅛⅜⅝⅞";
const FRACTIONS_WRITTEN: &str = "1/4 1/2 3/4 1/7 1/9 1/10 1/3 2/3 1/5 2/5 3/5 4/5 1/6 5/6 1/8 3/8 5/8 7/8";

/// Superscripts that are not powers.
const ENDINGS: [&str; 6] = ["st", "nd", "rd", "th", "°", "′"];

/// Symbols that speech synthesisers skip or know only in English, with the words for them.
const SIGNS: [(&str, &str); 16] = [
    ("+", "plus"),
    ("-−–", "minus"),
    ("±", "plus or minus"),
    ("×*", "times"),
    ("·⋅", "dot"),
    ("÷/", "divided by"),
    ("=", "equals"),
    ("≠", "is not equal to"),
    ("<", "is less than"),
    (">", "is greater than"),
    ("≤", "is at most"),
    ("≥", "is at least"),
    ("(", "open bracket"),
    (")", "close bracket"),
    ("!", "factorial"),
    ("|", "vertical bar"),
];

/// The context of a text. Symbols are spoken as words only in formulas.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Within {
    Prose,
    Formula,
}

/// Returns the words that a screen reader speaks for `nodes`.
pub(super) fn words(nodes: &[Node]) -> String {
    tidy(&of_nodes(nodes, Within::Prose))
}

fn tidy(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn of_nodes(nodes: &[Node], within: Within) -> String {
    nodes.iter().map(|node| of_node(node, within)).collect()
}

fn of_node(node: &Node, within: Within) -> String {
    match node {
        Node::Text(text) => of_text(text, within),
        Node::Element(element) => of_element(element, within),
        Node::Image(image) => format!(" {} ", image.alt),
        Node::Part { .. } | Node::Gap { .. } => " blank ".to_owned(),
        Node::Hottext { content, .. } => of_nodes(content, within),
    }
}

fn of_text(text: &str, within: Within) -> String {
    let row_of = |sign: &char| [RAISED, LOWERED].into_iter().find(|row| row.contains(*sign));
    let signs: Vec<char> = text.chars().collect();
    let of_run = |run: &[char]| -> String {
        let Some(row) = run.first().and_then(row_of) else {
            return run.iter().map(|sign| of_sign(*sign, within)).collect();
        };
        let level = |sign: &char| LEVEL.chars().nth(row.chars().position(|own| own == *sign)?);
        let said: String = run
            .iter()
            .filter_map(level)
            .map(|sign| of_sign(sign, Within::Formula))
            .collect();
        if row == RAISED {
            power(&tidy(&said))
        } else {
            script("subscript", &tidy(&said))
        }
    };
    signs
        .chunk_by(|one, other| row_of(one) == row_of(other))
        .map(of_run)
        .collect()
}

fn of_sign(sign: char, within: Within) -> String {
    let mut fractions = FRACTIONS.chars().zip(FRACTIONS_WRITTEN.split(' '));
    if let Some((_, written)) = fractions.find(|(fraction, _)| *fraction == sign) {
        return format!(" {} ", written.replace('/', " over "));
    }
    let known = SIGNS
        .iter()
        .find(|(signs, _)| within == Within::Formula && signs.contains(sign));
    match (sign, known) {
        (_, Some((_, word))) => format!(" {word} "),
        ('√', None) => " square root of ".to_owned(),
        ('\u{2061}'..='\u{2064}', None) => " ".to_owned(),
        (_, None) => sign.to_string(),
    }
}

fn of_element(element: &Element, within: Within) -> String {
    let inner = |within| of_nodes(&element.content, within);
    match element.tag.as_str() {
        "sup" => power(&tidy(&inner(Within::Formula))),
        "sub" => script("subscript", &tidy(&inner(Within::Formula))),
        "mphantom" => String::new(),
        "mtext" | "ms" => format!(" {} ", inner(Within::Prose)),
        tag if tag.starts_with('m') => format!(" {} ", of_formula(element)),
        tag if is_block(tag) || matches!(tag, "td" | "th") => format!(" {} ", inner(within)),
        _ => inner(within),
    }
}

fn of_formula(element: &Element) -> String {
    let is_space = |node: &Node| matches!(node, Node::Text(text) if text.trim().is_empty());
    let nodes: Vec<&Node> = element.content.iter().filter(|node| !is_space(node)).collect();
    let said: Vec<String> = nodes
        .iter()
        .map(|node| tidy(&of_node(node, Within::Formula)))
        .collect();
    let [first, second, third] = [0, 1, 2].map(|place| said.get(place).map_or("", String::as_str));
    let all = tidy(&said.join(" "));
    let has_no_line = element
        .attributes
        .get("linethickness")
        .is_some_and(|width| width == "0");
    match element.tag.as_str() {
        "mfrac" if has_no_line => format!("{}{}", group(first), script("with below it", second)),
        "mfrac" => format!("{} over {}", group(first), group(second)),
        "msqrt" => format!("square root of {}", group(&all)),
        "mroot" if second == "3" => format!("cube root of {}", group(first)),
        "mroot" => format!("root with index {} of {}", group(second), group(first)),
        "msup" => format!("{first}{}", power(second)),
        "msub" => format!("{first}{}", script("subscript", second)),
        "msubsup" => format!("{first}{}{}", script("subscript", second), power(third)),
        "mover" => format!("{}{}", group(first), script("with above it", second)),
        "munder" | "munderover" => {
            format!(
                "{}{}{}",
                group(first),
                script("with below it", second),
                script("with above it", third)
            )
        }
        "mmultiscripts" => format!("{first}{}", scripts(said.get(1..).unwrap_or_default())),
        "mprescripts" => "on its left".to_owned(),
        "menclose" => script("enclosed", &all),
        "mtable" => format!("{all} end of table"),
        "mtr" => format!("row {}", said.join(", ")),
        _ => all,
    }
}

/// Returns the words for the alternating subscripts and superscripts of an `mmultiscripts`, those to the right of the
/// base first.
fn scripts(said: &[String]) -> String {
    let of_side = |side: &[String]| -> String {
        let names = ["subscript", "superscript"].into_iter().cycle();
        names.zip(side).map(|(name, one)| script(name, one)).collect()
    };
    let sides: Vec<String> = said.split(|one| one == "on its left").map(of_side).collect();
    sides.join(" on its left ")
}

fn power(said: &str) -> String {
    match said {
        "2" | "२" => " squared ".to_owned(),
        "3" | "३" => " cubed ".to_owned(),
        _ if ENDINGS.contains(&said) => said.to_owned(),
        _ => script("to the power", said),
    }
}

fn script(name: &str, said: &str) -> String {
    if said.is_empty() {
        String::new()
    } else if said.strip_prefix("minus ").is_some_and(is_one) {
        format!(" {name} {said} ")
    } else {
        format!(" {name} {} ", group(said))
    }
}

/// Adds spoken brackets, unless `said` is a single number or symbol. Otherwise a listener could not hear where it ends.
fn group(said: &str) -> String {
    if is_one(said) {
        said.to_owned()
    } else {
        format!("open bracket {said} close bracket")
    }
}

fn is_one(said: &str) -> bool {
    said.chars().count() == 1 || said.chars().all(|sign| sign.is_numeric() || sign == '.')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_check_hears_what_the_page_says() {
        #[derive(serde::Deserialize)]
        struct Case {
            content: Vec<Node>,
            en: String,
        }
        let cases: Vec<Case> =
            serde_json::from_str(include_str!("../../../../../../node/web/tests/spoken.json")).unwrap();
        assert!(cases.len() > 20);
        for case in cases {
            assert_eq!(words(&case.content), case.en);
        }
    }
}
