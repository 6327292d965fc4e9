//! The elements that a question's text may have, whichever file it comes from. Importers keep these and no others; the page shows no
//! others either, which a test here holds against its own list.

/// Elements of HTML that a text keeps under their own names.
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

/// Elements of MathML that are kept: what browsers draw.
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

/// Elements that a text keeps under the name of another, which looks the same.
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

/// Elements that stand on lines of their own.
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

/// Columns or rows that a cell may span.
const SPAN_MAX: u16 = 100;

/// The name under which an element is kept, where that is not its own.
pub fn synonym(name: &str) -> Option<&'static str> {
    let found = SYNONYMS.iter().find(|(_, others)| others.contains(&name));
    found.map(|(kept, _)| *kept)
}

/// Whether an element stands on lines of its own.
pub fn is_block(name: &str) -> bool {
    BLOCKS.contains(&name)
}

/// Whether an attribute of an element stays with this value: the direction of writing, and how tables and lists are laid out.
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

/// Whether an attribute of MathML stays with this value.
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
