//! Sanitises untrusted HTML with an allow-list of elements and attributes. Passages are built with it, and no other
//! code may pass on HTML from an imported file.
//!
//! It keeps paragraphs, line breaks, emphasis, subscripts and superscripts, lists, tables, code, quotes, headings,
//! images, MathML, and the direction and language of a text. It removes scripts, styles, frames, forms, links (but not
//! their text), classes, ids, event handlers, and every URL that is not a plain file name within the import.
//!
//! Before styles, classes and fonts are removed, [`qti::markup`] rewrites their meaning as plain elements. Anything
//! that it cannot rewrite is reported, and the question is refused.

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

/// Elements that can be removed without changing what a candidate reads.
const HARMLESS: [&str; 13] = [
    "html", "head", "body", "meta", "link", "title", "style", "script", "font", "a", "colgroup", "col",
    "nobr",
];

/// The maximum number of HTML tags in one passage. Real passages have dozens.
const TAGS_MAX: usize = 2_000;
/// The maximum number of MathML tags in one passage. Formulas need two for every letter.
const MATH_TAGS_MAX: usize = 8_000;
const DEPTH_MAX: usize = 40;

/// Elements that are closed implicitly or have no content. They do not count towards the depth.
const SHALLOW: [&str; 16] = [
    "p", "br", "hr", "img", "li", "dt", "dd", "tr", "td", "th", "thead", "tbody", "tfoot", "col", "input",
    "meta",
];

/// The prefix that Moodle puts before the name of a file embedded in the question.
const MOODLE_FILE: &str = "@@PLUGINFILE@@/";

/// Sanitised HTML, which contains only allowed elements and attributes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fragment {
    html: String,
    dropped: Vec<String>,
    loss: Option<Box<Loss>>,
}

/// An image that a fragment shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Image {
    /// The file's name within the import. Empty if the image's URL was not such a name.
    pub name: String,
    /// The alternative text, for candidates who cannot see the image. Empty if the author gave none.
    pub text: String,
}

/// Returns whether the element `name` is allowed in a paper. An `img` later becomes one of the paper's pictures.
fn is_shown(name: &str) -> bool {
    name == "img" || ELEMENTS.contains(&name) || MATH_ELEMENTS.contains(&name)
}

/// Sanitises HTML. Returns `None` if it exceeds the limits on the number or depth of elements.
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
    // A text that sanitising would change in meaning (`loss`) is never delivered. Its content is kept, so that error
    // messages can quote it.
    let html = SANITISER
        .clean(restyled.as_deref().unwrap_or(&written))
        .to_string();
    let loss = restyled.err().map(Box::new);
    Some(Fragment { html, dropped, loss })
}

/// Returns whether `html` has only allowed elements and no attributes, as most texts do. Such a text can skip
/// restyling, which takes longer than all other steps together.
fn is_unstyled(html: &str) -> bool {
    tags(html).all(|tag| is_shown(tag.name) && matches!(tag.attributes.trim(), "" | "/"))
}

/// Rewrites `html` so that it means the same without styles, classes and fonts. `None` if it is nested too deeply.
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

/// Removes the classes that Pandoc puts on code and formulas, which only colour them or trigger a script for TeX. The
/// parser's depth limit bounds the recursion.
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

/// Like [`fragment`], but for Moodle's own format, in which line breaks in the text are shown.
pub(crate) fn fragment_with_lines(written: &str) -> Option<Fragment> {
    sanitise(written, |html| written::with_breaks(&html))
}

impl Fragment {
    /// Returns the sanitised HTML.
    pub fn html(&self) -> &str {
        &self.html
    }

    /// Returns the names of removed elements that may have meant something to a reader.
    pub fn dropped(&self) -> &[String] {
        &self.dropped
    }

    /// Returns a removed style, font, class or object that may have meant something to a reader.
    pub fn loss(&self) -> Option<&Loss> {
        self.loss.as_deref()
    }

    /// Returns the text without any markup.
    pub fn text(&self) -> String {
        flat::text(&self.html)
    }

    /// Like [`Self::text`], but with `^` on both sides of superscripts and subscripts.
    pub(crate) fn text_with_powers(&self) -> String {
        flat::text_with_powers(&self.html)
    }

    /// Returns whether the original HTML showed nothing: no text, no image, and no lost content.
    pub fn is_empty(&self) -> bool {
        self.loss.is_none() && self.images().is_empty() && self.text().trim().is_empty()
    }

    /// Returns the images that the fragment shows.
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

    /// Converts the fragment to the content nodes of a paper. If it is nested too deeply, the error is the maximum
    /// depth.
    pub fn nodes(&self) -> Result<Vec<Node>, usize> {
        nodes::nodes(&self.html)
    }

    /// Converts the fragment to plain text with line breaks. The error is the name of an element that plain text cannot
    /// represent.
    pub fn plain(&self) -> Result<String, String> {
        match self.dropped.first() {
            Some(name) => Err(name.clone()),
            None => flat::plain(&self.html),
        }
    }
}

/// Returns the names of the meaningful elements that sanitising will remove. `None` if the markup exceeds the limits.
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
        // Allow no URL scheme at all. The attribute filter below checks relative URLs.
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

/// Returns the file name if `address` refers to a file within the import, and `None` for every other URL.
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
