//! A corrected key speaks of the choices as the board's own file has them: by identifier, or by their place in it (`B` is the
//! second). Candidates see them in another order, by which [`super::key_text`] reads a cell; here the one becomes the other.

use papers::answer_key::{FileName, FileNames};
use protocol::ids::OptionId;

use super::columns::letter;
use crate::fault::{Problem, excerpt};

/// Choices that an error names.
const NAMED_MAX: usize = 12;

/// A cell that names options, as an item without names would have it.
pub(crate) fn renamed(names: &FileNames, cell: &str) -> Result<String, Problem> {
    let piece = |piece: &str| -> Result<String, Problem> {
        let share = piece.ends_with('%').then(|| piece.rfind('=')).flatten();
        let (name, share) = piece.split_at(share.unwrap_or(piece.len()));
        Ok(letter(find(&names.first, name.trim())?).to_string() + share)
    };
    let pieces: Result<Vec<String>, Problem> = cell.split(';').map(|one| piece(one.trim())).collect();
    Ok(pieces?.join(";"))
}

/// `A B` by the identifiers, as QTI writes a pair, or `1-2` by the places.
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

/// The id in the paper of the choice that has this identifier or place in the file.
pub(crate) fn id_of(names: &[FileName], given: &str) -> Result<OptionId, Problem> {
    // No item has that many choices, and a key that names one does not fit it.
    find(names, given).map(|index| OptionId(u8::try_from(index + 1).unwrap_or(u8::MAX)))
}

/// Which choice is meant, from 0: by its identifier, else by its place in the file, as a letter or a number.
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
