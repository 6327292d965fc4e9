//! The texts and files of a Moodle question.

use base64::{Engine, engine::general_purpose::STANDARD};
use qti::xml::{Element, Node};

use crate::{
    draft::{AttachedFile, Markup, Passage, Passages},
    drafts::Reason,
    fault::excerpt,
};

const FILE_BYTES_MAX: usize = 8 * 1024 * 1024;
const FILES_MAX: usize = 50;

pub(super) fn of(language: &str, passage: Passage) -> Passages {
    Passages::from([(language.to_owned(), passage)])
}

/// Reads the text of an element such as `questiontext` or `answer`, in the markup that its `format` names. Appends its
/// embedded files to `files`.
pub(super) fn passage(
    part: &'static str,
    element: &Element,
    files: &mut Vec<AttachedFile>,
) -> Result<Passage, Reason> {
    let markup = match element.attribute("format") {
        Some("html") => Markup::Html,
        Some("plain_text") => Markup::Plain,
        Some("markdown") => Markup::Markdown,
        None | Some("moodle_auto_format" | "") => Markup::Moodle,
        Some(other) => {
            return Err(Reason::ElementValue {
                element: "format",
                given: excerpt(other),
                expected: "html, plain_text, markdown or moodle_auto_format",
            });
        }
    };
    let text = element.first("text").map_or_default(|text| written(text, markup));
    if text.contains("multilang") || text.contains("{mlang") {
        return Err(Reason::Multilang);
    }
    files_of(element, files)?;
    Passage::new(markup, text.trim()).map_err(|fault| Reason::Passage { part, fault })
}

/// Returns the content of a `text` element. Hand-written files have HTML and MathML as child elements rather than as
/// escaped text.
fn written(text: &Element, markup: Markup) -> String {
    let mut written = String::new();
    for child in &text.children {
        match (child, markup) {
            (Node::Text(piece), _) => written.push_str(piece),
            (Node::Element(inner), Markup::Plain) => written.push_str(&inner.text()),
            (Node::Element(inner), _) => crate::sanitise::write_element(inner, &mut written),
        }
    }
    written
}

/// Reads a question's general feedback. `None` if it is absent, empty or unreadable, because it must refuse no question.
pub(super) fn feedback(question: &Element) -> Option<Passage> {
    let passage = passage(
        "the feedback",
        question.first("generalfeedback")?,
        &mut Vec::new(),
    );
    passage.ok().filter(|passage| !passage.is_empty())
}

/// Appends the files of all the question's children to `files`, except those of `questiontext`, which were already
/// read.
pub(super) fn count_files(question: &Element, files: &mut Vec<AttachedFile>) -> Result<(), Reason> {
    for inner in question.elements().filter(|inner| inner.name != "questiontext") {
        files_of(inner, files)?;
    }
    Ok(())
}

fn files_of(element: &Element, files: &mut Vec<AttachedFile>) -> Result<(), Reason> {
    for file in element.elements_named("file") {
        let name = file.attribute("name").unwrap_or_default().to_owned();
        let is_base64 = file
            .attribute("encoding")
            .is_none_or(|encoding| encoding == "base64");
        let content = decoded(&file.text())
            .filter(|content| is_base64 && content.len() <= FILE_BYTES_MAX && files.len() < FILES_MAX);
        match content {
            Some(content) => files.push(AttachedFile {
                name,
                bytes: content.len(),
                content: content.into(),
            }),
            None => {
                return Err(Reason::AttachedFile {
                    name: excerpt(&name),
                    max: FILE_BYTES_MAX,
                });
            }
        }
    }
    Ok(())
}

fn decoded(text: &str) -> Option<Vec<u8>> {
    let packed: String = text.split_ascii_whitespace().collect();
    STANDARD.decode(packed).ok()
}
