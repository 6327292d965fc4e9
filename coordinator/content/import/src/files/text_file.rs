//! Decodes a text file, after checking its size. The importers of text formats begin here.

use std::borrow::Cow;

use crate::drafts::{Reason, Refusal, refused_file};

/// The maximum size of a text file of questions, enough for ten thousand long ones. These formats contain no pictures.
pub const TEXT_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The maximum number of XML and HTML tags in one file, including escaped ones. A size limit alone does not bound the
/// cost of parsing them. It allows five thousand questions with ten texts of twenty tags each.
const TAGS_MAX: usize = 1_000_000;

/// Refuses a file with more than [`TAGS_MAX`] tags, before any of it is parsed.
pub(crate) fn check_markup(bytes: &[u8]) -> Result<(), Refusal> {
    let plain = bytes.split(|byte| *byte == b'<').skip(1).count();
    let escaped = bytes.windows(4).filter(|window| window == b"&lt;").count();
    if plain + escaped > TAGS_MAX {
        return Err(refused_file(&Reason::TooMuchMarkup(TAGS_MAX)));
    }
    Ok(())
}

pub(crate) fn text(bytes: &[u8]) -> Result<Cow<'_, str>, Refusal> {
    if bytes.len() > TEXT_BYTES_MAX {
        return Err(refused_file(&Reason::TooLarge {
            bytes: bytes.len(),
            max: TEXT_BYTES_MAX,
        }));
    }
    Ok(qti::text::decode(bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_size_and_the_markup_of_a_file_are_bounded() {
        assert!(check_markup(&b"<b".repeat(TAGS_MAX)).is_ok());
        assert!(check_markup(&b"&lt;".repeat(TAGS_MAX + 1)).is_err());
        assert!(
            text(&vec![b'a'; TEXT_BYTES_MAX + 1])
                .unwrap_err()
                .why
                .contains("split it")
        );
    }
}
