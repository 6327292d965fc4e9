//! Converts an item's XML text into content nodes. Elements pass through the allow-list ([`super::html`]), interactions
//! become placeholders for parts, and feedback and authors' notes are dropped. The output is structured data, never raw
//! markup.

use std::collections::BTreeMap;

use protocol::{
    ids::{OptionId, PartNo},
    limits::PARTS_MAX,
    paper::{self, Node},
};

use super::{
    answered::Answered,
    html::{self, Treatment},
    interaction,
    nodes::{made, push_text, trim},
    place::{TextContext, Within},
    plain,
    reason::Reason,
    walk::{Occurrence, Walk},
};
use crate::{
    html::is_block,
    markup::is_for_candidates,
    xml::{self, Element},
};

const NODES_MAX: usize = 5_000;
/// The maximum nesting depth of elements, the same as for HTML in other importers.
const DEPTH_MAX: usize = 40;
/// QTI elements whose leading and trailing white space is trimmed, as for HTML blocks.
const HOLDERS: [&str; 8] = [
    "itemBody",
    "prompt",
    "simpleChoice",
    "simpleAssociableChoice",
    "inlineChoice",
    "gapText",
    "rubricBlock",
    "stimulusBody",
];
impl Walk<'_> {
    /// Converts the children of `parent`.
    pub(super) fn content(&mut self, parent: &Element, place: TextContext) -> Vec<Node> {
        let has_blocks = parent.elements().any(|element| is_block(&element.name));
        let mut nodes = Vec::new();
        for child in &parent.children {
            match child {
                xml::Node::Text(text) => {
                    if let Some(piece) = self.text(parent.line, text, place)
                        && !(has_blocks && piece.trim().is_empty())
                    {
                        push_text(&mut nodes, &piece);
                    }
                }
                xml::Node::Element(element) => self.element(element, place, &mut nodes),
            }
        }
        if !place.pre && !place.math && (is_block(&parent.name) || HOLDERS.contains(&parent.name.as_str())) {
            trim(&mut nodes);
        }
        nodes
    }

    /// Collapses white space as a browser does, except within `pre`. Refuses text that contains a control character.
    fn text(&mut self, line: u32, text: &str, place: TextContext) -> Option<String> {
        let control = text
            .chars()
            .find(|c| c.is_control() && !matches!(c, '\n' | '\r' | '\t'));
        if let Some(control) = control {
            self.refuse(line, &Reason::ControlCharacter(control.into()));
            return None;
        }
        if place.pre {
            return Some(text.replace("\r\n", "\n"));
        }
        let mut piece = String::with_capacity(text.len());
        for c in text.chars() {
            match c {
                ' ' | '\n' | '\r' | '\t' if piece.ends_with(' ') => {}
                ' ' | '\n' | '\r' | '\t' => piece.push(' '),
                c => piece.push(c),
            }
        }
        Some(piece).filter(|piece| !piece.is_empty())
    }

    /// Converts `element` itself, with its children.
    pub(super) fn one(&mut self, element: &Element, place: TextContext) -> Vec<Node> {
        let mut nodes = Vec::new();
        self.element(element, place, &mut nodes);
        nodes
    }

    fn element(&mut self, element: &Element, place: TextContext, nodes: &mut Vec<Node>) {
        if place.depth >= DEPTH_MAX {
            return self.refuse(element.line, &Reason::TooDeep(DEPTH_MAX));
        }
        self.nodes += 1;
        if self.nodes > NODES_MAX {
            if self.nodes == NODES_MAX + 1 {
                self.refuse(element.line, &Reason::TooLong(NODES_MAX));
            }
            return;
        }
        let place = TextContext {
            depth: place.depth + 1,
            ..place
        };
        if place.math || !self.of_qti(element, place, nodes) {
            self.of_html(element, place, nodes);
        }
    }

    /// Converts an element that needs QTI-specific handling. Returns `false` if `element` should be treated as plain
    /// HTML.
    fn of_qti(&mut self, element: &Element, place: TextContext, nodes: &mut Vec<Node>) -> bool {
        let line = element.line;
        match element.name.as_str() {
            "img" => nodes.extend(self.image(element, "src")),
            "object" => self.object(element, nodes),
            "printedVariable" => nodes.extend(self.printed(element)),
            "prompt" | "infoControl" => self.refuse(line, &Reason::Element(element.name.clone())),
            "templateBlock" | "templateInline" => {
                let attribute = "templateIdentifier";
                let element = element.name.clone();
                self.refuse(line, &Reason::Templated { element, attribute });
            }
            "feedbackBlock" | "feedbackInline" | "modalFeedback" => {
                // Feedback is shown only after scoring, which is after the exam, so it is dropped. Feedback that is
                // visible at first is refused.
                if element.attribute("showHide") == Some("hide") {
                    self.refuse(line, &Reason::FeedbackAtFirst(element.name.clone()));
                }
            }
            "rubricBlock" => {
                if is_for_candidates(element) {
                    nodes.extend(self.content(element, place));
                }
            }
            "gap" if place.within == Within::Gaps => nodes.extend(self.gap(element)),
            "hottext" if place.within == Within::Hottexts => {
                let node = self.hottext(element, place);
                nodes.extend(node);
            }
            name if name.ends_with("Interaction") => {
                let part = if place.within == Within::Item {
                    interaction::part(self, element, place)
                } else {
                    Err(Reason::Interaction(name.to_owned()).at(line))
                };
                match part {
                    Ok(part) => self.add_part(part, line, nodes),
                    Err(fault) => self.faults.add(fault),
                }
            }
            _ => return false,
        }
        true
    }

    fn of_html(&mut self, element: &Element, place: TextContext, nodes: &mut Vec<Node>) {
        let name = || element.name.clone();
        match html::treatment(element, place.math) {
            Treatment::Kept(tag) => {
                let place = TextContext {
                    math: place.math || tag == "math",
                    pre: place.pre || tag == "pre",
                    ..place
                };
                let content = self.content(element, place);
                let attributes = html::attributes(element, tag);
                nodes.push(made(tag, attributes, content));
            }
            Treatment::Opened => {
                if element.name == "a" {
                    self.remark(element.line, "a link leads out of the exam; its text stays");
                }
                let content = self.content(element, place);
                if element.name == "semantics" {
                    nodes.extend(content.into_iter().find(|node| matches!(node, Node::Element(_))));
                } else {
                    nodes.extend(content);
                }
            }
            Treatment::Dropped => {}
            Treatment::Media => self.refuse(element.line, &Reason::Media(name())),
            Treatment::Refused => self.refuse(element.line, &Reason::Element(name())),
        }
    }

    fn add_part(&mut self, part: (paper::Part, Answered, Occurrence), line: u32, nodes: &mut Vec<Node>) {
        if self
            .parts
            .iter()
            .any(|(_, met, _)| met.variable == part.1.variable)
        {
            return self.refuse(line, &Reason::AnsweredTwice(part.1.variable));
        }
        if self.parts.len() == PARTS_MAX {
            let (what, max) = ("interactions", PARTS_MAX);
            return self.refuse(line, &Reason::TooMany { what, max });
        }
        self.parts.push(part);
        let number = u8::try_from(self.parts.len()).unwrap_or(u8::MAX);
        nodes.push(Node::Part { part: PartNo(number) });
    }

    fn gap(&mut self, element: &Element) -> Option<Node> {
        match interaction::gap(self, element) {
            Ok(number) => Some(Node::Gap {
                gap: OptionId(number),
            }),
            Err(fault) => self.fault(fault),
        }
    }

    fn hottext(&mut self, element: &Element, place: TextContext) -> Option<Node> {
        let content = self.content(element, place.inside());
        match interaction::hottext(self, element, &content) {
            Ok(number) => Some(Node::Hottext {
                hottext: OptionId(number),
                content,
            }),
            Err(fault) => self.fault(fault),
        }
    }

    /// Converts the `prompt` of `interaction` into a separate block. Empty if there is no prompt, or it is blank.
    pub(super) fn prompt(&mut self, interaction: &Element) -> Vec<Node> {
        let Some(prompt) = interaction.first("prompt") else {
            return Vec::new();
        };
        let content = self.content(prompt, TextContext::TOP.inside());
        if plain::is_blank(&content) {
            return Vec::new();
        }
        let has_blocks = prompt
            .elements()
            .any(|element| is_block(&element.name) && element.name != "br");
        vec![made(
            if has_blocks { "div" } else { "p" },
            BTreeMap::new(),
            content,
        )]
    }
}
