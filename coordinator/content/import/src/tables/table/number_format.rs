//! Renders a number as a spreadsheet shows it, from its number format code (ECMA-376 part 1, 18.8.31). People mean what
//! they see in a cell: `20%`, `007`, `1/2`, `₹ 1,250`, `15-08-1947`. An unsupported code is refused, never guessed.

mod date;
mod digits;
mod fraction;
mod pieces;

use rust_decimal::Decimal;

use self::pieces::{Piece, pieces};
use crate::fault::Problem;

/// Why a number cannot be rendered as its author saw it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NotShown {
    #[error(
        "is a number of more than 15 digits, of which spreadsheets keep only 15; format the column as Text and type it again"
    )]
    TooLong,
    #[error(
        "is a date or time whose form depends on the computer; give it a fixed format such as dd-mm-yyyy, or type it as text"
    )]
    OfTheComputer,
    #[error(
        "is a date (`{0}`), which the spreadsheet program may have made of a fraction or a range; format the column as Text and type it again"
    )]
    Instead(String),
    #[error(
        "is a number in the format `{0}`, which is not read; type it as text (put an apostrophe before it)"
    )]
    Format(String),
}

impl From<NotShown> for Problem {
    fn from(why: NotShown) -> Self {
        Self::Message(why.to_string())
    }
}

/// From this magnitude on, spreadsheets have lost digits.
const TOO_LONG: f64 = 1e15;

/// Renders a number that is not a date. `General` is the code of cells without a format.
pub(crate) fn number(value: f64, code: &str) -> Result<String, NotShown> {
    if value.abs() >= TOO_LONG {
        return Err(NotShown::TooLong);
    }
    // Round to 15 significant digits as spreadsheets do, so that 3 * 1.1 is 3.3.
    let exact = format!("{value:.14e}");
    let exact = Decimal::from_scientific(&exact).unwrap_or_default().normalize();
    if code == "General" {
        return Ok(exact.to_string());
    }
    let sections = pieces(code).ok_or_else(|| NotShown::Format(code.to_owned()))?;
    let (section, is_signed) = section_of(&sections, exact);
    let value = if is_signed { exact } else { exact.abs() };
    let shown = shown(value, section).ok_or_else(|| NotShown::Format(code.to_owned()))?;
    Ok(shown.trim().to_owned())
}

/// Renders a date, a time or a duration.
pub(crate) fn date(value: &calamine::ExcelDateTime, code: &str, id: Option<u32>) -> Result<String, NotShown> {
    // Formats 14 and 22, and codes with `[$-F`, follow the computer's regional settings.
    let is_of_the_computer = matches!(id, Some(14 | 22)) || code.contains("[$-F");
    if is_of_the_computer {
        return Err(NotShown::OfTheComputer);
    }
    let shown = date::shown(value, code).ok_or_else(|| NotShown::Format(code.to_owned()))?;
    if date::is_accidental(value, code) {
        return Err(NotShown::Instead(shown));
    }
    Ok(shown)
}

/// One of the up to four `;`-separated sections of a format code.
#[derive(Default)]
struct Section {
    /// The operator and bound of a condition such as `[<100]`, which selects the numbers that the section applies to.
    condition: Option<(String, Decimal)>,
    pieces: Vec<Piece>,
}

/// Returns the section that applies to `value`, and whether the number keeps its sign in it.
fn section_of(sections: &[Section], value: Decimal) -> (&[Piece], bool) {
    let fits = |section: &Section| match &section.condition {
        Some((sign, bound)) => match sign.as_str() {
            "<" => value < *bound,
            "<=" => value <= *bound,
            ">" => value > *bound,
            ">=" => value >= *bound,
            "<>" => value != *bound,
            _ => value == *bound,
        },
        None => true,
    };
    if sections.iter().any(|section| section.condition.is_some()) {
        let found = sections.iter().find(|section| fits(section));
        return (found.map_or(&[], |section| &section.pieces), true);
    }
    let place = match sections.len() {
        2.. if value.is_sign_negative() && !value.is_zero() => 1,
        3.. if value.is_zero() => 2,
        _ => 0,
    };
    (&sections[place].pieces, place == 0)
}

fn shown(value: Decimal, pieces: &[Piece]) -> Option<String> {
    if pieces.iter().any(|piece| matches!(piece, Piece::General)) {
        let text = |piece: &Piece| match piece {
            Piece::General => Some(value.to_string()),
            Piece::Text(text) => Some(text.clone()),
            _ => None,
        };
        return pieces.iter().map(text).collect();
    }
    if pieces.iter().any(|piece| matches!(piece, Piece::Slash)) {
        return fraction::shown(value, pieces);
    }
    digits::shown(value, pieces)
}

#[cfg(test)]
mod tests;
