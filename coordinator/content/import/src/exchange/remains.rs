//! Collects what can be read of a refused question in an XML format, for the workbook of corrections. Nothing is
//! validated here, because a person reads the result.

use std::collections::HashMap;

use qti::xml::{self, Element, Node};

use crate::{
    draft::{Markup, Passage, Passages},
    question::remains::{Remains, letters, missing},
    sanitise::write_element,
};

/// Returns `written` as a text of this markup, or else as it is written.
pub(super) fn text(language: &str, markup: Markup, written: &str) -> Passages {
    let passage =
        Passage::new(markup, written.trim()).unwrap_or_else(|_| Passage::of_cell(written.to_owned()));
    Passages::from([(language.to_owned(), passage)])
}

/// Returns the outermost elements below `parent` that `is_wanted` accepts. The XML reader's depth limit bounds the
/// recursion.
fn below<'a>(parent: &'a Element, is_wanted: &dyn Fn(&str) -> bool) -> Vec<&'a Element> {
    let found = |inner: &'a Element| {
        if is_wanted(&inner.name) {
            vec![inner]
        } else {
            below(inner, is_wanted)
        }
    };
    parent.elements().flat_map(found).collect()
}

/// Reads an `item` of QTI 1.2. Its key is not read, because its rules may be why it was refused.
pub(super) fn of_qti12_item(item: &Element, language: &str) -> Remains {
    let is_text = |name: &str| matches!(name, "mattext" | "mat_formattedtext" | "matimage");
    let joined = |elements: Vec<&Element>| {
        let written = |one: &Element| match (one.name.as_str(), one.attribute("texttype")) {
            ("matimage", _) => missing("a picture"),
            ("mattext", None | Some("text/plain")) => {
                quick_xml::escape::partial_escape(one.text()).into_owned()
            }
            _ => one.text(),
        };
        let texts: Vec<String> = elements.into_iter().map(written).collect();
        text(language, Markup::Html, &texts.join("<br>"))
    };
    let shown = item.elements_named("presentation");
    let shown = shown.flat_map(|all| below(all, &|name| is_text(name) || name == "response_label"));
    let (labels, stem): (Vec<_>, Vec<_>) = shown.partition(|one| one.name == "response_label");
    Remains {
        line: u64::from(item.line),
        stem: joined(stem),
        options: labels
            .into_iter()
            .map(|label| joined(below(label, &is_text)))
            .collect(),
        ..Remains::default()
    }
}

/// Reads the file of an item of QTI 2 or 3.
pub(crate) fn of_qti_item(bytes: &[u8], language: &str) -> Remains {
    let Ok(root) = xml::parse(bytes) else {
        return Remains::default();
    };
    let named = |wanted: &'static str| below(&root, &move |name| spelled(name) == wanted);
    let html = |element: &Element| {
        let mut html = String::new();
        write_shown(element, &mut html);
        text(language, Markup::Html, &html)
    };
    let choices = named("simplechoice");
    let right = named("correctresponse").into_iter().flat_map(Element::elements);
    let right: Vec<String> = right.map(|value| value.text().trim().to_owned()).collect();
    let mut by_name = HashMap::new();
    for (place, choice) in choices.iter().enumerate() {
        by_name.entry(choice.attribute("identifier")).or_insert(place);
    }
    let place = |name: &String| by_name.get(&Some(name.as_str())).copied();
    let places: Option<Vec<usize>> = right.iter().map(place).collect();
    Remains {
        stem: named("itembody").into_iter().next().map_or_default(html),
        key: places.map_or_else(|| right.join("|"), letters),
        options: choices.into_iter().map(html).collect(),
        ..Remains::default()
    }
}

/// Returns an element's name in a form that QTI 2 and 3 share.
fn spelled(name: &str) -> String {
    name.trim_start_matches("qti-").replace('-', "").to_lowercase()
}

/// Writes the content of `parent` as HTML, without its options and feedback.
fn write_shown(parent: &Element, html: &mut String) {
    for child in &parent.children {
        let inner = match child {
            Node::Text(text) => {
                html.push_str(&quick_xml::escape::partial_escape(text));
                continue;
            }
            Node::Element(inner) => inner,
        };
        match spelled(&inner.name).as_str() {
            "simplechoice" | "feedbackinline" | "feedbackblock" | "rubricblock" => {}
            "math" | "img" | "br" => write_element(inner, html),
            name @ ("object" | "audio" | "video" | "printedvariable") => html.push_str(&missing(name)),
            "textentryinteraction" | "gap" => html.push_str("_____"),
            name @ ("b" | "strong" | "i" | "em" | "u" | "sub" | "sup" | "span" | "table" | "tr" | "td"
            | "th") => {
                html.extend(["<", name, ">"]);
                write_shown(inner, html);
                html.extend(["</", name, ">"]);
            }
            _ => {
                write_shown(inner, html);
                html.push('\n');
            }
        }
    }
}
