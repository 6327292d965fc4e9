//! Interprets classes that none of the file's stylesheets defines. Their appearance came from the program that showed
//! the text (Moodle's theme, a QTI player), so only their names reveal what they mean.

use super::{Kind, Loss, style::Style};
use crate::{fault::excerpt, xml::Element};

/// Space-separated class names of Bootstrap, QTI 3, TAO and Word on the web, with the CSS declaration that they mean.
const STYLES: [(&str, &str); 10] = [
    ("hidden hide d-none qti-hidden", "display: none"),
    (
        "bold strong fw-bold font-weight-bold text-bold txt-bold macchromebold",
        "font-weight: bold",
    ),
    (
        "italic fst-italic font-italic text-italic txt-italic qti-italic",
        "font-style: italic",
    ),
    (
        "underline underlined text-decoration-underline text-underline txt-underline qti-underline",
        "text-decoration: underline",
    ),
    (
        "strike strikethrough text-decoration-line-through txt-strike",
        "text-decoration: line-through",
    ),
    ("superscript txt-superscript", "vertical-align: super"),
    ("subscript txt-subscript", "vertical-align: sub"),
    ("text-uppercase", "text-transform: uppercase"),
    ("text-lowercase", "text-transform: lowercase"),
    ("border qti-bordered", "border: solid"),
];

/// The prefixes of classes that editors and word processors add for their own bookkeeping.
const OF_EDITORS: &str = "Mso Apple- atto_ mce yui editor- WordSection SpellE GramE SCX BCX Spelling ContextualSpelling \
    AdvancedProofing ql-align ql-indent ql-size gmail_ filter_mathjaxloader fontstyle markedContent textLayer apple- notranslate language- hljs";

/// Words for a position, a size, a colour or a part of a question. A class name made only of these is harmless layout.
const LAYOUT_WORDS: &str = "active alert align alignment answer answers auto baseline big black block blue body bordered borderless bottom \
    box break btn caption card cell center centered centre choice choices cjk clear clearfix col colrow column condensed container content \
    converted ctl danger dark default description direction directions display editor element end entry eop figure first flex float fluid \
    font footer formulation full fullwidth generalbox generaltable gray green grey grid group header heading height highlight hover image img \
    indent info inline inner instruct instruction instructions intro item justify label large last layout lead left light line link list ltr \
    main margin medium middle muted nolink normal normaltextrun note nowrap odd even offset option options orange outer outline overflow \
    padding page panel para paragraph passage plain primary prompt qtext qti question quote reading red responsive right rounded row rtl run \
    secondary section size small space spacing span standard start stem stimulus striped style subtitle success tab tabchar table tao tbl \
    text textrun thead title top txt valign warning web well western width wrap wrapper yellow";

/// Substrings of a class name which suggest that a paragraph is hidden, decorated, a formula, or in a special font.
const TELLING: &str =
    "hid invisible sr-only collapse overline underline strike frac sqrt root math symbol ding kruti devlys";

/// Applies the meaning of `class` to `style`. Fails if the class is not known to be harmless.
pub(super) fn apply(class: &str, element: &Element, style: &mut Style) -> Result<(), Loss> {
    let lower = class.to_ascii_lowercase();
    let is_named = |(names, _): &&(&str, &str)| names.split(' ').any(|name| name == lower);
    if let Some((_, declaration)) = STYLES.iter().find(is_named) {
        return style.declare_all(element, declaration);
    }
    if let Some(numbering) = lower.strip_prefix("qti-list-style-type-") {
        return style.declare(element, "list-style-type", numbering);
    }
    if let Some(colour) = lower.strip_prefix("bg-") {
        return style.declare(element, "background", colour);
    }
    // A picture is shown whole whatever its class, a link is reduced to its text, and the exam page styles QTI's
    // elements itself.
    let is_harmless = matches!(Kind::of(element), Kind::Picture | Kind::Other)
        || element.name == "a"
        || OF_EDITORS.split(' ').any(|editor| class.starts_with(editor))
        || is_layout(class)
        || is_paragraph_style(&lower, element);
    if is_harmless {
        return Ok(());
    }
    Err(Loss::Class {
        element: excerpt(&element.name),
        class: excerpt(class),
    })
}

/// Returns whether `class` looks like a Word paragraph or table style, which may have any name. Such a class is
/// harmless: without its definition no browser shows it, and it cannot single out a word or digit.
fn is_paragraph_style(class: &str, element: &Element) -> bool {
    let is_styled = matches!(
        element.name.as_str(),
        "p" | "h1" | "h2" | "h3" | "h4" | "h5" | "h6" | "table"
    );
    is_styled && !TELLING.split(' ').any(|piece| class.contains(piece))
}

/// Returns whether every word of `class` is a layout word, or an abbreviation like those in `mt-2` and `col-md-6`.
fn is_layout(class: &str) -> bool {
    let mut spaced = String::with_capacity(class.len());
    let mut follows_small = false;
    for character in class.chars() {
        if character.is_uppercase() && follows_small {
            spaced.push(' ');
        }
        follows_small = character.is_lowercase();
        spaced.push(character.to_ascii_lowercase());
    }
    let mut words = spaced.split(|c: char| !c.is_alphabetic());
    words.all(|word| word.len() <= 2 || LAYOUT_WORDS.split(' ').any(|known| known == word))
}
