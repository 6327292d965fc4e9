//! Turns the bytes of a text file into text. Every reader of people's files calls this, whatever its format.

use std::borrow::Cow;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::Encoding;

/// The number of bytes on each side of the first that is not ASCII, by which a file's encoding is guessed.
const SAMPLE_BYTES: usize = 64 * 1024;

/// Tells the detector to expect Windows-1252, which Windows uses in India too. It judges by words, so it needs that hint for
/// a file that has only signs, and would read `£5` as `Ł5`. With the hint it would misread Polish.
const WESTERN_DOMAIN: &[u8] = b"uk";

/// Decodes a file, or its beginning, and turns every line end into `\n`. Bytes that mean nothing become U+FFFD.
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    let plain = Encoding::ascii_valid_up_to(bytes);
    let sample = &bytes[plain.saturating_sub(SAMPLE_BYTES)..bytes.len().min(plain + SAMPLE_BYTES)];
    detector.feed(sample, false);
    let has_words = sample.windows(3).any(|three| {
        matches!(
            three,
            [b'a'..=b'z' | 0xc0..=0xff, 0xa1..=0xff, b'a'..=b'z' | 0xc0..=0xff]
        )
    });
    let hint = (!has_words).then_some(WESTERN_DOMAIN);
    decode_as(detector.guess(hint, Utf8Detection::Allow), bytes)
}

/// Like [`decode`], for a file that names its encoding. A byte order mark overrides `encoding`.
pub(crate) fn decode_as<'a>(encoding: &'static Encoding, bytes: &'a [u8]) -> Cow<'a, str> {
    let (text, ..) = encoding.decode(bytes);
    if text.contains('\r') {
        return text.replace("\r\n", "\n").replace('\r', "\n").into();
    }
    text
}

#[cfg(test)]
mod tests {
    use encoding_rs::{UTF_8, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252};

    use super::*;

    #[test]
    fn files_are_read_as_windows_saves_them() {
        for (encoding, text) in [
            (UTF_8, "आशा पाटील\n"),
            (WINDOWS_1252, "It costs £5\n"),
            (WINDOWS_1252, "½,¼,¾\n"),
            (WINDOWS_1252, "Mary D’Souza\nJosé Muñoz\n"),
            (
                WINDOWS_1250,
                "Która rzeka jest najdłuższa?;Wisła;Odra\nKtóre miasto leży nad morzem?;Gdańsk;Łódź\n",
            ),
            (WINDOWS_1251, "Какая река самая длинная?;Волга;Днепр\n"),
        ] {
            assert_eq!(decode(&encoding.encode(text).0), text);
        }
        assert_eq!(decode(b"\xef\xbb\xbfa\r\nb\rc"), "a\nb\nc");
        assert_eq!(decode(b"\xff\xfea\0\r\0\xe9\0"), "a\né");
        assert_eq!(decode(&"पाटील".as_bytes()[..14]), "पाटी\u{fffd}");
    }
}
