//! Parses the files of one edition of the sheets, and verifies its signature.

use exams::tree::Proof;

use crate::Error;

#[derive(Debug, Clone)]
pub struct EditionFiles {
    /// The text of the edition's `tlog-proof`, as given to observers.
    pub proof: String,
    /// The content of the edition's file of sheets, if that is present.
    pub sheets: Option<Vec<u8>>,
    /// The content of the edition's list of changes during the exam, if that is present.
    pub differences: Option<Vec<u8>>,
}

/// An edition whose signature has been verified.
pub(super) struct Edition<'a> {
    pub(super) proof: Proof,
    pub(super) sheets: Option<&'a [u8]>,
    pub(super) differences: Option<&'a [u8]>,
}

impl<'a> Edition<'a> {
    /// Verifies each edition's signature, and returns the editions sorted by number. `whose` names their source in an
    /// error.
    pub(super) fn all(files: &'a [EditionFiles], whose: &str) -> Result<Vec<Self>, Error> {
        let open = |one: &'a EditionFiles| {
            let proof = Proof::verify(&one.proof).map_err(|why| Error(format!("{whose}: {why}")))?;
            Ok(Self {
                proof,
                sheets: one.sheets.as_deref(),
                differences: one.differences.as_deref(),
            })
        };
        let mut all = files.iter().map(open).collect::<Result<Vec<_>, Error>>()?;
        all.sort_by_key(Self::number);
        Ok(all)
    }

    pub(super) fn number(&self) -> u32 {
        self.proof.manifest.edition.number
    }
}

/// Splits `text` into its non-empty lines, without LF or CRLF endings and without a byte order mark.
pub fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let text = text.strip_prefix("\u{feff}".as_bytes()).unwrap_or(text);
    let mut start = 0;
    memchr::memchr_iter(b'\n', text)
        .chain([text.len()])
        .map(move |end| text[std::mem::replace(&mut start, end + 1)..end].trim_ascii_end())
        .filter(|line| !line.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_lose_the_byte_order_mark_and_their_ends() {
        for text in ["a\nb", "a\nb\n", "\u{feff}a\r\n\r\nb\r\n", "\na \nb\n\n"] {
            assert_eq!(lines(text.as_bytes()).collect::<Vec<_>>(), [b"a", b"b"]);
        }
        assert_eq!(lines(b"").count(), 0);
    }
}
