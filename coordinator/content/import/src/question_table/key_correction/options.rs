//! Resolves options as a board's final key names them: `C`, `3`, `(3)`, `Option 3`, or by their text. A number that is
//! one option's position and another option's text is refused.

use protocol::paper::Choice;

use crate::{
    digits,
    fault::{Problem, excerpt},
    question_table::{
        columns::{bare_option, letter},
        item::keys::readings::{is_same_but_for_capitals, is_same_but_for_unit, normalised, place_of_text},
    },
};

/// Rewrites `cell` with option letters, as [`crate::question_table::key_text`] expects. A piece that names no option is
/// left unchanged, and refused there.
pub(super) fn by_letters(options: &[Choice], cell: &str) -> Result<String, Problem> {
    let texts: Vec<Vec<String>> = options
        .iter()
        .map(|option| option.text.values().map(|text| normalised(text)).collect())
        .collect();
    let piece = |piece: &str| {
        let share = piece.ends_with('%').then(|| piece.rfind('=')).flatten();
        let (name, share) = piece.split_at(share.unwrap_or(piece.len()));
        Ok(match place(name.trim(), &texts)? {
            Some(place) => format!(
                "{}{share}",
                letter(usize::from(options[place].id.0).saturating_sub(1))
            ),
            None => piece.to_owned(),
        })
    };
    let pieces: Result<Vec<String>, Problem> = cell.split(';').map(|one| piece(one.trim())).collect();
    Ok(pieces?.join(";"))
}

fn place(name: &str, texts: &[Vec<String>]) -> Result<Option<usize>, Problem> {
    let bare = digits::plain(bare_option(name).trim_matches(['(', ')', '.', ' ']));
    let by_letter = match bare.to_ascii_uppercase().as_bytes() {
        [letter @ b'A'..=b'Z'] => Some(usize::from(letter - b'A')),
        _ => None,
    };
    let by_number = bare
        .parse::<usize>()
        .ok()
        .and_then(|number| number.checked_sub(1));
    let position = by_letter.or(by_number).filter(|place| *place < texts.len());
    // A letter is always a position, and so is a number after a word such as `Option`.
    if by_letter.is_some() || (position.is_some() && bare_option(name) != name) {
        return Ok(position);
    }
    let text = place_of_text(name, texts, |key, text| key == text)
        .or_else(|| place_of_text(name, texts, is_same_but_for_capitals))
        .or_else(|| place_of_text(name, texts, is_same_but_for_unit));
    match (position, text) {
        (Some(position), Some(text)) if position != text => Err(Problem::Message(format!(
            "`{}` can be a position or the text of an option; write {} for the position or {} for the text",
            excerpt(name),
            letter(position),
            letter(text)
        ))),
        _ => Ok(position.or(text)),
    }
}
