//! What sections are called in a paper's other languages. Keys and results name a section by [`super::Item::section`] alone.
//!
//! The names of one section are a heading among [`Paper::stimuli`] that no item is about:
//! `{"mr":[{"tag":"h2","attributes":{"section":"Geography"},"content":["भूगोल"]}]}`. A member of their own would be lost by released
//! programs that read and write a paper, and programs that make a [`Paper`] would no longer compile.

use super::{Element, Node, Paper, Text};

/// The attribute that says whose heading it is. Importers keep none of this name.
const SECTION: &str = "section";

impl Paper {
    /// The translations of a section's name; none where everybody reads the name itself.
    pub fn section_names(&self, section: &str) -> Text {
        let name = |(language, nodes): (&String, &Vec<Node>)| {
            let [Node::Element(heading)] = nodes.as_slice() else {
                return None;
            };
            let [Node::Text(name)] = heading.content.as_slice() else {
                return None;
            };
            (heading.attributes.get(SECTION)? == section).then(|| (language.clone(), name.clone()))
        };
        self.stimuli.iter().flatten().filter_map(name).collect()
    }

    /// Adds translations of a section's name. Without any, or without such a section, the paper stays as it is.
    pub fn name_section(&mut self, section: &str, names: Text) {
        if names.is_empty() || self.items.iter().all(|item| item.section != section) {
            return;
        }
        let heading = |(language, name)| {
            let element = Element {
                tag: "h2".to_owned(),
                attributes: [(SECTION.to_owned(), section.to_owned())].into(),
                content: vec![Node::Text(name)],
            };
            (language, vec![Node::Element(element)])
        };
        self.stimuli.push(names.into_iter().map(heading).collect());
    }
}
