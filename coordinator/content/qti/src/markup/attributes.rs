//! Attributes of HTML and MathML, by an allow-list: each one is kept, or stands for a style, or is known to carry no meaning.

use super::{Kind, Loss, style::Style};
use crate::{fault::excerpt, html::MATH_ATTRIBUTES, xml::Element};

/// Attributes of every element that are kept, read elsewhere, or never drawn.
const GENERAL: &str = "id class style lang dir title role label tabindex accesskey contenteditable spellcheck translate draggable \
    xmlns href paraid paraeid";

/// Attributes of HTML that are kept, or say only where something stands, how large it is, or where a link leads.
const OF_HTML: &str = "colspan rowspan scope start type value width height align valign border bordercolor cellpadding \
    cellspacing size target rel name nowrap clear hspace vspace summary span frame rules headers abbr axis \
    char charoff compact noshade cite datetime for hreflang download referrerpolicy sdval sdnum itemprop";

/// Attributes of MathML that say only how large, how far apart or in which colour things are drawn.
const OF_MATH: &str = "mathcolor mathbackground mathsize color background fontsize alttext altimg largeop movablelimits bevelled align \
    numalign denomalign columnspacing rowspacing columnwidth framespacing equalrows equalcolumns groupalign overflow linebreak \
    indentalign scriptminsize scriptsizemultiplier subscriptshift superscriptshift mode xref intent arg";

/// Attributes that do something without a value.
const SWITCHES: [&str; 2] = ["reversed", "popover"];

/// Adds what the attributes of an element mean to its style.
pub(super) fn apply(element: &Element, style: &mut Style) -> Result<(), Loss> {
    let kind = Kind::of(element);
    for attribute in &element.attributes {
        let (name, value) = (attribute.name.as_str(), attribute.value.trim());
        match (element.name.as_str(), name) {
            (_, "hidden") => style.is_hidden = value != "false",
            ("font", "face") | (_, "fontfamily") => style.declare(element, "font-family", value)?,
            ("font", "color") => style.declare(element, "color", value)?,
            (_, "bgcolor") => style.declare(element, "background", value)?,
            ("li", "type") => style.numbering = numbering(value),
            _ if is_harmless(kind, name, value) => {}
            _ => {
                return Err(Loss::Attribute {
                    element: excerpt(&element.name),
                    attribute: excerpt(name),
                });
            }
        }
    }
    Ok(())
}

/// The `type` of a list or an item, if it is one of HTML's ways to count.
pub(super) fn numbering(value: &str) -> Option<&'static str> {
    ["1", "a", "A", "i", "I"].into_iter().find(|one| *one == value)
}

fn is_harmless(kind: Kind, name: &str, value: &str) -> bool {
    let is_in = |list: &str| list.split(' ').any(|known| known == name);
    // Browsers draw nothing for attributes of other namespaces (`v:shapes`), for data, or for handlers.
    let is_undrawn = name.contains(':') || ["data-", "aria-", "on"].iter().any(|kind| name.starts_with(kind));
    // Editors leave the words of a badly quoted font as attributes: `times="" new="" roman=""`.
    let is_debris = value.is_empty() && !SWITCHES.contains(&name);
    let is_own = match kind {
        Kind::Other | Kind::Picture => true,
        Kind::Math => {
            let is_off = matches!(value, "none" | "normal");
            MATH_ATTRIBUTES.contains(&name) || is_in(OF_MATH) || is_off
        }
        Kind::Inline | Kind::Block => is_in(OF_HTML),
    };
    is_own || is_undrawn || is_debris || is_in(GENERAL)
}
