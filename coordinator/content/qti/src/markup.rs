//! What the styles, classes, fonts and attributes of a foreign text mean. A paper has none of them, so each one is either
//! rewritten as an element or a character that a paper has, or known to carry no meaning, or a [`Loss`]. The importers of
//! HTML and of QTI both call [`restyle`] before they drop anything. It never decides what is safe to show.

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

/// Rules and declarations that are looked at for one text; real texts need some thousands.
const STEPS_MAX: usize = 2_000_000;

/// Elements within a line of text, beside those that are another name for one of them.
const INLINE: [&str; 22] = [
    "span", "b", "strong", "i", "em", "u", "s", "sub", "sup", "small", "code", "bdi", "bdo", "font", "a",
    "abbr", "acronym", "label", "big", "time", "data", "nobr",
];

/// Something in a text that candidates would not see, though it may change what the text says.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Loss {
    /// A declaration of CSS.
    #[error(
        "the style `{declaration}` of `{element}` is not shown to candidates, and may change the meaning; write what it shows with characters or as a picture, or remove it"
    )]
    Style {
        /// The element that has it.
        element: String,
        /// The property and its value.
        declaration: String,
    },
    /// A class that no stylesheet defines and whose name is not known.
    #[error(
        "the class `{class}` of `{element}` is not known, and may change what a reader sees; write what it shows with characters or elements, or remove it"
    )]
    Class {
        /// The element that has it.
        element: String,
        /// The class as the file writes it.
        class: String,
    },
    /// An attribute that is not known to be harmless.
    #[error(
        "the attribute `{attribute}` of `{element}` is not shown to candidates, and may change the meaning; write it in another way, or remove it"
    )]
    Attribute {
        /// The element that has it.
        element: String,
        /// The attribute as the file writes it.
        attribute: String,
    },
    /// Text in a font that may draw other characters than the text has.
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
    /// Text that its colour or size hides.
    #[error(
        "`{0}` is hidden by its colour or size, and candidates would see it; delete it, or make it visible"
    )]
    Invisible(String),
    /// An equation or a drawing of a word processor.
    #[error(
        "an equation or drawing of Word (`{0}`) is not shown to candidates; type an equation again with Insert > Equation, not with MathType or Equation Editor, or insert a picture of it"
    )]
    Equation(String),
    /// A formula that cannot be drawn; holds the reason and the remedy.
    #[error("{0}")]
    Formula(String),
    /// Content in `<!--[if …]>`.
    #[error(
        "a conditional comment (`{0}`) holds content that only some programs show; write it into the text, or delete it"
    )]
    ConditionalComment(String),
    /// More styles than any question has.
    #[error("the text and its stylesheet have too many styles; simplify them")]
    TooManyStyles,
}

/// The text in Unicode, as the font of this name draws it. Fails for a font that may draw other characters than were typed.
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

/// What an element is, as far as the meaning of a style depends on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Inline,
    Block,
    Picture,
    Math,
    /// An element of QTI itself, or an unknown one: its reader judges its attributes.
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

/// Rewrites a text so that it says the same without its styles, classes and fonts; what is hidden is taken out. Stops at the
/// first thing that cannot be rewritten.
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
    /// Rewrites an element and its content. The parent acts on the returned style: it removes what is hidden.
    fn element(&mut self, element: &mut Element, outer: &TextStyle, is_root: bool) -> Result<Style, Lost> {
        let line = element.line;
        let at = |loss| Lost { line, loss };
        let style = self.style(element, outer, is_root).map_err(at)?;
        // Without a field or an option the question would be another one.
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

    /// The element's style: from its attributes, its classes, the stylesheet and its own `style`, the last being the strongest.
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

/// Whether candidates never see the element, so that its styles do not matter.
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

/// Gives a list the numbering of its items, which must agree with each other and with their places.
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

/// Writes the style's emphasis as elements.
fn emphasise(element: &mut Element, style: &Style) {
    let name = synonym(&element.name).unwrap_or(&element.name);
    let own = match name {
        "strong" => "b",
        "em" => "i",
        other => other,
    };
    // Google Docs puts `<b style="font-weight: normal">` around all that is copied.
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

/// Puts an element around each run of text within another; lists, tables and interactions keep their structure.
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

/// Whether a rubric is for those who answer; one for markers or authors never leaves.
pub(crate) fn is_for_candidates(rubric: &Element) -> bool {
    let view = rubric.attribute("view").unwrap_or_default();
    view.split_whitespace()
        .any(|who| matches!(who, "candidate" | "testTaker"))
}
