//! The allow-list of elements in a question's text, shared by all file formats. Importers keep only these elements. The
//! exam page has its own copy of the list, which a test here compares with this one.

/// The HTML elements that are kept under their own names.
pub const ELEMENTS: [&str; 39] = [
    "p",
    "br",
    "div",
    "span",
    "b",
    "strong",
    "i",
    "em",
    "u",
    "s",
    "sub",
    "sup",
    "small",
    "ul",
    "ol",
    "li",
    "dl",
    "dt",
    "dd",
    "table",
    "caption",
    "thead",
    "tbody",
    "tfoot",
    "tr",
    "th",
    "td",
    "pre",
    "code",
    "blockquote",
    "hr",
    "h1",
    "h2",
    "h3",
    "h4",
    "h5",
    "h6",
    "bdi",
    "bdo",
];

/// The MathML elements that are kept, because browsers draw them.
pub const MATH_ELEMENTS: [&str; 27] = [
    "math",
    "mrow",
    "mi",
    "mn",
    "mo",
    "ms",
    "mtext",
    "mspace",
    "mfrac",
    "msqrt",
    "mroot",
    "mstyle",
    "mpadded",
    "mphantom",
    "menclose",
    "msub",
    "msup",
    "msubsup",
    "munder",
    "mover",
    "munderover",
    "mmultiscripts",
    "mprescripts",
    "none",
    "mtable",
    "mtr",
    "mtd",
];

/// Attributes of MathML that are kept.
pub const MATH_ATTRIBUTES: [&str; 27] = [
    "display",
    "displaystyle",
    "scriptlevel",
    "mathvariant",
    "stretchy",
    "symmetric",
    "fence",
    "separator",
    "form",
    "accent",
    "accentunder",
    "lspace",
    "rspace",
    "minsize",
    "maxsize",
    "linethickness",
    "columnalign",
    "rowalign",
    "columnspan",
    "rowspan",
    "width",
    "height",
    "depth",
    "voffset",
    "notation",
    "dir",
    "lang",
];

/// Each kept element, with the elements that look the same and are renamed to it.
pub const SYNONYMS: [(&str, &[&str]); 5] = [
    ("i", &["cite", "dfn", "var"]),
    ("code", &["kbd", "samp", "tt"]),
    ("u", &["ins"]),
    ("s", &["del", "strike"]),
    (
        "div",
        &[
            "address",
            "article",
            "aside",
            "center",
            "figure",
            "figcaption",
            "footer",
            "header",
            "hgroup",
            "main",
            "nav",
            "section",
        ],
    ),
];

/// Block elements, which start on a new line.
const BLOCKS: [&str; 24] = [
    "p",
    "div",
    "ul",
    "ol",
    "li",
    "dl",
    "dt",
    "dd",
    "table",
    "caption",
    "thead",
    "tbody",
    "tfoot",
    "tr",
    "pre",
    "blockquote",
    "hr",
    "h1",
    "h2",
    "h3",
    "h4",
    "h5",
    "h6",
    "br",
];

const SPAN_MAX: u16 = 100;

/// Returns the element that `name` is renamed to, if it is in [`SYNONYMS`].
pub fn synonym(name: &str) -> Option<&'static str> {
    let found = SYNONYMS.iter().find(|(_, others)| others.contains(&name));
    found.map(|(kept, _)| *kept)
}

/// Returns whether the element `name` starts on a new line.
pub fn is_block(name: &str) -> bool {
    BLOCKS.contains(&name)
}

/// Returns whether an HTML attribute is kept with this value. Only writing direction and the layout of tables and lists
/// are kept.
pub fn is_layout(element: &str, name: &str, value: &str) -> bool {
    match (element, name) {
        (_, "dir") => matches!(value, "ltr" | "rtl" | "auto"),
        ("td" | "th", "colspan" | "rowspan") => value
            .parse()
            .is_ok_and(|span: u16| (1..=SPAN_MAX).contains(&span)),
        ("th", "scope") => matches!(value, "row" | "col" | "rowgroup" | "colgroup"),
        ("ol", "start") => value.parse::<i16>().is_ok(),
        ("ol", "type") => matches!(value, "1" | "a" | "A" | "i" | "I"),
        _ => false,
    }
}

/// Returns whether a MathML attribute is kept with this value.
pub fn is_math_layout(name: &str, value: &str) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, ' ' | '.' | '%' | '+' | '-');
    MATH_ATTRIBUTES.contains(&name) && value.chars().all(is_plain)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_page_shows_every_element_that_is_kept() {
        let page = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../../node/web/js/question/kinds/content.js"
        );
        let page = std::fs::read_to_string(page).unwrap();
        let list = |name: &str| {
            let (_, list) = page.split_once(&format!("const {name} = ")).unwrap();
            let list = list.split(';').next().unwrap();
            let words = list.split(|letter: char| !letter.is_ascii_alphanumeric());
            words.map(str::to_owned).collect::<Vec<_>>()
        };
        let html = [list("HTML_TAGS"), list("HEADINGS")].concat();
        let math = list("MATH_TAGS");
        for (kept, shown) in [(&ELEMENTS[..], html), (&MATH_ELEMENTS[..], math)] {
            let hidden: Vec<_> = kept
                .iter()
                .filter(|name| !shown.iter().any(|one| one == *name))
                .collect();
            assert!(hidden.is_empty(), "the page does not show {hidden:?}");
        }
    }
}
