//! Checks HTML and MathML attributes against an allow-list: each must be kept, be equivalent to a style, or be known to
//! carry no meaning.

use super::{Kind, Loss, style::Style};
use crate::{fault::excerpt, html::MATH_ATTRIBUTES, xml::Element};

/// Attributes that are harmless on any element, because they are kept, read elsewhere, or never drawn.
const GENERAL: &str = "id class style lang dir title role label tabindex accesskey contenteditable spellcheck translate draggable \
    xmlns href paraid paraeid";

/// HTML attributes that are kept, or that specify only position, size or a link's target.
const OF_HTML: &str = "colspan rowspan scope start type value width height align valign border bordercolor cellpadding \
    cellspacing size target rel name nowrap clear hspace vspace summary span frame rules headers abbr axis \
    char charoff compact noshade cite datetime for hreflang download referrerpolicy sdval sdnum itemprop";

/// MathML attributes that specify only size, spacing or colour.
const OF_MATH: &str = "mathcolor mathbackground mathsize color background fontsize alttext altimg largeop movablelimits bevelled align \
    numalign denomalign columnspacing rowspacing columnwidth framespacing equalrows equalcolumns groupalign overflow linebreak \
    indentalign scriptminsize scriptsizemultiplier subscriptshift superscriptshift mode xref intent arg";

/// Boolean attributes, which have an effect even without a value.
const SWITCHES: [&str; 2] = ["reversed", "popover"];

/// Applies the attributes of `element` to `style`. Fails on an attribute that is not known to be harmless.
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

/// Returns the `type` attribute of a list or list item if it is one of HTML's numbering styles.
pub(super) fn numbering(value: &str) -> Option<&'static str> {
    ["1", "a", "A", "i", "I"].into_iter().find(|one| *one == value)
}

fn is_harmless(kind: Kind, name: &str, value: &str) -> bool {
    let is_in = |list: &str| list.split(' ').any(|known| known == name);
    // Browsers draw nothing for attributes of other namespaces (`v:shapes`), for `data-` and `aria-` attributes, or for
    // event handlers.
    let is_undrawn = name.contains(':') || ["data-", "aria-", "on"].iter().any(|kind| name.starts_with(kind));
    // Editors leave the words of a badly quoted font name as empty attributes: `times="" new="" roman=""`.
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
