//! Divides the size limit of a response among an item's text fields. One record contains the whole response to an item,
//! so several long texts share its space. A field's character limit always fits, in any script.

use protocol::{
    limits::{CHAR_BYTES_MAX, RESPONSE_BYTES_MAX},
    paper::{Part, PartKind, TextField},
};

/// The bytes of a response that are reserved for everything but the characters of its texts.
const REST_BYTES: usize = 1_024;

/// Lowers the character limits of the text fields in `parts` so that they fit together. Returns the reduced limit of
/// the longest field, or `None` if no field was shortened.
pub(super) fn shared(parts: &mut [Part]) -> Option<u16> {
    let mut fields: Vec<&mut TextField> = parts.iter_mut().filter_map(field).collect();
    fields.sort_unstable_by_key(|field| field.chars_max);
    let mut left = (RESPONSE_BYTES_MAX - REST_BYTES) / CHAR_BYTES_MAX;
    let mut count = fields.len();
    let mut shortened = None;
    for field in fields {
        let share = u16::try_from(left / count).unwrap_or(u16::MAX);
        if field.chars_max > share {
            field.chars_max = share;
            shortened = Some(share);
        }
        left -= usize::from(field.chars_max);
        count -= 1;
    }
    shortened
}

fn field(part: &mut Part) -> Option<&mut TextField> {
    match &mut part.kind {
        PartKind::Text(field) => Some(field),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn texts(wanted: &[u16]) -> Vec<Part> {
        let part = |chars_max: &u16| Part {
            kind: PartKind::Text(TextField {
                lines: 9,
                chars_max: *chars_max,
                chars_expected: None,
            }),
            label: BTreeMap::new(),
            body: BTreeMap::new(),
            is_fixed: false,
        };
        wanted.iter().map(part).collect()
    }

    fn given(wanted: &[u16]) -> (Vec<u16>, Option<u16>) {
        let mut parts = texts(wanted);
        let shortened = shared(&mut parts);
        let room = parts.iter_mut().filter_map(field).map(|field| field.chars_max);
        (room.collect(), shortened)
    }

    #[test]
    fn three_long_texts_keep_their_room_and_more_share_it_after_the_short_ones() {
        assert_eq!(given(&[4_500, 4_500]), (vec![4_500, 4_500], None));
        assert_eq!(given(&[4_500; 3]).1, None);
        let (room, shortened) = given(&[4_500, 60, 4_500, 4_500, 4_500]);
        assert_eq!(room[1], 60);
        assert_eq!(shortened, Some(3_441));
        let bytes = room
            .iter()
            .map(|chars| usize::from(*chars) * CHAR_BYTES_MAX)
            .sum::<usize>();
        assert!(bytes <= RESPONSE_BYTES_MAX - REST_BYTES, "{bytes}");
    }
}
