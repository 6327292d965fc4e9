//! Builds MathML elements, and writes them as markup.

use qti::xml::{Attribute, Element, Node};
use quick_xml::escape::{escape, partial_escape};

use super::error::FormulaError;

/// The maximum nesting depth of a formula in its source file. It bounds every recursion over formulas.
const DEPTH_MAX: usize = 64;
/// The maximum number of elements of a formula in its source file. Word needs about ten for each letter.
const ELEMENTS_MAX: usize = 20_000;
const TEXT_BYTES_MAX: usize = 20_000;

pub(super) fn check_size(root: &Element) -> Result<(), FormulaError> {
    let (mut elements, mut bytes) = (0, 0);
    let mut pending = vec![(root, 1)];
    while let Some((element, depth)) = pending.pop() {
        for child in &element.children {
            match child {
                Node::Text(text) => bytes += text.len(),
                Node::Element(inner) => {
                    elements += 1;
                    pending.push((inner, depth + 1));
                }
            }
        }
        if depth > DEPTH_MAX || elements > ELEMENTS_MAX || bytes > TEXT_BYTES_MAX {
            return Err(FormulaError::TooLarge);
        }
    }
    Ok(())
}

pub(super) fn element(name: &str, children: impl IntoIterator<Item = Element>) -> Element {
    Element {
        name: name.to_owned(),
        namespace: None,
        attributes: Vec::new(),
        children: children.into_iter().map(Node::Element).collect(),
        line: 0,
    }
}

pub(super) fn token(name: &str, text: &str) -> Element {
    Element {
        children: vec![Node::Text(text.to_owned())],
        ..element(name, [])
    }
}

/// Sets an attribute, replacing any previous value.
pub(super) fn with(mut element: Element, name: &str, value: &str) -> Element {
    element.attributes.retain(|attribute| attribute.name != name);
    element.attributes.push(Attribute {
        name: name.to_owned(),
        value: value.to_owned(),
    });
    element
}

/// Wraps `children` in an `mrow` so that they form one operand. A single child is returned unwrapped.
pub(super) fn row(children: Vec<Element>) -> Element {
    match <[Element; 1]>::try_from(children) {
        Ok([only]) => only,
        Err(children) => element("mrow", children),
    }
}

/// Builds a row of `operands` between stretchy brackets. The last separator is repeated as needed, and an empty bracket
/// is left out.
pub(super) fn fenced(open: &str, operands: Vec<Element>, separators: &str, close: &str) -> Element {
    let bracket = |sign: &str| (!sign.trim().is_empty()).then(|| token("mo", sign));
    let mut separators = separators.chars().filter(|sign| !sign.is_whitespace());
    let mut separator = None;
    let mut children = Vec::from_iter(bracket(open));
    for operand in operands {
        children.extend(separator.map(|sign: char| token("mo", &sign.to_string())));
        children.push(operand);
        separator = separators.next().or(separator);
    }
    children.extend(bracket(close));
    element("mrow", children)
}

/// Creates the gap between a function's name and its argument.
pub(super) fn thin_space() -> Element {
    with(element("mspace", []), "width", "0.17em")
}

/// Returns whether `sign` is a letter of an Arabic or Indian script. Such letters join, so a word must stay in one
/// token.
pub(crate) fn is_joining(sign: char) -> bool {
    !sign.is_numeric()
        && matches!(sign, '\u{600}'..='\u{dff}' | '\u{200c}' | '\u{200d}' | '\u{fb50}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Serialises `element` as markup that HTML and XML parse in the same way.
pub(super) fn write(element: &Element, markup: &mut String) {
    markup.extend(["<", &element.name]);
    for attribute in &element.attributes {
        markup.extend([" ", &attribute.name, "=\"", &escape(&attribute.value), "\""]);
    }
    markup.push('>');
    for child in &element.children {
        match child {
            Node::Text(text) => markup.push_str(&partial_escape(text)),
            Node::Element(inner) => write(inner, markup),
        }
    }
    markup.extend(["</", &element.name, ">"]);
}
