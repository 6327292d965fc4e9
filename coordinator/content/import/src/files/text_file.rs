//! Decodes a text file, after checking its size and its encoding. The importers of text formats begin here.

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

/// Decodes UTF-8 text, removes the byte order mark, and normalises line ends to `\n`.
pub(crate) fn text(bytes: &[u8]) -> Result<Cow<'_, str>, Refusal> {
    if bytes.len() > TEXT_BYTES_MAX {
        return Err(refused_file(&Reason::TooLarge {
            bytes: bytes.len(),
            max: TEXT_BYTES_MAX,
        }));
    }
    if bytes.starts_with(&[0xff, 0xfe]) || bytes.starts_with(&[0xfe, 0xff]) {
        return Err(refused_file(&Reason::Utf16));
    }
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    let text = std::str::from_utf8(bytes).map_err(|error| {
        let before = &bytes[..error.valid_up_to()];
        let line = 1 + before.split(|byte| *byte == b'\n').skip(1).count() as u64;
        Refusal {
            line,
            ..refused_file(&Reason::NotUtf8)
        }
    })?;
    if text.contains('\r') {
        return Ok(Cow::Owned(text.replace("\r\n", "\n").replace('\r', "\n")));
    }
    Ok(Cow::Borrowed(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_end_and_mark_is_read_and_other_encodings_are_refused_by_line() {
        assert_eq!(text(b"\xef\xbb\xbfa\r\nb\rc").unwrap(), "a\nb\nc");
        assert!(text(b"\xff\xfea\0").unwrap_err().why.contains("UTF-16"));
        let refusal = text(b"a\nb\xe9\n").unwrap_err();
        assert_eq!(refusal.line, 2);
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
