//! Decides how each element and attribute of a text is treated, by the shared allow-list ([`crate::html`]). Anything
//! not listed never reaches a candidate, and anything whose loss would matter is refused by name.

use std::collections::BTreeMap;

use crate::{
    html::{ELEMENTS, MATH_ELEMENTS, is_layout, is_math_layout, synonym},
    xml::Element,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Treatment {
    /// The element is kept, under this tag name.
    Kept(&'static str),
    /// The element is unwrapped: only its content is kept.
    Opened,
    /// The element and its content are dropped silently, because they do not matter to candidates.
    Dropped,
    /// The element is audio, video or a program, and is refused.
    Media,
    /// The element is unknown or cannot be shown, and is refused.
    Refused,
}

/// The maximum length of an attribute's value. Longer attributes are dropped.
const VALUE_CHARS_MAX: usize = 40;

pub(super) fn is_math(name: &str) -> bool {
    MATH_ELEMENTS.contains(&name)
}

/// Decides how `element` is treated. `math` is true within MathML.
pub(super) fn treatment(element: &Element, math: bool) -> Treatment {
    let name = element.name.as_str();
    if math || name == "math" {
        return of_math(name);
    }
    // Speech synthesis (SSML) elements, such as `ssml:sub`, share names with HTML but mean something else.
    if element
        .namespace
        .as_deref()
        .is_some_and(|namespace| namespace.contains("synthesis"))
    {
        return Treatment::Opened;
    }
    if let Some(kept) = ELEMENTS.iter().find(|kept| **kept == name) {
        return Treatment::Kept(kept);
    }
    match name {
        "abbr" | "acronym" | "label" | "big" | "font" | "a" | "contentBody" | "stimulusBody" | "time"
        | "data" => Treatment::Opened,
        "col" | "colgroup" | "stylesheet" | "catalogInfo" | "param" | "wbr" => Treatment::Dropped,
        "audio" | "video" | "track" | "source" | "embed" | "iframe" | "script" | "canvas" | "applet" => {
            Treatment::Media
        }
        _ => synonym(name).map_or(Treatment::Refused, Treatment::Kept),
    }
}

fn of_math(name: &str) -> Treatment {
    match name {
        // The first child of `semantics` is the formula; the others are alternative representations.
        "semantics" => Treatment::Opened,
        "annotation" | "annotation-xml" => Treatment::Dropped,
        // `menclose` is not part of MathML Core, so Chromium omits its bar, box or root sign. Papers that were already
        // sealed with it keep it.
        "menclose" => Treatment::Refused,
        name => MATH_ELEMENTS
            .iter()
            .find(|kept| **kept == name)
            .map_or(Treatment::Refused, |kept| Treatment::Kept(kept)),
    }
}

/// Returns the attributes of `element` that are allowed on the tag `kept_as`.
pub(super) fn attributes(element: &Element, kept_as: &str) -> BTreeMap<String, String> {
    let mut kept = BTreeMap::new();
    for attribute in &element.attributes {
        let name = match attribute.name.as_str() {
            "xml:lang" => "lang",
            name => name,
        };
        let value = attribute.value.trim();
        if value.len() <= VALUE_CHARS_MAX && is_kept(kept_as, name, value) {
            kept.insert(name.to_owned(), value.to_owned());
        }
    }
    kept
}

fn is_kept(element: &str, name: &str, value: &str) -> bool {
    match (element, name) {
        (_, "lang") => is_language(value),
        (math, name) if is_math(math) && name != "dir" => is_math_layout(name, value),
        _ => is_layout(element, name, value),
    }
}

/// Returns whether `tag` has the form of a language tag: groups of letters and digits, separated by hyphens.
pub(crate) fn is_language(tag: &str) -> bool {
    let is_part =
        |part: &str| (1..=8).contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    tag.starts_with(|c: char| c.is_ascii_alphabetic()) && tag.split('-').all(is_part)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::xml::parse;

    fn of(xml: &str) -> (Treatment, BTreeMap<String, String>) {
        let element = parse(xml.as_bytes()).unwrap();
        let treatment = treatment(&element, false);
        let kept_as = match treatment {
            Treatment::Kept(name) => name,
            _ => "",
        };
        (treatment, attributes(&element, kept_as))
    }

    #[test]
    fn what_a_page_makes_of_an_element_is_on_the_list_and_nothing_else() {
        for (xml, treatment) in [
            ("<p/>", Treatment::Kept("p")),
            ("<var/>", Treatment::Kept("i")),
            ("<math/>", Treatment::Kept("math")),
            ("<mrow/>", Treatment::Refused),
            ("<a href='http://host/'/>", Treatment::Opened),
            ("<script/>", Treatment::Media),
            ("<svg/>", Treatment::Refused),
            (
                "<s:sub xmlns:s='http://www.w3.org/2001/10/synthesis'/>",
                Treatment::Opened,
            ),
        ] {
            assert_eq!(of(xml).0, treatment, "{xml}");
        }
    }

    #[test]
    fn attributes_are_kept_by_name_and_by_value() {
        let kept =
            of("<td colspan='2' rowspan='9000' onclick='x' style='y' class='z' xml:lang='mr-IN' dir='up'/>")
                .1;
        let kept: Vec<_> = kept
            .iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect();
        assert_eq!(kept, ["colspan=2", "lang=mr-IN"]);
        assert_eq!(
            of("<math display='block' href='x' lspace='1em' notation='url(x)'/>")
                .1
                .len(),
            2
        );
    }
}
