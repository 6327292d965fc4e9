//! Interprets CSS declarations by an allow-list: each one becomes emphasis, is known to be mere layout, or is reported
//! as a [`Loss`].

use std::collections::BTreeMap;

use super::{
    Kind, Loss,
    fonts::Font,
    text::{Case, TextStyle, colour},
};
use crate::{fault::excerpt, xml::Element};

/// The numbering style of a list whose items have bullets or no markers.
pub(super) const NO_NUMBERS: &str = "";

/// Properties that affect only position, size, or behaviour on a screen or printer. An entry also covers its longhands:
/// `margin` covers `margin-top`.
const LAYOUT: &str = "margin padding width height min max line-height line-break letter-spacing word text-align text-indent \
    text-justify text-autospace text-rendering text-wrap text-size-adjust text-shadow text-overflow text-kashida text-kashida-space \
    text-decoration-color text-decoration-thickness text-decoration-skip text-underline-offset text-underline-position tab-stops tab-size \
    tab-interval page break orphans widows hyphens overflow box-sizing box-shadow outline cursor clear left right z-index table-layout \
    caption-side empty-cells border-collapse border-spacing border-image background list-style-position font-stretch font-kerning \
    font-size-adjust font-optical-sizing font-variation-settings font-language-override font-synthesis font-smoothing font-palette \
    font-width osx-font-smoothing layout-grid punctuation-wrap punctuation-trim user pointer-events caret-color tap-highlight-color \
    text-stroke transition animation scroll scrollbar object aspect-ratio align justify gap row-gap column flex-wrap flex-grow \
    flex-shrink flex-basis color-scheme forced-color-adjust print-color-adjust touch-action language so-language nbsp-mode zoom";

/// Values that are treated as leaving a property unchanged.
const NEUTRAL: [&str; 7] = ["", "initial", "inherit", "unset", "revert", "normal", "auto"];

/// The combined effect of the CSS declarations on one element.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Style {
    pub(super) is_hidden: bool,
    /// The emphasis as equivalent elements (`b`, `i`, `u`, `s`, `sup`, `sub`), each explicitly switched on or off.
    pub(super) emphasis: BTreeMap<&'static str, bool>,
    /// The numbering style of a list, as its HTML `type`.
    pub(super) numbering: Option<&'static str>,
    pub(super) direction: Option<&'static str>,
    pub(super) text: TextStyle,
    /// The pending loss for a `top` or `bottom` declaration. These move an element only together with `position`.
    offset: Option<Loss>,
    is_positioned: bool,
    has_no_border: bool,
}

pub(super) fn loss(element: &Element, property: &str, value: &str) -> Loss {
    Loss::Style {
        element: excerpt(&element.name),
        declaration: format!("{}: {}", excerpt(property), excerpt(value)),
    }
}

impl Style {
    /// Returns the style of `element` before any declarations, inheriting the text style `outer`.
    pub(super) fn within(outer: &TextStyle, element: &Element) -> Self {
        let mut text = outer.clone();
        if element.name == "pre" {
            text.if_lines = None;
        }
        Self {
            text,
            ..Self::default()
        }
    }

    /// Applies `declarations`, written as in a `style` attribute.
    pub(super) fn declare_all(&mut self, element: &Element, declarations: &str) -> Result<(), Loss> {
        let declarations = without_comments(declarations);
        // Skip anything without a colon, as browsers do.
        let mut pairs = declarations.split(';').filter_map(|one| one.split_once(':'));
        pairs.try_for_each(|(property, value)| self.declare(element, property, value))
    }

    /// Applies one declaration. Fails if it is not understood, or adds emphasis to a formula.
    pub(super) fn declare(&mut self, element: &Element, property: &str, value: &str) -> Result<(), Loss> {
        let written = value.split('!').next().unwrap_or_default().trim();
        let (property, value) = (property.trim().to_ascii_lowercase(), written.to_ascii_lowercase());
        let vendors = ["-webkit-", "-moz-", "-ms-", "-o-"];
        let bare = vendors.iter().find_map(|vendor| property.strip_prefix(vendor));
        let declaration = Declaration {
            element,
            property: bare.unwrap_or(&property),
            value: &value,
            written,
        };
        let is_understood = self
            .of_font(&declaration)
            .or_else(|| self.of_lines(&declaration))
            .or_else(|| self.of_place(&declaration))
            .or_else(|| self.of_text(&declaration))
            .unwrap_or_else(|| declaration.is_layout());
        let is_formula = Kind::of(element) == Kind::Math && self.emphasis.values().any(|is_on| *is_on);
        if is_understood && !is_formula {
            Ok(())
        } else {
            Err(declaration.loss())
        }
    }

    // `of_font`, `of_lines`, `of_place` and `of_text` each return whether they understood the value, or `None` for a
    // property that they do not handle.

    fn of_font(&mut self, declaration: &Declaration<'_>) -> Option<bool> {
        let is_bold =
            |word: &str| word.starts_with("bold") || word.parse().is_ok_and(|weight: u16| weight >= 600);
        let is_italic = |word: &str| matches!(word, "italic" | "oblique");
        match (declaration.property, declaration.value) {
            ("font-weight" | "font-style", "inherit" | "unset" | "revert") => {}
            ("font-weight", value) => self.switch("b", is_bold(value)),
            ("font-style", _) => self.switch("i", declaration.words().any(is_italic)),
            ("font-family" | "mso-symbol-font-family", _) => self.set_font(declaration.written),
            ("font-size", value) => self.text.has_no_size = is_zero(value),
            ("font", _) => {
                let (before, family) = split_font(declaration.written);
                let before = before.to_ascii_lowercase();
                for (tag, says) in [("b", &is_bold as &dyn Fn(&str) -> bool), ("i", &is_italic)] {
                    if before.split_whitespace().any(says) {
                        self.switch(tag, true);
                    }
                }
                self.set_font(family);
            }
            ("font-variant" | "font-variant-position", "super") => self.switch("sup", true),
            ("font-variant" | "font-variant-position", "sub") => self.switch("sub", true),
            ("font-feature-settings", value) => {
                let raising = ["sups", "subs", "sinf", "numr", "dnom"];
                return Some(!raising.iter().any(|feature| value.contains(feature)));
            }
            (property, _) if property.starts_with("font-variant") => {}
            _ => return None,
        }
        Some(true)
    }

    /// Handles text decorations and borders: lines over, under and through a text.
    fn of_lines(&mut self, declaration: &Declaration<'_>) -> Option<bool> {
        let has = |word: &str| declaration.words().any(|one| one == word);
        match declaration.property {
            "text-decoration" | "text-decoration-line" | "text-decoration-style" | "text-underline" => {
                for (word, tag) in [("underline", "u"), ("line-through", "s")] {
                    if has(word) {
                        self.switch(tag, true);
                    }
                }
                Some(!has("overline") && !has("double"))
            }
            "border-width" => {
                self.has_no_border = declaration.words().all(is_zero);
                Some(true)
            }
            "border-style" if self.has_no_border => Some(true),
            property if property.starts_with("border") && !declaration.is_layout() => {
                let styles = [
                    "solid", "dotted", "dashed", "double", "groove", "ridge", "inset", "outset",
                ];
                let is_drawn = styles.into_iter().any(has) && !declaration.words().any(is_zero);
                let is_in_line = matches!(Kind::of(declaration.element), Kind::Inline | Kind::Math);
                let is_underline = property.starts_with("border-bottom");
                if is_drawn && is_in_line && is_underline {
                    self.switch("u", true);
                }
                Some(!is_drawn || !is_in_line || is_underline)
            }
            _ => None,
        }
    }

    /// Handles visibility and position.
    fn of_place(&mut self, declaration: &Declaration<'_>) -> Option<bool> {
        let kind = Kind::of(declaration.element);
        let is_script = matches!(declaration.element.name.as_str(), "sup" | "sub");
        match (declaration.property, declaration.value) {
            ("display", "none") | ("mso-hide", "all" | "screen") => self.is_hidden = true,
            ("display", value) => {
                self.is_hidden = false;
                // Stacked spans are a common way to draw fractions, so an inline element must stay inline.
                let stays_in_line = matches!(value, "inline" | "inline-block" | "contents");
                return Some(kind != Kind::Inline || stays_in_line || NEUTRAL.contains(&value));
            }
            ("vertical-align", "super") if kind == Kind::Inline => self.switch("sup", true),
            ("vertical-align", "sub") if kind == Kind::Inline => self.switch("sub", true),
            ("vertical-align", _) if kind != Kind::Inline => {}
            ("vertical-align" | "top" | "bottom" | "mso-text-raise", value) => {
                let is_level = matches!(value, "baseline" | "middle") || NEUTRAL.contains(&value);
                if kind == Kind::Inline && !is_script && !is_level && !is_zero(value) {
                    let is_offset = matches!(declaration.property, "top" | "bottom");
                    let loss = if is_offset {
                        &mut self.offset
                    } else {
                        &mut self.text.if_text
                    };
                    *loss = Some(declaration.loss());
                }
            }
            ("position", "relative") => self.is_positioned = true,
            // PDF viewers use `scaleX` to stretch each line to its width, which is harmless.
            ("transform", value) if value.starts_with("scalex(") => return Some(!value.contains(['-', ' '])),
            ("float", value) => return Some(kind != Kind::Inline || value == "none"),
            ("opacity", value) => return Some(!is_zero(value)),
            ("position", "static") | ("visibility", "visible") | ("flex-direction", "row") => {}
            _ => return None,
        }
        if self.is_positioned && self.offset.is_some() {
            self.text.if_text = self.offset.take();
        }
        Some(true)
    }

    /// Handles colours, letter case, white space, writing direction and list markers.
    fn of_text(&mut self, declaration: &Declaration<'_>) -> Option<bool> {
        match (declaration.property, declaration.value) {
            ("color", "inherit" | "unset") | ("text-transform", "capitalize") => {}
            ("color", value) => self.text.colour = Some(colour(value)),
            ("background" | "background-image" | "list-style" | "list-style-image", value)
                if value.contains("url(") =>
            {
                return Some(false);
            }
            ("background" | "background-color", value) => {
                let background = colour(value);
                if !NEUTRAL.contains(&value) && !matches!(background.as_str(), "none" | "transparent") {
                    self.text.background = Some(background);
                }
            }
            ("text-transform", "none") => self.text.case = Case::AsTyped,
            ("text-transform", "uppercase") => self.text.case = Case::Upper,
            ("text-transform", "lowercase") => self.text.case = Case::Lower,
            ("white-space" | "white-space-collapse", value) => {
                let keeps_lines = value.starts_with("pre") || value == "break-spaces";
                let is_lost = keeps_lines && !matches!(declaration.element.name.as_str(), "pre" | "code");
                self.text.if_lines = is_lost.then(|| declaration.loss());
            }
            ("direction", "rtl") => self.direction = Some("rtl"),
            ("direction", "ltr") => self.direction = declaration.element.attribute("dir").map(|_| "ltr"),
            ("unicode-bidi", value) => return Some(!value.contains("override")),
            ("mso-list", "ignore") => self.text.is_bullet = true,
            ("list-style" | "list-style-type", _) => {
                return Some(declaration.words().all(|word| self.count_by(word)));
            }
            _ => return None,
        }
        Some(true)
    }

    /// Applies one word of a `list-style` value. Returns `false` for a numbering style that has no HTML `type`.
    fn count_by(&mut self, word: &str) -> bool {
        self.numbering = match word {
            "decimal" | "decimal-leading-zero" => Some("1"),
            "upper-roman" => Some("I"),
            "lower-roman" => Some("i"),
            "upper-alpha" | "upper-latin" => Some("A"),
            "lower-alpha" | "lower-latin" => Some("a"),
            "none" => self.numbering.or(Some(NO_NUMBERS)),
            "disc" | "circle" | "square" => Some(NO_NUMBERS),
            "inside" | "outside" => self.numbering,
            _ => return NEUTRAL.contains(&word),
        };
        true
    }

    fn switch(&mut self, tag: &'static str, is_on: bool) {
        self.emphasis.insert(tag, is_on);
    }

    fn set_font(&mut self, families: &str) {
        if let Some(font) = Font::of(families) {
            self.text.font = font;
        }
    }
}

/// One CSS declaration on an element, with its property and value in lower case.
struct Declaration<'a> {
    element: &'a Element,
    property: &'a str,
    value: &'a str,
    /// The value as written, not lower-cased.
    written: &'a str,
}

impl Declaration<'_> {
    /// Returns the words of the value, without anything in brackets, so that the zeros of `rgb(0 0 0)` are not taken
    /// for widths.
    fn words(&self) -> impl Iterator<Item = &str> {
        let outside = self.value.split(')').filter_map(|piece| piece.split('(').next());
        outside.flat_map(str::split_whitespace)
    }

    fn is_layout(&self) -> bool {
        let is_entry = |entry: &str| {
            let rest = self.property.strip_prefix(entry);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
        };
        // Browsers ignore the private properties of Word and other editors, and a CSS variable has no effect until a
        // declaration uses it.
        let is_private = self.property.starts_with("mso-") || self.property.starts_with('-');
        let does_nothing = self.value == "none" || NEUTRAL.contains(&self.value);
        is_private || does_nothing || LAYOUT.split(' ').any(is_entry)
    }

    fn loss(&self) -> Loss {
        loss(self.element, self.property, self.written)
    }
}

/// Returns whether `value` is the number 0, with or without a unit.
fn is_zero(value: &str) -> bool {
    let number = value.trim_end_matches(|c: char| c.is_ascii_alphabetic() || c == '%');
    number.contains('0') && number.chars().all(|c| matches!(c, '0' | '.' | '-'))
}

/// Splits the `font` shorthand into the part before the size and the font families after it.
fn split_font(value: &str) -> (&str, &str) {
    let is_size = |word: &str| {
        let word = word.split('/').next().unwrap_or_default();
        let has_unit =
            word.starts_with(|c: char| c.is_ascii_digit() || c == '.') && word.parse::<u16>().is_err();
        has_unit || word == "medium" || word.ends_with("small") || word.ends_with("large")
    };
    let size = value.split_whitespace().find(|word| is_size(word));
    let Some((before, after)) = size.and_then(|size| value.split_once(size)) else {
        return (value, "");
    };
    // A line height may follow the size: `14px / 20px Arial`.
    let height = after.trim_start().strip_prefix('/').map(str::trim_start);
    let family = height.map_or(after, |height| height.split_once(' ').unwrap_or_default().1);
    (before, family)
}

pub(super) fn without_comments(css: &str) -> String {
    let mut kept = String::with_capacity(css.len());
    let mut rest = css;
    while let Some((before, comment)) = rest.split_once("/*") {
        kept.push_str(before);
        rest = comment.split_once("*/").unwrap_or_default().1;
    }
    kept + rest
}
