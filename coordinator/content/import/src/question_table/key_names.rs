//! Translates the choices that a key correction names to the paper's order, which [`super::key_text`] expects. A
//! correction refers to choices as the board's own file has them: by identifier, or by position (`B` is the second).
//! The paper may store them in a different order.

use papers::answer_key::{FileName, FileNames};
use protocol::ids::OptionId;

use super::columns::letter;
use crate::fault::{Problem, excerpt};

const NAMED_MAX: usize = 12;

/// Rewrites a cell that names choices by their identifiers or file positions, using the letters of the paper's order.
pub(crate) fn renamed(names: &FileNames, cell: &str) -> Result<String, Problem> {
    let piece = |piece: &str| -> Result<String, Problem> {
        let share = piece.ends_with('%').then(|| piece.rfind('=')).flatten();
        let (name, share) = piece.split_at(share.unwrap_or(piece.len()));
        Ok(letter(find(&names.first, name.trim())?).to_string() + share)
    };
    let pieces: Result<Vec<String>, Problem> = cell.split(';').map(|one| piece(one.trim())).collect();
    Ok(pieces?.join(";"))
}

/// Parses a pair given by identifiers, as in QTI's `A B`, or by positions, as in `1-2`.
pub(crate) fn pair(names: &FileNames, pair: &str) -> Result<(OptionId, OptionId), Problem> {
    let (first, second) = pair
        .split_once(" - ")
        .or_else(|| pair.split_once(char::is_whitespace))
        .or_else(|| pair.split_once('-'))
        .ok_or_else(|| Problem::KeyNotPairs(excerpt(pair)))?;
    Ok((
        id_of(&names.first, first.trim())?,
        id_of(&names.second, second.trim())?,
    ))
}

/// Returns the paper's id of the choice that has this identifier or position in the file.
pub(crate) fn id_of(names: &[FileName], given: &str) -> Result<OptionId, Problem> {
    // No item has 255 choices, so a saturated id is refused later as not fitting the item.
    find(names, given).map(|index| OptionId(u8::try_from(index + 1).unwrap_or(u8::MAX)))
}

/// Returns the index of the choice that `given` names: by its identifier, or else by its position in the file as a
/// letter or a number.
fn find(names: &[FileName], given: &str) -> Result<usize, Problem> {
    let by_name = names.iter().position(|name| name.identifier == given);
    let like_it = || {
        names
            .iter()
            .position(|name| name.identifier.eq_ignore_ascii_case(given))
    };
    if let Some(found) = by_name.or_else(like_it) {
        return Ok(found);
    }
    let identifiers = names.iter().take(NAMED_MAX).map(|name| name.identifier.as_str());
    let mut known = identifiers.collect::<Vec<_>>().join(", ");
    if names.len() > NAMED_MAX {
        known.push_str(", …");
    }
    let Some(place) = place(given) else {
        let given = excerpt(given);
        return Err(Problem::NoSuchName { given, known });
    };
    if names.iter().any(|name| name.place == 0) {
        return Err(Problem::NameInstead(known));
    }
    let found = names.iter().position(|name| usize::from(name.place) == place);
    found.ok_or_else(|| Problem::NoSuchName {
        given: excerpt(given),
        known,
    })
}

fn place(given: &str) -> Option<usize> {
    match given.as_bytes() {
        [letter] if letter.is_ascii_alphabetic() => Some(usize::from(letter.to_ascii_uppercase() - b'A') + 1),
        _ => given.parse().ok(),
    }
}
