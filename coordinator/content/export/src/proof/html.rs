//! Renders a paper's content as self-contained, inert HTML: pictures are embedded, and scripts and event handlers are
//! dropped.

use protocol::{
    language::is_right_to_left,
    paper::{Flow, Image, Node, Paper, Text},
};
use qti::html::{ELEMENTS, MATH_ELEMENTS};

use super::direction::{is_arabic_letter, isolated};

const VOID: [&str; 2] = ["br", "hr"];

pub(super) struct Writer<'a> {
    pub(super) paper: &'a Paper,
}

pub(crate) fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;");
    text.replace('>', "&gt;").replace('"', "&quot;")
}

impl Writer<'_> {
    /// Renders `body`, or else `text`, in `language` as a `<td>`.
    pub(super) fn cell(&self, language: &str, text: &Text, body: &Flow) -> String {
        let content = match (body.get(language), text.get(language)) {
            (Some(nodes), _) => self.nodes(nodes),
            (None, Some(text)) => escaped(text).replace('\n', "<br>"),
            (None, None) => String::new(),
        };
        // Neither direction always works: `auto` is wrong for an Urdu sentence that begins with a Latin word, and `rtl`
        // for an English grammar question in the Urdu column.
        let is_rtl = is_right_to_left(language) && content.contains(is_arabic_letter);
        let direction = if is_rtl { "rtl" } else { "auto" };
        format!(
            "<td lang=\"{}\" dir=\"{direction}\">{}</td>",
            escaped(language),
            isolated(&content)
        )
    }

    fn nodes(&self, nodes: &[Node]) -> String {
        nodes.iter().map(|node| self.node(node)).collect()
    }

    fn node(&self, node: &Node) -> String {
        match node {
            Node::Text(text) => escaped(text),
            Node::Image(image) => self.image(image),
            Node::Part { part } => format!("<b>({part})</b>"),
            Node::Gap { gap } => format!("<u>&nbsp;&nbsp;{gap}&nbsp;&nbsp;</u>"),
            Node::Hottext { hottext, content } => {
                format!("<u>{}</u><sub>{hottext}</sub>", self.nodes(content))
            }
            Node::Element(element) => {
                let tag = element.tag.as_str();
                if !ELEMENTS.contains(&tag) && !MATH_ELEMENTS.contains(&tag) {
                    return self.nodes(&element.content);
                }
                let mut attributes = String::new();
                for (name, value) in &element.attributes {
                    let is_plain =
                        name.bytes().all(|byte| byte.is_ascii_lowercase()) && !name.starts_with("on");
                    if is_plain {
                        attributes.extend([" ", name, "=\"", &escaped(value), "\""]);
                    }
                }
                let content = self.nodes(&element.content);
                if VOID.contains(&tag) {
                    format!("<{tag}{attributes}>")
                } else {
                    format!("<{tag}{attributes}>{content}</{tag}>")
                }
            }
        }
    }

    fn image(&self, image: &Image) -> String {
        let Some(picture) = self.paper.pictures.get(&image.name) else {
            return format!("[{}]", escaped(&image.alt));
        };
        let width = image.width.map_or_default(|width| format!(" width=\"{width}\""));
        format!(
            "<img src=\"data:{};base64,{}\" alt=\"{}\"{width}>",
            escaped(&picture.media_type),
            escaped(&picture.data),
            escaped(&image.alt)
        )
    }
}
