//! Renders a formula as one line of plain text, such as `(x+1)/2`, for reports, messages and comparisons. Digits of
//! different numbers never run together.

use protocol::paper::{Element, Node};

use super::alphabet::plain_digit;

/// Elements whose end is not visible in linear text. A space separates them from a following letter or digit.
const OPEN_ENDED: [&str; 7] = [
    "mfrac",
    "msqrt",
    "mroot",
    "msub",
    "msup",
    "msubsup",
    "mmultiscripts",
];

/// Appends `math` to `text` as one line of plain text.
pub(crate) fn push(math: &Element, text: &mut String) {
    let formula = of_element(math);
    if text.ends_with(char::is_numeric) && formula.starts_with(char::is_numeric) {
        text.push(' ');
    }
    text.push_str(formula.trim());
}

fn of_node(node: &Node) -> String {
    match node {
        Node::Element(element) => of_element(element),
        Node::Text(text) => {
            let visible = text
                .chars()
                .filter(|sign| !matches!(sign, '\u{2061}'..='\u{2064}'));
            visible
                .map(|sign| {
                    if sign.is_whitespace() {
                        ' '
                    } else {
                        plain_digit(sign)
                    }
                })
                .collect()
        }
        Node::Image(_) | Node::Part { .. } | Node::Gap { .. } | Node::Hottext { .. } => String::new(),
    }
}

fn of_element(element: &Element) -> String {
    let parts: Vec<String> = element.content.iter().map(of_node).collect();
    let operand = |place: usize| grouped(parts.get(place).map_or("", String::as_str));
    let script = |sign: char, place: usize| match operand(place) {
        bare if matches!(bare.as_str(), "" | "°" | "′" | "″") => bare,
        script => format!("{sign}{script}"),
    };
    let has_no_line = element
        .attributes
        .get("linethickness")
        .is_some_and(|width| width == "0");
    match element.tag.as_str() {
        "mfrac" if has_no_line => parts.join("; "),
        "mfrac" => format!("{}/{}", operand(0), operand(1)),
        "msqrt" => format!("√{}", grouped(&joined(element, &parts))),
        "mroot" => format!("√[{}]{}", operand(1), operand(0)),
        "msup" => operand(0) + &script('^', 1),
        "msub" | "msubsup" | "munder" | "munderover" => operand(0) + &script('_', 1) + &script('^', 2),
        "mover" => format!("({}){}", parts.first().map_or("", String::as_str), operand(1)),
        "mmultiscripts" => {
            let is_turn = |node: &Node| matches!(node, Node::Element(inner) if inner.tag == "mprescripts");
            let turn = element.content.iter().position(is_turn).unwrap_or(parts.len());
            let scripts = |places: std::ops::Range<usize>| -> String {
                places
                    .zip("_^".chars().cycle())
                    .map(|(place, sign)| script(sign, place))
                    .collect()
            };
            format!(
                "{} {}{}",
                scripts(turn + 1..parts.len()),
                operand(0),
                scripts(1..turn)
            )
        }
        "mtable" => parts.join("; "),
        "mtr" => parts.join(", "),
        "mspace" | "mphantom" => " ".to_owned(),
        _ => joined(element, &parts),
    }
}

fn joined(row: &Element, parts: &[String]) -> String {
    let mut text = String::new();
    let mut was_open = false;
    for (node, part) in row.content.iter().zip(parts).filter(|(_, part)| !part.is_empty()) {
        let tag = match node {
            Node::Element(inner) => inner.tag.as_str(),
            _ => "",
        };
        let touches = text.ends_with(char::is_alphanumeric) && part.starts_with(char::is_alphanumeric);
        if touches && (was_open || matches!(tag, "mfrac" | "mrow")) {
            text.push(' ');
        }
        text.push_str(part);
        was_open = tag == "mrow" || OPEN_ENDED.contains(&tag);
    }
    text
}

/// Puts `text` in brackets, unless it is a single character, a number or a function name, or is already bracketed.
fn grouped(text: &str) -> String {
    let text = text.trim();
    let inside = text.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
    let is_one = text.chars().count() == 1
        || text.chars().all(|sign| sign.is_numeric() || sign == '.')
        || crate::markup::tex::FUNCTIONS.contains(&text)
        || inside.is_some_and(|inside| !inside.contains(['(', ')']));
    if is_one {
        text.to_owned()
    } else {
        format!("({text})")
    }
}
