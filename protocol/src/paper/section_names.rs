//! Translations of section names. Answer keys and results identify a section only by [`super::Item::section`].
//!
//! A section's translations are stored as a heading in [`Paper::stimuli`] that no item refers to:
//! `{"mr":[{"tag":"h2","attributes":{"section":"Geography"},"content":["भूगोल"]}]}`. A new field would be lost by
//! released programs that read and rewrite a paper, and code that constructs a [`Paper`] would no longer compile.

use super::{Element, Node, Paper, Text};

/// The attribute that names a heading's section. Importers allow no attribute of this name.
const SECTION: &str = "section";

impl Paper {
    /// Returns the translations of a section's name. Empty if the untranslated name is shown in every language.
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

    /// Adds translations of a section's name. Does nothing if `names` is empty or the paper has no such section.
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
