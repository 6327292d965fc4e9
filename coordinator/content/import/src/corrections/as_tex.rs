//! Writes MathML as TeX, so that an equation from Word can be read and edited in a table's cell. The TeX is typeset
//! again and compared, so a formula that would change is never returned.

use protocol::paper::{Element, Node};

use crate::{
    formula::{is_joining, latex},
    markup::tex::FUNCTIONS,
    sanitise::formula_within,
};

/// The commands for marks above a base, by the mark's character.
const ACCENTS: [(&str, &str); 6] = [
    ("‾", "overline"),
    ("^", "hat"),
    ("~", "tilde"),
    ("˙", "dot"),
    ("¨", "ddot"),
    ("→", "vec"),
];

/// The characters that are written as commands, because TeX gives them another meaning.
const SIGNS: [(char, &str); 11] = [
    ('{', "\\{"),
    ('}', "\\}"),
    ('%', "\\%"),
    ('&', "\\&"),
    ('#', "\\#"),
    ('$', "\\$"),
    ('_', "\\_"),
    ('\\', "\\backslash "),
    ('~', "\\sim "),
    ('−', "-"),
    ('∑', "\\sum "),
];

/// Returns `math` as TeX between its delimiters. `None` if that TeX would show something else.
pub(crate) fn delimited(math: &Element) -> Option<String> {
    let tex = row(math)?;
    let tex = tex.trim();
    let again = formula_within(&latex::to_mathml(tex).ok()?, 0)?;
    let delimited = if is_displayed(math) {
        format!("\\[{tex}\\]")
    } else {
        format!("\\({tex}\\)")
    };
    (shape(&again) == shape(math)).then_some(delimited)
}

/// Returns what a reader sees of a formula, in a form that is only good for comparing. Spacing and the sizes of signs
/// are left out.
pub(crate) fn look(math: &Element) -> String {
    format!(
        "{}{}",
        if is_displayed(math) { "block " } else { "" },
        shape(math)
    )
}

fn is_displayed(math: &Element) -> bool {
    is_set(math, "display", "block") || is_set(math, "displaystyle", "true")
}

fn is_set(element: &Element, name: &str, value: &str) -> bool {
    element.attributes.get(name).is_some_and(|own| own == value)
}

fn children(element: &Element) -> impl Iterator<Item = &Element> {
    element.content.iter().filter_map(|node| match node {
        Node::Element(inner) => Some(inner),
        _ => None,
    })
}

/// Returns a token's text without invisible operators and variation selectors.
fn text(token: &Element) -> String {
    let texts = token.content.iter().filter_map(|node| match node {
        Node::Text(text) => Some(text.as_str()),
        _ => None,
    });
    let is_visible = |sign: &char| !matches!(sign, '\u{2061}'..='\u{2064}' | '\u{200b}' | '\u{fe00}');
    texts.flat_map(str::chars).filter(is_visible).collect()
}

fn is_italic(token: &Element) -> bool {
    token.tag == "mi"
        && !is_set(token, "mathvariant", "normal")
        && matches!(text(token).as_bytes(), [letter] if letter.is_ascii_alphabetic())
}

fn shape(element: &Element) -> String {
    let parts: Vec<String> = children(element).map(shape).collect();
    let has_limits = || {
        parts
            .first()
            .is_some_and(|base| ["∑", "∏", "∫", "lim"].contains(&base.as_str()))
    };
    let name = match element.tag.as_str() {
        "mi" if is_italic(element) => return format!("\u{1}{}", text(element)),
        "mi" | "mn" | "mo" | "mtext" => {
            let signs = text(element)
                .replace('−', "-")
                .replace('∗', "*")
                .replace('∶', ":");
            return signs.replace('\'', "′").split_whitespace().collect();
        }
        "math" | "mrow" | "mstyle" | "mspace" => return parts.concat(),
        "msqrt" | "mtd" => return format!("\u{2}{}{}\u{3}", element.tag, parts.concat()),
        "msup" if parts.last().is_some_and(|power| power == "′") => return parts.concat(),
        "munder" if has_limits() => "msub",
        "munderover" if has_limits() => "msubsup",
        "mfrac" if is_set(element, "linethickness", "0") => "stack",
        name => name,
    };
    // TeX puts a power on the last sign of its base, and Word on the whole base. Both look the same.
    match (name, parts.split_first()) {
        ("msup" | "msub" | "msubsup", Some((base, scripts))) => {
            format!("{base}\u{2}{name}{}\u{3}", scripts.join("\u{4}"))
        }
        _ => format!("\u{2}{name}{}\u{3}", parts.join("\u{4}")),
    }
}

fn row(element: &Element) -> Option<String> {
    let inner: Vec<&Element> = children(element).collect();
    let mut parts: Vec<String> = inner.iter().map(|one| of_element(one)).collect::<Option<_>>()?;
    let is_tall = |tex: &String| tex.contains("\\frac") || tex.contains("\\begin") || tex.contains("\\atop");
    if parts.iter().any(is_tall)
        && let [first, .., last] = &mut parts[..]
    {
        let closes = [")", "]", "\\}", "|"].contains(&last.as_str());
        if first == "\\{" || (closes && ["(", "[", "|"].contains(&first.as_str())) {
            first.insert_str(0, "\\left");
            *last = if closes {
                format!("\\right{last}")
            } else {
                format!("{last}\\right.")
            };
        }
    }
    Some(parts.concat())
}

fn of_element(element: &Element) -> Option<String> {
    let tag = element.tag.as_str();
    match tag {
        "mi" | "mn" | "mo" | "mtext" => return Some(token(element)),
        "mrow" | "mstyle" | "mtd" => return row(element),
        "msqrt" => return Some(format!("\\sqrt{{{}}}", row(element)?)),
        _ => {}
    }
    let parts: Vec<String> = children(element).map(of_element).collect::<Option<_>>()?;
    let group = |tex: &String| {
        let is_one = tex.chars().count() == 1 || tex.chars().all(char::is_numeric) && !tex.is_empty();
        let is_command = tex
            .strip_prefix('\\')
            .is_some_and(|name| name.trim_end().chars().all(char::is_alphabetic));
        if is_one || is_command {
            tex.clone()
        } else {
            format!("{{{tex}}}")
        }
    };
    let mark = children(element).last().map_or_default(text);
    Some(match (tag, &parts[..]) {
        ("mspace", _) => "\\,".to_owned(),
        ("mfrac", [top, bottom]) if is_set(element, "linethickness", "0") => {
            format!("{{{top}\\atop {bottom}}}")
        }
        ("mfrac", [top, bottom]) => format!("\\frac{{{top}}}{{{bottom}}}"),
        ("mroot", [base, index]) => format!("\\sqrt[{index}]{{{base}}}"),
        ("msup", [base, power]) => format!("{}^{{{power}}}", group(base)),
        ("munder", [base, _]) if mark == "_" => format!("\\underline{{{base}}}"),
        ("munder", [base, below]) if !base.starts_with('\\') => format!("\\underset{{{below}}}{{{base}}}"),
        ("msub" | "munder", [base, index]) => format!("{}_{{{index}}}", group(base)),
        ("msubsup" | "munderover", [base, index, power]) => {
            format!("{}_{{{index}}}^{{{power}}}", group(base))
        }
        ("mover", [base, above]) => match ACCENTS.iter().find(|(sign, _)| *sign == mark) {
            Some((_, command)) => format!("\\{command}{{{base}}}"),
            None => format!("\\overset{{{above}}}{{{base}}}"),
        },
        ("mtable", rows) => format!("\\begin{{matrix}}{}\\end{{matrix}}", rows.join(" \\\\ ")),
        ("mtr", cells) => cells.join(" & "),
        _ => return None,
    })
}

fn token(element: &Element) -> String {
    let text = text(element);
    let sign = |sign: char| {
        let known = SIGNS.iter().find(|(own, _)| *own == sign);
        known.map_or_else(|| sign.to_string(), |(_, tex)| (*tex).to_owned())
    };
    let signs: String = text.chars().map(sign).collect();
    if FUNCTIONS.contains(&text.as_str()) && text != "mod" {
        format!("\\{text} ")
    } else if is_italic(element) {
        signs
    } else if element.tag == "mtext" || text.contains(is_joining) {
        format!("\\text{{{signs}}}")
    } else if text.contains(|letter: char| letter.is_ascii_alphabetic()) {
        format!("\\mathrm{{{signs}}}")
    } else {
        signs
    }
}
