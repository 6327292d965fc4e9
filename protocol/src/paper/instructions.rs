//! A paper's opening instructions. They are stored as an entry of [`Paper::stimuli`] that no item refers to, because
//! older versions would drop a new field when they read and rewrite a paper.

use super::{Element, Node, Paper, Text};

/// The attribute that marks the instructions' element. Importers allow no attribute of this name.
const INSTRUCTIONS: &str = "instructions";

impl Paper {
    /// Returns the opening instructions by language, as plain text with line breaks. Most papers have none.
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

    /// Adds opening instructions. Does nothing if `texts` is empty.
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
