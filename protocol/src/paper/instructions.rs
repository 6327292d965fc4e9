//! The instructions with which a paper opens. Like the names of sections, and for the same reason, they are an entry of
//! [`Paper::stimuli`] that no item is about.

use super::{Element, Node, Paper, Text};

/// The attribute that marks their element. Importers keep none of this name.
const INSTRUCTIONS: &str = "instructions";

impl Paper {
    /// The opening instructions by language, as plain text with line ends. Most papers have none.
    pub fn instructions(&self) -> Text {
        let text = |(language, nodes): (&String, &Vec<Node>)| {
            let [Node::Element(element)] = nodes.as_slice() else {
                return None;
            };
            let [Node::Text(text)] = element.content.as_slice() else {
                return None;
            };
            element
                .attributes
                .contains_key(INSTRUCTIONS)
                .then(|| (language.clone(), text.clone()))
        };
        self.stimuli.iter().flatten().filter_map(text).collect()
    }

    /// Adds opening instructions. Without any text, the paper stays as it is.
    pub fn add_instructions(&mut self, texts: Text) {
        let flow = |(language, text)| {
            let element = Element {
                tag: "p".to_owned(),
                attributes: [(INSTRUCTIONS.to_owned(), "opening".to_owned())].into(),
                content: vec![Node::Text(text)],
            };
            (language, vec![Node::Element(element)])
        };
        if !texts.is_empty() {
            self.stimuli.push(texts.into_iter().map(flow).collect());
        }
    }
}
