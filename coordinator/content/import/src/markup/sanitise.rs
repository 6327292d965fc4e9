//! Foreign HTML made harmless: an allow-list of elements and attributes, everything else taken out. Passages are made with
//! it; no other part may put a file's HTML anywhere.
//!
//! What stays: paragraphs, line ends, emphasis, sub- and superscript, lists, tables, code, quotes, headings, images, MathML, and
//! the direction and language of a text. What goes: scripts, styles, frames, forms, links (their text stays), classes,
//! ids, event handlers, and every address that is not a plain file name within the import. Before styles, classes and
//! fonts go, [`qti::markup`] rewrites what they mean; what it cannot rewrite is named, and the question is refused.

mod embedded;
mod flat;
mod formulas;
mod nodes;
mod tags;
mod tree;
mod unseen;
mod written;

use std::{borrow::Cow, collections::HashSet, sync::LazyLock};

use ammonia::{Builder, UrlRelative};
use protocol::paper::Node;
use qti::{
    html::{ELEMENTS, MATH_ATTRIBUTES, MATH_ELEMENTS, synonym},
    markup::{Loss, Stylesheet, restyle},
};

pub(crate) use embedded::extract_pictures;
pub(crate) use formulas::formula_markup_chars;
pub use nodes::plain_of;
pub(crate) use nodes::{formula_within, of_plain};
pub(crate) use tree::write_element;

use self::tags::{Tag, tags};

/// Elements whose loss takes nothing from what a candidate reads.
const HARMLESS: [&str; 13] = [
    "html", "head", "body", "meta", "link", "title", "style", "script", "font", "a", "colgroup", "col",
    "nobr",
];

/// Tags of one passage; real ones have dozens.
const TAGS_MAX: usize = 2_000;
/// Tags of its formulas, which have two for every letter.
const MATH_TAGS_MAX: usize = 8_000;
/// Elements within each other.
const DEPTH_MAX: usize = 40;

/// Elements that end by themselves where the next begins, or have no content: they do not count towards the depth.
const SHALLOW: [&str; 16] = [
    "p", "br", "hr", "img", "li", "dt", "dd", "tr", "td", "th", "thead", "tbody", "tfoot", "col", "input",
    "meta",
];

/// What Moodle writes before the name of a file of the question.
const MOODLE_FILE: &str = "@@PLUGINFILE@@/";

/// HTML of which only allowed elements and attributes are left.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fragment {
    html: String,
    dropped: Vec<String>,
    loss: Option<Box<Loss>>,
}

/// An image that a fragment shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Image {
    /// The file's name within the import; empty where the address was not one.
    pub name: String,
    /// What it shows, for those who do not see it; empty where nobody wrote it.
    pub text: String,
}

/// Whether an element is shown; pictures become pictures of the paper.
fn is_shown(name: &str) -> bool {
    name == "img" || ELEMENTS.contains(&name) || MATH_ELEMENTS.contains(&name)
}

/// Sanitises HTML; `None` where it has more or deeper elements than any question.
pub fn fragment(written: &str) -> Option<Fragment> {
    sanitise(written, |html| html)
}

fn sanitise(written: &str, break_lines: fn(String) -> String) -> Option<Fragment> {
    let written = written::meant(written);
    let (written, formulas) = match formulas::rewrite(&written) {
        Ok(rewritten) => (break_lines(rewritten), Ok(())),
        Err(loss) => (written, Err(loss)),
    };
    let dropped = dropped_in(&written)?;
    let restyled = match formulas.and_then(|()| unseen::check(&written)) {
        Ok(()) if is_unstyled(&written) => Ok(Cow::Borrowed(written.as_str())),
        Ok(()) => without_styles(&written)?.map(Cow::Owned),
        Err(loss) => Err(loss),
    };
    // A text with a loss is never delivered; it is kept whole, so that messages can quote it.
    let html = SANITISER
        .clean(restyled.as_deref().unwrap_or(&written))
        .to_string();
    let loss = restyled.err().map(Box::new);
    Some(Fragment { html, dropped, loss })
}

/// Whether there is nothing to rewrite, as in most texts. Rewriting takes longer than all the rest.
fn is_unstyled(html: &str) -> bool {
    tags(html).all(|tag| is_shown(tag.name) && matches!(tag.attributes.trim(), "" | "/"))
}

/// HTML that says the same without styles, classes and fonts; `None` where it is too deep.
fn without_styles(html: &str) -> Option<Result<String, Loss>> {
    let mut body = tree::parse(html)?;
    drop_pandoc_classes(&mut body);
    if let Err(lost) = restyle(&mut body, &Stylesheet::parse(&unseen::css(html))) {
        return Some(Err(lost.loss));
    }
    let mut rewritten = String::new();
    tree::write(&body, &mut rewritten);
    Some(Ok(rewritten))
}

/// Pandoc marks formulas and code with classes that only colour them, or call a script for TeX. The parser bounds the depth.
fn drop_pandoc_classes(element: &mut qti::xml::Element) {
    let is_code = matches!(element.name.as_str(), "pre" | "code");
    element.attributes.retain(|attribute| {
        let classes: Vec<&str> = attribute.value.split_whitespace().collect();
        let is_pandoc = match classes[..] {
            ["math", "inline" | "display"] | ["sourceCode"] => true,
            ["sourceCode", ..] | ["python" | "java" | "cpp" | "sql" | "bash"] => {
                is_code && !classes.contains(&"hidden")
            }
            _ => false,
        };
        attribute.name != "class" || !is_pandoc
    });
    for child in &mut element.children {
        if let qti::xml::Node::Element(inner) = child {
            drop_pandoc_classes(inner);
        }
    }
}

/// The same for Moodle's own format, in which the end of a line is shown.
pub(crate) fn fragment_with_lines(written: &str) -> Option<Fragment> {
    sanitise(written, |html| written::with_breaks(&html))
}

impl Fragment {
    /// The harmless HTML.
    pub fn html(&self) -> &str {
        &self.html
    }

    /// Names of elements that were taken out and may have meant something to a reader.
    pub fn dropped(&self) -> &[String] {
        &self.dropped
    }

    /// A style, font, class or object that was taken out and may have meant something to a reader.
    pub fn loss(&self) -> Option<&Loss> {
        self.loss.as_deref()
    }

    /// What there is to read in it.
    pub fn text(&self) -> String {
        flat::text(&self.html)
    }

    /// The same, with `^` on both sides of what is raised or lowered.
    pub(crate) fn text_with_powers(&self) -> String {
        flat::text_with_powers(&self.html)
    }

    /// Whether its author saw nothing in it.
    pub fn is_empty(&self) -> bool {
        self.loss.is_none() && self.images().is_empty() && self.text().trim().is_empty()
    }

    /// The images that it shows.
    pub fn images(&self) -> Vec<Image> {
        let image = |tag: Tag<'_>| Image {
            name: tag.attribute("src").unwrap_or_default(),
            text: tag.attribute("alt").unwrap_or_default(),
        };
        tags(&self.html)
            .filter(|tag| tag.name == "img" && !tag.is_closing)
            .map(image)
            .collect()
    }

    /// The same as content of a paper; `Err` is how deep elements may stand within each other where they stand deeper.
    pub fn nodes(&self) -> Result<Vec<Node>, usize> {
        nodes::nodes(&self.html)
    }

    /// The same as plain text with line ends; `Err` names an element that plain text cannot stand for.
    pub fn plain(&self) -> Result<String, String> {
        match self.dropped.first() {
            Some(name) => Err(name.clone()),
            None => flat::plain(&self.html),
        }
    }
}

/// Names of meaningful elements that will be taken out; `None` where the markup is beyond the bounds.
fn dropped_in(written: &str) -> Option<Vec<String>> {
    let mut dropped: Vec<String> = Vec::new();
    let mut depth: usize = 0;
    let (mut html_tags, mut math_tags, mut open_formulas) = (0, 0, 0);
    for tag in tags(written) {
        let name = tag.name.to_ascii_lowercase();
        let is_math = MATH_ELEMENTS.contains(&name.as_str());
        if name == "math" {
            open_formulas += if tag.is_closing { -1 } else { 1 };
        }
        let is_stray = is_math && open_formulas <= 0 && name != "math";
        math_tags += usize::from(is_math);
        html_tags += usize::from(!is_math);
        if !SHALLOW.contains(&name.as_str()) {
            depth = if tag.is_closing {
                depth.saturating_sub(1)
            } else {
                depth + 1
            };
        }
        if html_tags > TAGS_MAX || math_tags > MATH_TAGS_MAX || depth > DEPTH_MAX {
            return None;
        }
        let is_known = is_shown(synonym(&name).unwrap_or(&name))
            || HARMLESS.contains(&name.as_str())
            || unseen::is_around_text(&name);
        if (is_stray || !is_known) && !dropped.contains(&name) {
            dropped.push(name);
        }
    }
    Some(dropped)
}

static SANITISER: LazyLock<Builder<'static>> = LazyLock::new(|| {
    let mut builder = Builder::empty();
    for element in MATH_ELEMENTS {
        builder.add_tag_attributes(element, MATH_ATTRIBUTES);
    }
    builder
        .tags(ELEMENTS.into_iter().chain(MATH_ELEMENTS).chain(["img"]).collect())
        .clean_content_tags(HashSet::from(["script", "style", "title"]))
        .generic_attributes(HashSet::from(["lang", "dir"]))
        .add_tag_attributes("img", ["src", "alt", "width", "height"])
        .add_tag_attributes("td", ["colspan", "rowspan"])
        .add_tag_attributes("th", ["colspan", "rowspan", "scope"])
        .add_tag_attributes("ol", ["start", "type"])
        // No scheme at all; what is left is checked below.
        .url_schemes(HashSet::new())
        .url_relative(UrlRelative::PassThrough)
        .link_rel(None)
        .strip_comments(true)
        .attribute_filter(|_, attribute, value| match attribute {
            "src" => file_name(value).map(Cow::Borrowed),
            _ => Some(Cow::Borrowed(value)),
        });
    builder
});

/// The name of a file within the import; `None` for every other address.
fn file_name(address: &str) -> Option<&str> {
    let name = address.strip_prefix(MOODLE_FILE).unwrap_or(address);
    let is_plain = !name.is_empty()
        && !name.contains([':', '\\', '?', '#', '@'])
        && name
            .split('/')
            .all(|part| !part.is_empty() && !part.starts_with('.'))
        && !name.chars().any(char::is_control);
    is_plain.then_some(name)
}

#[cfg(test)]
mod pasted_tests;
#[cfg(test)]
mod tests;
