//! Reads the texts of an item. Canvas's images are rewritten before the sanitiser sees them: an equation becomes
//! MathML, and a picture's URL becomes its path in the package.

use qti::xml::Element;
use quick_xml::{
    Reader,
    events::{BytesStart, Event},
};

use super::fault::Fault;
use crate::{
    draft::{Markup, PASSAGE_CHARS_MAX, Passage},
    drafts::Reason,
    fault::excerpt,
    formula::latex::to_mathml,
    markup::entities,
};

/// The URL prefixes that refer to the package's folder of files.
const FILE_BASES: [&str; 5] = [
    "$IMS-CC-FILEBASE$/",
    "%24IMS-CC-FILEBASE%24/",
    "$IMS_CC_FILEBASE$/",
    "%24IMS_CC_FILEBASE%24/",
    "../",
];

/// Returns the children of `parent`, with layout wrappers replaced by their content.
pub(super) fn contents(parent: &Element) -> Vec<&Element> {
    let mut found = Vec::new();
    for element in parent.elements() {
        match element.name.as_str() {
            "material" | "flow" | "flow_mat" | "flow_label" => found.extend(contents(element)),
            "mat_extension" if element.first("mat_formattedtext").is_some() => {
                found.extend(contents(element));
            }
            "qticomment" => {}
            _ => found.push(element),
        }
    }
    found
}

/// Returns the rendering element `name` of a response field. Fails if the field contains anything else.
pub(super) fn rendering<'a>(field: &'a Element, name: &str) -> Result<&'a Element, Fault> {
    match contents(field)[..] {
        [only] if only.name == name => Ok(only),
        ref all => Err(Fault::element(
            all.iter().find(|part| part.name != name).unwrap_or(&field),
        )),
    }
}

/// Converts `elements`, which must be empty or a single `mattext`, to a passage.
pub(super) fn passage(part: &'static str, elements: &[&Element]) -> Result<Passage, Fault> {
    let (markup, text) = written(elements)?;
    let text = if markup == Markup::Html {
        with_plain_images(&text)?
    } else {
        text
    };
    Ok(Passage::new(markup, &text).map_err(|fault| Reason::Passage { part, fault })?)
}

/// Like [`passage`], but returns the markup and the text as written in the file.
pub(super) fn written(elements: &[&Element]) -> Result<(Markup, String), Fault> {
    let element = match elements {
        [] => return Ok((Markup::Plain, String::new())),
        [only]
            if matches!(only.name.as_str(), "mattext" | "mat_formattedtext")
                && only.attribute("uri").is_none() =>
        {
            only
        }
        [.., other] => return Err(Fault::element(other)),
    };
    // Child elements are unescaped HTML, whose tags `Element::text` would drop.
    if let Some(inner) = element.elements().next() {
        return Err(Fault::element(inner));
    }
    let markup = match element.attribute("texttype").or(element.attribute("type")) {
        Some("text/html" | "HTML") => Markup::Html,
        Some("text/plain" | "PLAIN_TEXT") | None => Markup::Plain,
        Some("SMART_TEXT") => Markup::Moodle,
        Some(_) => return Err(Fault::element(element)),
    };
    Ok((
        markup,
        element.text().trim().replace("\r\n", "\n").replace('\r', "\n"),
    ))
}

fn with_plain_images(html: &str) -> Result<String, Fault> {
    let mut plain = String::with_capacity(html.len());
    let (mut rest, mut formula_chars) = (html, 0);
    while let Some(start) = rest.find("<img") {
        let mut reader = Reader::from_str(&rest[start..]);
        let Ok(Event::Start(image) | Event::Empty(image)) = reader.read_event() else {
            break;
        };
        let length = usize::try_from(reader.buffer_position()).unwrap_or(usize::MAX);
        let Some((tag, after)) = rest[start..].split_at_checked(length) else {
            break;
        };
        plain.push_str(&rest[..start]);
        rest = after;
        if let Some(tex) = equation(&image) {
            let tex = entities::resolve(&tex);
            let formula =
                to_mathml(&tex).map_err(|error| Fault::Equation(excerpt(&tex), error.to_string()))?;
            formula_chars += formula.chars().count();
            if formula_chars > PASSAGE_CHARS_MAX {
                return Err(Fault::TooManyEquations);
            }
            plain.push_str(&formula);
            rest = after_spoken_copy(rest).unwrap_or(rest);
        } else if let Some(address) = attribute(&image, "src")
            && let Some(path) = path_of(&address)
        {
            plain.push_str(&tag.replace(&address, &path));
        } else {
            plain.push_str(tag);
        }
    }
    Ok(plain + rest)
}

/// Returns an attribute's value without resolving its entities.
fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    let mut attributes = tag.html_attributes();
    let found = attributes
        .with_checks(false)
        .map_while(Result::ok)
        .find(|one| one.key.as_ref() == name)?;
    Some(found.value.into_owned())
}

/// Returns the TeX of an equation image that Canvas's server renders. Older exports have it only in the `title`
/// attribute.
fn equation(image: &BytesStart<'_>) -> Option<String> {
    attribute(image, "class")?
        .split_whitespace()
        .find(|class| *class == "equation_image")?;
    attribute(image, "data-equation-content").or_else(|| attribute(image, "title"))
}

/// Skips the copy of an equation that Canvas may add for screen readers. Returns `None` if `html` does not begin with
/// one.
fn after_spoken_copy(html: &str) -> Option<&str> {
    let copy = html.strip_prefix("<span class=\"hidden-readable\"")?;
    let end = copy.find("span")?;
    copy[end..]
        .strip_prefix("span>")
        .filter(|_| copy[..end].ends_with("</"))
}

/// Converts a URL to a path in the package, escaped for use in an attribute. `None` for a URL outside the package.
fn path_of(address: &str) -> Option<String> {
    let below = FILE_BASES
        .iter()
        .find_map(|base| address.strip_prefix(base))
        .unwrap_or(address);
    let path = qti::resolve_path("", &below.split('?').next()?.replace("&amp;", "&"))?;
    Some(quick_xml::escape::escape(path).into_owned())
}
