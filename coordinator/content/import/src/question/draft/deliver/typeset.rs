//! Replaces the TeX in a text with MathML. Every format except QTI uses this, after its own escapes and markup are
//! resolved.

use protocol::paper::{Element, Node};
use qti::html::is_block;

use crate::{
    fault::excerpt,
    formula::{FormulaError, latex},
    markup::tex::{self, Span},
    sanitise::{self, of_plain},
};

/// The maximum total size of the MathML generated for one file, which is more than a sealed paper can contain. One
/// letter of TeX takes hundreds of bytes in memory.
const MATHML_BYTES_MAX: usize = 8 * 1024 * 1024;

/// Converts the TeX in one text to MathML.
pub(crate) struct Typesetter<'a> {
    /// The size of the MathML generated for the file so far.
    mathml_bytes: &'a mut usize,
    pub(crate) has_formulas: bool,
    /// The text outside all formulas, which must contain no leftover TeX.
    pub(super) prose: String,
}

impl<'a> Typesetter<'a> {
    pub(crate) fn new(mathml_bytes: &'a mut usize) -> Self {
        Self {
            mathml_bytes,
            has_formulas: false,
            prose: String::new(),
        }
    }

    /// Returns `nodes` with their TeX converted. The error quotes the first formula that is refused, and says why.
    pub(crate) fn nodes(&mut self, nodes: &[Node], depth: usize) -> Result<Vec<Node>, String> {
        let mut typeset = Vec::with_capacity(nodes.len());
        // Process adjacent texts and line breaks together, because a formula may span lines.
        for run in nodes.chunk_by(|one, next| text_of(one).is_some() && text_of(next).is_some()) {
            match run {
                [Node::Element(element)] if element.tag != "br" => {
                    typeset.push(Node::Element(self.element(element, depth)?));
                }
                [other] if text_of(other).is_none() => typeset.push(other.clone()),
                _ => typeset.extend(self.text(&run.iter().filter_map(text_of).collect::<String>(), depth)?),
            }
        }
        Ok(typeset)
    }

    fn element(&mut self, element: &Element, depth: usize) -> Result<Element, String> {
        let content = match element.tag.as_str() {
            "math" => {
                self.prose.push_str(" a formula ");
                element.content.clone()
            }
            "code" | "pre" => {
                self.prose.push_str(&sanitise::plain_of(&element.content));
                element.content.clone()
            }
            _ => self.nodes(&element.content, depth + 1)?,
        };
        if is_block(&element.tag) || matches!(element.tag.as_str(), "td" | "th") {
            self.prose.push('\n');
        }
        Ok(Element {
            tag: element.tag.clone(),
            attributes: element.attributes.clone(),
            content,
        })
    }

    fn text(&mut self, text: &str, depth: usize) -> Result<Vec<Node>, String> {
        // Append a line end, because `of_plain` drops a final one.
        let lines = |text: &str| of_plain(&(text.replace("\\$", "$") + "\n"));
        self.prose.push_str(&tex::without_formulas(text));
        let mut nodes = Vec::new();
        let mut from = 0;
        for span in tex::spans(text) {
            let whole = &text[span.range.clone()];
            let mut math = self
                .formula(&span, depth)
                .map_err(|why| format!("in `{}`, {why}", excerpt(whole)))?;
            if span.is_displayed {
                // An option that is a single formula must stay on the same line as its label, so it is not made a
                // block.
                let (name, value) = if whole == text.trim() {
                    ("displaystyle", "true")
                } else {
                    ("display", "block")
                };
                math.attributes.insert(name.to_owned(), value.to_owned());
            }
            nodes.extend(lines(&text[from..span.range.start]));
            nodes.push(Node::Element(math));
            from = span.range.end;
            self.has_formulas = true;
        }
        nodes.extend(lines(&text[from..]));
        Ok(nodes)
    }

    fn formula(&mut self, span: &Span<'_>, depth: usize) -> Result<Element, String> {
        if *self.mathml_bytes > MATHML_BYTES_MAX {
            return Err("the file has more formulas than a paper can hold; split it".to_owned());
        }
        let mathml = latex::to_mathml(span.source).map_err(|error| error.to_string())?;
        *self.mathml_bytes += mathml.len();
        sanitise::formula_within(&mathml, depth).ok_or_else(|| FormulaError::TooLarge.to_string())
    }
}

fn text_of(node: &Node) -> Option<&str> {
    match node {
        Node::Text(text) => Some(text),
        Node::Element(element) if element.tag == "br" => Some("\n"),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_formulas_of_a_file_are_bounded_together() {
        let mut bytes = MATHML_BYTES_MAX;
        let mut typesetter = Typesetter::new(&mut bytes);
        assert!(typesetter.text("$x$", 0).is_ok());
        assert!(typesetter.text("$x$", 0).unwrap_err().contains("split it"));
    }
}
