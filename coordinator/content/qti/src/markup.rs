//! Interprets the styles, classes, fonts and attributes of an imported text. A paper has none of them, so each is
//! either rewritten as an element or character that a paper supports, or known to carry no meaning, or reported as a
//! [`Loss`]. The HTML and QTI importers both call [`restyle`] before they drop anything. This module is not a
//! sanitiser: it never decides what is safe to show.

mod attributes;
mod classes;
mod fonts;
mod sheet;
mod style;
#[cfg(test)]
mod tests;
mod text;

pub use sheet::Stylesheet;

use self::{style::Style, text::TextStyle};
use crate::{
    html::{ELEMENTS, MATH_ELEMENTS, is_block, synonym},
    xml::{Attribute, Element, Node},
};

/// The maximum number of steps spent on matching CSS rules for one text. Real texts need a few thousand.
const STEPS_MAX: usize = 2_000_000;

/// Inline elements, not counting their synonyms.
const INLINE: [&str; 22] = [
    "span", "b", "strong", "i", "em", "u", "s", "sub", "sup", "small", "code", "bdi", "bdo", "font", "a",
    "abbr", "acronym", "label", "big", "time", "data", "nobr",
];

/// Formatting that would be lost for candidates, although it may change the text's meaning.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Loss {
    /// An unsupported CSS declaration.
    #[error(
        "the style `{declaration}` of `{element}` is not shown to candidates, and may change the meaning; write what it shows with characters or as a picture, or remove it"
    )]
    Style {
        /// The name of the element with the declaration.
        element: String,
        /// The property and its value.
        declaration: String,
    },
    /// A class that no stylesheet defines and whose name is not known.
    #[error(
        "the class `{class}` of `{element}` is not known, and may change what a reader sees; write what it shows with characters or elements, or remove it"
    )]
    Class {
        /// The name of the element with the class.
        element: String,
        /// The class as the file writes it.
        class: String,
    },
    /// An attribute that is not known to be harmless.
    #[error(
        "the attribute `{attribute}` of `{element}` is not shown to candidates, and may change the meaning; write it in another way, or remove it"
    )]
    Attribute {
        /// The name of the element with the attribute.
        element: String,
        /// The attribute as the file writes it.
        attribute: String,
    },
    /// Text in a font that may draw different characters from those that the text contains.
    #[error(
        "`{text}` is written in the font {font}, which may show other letters or signs than were typed; convert the text to Unicode, or remove the font if it shows what was typed"
    )]
    Font {
        /// The font's name.
        font: String,
        /// The beginning of the text.
        text: String,
    },
    /// A character of Unicode's private use area.
    #[error(
        "the character U+{0:04X} has a meaning only in one font, such as Symbol or Wingdings; type the sign itself"
    )]
    PrivateCharacter(u32),
    /// Text that is made invisible by its colour or size.
    #[error(
        "`{0}` is hidden by its colour or size, and candidates would see it; delete it, or make it visible"
    )]
    Invisible(String),
    /// A word processor's equation or drawing.
    #[error(
        "an equation or drawing of Word (`{0}`) is not shown to candidates; type an equation again with Insert > Equation, not with MathType or Equation Editor, or insert a picture of it"
    )]
    Equation(String),
    /// A formula that cannot be drawn. Contains a message with the reason and the remedy.
    #[error("{0}")]
    Formula(String),
    /// Content in a conditional comment, `<!--[if …]>`.
    #[error(
        "a conditional comment (`{0}`) holds content that only some programs show; write it into the text, or delete it"
    )]
    ConditionalComment(String),
    /// Applying the styles would take more steps than any real question needs.
    #[error("the text and its stylesheet have too many styles; simplify them")]
    TooManyStyles,
}

/// Converts `text` to the Unicode characters that `font` draws for it. Fails for a font whose glyphs may differ from
/// the characters and cannot be translated.
pub fn draw(font: &str, text: &str) -> Result<String, Loss> {
    fonts::Font::of(font).unwrap_or_default().draw(text)
}

/// A loss, and the line of the element in which it was found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lost {
    /// The line in the file.
    pub line: u32,
    /// What would be lost.
    pub loss: Loss,
}

/// The category of an element, as far as the meaning of a style depends on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Inline,
    Block,
    Picture,
    Math,
    /// A QTI element or an unknown element. The code that reads it validates its attributes.
    Other,
}

impl Kind {
    fn of(element: &Element) -> Self {
        let name = synonym(&element.name).unwrap_or(&element.name);
        match name {
            "img" | "object" => Self::Picture,
            "col" | "colgroup" => Self::Block,
            _ if INLINE.contains(&name) => Self::Inline,
            _ if ELEMENTS.contains(&name) => Self::Block,
            _ if MATH_ELEMENTS.contains(&name) => Self::Math,
            _ => Self::Other,
        }
    }
}

/// Rewrites `root` so that it means the same without its styles, classes and fonts. Hidden content is removed. Fails at
/// the first thing that cannot be rewritten.
pub fn restyle(root: &mut Element, stylesheet: &Stylesheet) -> Result<(), Lost> {
    let mut restyler = Restyler { stylesheet, steps: 0 };
    let style = restyler.element(root, &TextStyle::default(), true)?;
    if style.is_hidden {
        root.children.clear();
    }
    Ok(())
}

struct Restyler<'a> {
    stylesheet: &'a Stylesheet,
    steps: usize,
}

impl Restyler<'_> {
    /// Rewrites an element and its content, and returns its style. The caller removes the element if that style is
    /// hidden.
    fn element(&mut self, element: &mut Element, outer: &TextStyle, is_root: bool) -> Result<Style, Lost> {
        let line = element.line;
        let at = |loss| Lost { line, loss };
        let style = self.style(element, outer, is_root).map_err(at)?;
        // Refuse to remove a hidden answer field, option or formula, because that would change the question.
        let is_essential = Kind::of(element) == Kind::Other || Kind::of(element) == Kind::Math;
        if style.is_hidden && (is_essential || has_field(element)) {
            return Err(at(style::loss(element, "display", "none")));
        }
        if style.is_hidden {
            return Ok(style);
        }
        let mut numberings = Vec::new();
        for mut child in std::mem::take(&mut element.children) {
            match &mut child {
                Node::Text(text) => *text = style.text.rewrite(text).map_err(at)?,
                Node::Element(inner) if is_left_out(inner) => {}
                Node::Element(inner) => {
                    let inner_style = self.element(inner, &style.text, false)?;
                    if inner_style.is_hidden {
                        continue;
                    }
                    if inner.name == "li" {
                        numberings.push(inner_style.numbering);
                    }
                }
            }
            element.children.push(child);
        }
        if matches!(element.name.as_str(), "ol" | "ul") {
            number(element, style.numbering, &numberings).map_err(at)?;
        }
        if let Some(direction) = style.direction {
            set(element, "dir", direction);
        }
        emphasise(element, &style);
        Ok(style)
    }

    /// Computes the element's style from its attributes, its classes, the stylesheet and its own `style` attribute, in
    /// increasing priority.
    fn style(&mut self, element: &Element, outer: &TextStyle, is_root: bool) -> Result<Style, Loss> {
        let mut style = Style::within(outer, element);
        attributes::apply(element, &mut style)?;
        let classes: Vec<&str> = element
            .attribute("class")
            .unwrap_or_default()
            .split_whitespace()
            .collect();
        self.steps += self.stylesheet.size() * (1 + classes.len());
        if self.steps > STEPS_MAX {
            return Err(Loss::TooManyStyles);
        }
        for class in classes.iter().filter(|class| !self.stylesheet.defines(class)) {
            classes::apply(class, element, &mut style)?;
        }
        self.stylesheet.apply(element, &classes, is_root, &mut style)?;
        style.declare_all(element, element.attribute("style").unwrap_or_default())?;
        Ok(style)
    }
}

/// Returns whether candidates never see the element, so that its styles do not matter.
fn is_left_out(element: &Element) -> bool {
    match element.name.as_str() {
        "feedbackBlock" | "feedbackInline" | "modalFeedback" | "annotation" | "annotation-xml" => true,
        "rubricBlock" => !is_for_candidates(element),
        _ => false,
    }
}

fn has_field(element: &Element) -> bool {
    let name = element.name.as_str();
    name.ends_with("Interaction") || matches!(name, "gap" | "hottext") || element.elements().any(has_field)
}

/// Expresses a list's numbering style as `ol` with a `type`, or as `ul`. Fails if its items have different styles, or
/// an item's `value` differs from its position.
fn number(list: &mut Element, own: Option<&'static str>, items: &[Option<&'static str>]) -> Result<(), Loss> {
    let written = match list.name.as_str() {
        "ol" => list
            .attribute("type")
            .and_then(attributes::numbering)
            .unwrap_or("1"),
        _ => style::NO_NUMBERS,
    };
    let own = own.unwrap_or(written);
    let mut numberings = items.iter().map(|item| item.unwrap_or(own));
    let first = numberings.next().unwrap_or(own);
    if numberings.any(|other| other != first) {
        return Err(style::loss(list, "list-style-type", "one for each item"));
    }
    if first == style::NO_NUMBERS {
        "ul".clone_into(&mut list.name);
        return Ok(());
    }
    "ol".clone_into(&mut list.name);
    if first
        != list
            .attribute("type")
            .and_then(attributes::numbering)
            .unwrap_or("1")
    {
        set(list, "type", first);
    }
    let start = list
        .attribute("start")
        .and_then(|start| start.parse::<i32>().ok());
    let is_in_step = |(place, item): (i64, &Element)| {
        item.attribute("value")
            .is_none_or(|value| value.trim().parse() == Ok(place))
    };
    let mut places = (i64::from(start.unwrap_or(1))..).zip(list.elements_named("li"));
    if places.all(is_in_step) {
        return Ok(());
    }
    Err(Loss::Attribute {
        element: "li".to_owned(),
        attribute: "value".to_owned(),
    })
}

fn set(element: &mut Element, name: &str, value: &str) {
    element.attributes.retain(|attribute| attribute.name != name);
    element.attributes.push(Attribute {
        name: name.to_owned(),
        value: value.to_owned(),
    });
}

/// Rewrites the style's emphasis (bold, italic and so on) as elements.
fn emphasise(element: &mut Element, style: &Style) {
    let name = synonym(&element.name).unwrap_or(&element.name);
    let own = match name {
        "strong" => "b",
        "em" => "i",
        other => other,
    };
    // Google Docs wraps all copied text in `<b style="font-weight: normal">`.
    let is_cancelled = style.emphasis.get(own) == Some(&false);
    let wanted = style
        .emphasis
        .iter()
        .filter(|(tag, is_on)| **is_on && **tag != own);
    let mut tags: Vec<&str> = wanted.map(|(tag, _)| *tag).collect();
    if is_cancelled || element.name == "span" {
        tags.pop().unwrap_or("span").clone_into(&mut element.name);
    }
    for tag in tags {
        wrap(element, tag);
    }
}

/// Wraps each run of inline content within `parent` in a `tag` element, recursively, so that lists, tables and
/// interactions keep their structure.
fn wrap(parent: &mut Element, tag: &str) {
    if matches!(Kind::of(parent), Kind::Picture | Kind::Math) {
        return;
    }
    let is_in_line = |node: &Node| match node {
        Node::Text(_) => true,
        Node::Element(inner) => {
            Kind::of(inner) == Kind::Inline && !inner.elements().any(|within| is_block(&within.name))
        }
    };
    let is_blank = |node: &Node| matches!(node, Node::Text(text) if text.trim_ascii().is_empty());
    let mut rest = std::mem::take(&mut parent.children).into_iter().peekable();
    loop {
        let run: Vec<Node> = std::iter::from_fn(|| rest.next_if(is_in_line)).collect();
        if run.iter().all(is_blank) {
            parent.children.extend(run);
        } else {
            parent.children.push(Node::Element(Element {
                name: tag.to_owned(),
                namespace: None,
                attributes: Vec::new(),
                children: run,
                line: parent.line,
            }));
        }
        let Some(mut other) = rest.next() else { return };
        if let Node::Element(inner) = &mut other
            && !is_left_out(inner)
        {
            wrap(inner, tag);
        }
        parent.children.push(other);
    }
}

/// Returns whether a rubric is meant for candidates. Rubrics for markers or authors are never delivered.
pub(crate) fn is_for_candidates(rubric: &Element) -> bool {
    let view = rubric.attribute("view").unwrap_or_default();
    view.split_whitespace()
        .any(|who| matches!(who, "candidate" | "testTaker"))
}
