//! Parses untrusted HTML into the tree that a browser would build, with all attributes, so that [`qti::markup`] can
//! interpret them. Nothing here is safe to show: the serialised result must still go through the sanitiser.

use std::{borrow::Cow, collections::HashSet, sync::LazyLock};

use ammonia::{Builder, UrlRelative};
use qti::{
    html::{ELEMENTS, MATH_ELEMENTS, SYNONYMS, synonym},
    xml::{Attribute, Element, Node},
};

use super::tags::{Tag, tags, without_entities};

/// The maximum nesting depth of elements, including those that the parser adds implicitly.
const DEPTH_MAX: usize = 100;

/// Elements that have no closing tag.
const VOID: [&str; 4] = ["br", "hr", "img", "col"];

/// Elements that are not kept in a paper, but whose style applies to their content.
const STYLED: [&str; 5] = ["font", "a", "nobr", "col", "colgroup"];

/// Normalises HTML: every element is closed, every name is in lower case, and every value is in double quotes.
static NORMALISER: LazyLock<Builder<'static>> = LazyLock::new(|| {
    let synonyms = SYNONYMS.iter().flat_map(|(_, others)| others.iter().copied());
    let mut builder = Builder::empty();
    builder
        .tags(
            ELEMENTS
                .into_iter()
                .chain(["img"])
                .chain(MATH_ELEMENTS)
                .chain(STYLED)
                .chain(synonyms)
                .collect(),
        )
        .clean_content_tags(HashSet::from(["script", "style", "title"]))
        .generic_attribute_prefixes(HashSet::from([""]))
        .url_relative(UrlRelative::PassThrough)
        .link_rel(None)
        .attribute_filter(|_, name, value| {
            let is_name = name
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || "-_:".contains(c));
            is_name.then_some(Cow::Borrowed(value))
        });
    builder
});

/// Parses HTML into a tree below a `body` element. `None` if it is nested too deeply.
pub(super) fn parse(written: &str) -> Option<Element> {
    let html = NORMALISER.clean(written).to_string();
    let mut open = vec![element("body", Vec::new())];
    let mut from = 0;
    for tag in tags(&html) {
        add_text(open.last_mut()?, &html[from..tag.start]);
        from = tag.end;
        if !tag.is_closing {
            open.push(element(synonym(tag.name).unwrap_or(tag.name), attributes(&tag)));
        }
        if open.len() > DEPTH_MAX {
            return None;
        }
        if tag.is_closing || VOID.contains(&tag.name) {
            let closed = open.pop()?;
            open.last_mut()?.children.push(Node::Element(closed));
        }
    }
    let mut body = open.pop()?;
    add_text(&mut body, &html[from..]);
    Some(body)
}

/// Appends the children of `parent` to `html`, without its own tags.
pub(super) fn write(parent: &Element, html: &mut String) {
    for node in &parent.children {
        match node {
            Node::Text(text) => escape(text, html),
            Node::Element(element) => write_element(element, html),
        }
    }
}

pub(crate) fn write_element(element: &Element, html: &mut String) {
    html.extend(["<", &element.name]);
    for attribute in &element.attributes {
        html.extend([" ", &attribute.name, "=\""]);
        escape(&attribute.value, html);
        html.push('"');
    }
    html.push('>');
    if !VOID.contains(&element.name.as_str()) {
        write(element, html);
        html.extend(["</", &element.name, ">"]);
    }
}

fn escape(text: &str, html: &mut String) {
    for character in text.chars() {
        match character {
            '&' => html.push_str("&amp;"),
            '<' => html.push_str("&lt;"),
            '"' => html.push_str("&quot;"),
            other => html.push(other),
        }
    }
}

fn element(name: &str, attributes: Vec<Attribute>) -> Element {
    Element {
        name: name.to_owned(),
        namespace: None,
        attributes,
        children: Vec::new(),
        line: 0,
    }
}

fn add_text(parent: &mut Element, text: &str) {
    if !text.is_empty() {
        parent.children.push(Node::Text(without_entities(text)));
    }
}

fn attributes(tag: &Tag<'_>) -> Vec<Attribute> {
    let mut pieces = tag.attributes.split('"');
    let next = || {
        Some(Attribute {
            name: pieces.next()?.trim().trim_end_matches('=').to_owned(),
            value: without_entities(pieces.next()?),
        })
    };
    std::iter::from_fn(next).collect()
}
