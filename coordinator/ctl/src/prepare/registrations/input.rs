//! Reads a list from the disk. It may be larger than other input files, but only if it looks like CSV.

use std::{
    fs::File,
    io::{self, Read},
    path::Path,
};

use import::lists::{LIST_BYTES_MAX, is_text};
use ops_api::UPLOAD_BYTES_MAX;

use crate::failure::Failure;

/// The size of one read. No line of a list is this long, so a block without a line break is not CSV.
const BLOCK_BYTES: usize = 1 << 20;

pub(super) fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    let read = File::open(path).and_then(|file| bounded(&file, file.metadata()?.len()));
    read.map_err(|error| Failure::file(path, &error))?.map_err(|max| {
        let advice = if max < LIST_BYTES_MAX {
            ", or save it as `CSV UTF-8`, which may be longer"
        } else {
            ""
        };
        Failure::Usage(format!(
            "{} is too large; at most {max} bytes are taken: split it{advice}",
            path.display()
        ))
    })
}

/// Returns the file's bytes, or the limit that it exceeds. `size` is 0 for devices and pipes.
fn bounded(mut file: impl Read, size: u64) -> io::Result<Result<Vec<u8>, usize>> {
    let mut max = LIST_BYTES_MAX;
    let mut bytes = Vec::with_capacity(size.min(max as u64) as usize);
    loop {
        let start = bytes.len();
        let is_last = file.by_ref().take(BLOCK_BYTES as u64).read_to_end(&mut bytes)? < BLOCK_BYTES;
        let has_lines = is_last || bytes[start..].iter().any(|byte| matches!(byte, b'\n' | b'\r'));
        if !has_lines || !is_text(&bytes) {
            max = UPLOAD_BYTES_MAX;
        }
        if size > max as u64 || bytes.len() > max {
            return Ok(Err(max));
        }
        if is_last {
            return Ok(Ok(bytes));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_text_in_lines_may_be_longer_than_an_upload() {
        let read = |head: &[u8], byte, size: usize| {
            let file = head.chain(io::repeat(byte)).take(size as u64);
            bounded(file, size as u64).unwrap().map(|bytes| bytes.len())
        };
        let long = UPLOAD_BYTES_MAX + 1;
        assert_eq!(read(b"number\n", b'\n', long), Ok(long));
        assert_eq!(read(b"number\n", 0, long), Err(UPLOAD_BYTES_MAX));
        assert_eq!(read(b"PK\x03\x04", b'\n', long), Err(UPLOAD_BYTES_MAX));
        assert_eq!(read(b"number\n", b'\n', LIST_BYTES_MAX + 1), Err(LIST_BYTES_MAX));
    }
}
