//! Builds names for card files that are valid on every file system and never collide. The names have no extension.

use std::{collections::BTreeSet, fmt::Write};

use ops_api::prepare::cards::{CardRow, VenueCards};

/// The maximum length of a district's or venue's name in a path. It leaves room for a number and an extension within
/// the 255 bytes of a file name.
const NAME_BYTES_MAX: usize = 150;

/// Returns the file name for one person: the application number, or else the candidate number. `/` becomes `_`, and
/// every other byte except ASCII letters, digits and `-` becomes `~` and two hexadecimal digits. The board's site can
/// thus derive the name, and no two numbers share a name.
pub(super) fn of_person(row: &CardRow) -> String {
    let Some(application) = row.card.application() else {
        let mark = if row.is_number_ambiguous { ".candidate" } else { "" };
        return format!("{}{mark}", row.card.number);
    };
    application.bytes().fold(String::new(), |mut name, byte| {
        match byte {
            b'/' => name.push('_'),
            b'-' | b'0'..=b'9' | b'A'..=b'Z' | b'a'..=b'z' => name.push(byte.into()),
            // Writing to a `String` cannot fail.
            _ => _ = write!(name, "~{byte:02X}"),
        }
        name
    })
}

/// Returns the path `district/venue` for each venue. Paths that would be equal ignoring case get the suffixes `+2`,
/// `+3` and so on.
pub fn venue_files(venues: &[VenueCards]) -> Vec<String> {
    let mut taken = BTreeSet::new();
    let mut name = |one: &VenueCards| {
        let plain = format!(
            "{}/{}",
            safe(&one.district, "district"),
            safe(&one.venue, "no-venue")
        );
        let (mut name, mut count) = (plain.clone(), 1);
        while !taken.insert(name.to_lowercase()) {
            count += 1;
            name = format!("{plain}+{count}");
        }
        name
    };
    venues.iter().map(&mut name).collect()
}

/// Joins the words of `name`, in any script, with `-`. Returns `otherwise` if there are no words.
fn safe(name: &str, otherwise: &str) -> String {
    let parts = |c: char| c.is_whitespace() || c.is_control() || c.is_ascii_punctuation();
    let mut safe = name
        .split(parts)
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join("-");
    safe.truncate(safe.floor_char_boundary(NAME_BYTES_MAX));
    if safe.is_empty() {
        otherwise.to_owned()
    } else {
        safe
    }
}
