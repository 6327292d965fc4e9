//! The inherited part of a style, and its effect on the characters of a text.

use super::{
    Loss,
    fonts::{Font, is_private},
};
use crate::fault::excerpt;

/// The page's background colour, in the canonical form that [`colour`] returns.
const WHITE: &str = "#ffffff";

/// The CSS property `text-transform`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Case {
    #[default]
    AsTyped,
    Upper,
    Lower,
}

/// How the text within an element is drawn.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct TextStyle {
    pub(super) font: Font,
    pub(super) case: Case,
    pub(super) colour: Option<String>,
    pub(super) background: Option<String>,
    pub(super) has_no_size: bool,
    /// Whether the text is a list bullet from Word. Word writes a bullet as a character of a symbol font.
    pub(super) is_bullet: bool,
    /// The loss to report if this element contains any text. For example, shifting a picture keeps its meaning, but
    /// shifting a digit does not.
    pub(super) if_text: Option<Loss>,
    /// The loss to report if the text has several lines, because its line breaks would be collapsed.
    pub(super) if_lines: Option<Loss>,
}

impl TextStyle {
    /// Returns the characters that a reader sees when `text` is drawn in this style. Fails if they cannot be
    /// reproduced.
    pub(super) fn rewrite(&self, text: &str) -> Result<String, Loss> {
        let words = text.trim();
        if words.is_empty() {
            return Ok(text.to_owned());
        }
        let of_lines = self.if_lines.as_ref().filter(|_| words.contains('\n'));
        if let Some(loss) = self.if_text.as_ref().or(of_lines) {
            return Err(loss.clone());
        }
        let background = self.background.as_deref().unwrap_or(WHITE);
        let colour = self.colour.as_deref();
        if self.has_no_size || colour.is_some_and(|colour| colour == background || colour == "transparent") {
            return Err(Loss::Invisible(excerpt(words)));
        }
        if self.is_bullet && matches!(self.font, Font::Signs(_)) && words.chars().count() == 1 {
            return Ok(text.replace(words, "•"));
        }
        let cased = match self.case {
            Case::AsTyped => text.to_owned(),
            Case::Upper => text.to_uppercase(),
            Case::Lower => text.to_lowercase(),
        };
        let drawn = self.font.draw(&cased)?;
        match drawn.chars().find(|c| is_private(*c)) {
            Some(private) => Err(Loss::PrivateCharacter(private.into())),
            None => Ok(drawn),
        }
    }
}

/// Normalises a CSS colour, so that the common spellings of the same colour compare equal.
pub(super) fn colour(value: &str) -> String {
    let numbers = value
        .strip_prefix("rgb")
        .map(|rest| rest.split(|c: char| !c.is_ascii_digit() && c != '.'))
        .into_iter()
        .flatten();
    let numbers: Vec<f32> = numbers.filter_map(|number| number.parse().ok()).collect();
    match (value, &numbers[..]) {
        (_, [_, _, _, alpha]) if *alpha <= 0.0 => "transparent".to_owned(),
        (_, [red, green, blue, ..]) => format!("#{:02x}{:02x}{:02x}", *red as u8, *green as u8, *blue as u8),
        ("white" | "window", _) => WHITE.to_owned(),
        ("black" | "windowtext", _) => "#000000".to_owned(),
        _ if value.starts_with('#') && value.len() == 4 => {
            let doubled = value.chars().skip(1).flat_map(|digit| [digit, digit]);
            std::iter::once('#').chain(doubled).collect()
        }
        _ => value.to_owned(),
    }
}
