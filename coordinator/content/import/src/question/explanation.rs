//! The text that a file labels as a question's explanation. It keeps its lines, formulas, powers, indices and code, is
//! never part of a paper, and is never a reason to refuse a question.

use std::collections::BTreeMap;

use protocol::paper::{Element, Flow, Node, Text};
use qti::html::is_block;

use super::draft::{Passage, Shown, Typesetter};
use crate::{
    markup::{pieces, raw_text::Topic},
    sanitise::plain_of,
};

/// The maximum length of an explanation in one language. A longer one is cut, and ends with `…`.
const CHARS_MAX: usize = 2_000;

/// A question's explanation. It reveals the key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    /// The plain text by language, with formulas written in one line.
    pub text: Text,
    /// The content of each language that has more than plain lines, in the form that a question's `body` has.
    pub body: Flow,
}

impl Explanation {
    /// Converts the TeX in `written` to formulas, unless the question's `stem` is about TeX. A text with a formula that
    /// cannot be converted stays as it is typed. `mathml_bytes` counts the MathML of a file's explanations.
    pub(crate) fn new(written: &Flow, stem: &Text, mathml_bytes: &mut usize) -> Self {
        let is_about_tex = Topic::of(stem.values()).is_tex();
        let (mut text, mut body) = (Text::new(), Flow::new());
        for (language, nodes) in written {
            let mut typesetter = Typesetter::new(mathml_bytes);
            let typeset = (!is_about_tex).then(|| typesetter.nodes(nodes, 0).ok()).flatten();
            let shown = typeset
                .filter(|_| typesetter.has_formulas)
                .unwrap_or_else(|| nodes.clone());
            text.insert(language.clone(), readable(&shown));
            if is_formatted(&shown) {
                body.insert(language.clone(), shown);
            }
        }
        Self { text, body }
    }
}

/// Writes one language of [`Explanation::body`] as HTML. Every text and attribute is escaped.
pub fn html(nodes: &[Node]) -> String {
    pieces::html(nodes, &mut |_| String::new())
}

/// Returns whether `nodes` has more than texts and line breaks.
pub(crate) fn is_formatted(nodes: &[Node]) -> bool {
    nodes
        .iter()
        .any(|node| matches!(node, Node::Element(element) if element.tag != "br"))
}

/// Returns the plain text, with `x^(2)` for a power and `H_(2)O` for an index.
pub(crate) fn readable(nodes: &[Node]) -> String {
    let marked = nodes.iter().map(|node| match node {
        Node::Element(one) if one.tag == "sup" => Node::Text(format!("^({})", plain_of(&one.content))),
        Node::Element(one) if one.tag == "sub" => Node::Text(format!("_({})", plain_of(&one.content))),
        other => other.clone(),
    });
    plain_of(&marked.collect::<Vec<_>>())
}

/// Appends `passage` to the explanation in `language`, on a line of its own. Its TeX stays as it is typed.
pub(crate) fn add(explanation: &mut Flow, language: &str, passage: &Passage) {
    let nodes = match passage.shown() {
        Shown::Html(fragment) => fragment.nodes().ok(),
        Shown::Plain(_) | Shown::Unrendered => None,
    };
    let mut lines = Lines::default();
    lines.add(&explanation.remove(language).unwrap_or_default());
    lines.end_line();
    lines.add(&nodes.unwrap_or_else(|| vec![Node::Text(passage.text())]));
    lines.end_line();
    if !lines.nodes.is_empty() {
        explanation.insert(language.to_owned(), cut(lines.nodes));
    }
}

/// Flattens content to lines that are neither empty nor padded, with a `br` between them.
#[derive(Default)]
struct Lines {
    nodes: Vec<Node>,
    is_within_line: bool,
}

impl Lines {
    /// The depth limit of a fragment's nodes bounds the recursion.
    fn add(&mut self, nodes: &[Node]) {
        for node in nodes {
            match node {
                Node::Text(text) => self.add_text(text),
                Node::Image(_) => self.add_text("[picture]"),
                Node::Element(element) => self.add_element(element),
                Node::Hottext { .. } | Node::Part { .. } | Node::Gap { .. } => {}
            }
        }
    }

    fn add_element(&mut self, element: &Element) {
        match element.tag.as_str() {
            "math" => self.push(Node::Element(element.clone())),
            tag @ ("sup" | "sub" | "code") => {
                self.push(new_element(tag, vec![Node::Text(plain_of(&element.content))]));
            }
            "pre" => {
                for line in plain_of(&element.content).lines() {
                    self.end_line();
                    self.push(new_element("code", vec![Node::Text(line.to_owned())]));
                }
                self.end_line();
            }
            "td" | "th" => {
                self.add(&element.content);
                self.add_text(" ");
            }
            tag if is_block(tag) || matches!(tag, "br" | "tr") => {
                self.end_line();
                self.add(&element.content);
                self.end_line();
            }
            _ => self.add(&element.content),
        }
    }

    fn add_text(&mut self, text: &str) {
        for (place, line) in text.split('\n').enumerate() {
            if place > 0 {
                self.end_line();
            }
            let line = line.replace(char::is_control, " ");
            match self.nodes.last_mut() {
                Some(Node::Text(before)) if self.is_within_line => before.push_str(&line),
                _ if self.is_within_line => self.push(Node::Text(line)),
                _ if line.trim().is_empty() => {}
                _ => self.push(Node::Text(line.trim_start().to_owned())),
            }
        }
    }

    fn push(&mut self, node: Node) {
        if !self.is_within_line && !self.nodes.is_empty() {
            self.nodes.push(new_element("br", Vec::new()));
        }
        self.is_within_line = true;
        self.nodes.push(node);
    }

    fn end_line(&mut self) {
        if let Some(Node::Text(last)) = self.nodes.last_mut() {
            last.truncate(last.trim_end().len());
        }
        self.nodes
            .pop_if(|last| matches!(last, Node::Text(text) if text.is_empty()));
        self.is_within_line = false;
    }
}

fn new_element(tag: &str, content: Vec<Node>) -> Node {
    Node::Element(Element {
        tag: tag.to_owned(),
        attributes: BTreeMap::new(),
        content,
    })
}

/// Keeps the first [`CHARS_MAX`] characters. An element is kept whole or not at all.
fn cut(nodes: Vec<Node>) -> Vec<Node> {
    let (mut kept, mut room) = (Vec::new(), CHARS_MAX);
    for node in nodes {
        let (chars, start) = match &node {
            Node::Text(text) => (text.chars().count(), text.chars().take(room).collect()),
            other => (
                plain_of(std::slice::from_ref(other)).chars().count().max(1),
                String::new(),
            ),
        };
        if chars > room {
            kept.push(Node::Text(start + "…"));
            break;
        }
        room -= chars;
        kept.push(node);
    }
    kept
}
