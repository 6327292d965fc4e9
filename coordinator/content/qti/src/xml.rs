//! A bounded XML parser. It builds a small tree of elements that keeps names, attributes, text, order and line numbers.
//! The importers of QTI and Moodle XML call it. It never opens a file or URL, resolves only XML's five entities,
//! numeric references and the caller's entities, and never panics on any input.
//!
//! ```ignore
//! let root = crate::xml::parse(bytes)?;
//! for question in root.elements_named("question") {
//!     let kind = question.attribute("type");
//! }
//! ```

mod fault;
mod limits;
mod reader;
mod root_name;
#[cfg(test)]
mod tests;

use std::sync::Arc;

pub use fault::{XmlError, XmlFault};
pub use limits::Limits;
pub use reader::{parse, parse_with_entities, parse_within};
pub use root_name::{qti_name, root_name};

/// An XML element with its attributes and content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Element {
    /// The name without its prefix.
    pub name: String,
    /// The namespace's URI; `None` outside any namespace.
    pub namespace: Option<Arc<str>>,
    /// The attributes in document order, without namespace declarations. Their full names are unique.
    pub attributes: Vec<Attribute>,
    /// The texts and elements in document order. Adjacent pieces of text are merged.
    pub children: Vec<Node>,
    /// The line on which the start tag begins, counted from 1.
    pub line: u32,
}

/// A child of an element. Comments and processing instructions are dropped.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Node {
    /// A child element, with all that it contains.
    Element(Element),
    /// Text, with entities and CDATA resolved and white space kept.
    Text(String),
}

/// One `name="value"` of an element.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attribute {
    /// The name as written, with its prefix (`xml:lang`).
    pub name: String,
    /// The value, with entities resolved, and line ends and tabs replaced by spaces.
    pub value: String,
}

impl Element {
    /// Returns the value of the attribute with this full name.
    pub fn attribute(&self, name: &str) -> Option<&str> {
        let attribute = self.attributes.iter().find(|attribute| attribute.name == name)?;
        Some(&attribute.value)
    }

    /// Returns the direct child elements.
    pub fn elements(&self) -> impl Iterator<Item = &Element> {
        self.children.iter().filter_map(|node| match node {
            Node::Element(element) => Some(element),
            Node::Text(_) => None,
        })
    }

    /// Returns the direct child elements called `name`.
    pub fn elements_named<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Element> {
        self.elements().filter(move |element| element.name == name)
    }

    /// Returns the first direct child element called `name`.
    pub fn first(&self, name: &str) -> Option<&Element> {
        self.elements().find(|element| element.name == name)
    }

    /// Returns the concatenated text of the element and all its descendants.
    pub fn text(&self) -> String {
        let mut text = String::new();
        self.collect_text(&mut text);
        text
    }

    /// Returns whether a direct child is text other than white space.
    pub fn has_own_text(&self) -> bool {
        self.children
            .iter()
            .any(|node| matches!(node, Node::Text(text) if !text.trim().is_empty()))
    }

    fn collect_text(&self, text: &mut String) {
        for node in &self.children {
            match node {
                Node::Text(piece) => text.push_str(piece),
                Node::Element(element) => element.collect_text(text),
            }
        }
    }
}
