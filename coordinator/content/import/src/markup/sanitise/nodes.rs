//! Converts a sanitised fragment to the content of a paper, which is a tree of texts, elements and pictures, and
//! converts that tree to plain text. The input is only ever sanitiser output or a generated formula. The values of its
//! attributes are validated again here.

use std::collections::BTreeMap;

use protocol::paper::{Element, Image, Node};
use qti::html::{MATH_ELEMENTS, is_block, is_layout, is_math_layout};

use super::{
    is_shown,
    tags::{Tag, tags},
};
use crate::{formula::linear, sanitise::tags::without_entities};

/// The maximum nesting depth of elements. A paper is stored as JSON, and JSON parsers limit their depth.
const DEPTH_MAX: usize = 30;

/// Elements that have no closing tag.
const VOID: [&str; 3] = ["br", "hr", "img"];

/// Elements in which white space between the children has no meaning.
const WITHOUT_TEXT: [&str; 8] = ["table", "thead", "tbody", "tfoot", "tr", "ul", "ol", "dl"];

struct Open {
    element: Element,
    keeps_spaces: bool,
}

/// Parses sanitised HTML into nodes. Fails with [`DEPTH_MAX`] if it is nested too deeply.
pub(super) fn nodes(html: &str) -> Result<Vec<Node>, usize> {
    nodes_within(html, 0)
}

/// Parses a formula in MathML Core that will be placed inside `depth` other elements. `None` if that would be too deep.
pub(crate) fn formula_within(mathml: &str, depth: usize) -> Option<Element> {
    match nodes_within(mathml, depth).ok()?.pop()? {
        Node::Element(math) => Some(math),
        _ => None,
    }
}

fn nodes_within(html: &str, outer_depth: usize) -> Result<Vec<Node>, usize> {
    let mut tree = Tree {
        outer_depth,
        ..Tree::default()
    };
    let mut from = 0;
    for tag in tags(html) {
        tree.text(&html[from..tag.start]);
        from = tag.end;
        tree.tag(&tag)?;
    }
    tree.text(&html[from..]);
    while !tree.open.is_empty() {
        tree.close();
    }
    Ok(tree.done)
}

#[derive(Default)]
struct Tree {
    outer_depth: usize,
    open: Vec<Open>,
    done: Vec<Node>,
}

impl Tree {
    fn here(&mut self) -> &mut Vec<Node> {
        match self.open.last_mut() {
            Some(open) => &mut open.element.content,
            None => &mut self.done,
        }
    }

    fn tag(&mut self, tag: &Tag<'_>) -> Result<(), usize> {
        let name = tag.name.to_ascii_lowercase();
        if !is_shown(&name) {
            return Ok(());
        }
        if tag.is_closing {
            // The sanitiser closes everything that it opens, in order.
            if self.open.iter().any(|open| open.element.tag == name) {
                while self.open.last().is_some_and(|open| open.element.tag != name) {
                    self.close();
                }
                self.close();
            }
            return Ok(());
        }
        let node = match name.as_str() {
            "img" => Node::Image(image(tag)),
            _ => Node::Element(Element {
                attributes: attributes(tag, &name),
                tag: name.clone(),
                content: Vec::new(),
            }),
        };
        match node {
            Node::Element(element) if !VOID.contains(&name.as_str()) => {
                if self.outer_depth + self.open.len() >= DEPTH_MAX {
                    return Err(DEPTH_MAX);
                }
                let within = self.open.last().is_some_and(|open| open.keeps_spaces);
                let keeps_spaces = within || name == "pre";
                self.open.push(Open {
                    element,
                    keeps_spaces,
                });
            }
            node => self.here().push(node),
        }
        Ok(())
    }

    fn close(&mut self) {
        if let Some(open) = self.open.pop() {
            self.here().push(Node::Element(open.element));
        }
    }

    fn text(&mut self, piece: &str) {
        let piece = without_entities(piece);
        let keeps_spaces = self.open.last().is_some_and(|open| open.keeps_spaces);
        let text = if keeps_spaces {
            piece
        } else {
            single_spaced(&piece)
        };
        let is_between = text == " "
            && self
                .open
                .last()
                .is_some_and(|open| WITHOUT_TEXT.contains(&open.element.tag.as_str()));
        if text.is_empty() || is_between {
            return;
        }
        if let Some(Node::Text(before)) = self.here().last_mut() {
            before.push_str(&text);
        } else {
            self.here().push(Node::Text(text));
        }
    }
}

/// Collapses every run of white space into one space, as HTML does.
fn single_spaced(text: &str) -> String {
    let mut single = String::with_capacity(text.len());
    for character in text.chars() {
        if !character.is_ascii_whitespace() {
            single.push(character);
        } else if !single.ends_with(' ') {
            single.push(' ');
        }
    }
    single
}

fn image(tag: &Tag<'_>) -> Image {
    let size = |name| tag.attribute(name).and_then(|text| text.parse::<u16>().ok());
    Image {
        name: tag.attribute("src").unwrap_or_default(),
        alt: tag.attribute("alt").unwrap_or_default().trim().to_owned(),
        width: size("width"),
        height: size("height"),
    }
}

fn attributes(tag: &Tag<'_>, element: &str) -> BTreeMap<String, String> {
    let kept = tag.written_attributes().filter_map(|(name, value)| {
        let value = without_entities(value);
        let is_good = match name {
            "lang" => value.len() <= 35 && value.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'),
            _ if name != "dir" && MATH_ELEMENTS.contains(&element) => is_math_layout(name, &value),
            _ => is_layout(element, name, &value),
        };
        is_good.then(|| (name.to_owned(), value))
    });
    kept.collect()
}

/// Renders content as plain text, with one line for each block and the alternative text for each picture.
pub fn plain_of(nodes: &[Node]) -> String {
    let mut text = String::new();
    write_plain(nodes, &mut text);
    let lines: Vec<&str> = text
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .collect();
    lines.join("\n")
}

fn write_plain(nodes: &[Node], text: &mut String) {
    for node in nodes {
        match node {
            Node::Text(piece) => text.push_str(piece),
            Node::Image(image) => text.push_str(&image.alt),
            Node::Element(math) if math.tag == "math" => linear::push(math, text),
            Node::Element(element) => {
                if is_block(&element.tag) {
                    text.push('\n');
                }
                write_plain(&element.content, text);
                match element.tag.as_str() {
                    "td" | "th" => text.push(' '),
                    tag if is_block(tag) => text.push('\n'),
                    _ => {}
                }
            }
            Node::Hottext { content, .. } => write_plain(content, text),
            Node::Part { .. } | Node::Gap { .. } => text.push_str(" _____ "),
        }
    }
}

/// Converts plain text to content nodes, with a `br` between its lines.
pub(crate) fn of_plain(text: &str) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (place, line) in text.lines().enumerate() {
        if place > 0 {
            nodes.push(Node::Element(Element {
                tag: "br".to_owned(),
                attributes: BTreeMap::new(),
                content: Vec::new(),
            }));
        }
        if !line.is_empty() {
            nodes.push(Node::Text(line.to_owned()));
        }
    }
    nodes
}

#[cfg(test)]
mod tests {
    use super::super::fragment;
    use super::*;

    fn json(html: &str) -> String {
        serde_json::to_string(&fragment(html).unwrap().nodes().unwrap()).unwrap()
    }

    #[test]
    fn formatted_text_becomes_a_tree_of_allowed_elements() {
        for (html, expected) in [
            (
                "<p>x<sup>2</sup> &lt; 4</p>",
                r#"[{"tag":"p","content":["x",{"tag":"sup","content":["2"]}," < 4"]}]"#,
            ),
            (
                "<table>\n<tr> <td colspan='2' onclick='x()'>a\n b</td></tr></table>",
                r#"[{"tag":"table","content":[{"tag":"tbody","content":[{"tag":"tr","content":[{"tag":"td","attributes":{"colspan":"2"},"content":["a b"]}]}]}]}]"#,
            ),
            ("<pre>a\n  b</pre>", r#"[{"tag":"pre","content":["a\n  b"]}]"#),
            (
                "a<br>b<img src='m.png' alt='a map' width='40' height='x'>",
                r#"["a",{"tag":"br"},"b",{"image":"m.png","alt":"a map","width":40}]"#,
            ),
            (
                "<ol start='3' type='z'><li>a</ol>",
                r#"[{"tag":"ol","attributes":{"start":"3"},"content":[{"tag":"li","content":["a"]}]}]"#,
            ),
            ("<script>alert(1)</script><a href='x'>b</a>", r#"["b"]"#),
        ] {
            assert_eq!(json(html), expected, "{html}");
        }
    }

    #[test]
    fn the_plain_text_of_content_has_its_lines_and_the_words_of_its_pictures() {
        let html = "<h3>Map</h3><p>See <b>this</b>: <img src='m.png' alt='two rivers'></p><ul><li>a</li><li>b</li></ul>";
        let nodes = fragment(html).unwrap().nodes().unwrap();
        assert_eq!(plain_of(&nodes), "Map\nSee this: two rivers\na\nb");
        assert_eq!(plain_of(&of_plain("a\nb")), "a\nb");
    }

    #[test]
    fn what_is_nested_deeper_than_readers_go_is_refused() {
        let deep = |depth: usize| format!("{}x{}", "<ul><li>".repeat(depth), "</li></ul>".repeat(depth));
        assert!(fragment(&deep(20)).unwrap().nodes().is_err());
        let nodes = fragment(&deep(15)).unwrap().nodes().unwrap();
        let json = serde_json::to_string(&nodes).unwrap();
        assert_eq!(serde_json::from_str::<Vec<Node>>(&json).unwrap(), nodes);
    }
}
