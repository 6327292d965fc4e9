//! Converts TeX to MathML with the crate `math-core`. That crate has no `\def` or `\newcommand`, so a file cannot cause
//! endless macro expansion. Output that relies on CSS is rewritten or refused, because a paper has no styles.

use std::{sync::LazyLock, thread};

use math_core::{LatexToMathML, MathCoreConfig, MathDisplay};
use qti::xml::{self, Element, Node};

use super::{
    error::FormulaError,
    mathml,
    tree::{is_joining, row, token, with},
};
use crate::fault::excerpt;

const CHARS_MAX: usize = 1_000;
/// The maximum number of commands, groups, superscripts and subscripts in one formula. The parser recurses at each, and
/// has no limit of its own.
const CONSTRUCTS_MAX: usize = 200;
/// A formula with more constructs than this is parsed in its own thread, with a larger stack.
const CONSTRUCTS_ON_CALLERS_STACK_MAX: usize = 12;
/// The stack reserved for each construct. One level of recursion takes up to 35 KiB in an unoptimised build.
const CONSTRUCT_STACK_BYTES: usize = 96 * 1024;

/// Extra commands that Indian school books use.
const MACROS: [(&str, &str); 2] = [("cosec", r"\operatorname{cosec}"), ("rupee", r"\text{₹}")];

/// The commands that define others. Their expansion could nest deeper than [`CONSTRUCTS_MAX`], which counts the source.
const DEFINERS: [&str; 6] = [
    "def",
    "gdef",
    "let",
    "newcommand",
    "providecommand",
    "renewcommand",
];

static CONVERTER: LazyLock<LatexToMathML> = LazyLock::new(|| {
    let macros = MACROS.map(|(name, meaning)| (name.to_owned(), meaning.to_owned()));
    LatexToMathML::new(MathCoreConfig::default(), macros.into()).unwrap_or_default()
});

/// Converts a TeX formula, without its delimiters, to a `math` element. The returned HTML must still be sanitised.
pub fn to_mathml(source: &str) -> Result<String, FormulaError> {
    if source.chars().count() > CHARS_MAX {
        return Err(FormulaError::TooLarge);
    }
    let source = escape_percent(source)?
        .replace(char::is_whitespace, " ")
        .replace("\\mbox", "\\text");
    check_line_breaks(&source)?;
    check_definitions(&source)?;
    let math = xml::parse_with_entities(convert(&source)?.as_bytes(), crate::markup::entities::characters);
    let math = math.map_err(|error| match error.fault {
        xml::XmlFault::TooDeep(_) => FormulaError::TooLarge,
        _ => FormulaError::Tex("it has a sign that cannot stand there".to_owned()),
    })?;
    mathml::to_core(&without_css(math)?)
}

/// Runs the TeX converter, in a thread with a larger stack if the formula could recurse deeply.
fn convert(source: &str) -> Result<String, FormulaError> {
    let run = || match CONVERTER.convert_with_local_state(source, MathDisplay::Inline) {
        Ok(converted) => Ok(converted.mathml),
        Err(error) => Err(FormulaError::Tex(
            error.error_message().trim_end_matches('.').to_owned(),
        )),
    };
    match source.matches(['\\', '{', '^', '_']).count() {
        constructs if constructs <= CONSTRUCTS_ON_CALLERS_STACK_MAX => run(),
        constructs if constructs <= CONSTRUCTS_MAX => thread::scope(|scope| {
            let builder = thread::Builder::new().stack_size(constructs * CONSTRUCT_STACK_BYTES);
            let parser = builder
                .spawn_scoped(scope, run)
                .map_err(|_| FormulaError::TooLarge)?;
            parser.join().map_err(|_| FormulaError::TooLarge)?
        }),
        _ => Err(FormulaError::TooLarge),
    }
}

/// Escapes a `%` that follows a digit or `}` in a one-line formula, and refuses any other unescaped `%`. In TeX it
/// starts a comment, but whoever writes `$25%$` means per cent.
fn escape_percent(source: &str) -> Result<String, FormulaError> {
    let mut escaped = String::new();
    let mut signs = source.chars();
    while let Some(sign) = signs.next() {
        let follows_number = || escaped.ends_with(|last: char| last.is_numeric() || last == '}');
        match sign {
            '\\' => escaped.extend([sign].into_iter().chain(signs.next())),
            '%' if follows_number() && !source.contains('\n') => escaped.push_str("\\%"),
            '%' => {
                return Err(FormulaError::Tex(
                    "`%` begins a comment, and per cent is `\\%`".to_owned(),
                ));
            }
            _ => escaped.push(sign),
        }
    }
    Ok(escaped)
}

/// Refuses line breaks outside an environment. The converter ignores them there, so `1\\2` would read as 12.
fn check_line_breaks(source: &str) -> Result<(), FormulaError> {
    let is_outside = |before: &str| before.matches("\\begin").count() <= before.matches("\\end").count();
    let mut breaks = ["\\\\", "\\newline", "\\cr "]
        .into_iter()
        .flat_map(|sign| source.match_indices(sign));
    if breaks.any(|(place, _)| is_outside(&source[..place])) {
        return Err(FormulaError::Unsupported("a line break (`\\\\`)".to_owned()));
    }
    Ok(())
}

fn check_definitions(source: &str) -> Result<(), FormulaError> {
    let commands = source.split('\\').skip(1);
    let mut names = commands.filter_map(|rest| rest.split(|sign: char| !sign.is_ascii_alphabetic()).next());
    match names.find(|name| DEFINERS.contains(name)) {
        Some(name) => Err(FormulaError::Unsupported(format!(r#"a definition ("\{name}")"#))),
        None => Ok(()),
    }
}

fn without_css(mut element: Element) -> Result<Element, FormulaError> {
    let unsupported = |what: &str| Err(FormulaError::Unsupported(what.to_owned()));
    match element.name.as_str() {
        "menclose" => return unsupported("a stroke (`\\cancel`)"),
        "mi" if element.text().contains(is_joining) => {
            return Err(FormulaError::Tex(format!(
                "the word with `{}` must stand in `\\text{{…}}`",
                excerpt(&element.text())
            )));
        }
        "mtext" => element = without_emphasis(element),
        _ => {}
    }
    let style = element.attribute("style").unwrap_or_default().to_owned();
    element.attributes.retain(|attribute| attribute.name != "style");
    for (property, value) in style
        .split(';')
        .filter_map(|declaration| declaration.split_once(':'))
    {
        match property.trim().split('-').next().unwrap_or_default() {
            "text" if property.trim() == "text-align" => element = with(element, "columnalign", value.trim()),
            "padding" | "margin" | "justify" | "width" | "math" => {}
            "border" => return unsupported("a box, or lines in an array"),
            _ => return Err(FormulaError::named(property.trim())),
        }
    }
    for child in std::mem::take(&mut element.children) {
        element.children.push(match child {
            Node::Element(inner) => Node::Element(without_css(inner)?),
            text @ Node::Text(_) => text,
        });
    }
    Ok(for_speech(element))
}

/// Rewrites an element so that it looks the same but is read aloud correctly: a degree sign is not a power, and १२ is
/// one number.
fn for_speech(mut element: Element) -> Element {
    match (element.name.as_str(), &element.children[..]) {
        ("mi", _)
            if element
                .text()
                .starts_with(|first| crate::digits::digit(first).is_some()) =>
        {
            token("mn", &element.text())
        }
        ("msup", [Node::Element(base), Node::Element(power)]) if power.text() == "∘" => {
            row(vec![base.clone(), token("mi", "°")])
        }
        ("math" | "mrow" | "mtd", _) => {
            element.children.dedup_by(|next, last| match (last, next) {
                (Node::Element(last), Node::Element(next)) if last.name == "mn" && next.name == "mn" => {
                    last.children.append(&mut next.children);
                    true
                }
                _ => false,
            });
            element
        }
        _ => element,
    }
}

/// Converts the HTML that `\textbf` and `\textit` produce inside `mtext` to a `mathvariant`. Unicode has no such
/// letters for Arabic and Indian scripts, so those are left unchanged and refused later.
fn without_emphasis(text: Element) -> Element {
    let [Node::Element(inner)] = &text.children[..] else {
        return text;
    };
    let variant = match (inner.name.as_str(), inner.attribute("class")) {
        ("span", Some("math-core-serif-font" | "math-core-sans-serif-font")) | ("code", _) => "normal",
        _ if inner.text().contains(is_joining) => return text,
        ("b", _) => "bold",
        ("i" | "em", _) => "italic",
        _ => return text,
    };
    let children = inner.children.clone();
    with(Element { children, ..text }, "mathvariant", variant)
}
