//! Looks for secrets in files, also where they stand as base64, hex, gzip or JSON escapes, and in nestings of those.

use std::{collections::BTreeSet, fs, io::Read, path::Path};

use anyhow::Result;
use base64::{Engine as _, engine::general_purpose::STANDARD_NO_PAD};
use flate2::bufread::GzDecoder;
use memchr::memmem;

/// How many encodings may lie on top of each other.
const DEPTH_MAX: usize = 3;

/// A shorter run of base64 or hex has no room for a secret.
const RUN_BYTES_MIN: usize = 12;

/// The secrets that stand in this file, or in any file or file name below this folder.
pub fn found_in<'a>(path: &Path, secrets: &'a [String]) -> Result<BTreeSet<&'a str>> {
    let mut found = BTreeSet::new();
    if path.is_dir() {
        for entry in fs::read_dir(path)? {
            let entry = entry?;
            search(
                entry.file_name().as_encoded_bytes(),
                DEPTH_MAX,
                secrets,
                &mut found,
            );
            found.extend(found_in(&entry.path(), secrets)?);
        }
    } else if path.is_file() {
        search(&fs::read(path)?, DEPTH_MAX, secrets, &mut found);
    }
    Ok(found)
}

fn search<'a>(bytes: &[u8], depth: usize, secrets: &'a [String], found: &mut BTreeSet<&'a str>) {
    let is_there = |secret: &&String| memmem::find(bytes, secret.as_bytes()).is_some();
    found.extend(secrets.iter().filter(is_there).map(String::as_str));
    if depth == 0 {
        return;
    }
    for decode in [from_base64, from_hex, from_gzip, from_escapes] {
        let decoded = decode(bytes);
        if !decoded.is_empty() {
            search(&decoded, depth - 1, secrets, found);
        }
    }
}

fn runs(bytes: &[u8], is_digit: fn(&u8) -> bool) -> impl Iterator<Item = &[u8]> {
    bytes
        .split(move |byte| !is_digit(byte))
        .filter(|run| run.len() >= RUN_BYTES_MIN)
}

/// Either alphabet, with or without line ends, from each of the four places at which it may begin.
fn from_base64(bytes: &[u8]) -> Vec<u8> {
    let mut decoded = Vec::new();
    for run in runs(bytes, |byte| {
        byte.is_ascii_alphanumeric() || b"+/-_\r\n".contains(byte)
    }) {
        let standard = run.iter().filter_map(|byte| match byte {
            b'-' => Some(b'+'),
            b'_' => Some(b'/'),
            b'\r' | b'\n' => None,
            other => Some(*other),
        });
        let digits: Vec<_> = standard.chain(*b"AAA").collect();
        for start in 0..4 {
            let whole = digits[start..].as_chunks::<4>().0.as_flattened();
            decoded.extend(STANDARD_NO_PAD.decode(whole).unwrap_or_default());
        }
    }
    decoded
}

fn from_hex(bytes: &[u8]) -> Vec<u8> {
    let starts = runs(bytes, u8::is_ascii_hexdigit).flat_map(|run| [run, &run[1..]]);
    let decode = |run: &[u8]| hex::decode(run.as_chunks::<2>().0.as_flattened()).unwrap_or_default();
    starts.flat_map(decode).collect()
}

fn from_gzip(bytes: &[u8]) -> Vec<u8> {
    let mut decoded = Vec::new();
    for start in memmem::find_iter(bytes, &[0x1f, 0x8b, 0x08]) {
        // What came before an error counts too.
        let _ = GzDecoder::new(&bytes[start..]).read_to_end(&mut decoded);
    }
    decoded
}

/// One level of JSON's escapes, in each stretch of text that has some.
fn from_escapes(bytes: &[u8]) -> Vec<u8> {
    let mut decoded = String::new();
    let texts = bytes.utf8_chunks().map(|chunk| chunk.valid());
    for mut rest in texts.filter(|text| text.len() >= RUN_BYTES_MIN && text.contains('\\')) {
        while let Some((before, after)) = rest.split_once('\\') {
            decoded += before;
            let code = after.strip_prefix('u').and_then(|digits| digits.get(..4));
            let sign = code.and_then(|digits| char::from_u32(u32::from_str_radix(digits, 16).ok()?));
            let mut signs = after.chars();
            decoded.extend(sign.or(signs.next()));
            rest = if sign.is_some() {
                &after[5..]
            } else {
                signs.as_str()
            };
        }
        decoded += rest;
    }
    decoded.into_bytes()
}

#[cfg(test)]
mod tests {
    use std::{fmt::Write as _, io::Write as _};

    use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
    use flate2::{Compression, write::GzEncoder};

    use super::*;

    type Encode = fn(&[u8]) -> Vec<u8>;

    fn gzip(bytes: &[u8]) -> Vec<u8> {
        let mut packer = GzEncoder::new(Vec::new(), Compression::best());
        packer.write_all(bytes).unwrap();
        packer.finish().unwrap()
    }

    fn escape(bytes: &[u8]) -> Vec<u8> {
        let mut text = String::new();
        for unit in String::from_utf8_lossy(bytes).encode_utf16() {
            write!(text, "\\u{unit:04x}").unwrap();
        }
        text.into_bytes()
    }

    #[test]
    fn a_secret_is_found_under_any_two_encodings_at_any_offset_and_another_is_not() {
        let encodings: [Encode; 5] = [
            <[u8]>::to_vec,
            |bytes| STANDARD.encode(bytes).into(),
            |bytes| URL_SAFE_NO_PAD.encode(bytes).into(),
            |bytes| hex::encode_upper(bytes).into(),
            gzip,
        ];
        let secrets = ["आशा काळे", "Om Patil"].map(String::from);
        let folder = tempfile::tempdir().unwrap();
        for text in [secrets[0].clone().into_bytes(), escape(secrets[0].as_bytes())] {
            for (inner, outer) in encodings
                .iter()
                .flat_map(|inner| encodings.map(|outer| (inner, outer)))
            {
                for offset in 0..4 {
                    let file = [&b"abc"[..offset], &outer(&inner(&text)), b"\0\xff"].concat();
                    fs::write(folder.path().join("file"), file).unwrap();
                    assert_eq!(found_in(folder.path(), &secrets).unwrap(), [&*secrets[0]].into());
                }
            }
        }
    }
}
