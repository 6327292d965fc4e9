//! Reduces MathML to the elements of MathML Core. Chromium draws no brackets for `mfenced` and no bar for `menclose`,
//! and ignores `mathvariant`, so these are rewritten or refused. Other attributes are left to the sanitiser.

use qti::xml::Element;

use super::{
    alphabet,
    error::FormulaError,
    tree::{self, element, fenced, row, token, with},
};

/// The characters that editors use for a bar above or below.
const BARS: [&str; 8] = ["‾", "¯", "_", "―", "ˉ", "\u{304}", "\u{305}", "\u{332}"];

/// Combining accents, in the same order as their spacing forms in [`SPACING`]. Without a mathematical font, a combining
/// accent is drawn next to its base instead of above it.
const COMBINING: &str = "\u{300}\u{301}\u{302}\u{303}\u{306}\u{307}\u{308}\u{30a}\u{30c}\u{311}\u{20d0}\u{20d1}\u{20d6}\u{20d7}\u{20e1}";
const SPACING: &str = "`´^~˘˙¨˚ˇ⌢↼⇀←→↔";

pub(crate) fn to_core(math: &Element) -> Result<String, FormulaError> {
    tree::check_size(math)?;
    let mut markup = String::new();
    tree::write(&reduce(math, None)?, &mut markup);
    Ok(markup)
}

fn reduce(source: &Element, inherited_variant: Option<&str>) -> Result<Element, FormulaError> {
    let variant = source.attribute("mathvariant").or(inherited_variant);
    let mut reduced = match source.name.as_str() {
        "mi" | "mn" | "mo" | "mtext" => reduce_token(source, variant)?,
        name => {
            let shown = source
                .elements()
                .filter(|inner| !inner.name.starts_with("annotation"));
            let children = shown
                .map(|inner| reduce(inner, variant))
                .collect::<Result<_, _>>()?;
            let reduced = reduce_layout(source, children)?;
            // Browsers do not render text outside token elements such as `mi`.
            if source.has_own_text() {
                return Err(FormulaError::malformed(name));
            }
            reduced
        }
    };
    for attribute in &source.attributes {
        let (name, value) = (attribute.name.as_str(), attribute.value.trim());
        reduced = match name {
            "xmlns" | "mathvariant" | "open" | "close" | "separators" | "notation" => reduced,
            "class" if value.starts_with("MJX-") || value == "wrs_chemistry" => reduced,
            // Normalise to `0`. The exam page's spoken text for a fraction without a line depends on this exact value.
            "linethickness" if value.trim_end_matches(char::is_alphabetic).parse() == Ok(0.0) => {
                with(reduced, name, "0")
            }
            _ => with(reduced, name, value),
        };
    }
    if reduced.name == "mrow" && reduced.attributes.is_empty() && reduced.children.len() == 1 {
        return Ok(row(reduced.elements().cloned().collect()));
    }
    Ok(reduced)
}

fn reduce_token(source: &Element, variant: Option<&str>) -> Result<Element, FormulaError> {
    if let Some(inner) = source.elements().next() {
        return Err(FormulaError::named(&inner.name));
    }
    let text = source
        .text()
        .split_ascii_whitespace()
        .collect::<Vec<_>>()
        .join(" ");
    let is_letter = source.name == "mi" && text.chars().count() == 1;
    Ok(match variant {
        Some("normal") if is_letter => with(token("mi", &text), "mathvariant", "normal"),
        Some("italic") if is_letter => token("mi", &text),
        None | Some("normal") => token(&source.name, &text),
        Some(variant) => {
            let styled = alphabet::styled(&text, variant).ok_or_else(|| FormulaError::named(variant))?;
            token(&source.name, &styled)
        }
    })
}

fn reduce_layout(source: &Element, children: Vec<Element>) -> Result<Element, FormulaError> {
    let name = source.name.as_str();
    let attribute = |name, default| source.attribute(name).unwrap_or(default);
    let is_complete = match name {
        "mfenced" => {
            return Ok(fenced(
                attribute("open", "("),
                children,
                attribute("separators", ","),
                attribute("close", ")"),
            ));
        }
        "menclose" => return enclosed(attribute("notation", "longdiv"), children),
        "mspace" if attribute("linebreak", "") == "newline" => {
            return Err(FormulaError::Unsupported("a line break".to_owned()));
        }
        "math" | "mrow" | "mstyle" | "msqrt" | "mpadded" | "mphantom" | "mtd" => true,
        "mspace" | "mprescripts" | "none" => children.is_empty(),
        "semantics" => !children.is_empty(),
        "mfrac" | "mroot" | "msub" | "msup" | "munder" | "mover" => children.len() == 2,
        "msubsup" | "munderover" => children.len() == 3,
        "mmultiscripts" => {
            let sides = children.split(|child| child.name == "mprescripts");
            matches!(
                sides.map(|side| side.len() % 2).collect::<Vec<_>>()[..],
                [1] | [1, 0]
            )
        }
        "mtable" => children.iter().all(|child| child.name == "mtr"),
        "mtr" => children.iter().all(|child| child.name == "mtd"),
        _ => return Err(FormulaError::named(name)),
    };
    match name {
        _ if !is_complete => Err(FormulaError::malformed(name)),
        "mover" | "munder" => Ok(accented(name, children)),
        // An invisible `mphantom` often contains the answer for a blank. Replace it with zeros of about the same width.
        "mphantom" => Ok(element(
            name,
            [token("mn", &"0".repeat(row(children).text().chars().count()))],
        )),
        "semantics" | "mstyle" => Ok(element("mrow", children)),
        _ => Ok(element(name, children)),
    }
}

fn enclosed(notation: &str, children: Vec<Element>) -> Result<Element, FormulaError> {
    match notation.trim() {
        "top" => Ok(accented("mover", vec![row(children), token("mo", "‾")])),
        "bottom" => Ok(accented("munder", vec![row(children), token("mo", "_")])),
        "radical" => Ok(element("msqrt", children)),
        other => Err(FormulaError::named(&format!("menclose {other}"))),
    }
}

/// Builds an `mover` or `munder`. A bar gets a `notation` attribute, which makes the exam page draw it as a border. Few
/// fonts stretch the bar character, and in a recurring decimal its length shows which digits recur.
fn accented(name: &str, mut children: Vec<Element>) -> Element {
    let Some(mark) = children.last_mut().filter(|mark| mark.name == "mo") else {
        return element(name, children);
    };
    let sign = mark.text();
    if BARS.contains(&sign.as_str()) {
        let (bar, side) = if name == "mover" {
            ("‾", "top")
        } else {
            ("_", "bottom")
        };
        *mark = token("mo", bar);
        return with(element(name, children), "notation", side);
    }
    let mut accents = COMBINING.chars().zip(SPACING.chars());
    if let Some((_, spacing)) = accents.find(|(combining, _)| sign.chars().eq([*combining])) {
        mark.children = token("mo", &spacing.to_string()).children;
    }
    element(name, children)
}
