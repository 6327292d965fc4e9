//! Builds MathML elements, and writes them as markup.

use qti::xml::{Attribute, Element, Node};
use quick_xml::escape::{escape, partial_escape};

use super::error::FormulaError;

/// Levels of a formula as its file writes it. It bounds every recursion here.
const DEPTH_MAX: usize = 64;
/// Elements of a formula as its file writes it. Word needs about ten for a letter.
const ELEMENTS_MAX: usize = 20_000;
/// Bytes of a formula's text.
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

/// An element that holds text, such as `mi`.
pub(super) fn token(name: &str, text: &str) -> Element {
    Element {
        children: vec![Node::Text(text.to_owned())],
        ..element(name, [])
    }
}

/// The element with this attribute set.
pub(super) fn with(mut element: Element, name: &str, value: &str) -> Element {
    element.attributes.retain(|attribute| attribute.name != name);
    element.attributes.push(Attribute {
        name: name.to_owned(),
        value: value.to_owned(),
    });
    element
}

/// Any number of elements as one operand.
pub(super) fn row(children: Vec<Element>) -> Element {
    match <[Element; 1]>::try_from(children) {
        Ok([only]) => only,
        Err(children) => element("mrow", children),
    }
}

/// Operands between brackets that grow with them. The last separator is repeated, and an empty bracket is left out.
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

/// The gap between a function's name and its argument.
pub(super) fn thin_space() -> Element {
    with(element("mspace", []), "width", "0.17em")
}

/// Whether it is a letter of an Arabic or Indian script. These join, so a word must stand in one token.
pub(super) fn is_joining(sign: char) -> bool {
    !sign.is_numeric()
        && matches!(sign, '\u{600}'..='\u{dff}' | '\u{200c}' | '\u{200d}' | '\u{fb50}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Writes markup that HTML and XML read alike.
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
