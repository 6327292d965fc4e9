//! Opens untrusted zip archives: each is unpacked whole into memory within limits, or refused with a specific error.
//! Spreadsheets, roster zips and content packages all go through here. No other code may open an archive, and nothing
//! here writes to disk.
//!
//! The sizes that an archive declares are not trusted: every entry is read through a limit, and its inflated size is
//! counted. No entry's path can escape the archive's root, and nested archives are not opened.

use std::{
    collections::BTreeMap,
    io::{Cursor, Read, Write},
};

use zip::{CompressionMethod, ZipArchive, ZipWriter, result::ZipError, write::SimpleFileOptions};

/// The limits within which an archive is opened.
#[derive(Debug, Clone, Copy)]
pub struct ArchiveLimits {
    /// The maximum number of entries, including folders.
    pub entries: usize,
    /// The maximum total size of all entries after inflating.
    pub bytes: usize,
    /// The maximum ratio of an entry's inflated to its compressed size. It applies only above [`RATIO_FREE_BYTES`].
    pub ratio: usize,
    /// The maximum number of components in an entry's path.
    pub depth: usize,
}

/// Entries up to this inflated size may have any compression ratio, because a page of spaces is not a zip bomb.
pub const RATIO_FREE_BYTES: usize = 1024 * 1024;

const PATH_BYTES_MAX: usize = 400;

impl Default for ArchiveLimits {
    /// Returns limits that suffice for a paper with its images, and for a roster of the whole state.
    fn default() -> Self {
        Self {
            entries: 5_000,
            bytes: 64 * 1024 * 1024,
            ratio: 200,
            depth: 16,
        }
    }
}

/// Why an archive is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ArchiveError {
    /// The archive is not a valid zip file.
    #[error("the archive cannot be read ({0}); make it again, or save the file in its program once more")]
    Unreadable(String),
    /// The archive has too many entries.
    #[error("the archive has {held} entries, at most {max} are opened; split it")]
    TooManyEntries {
        /// The number of entries in the archive.
        held: usize,
        /// The maximum number of entries allowed.
        max: usize,
    },
    /// The inflated entries exceed the size limit.
    #[error("the archive holds more than {max} bytes when it is unpacked; split it")]
    TooLarge {
        /// The size limit in bytes.
        max: usize,
    },
    /// An entry's compression ratio suggests a zip bomb.
    #[error(
        "`{entry}` unpacks to more than {ratio} times its size, as archives do that are made to do harm; pack it anew"
    )]
    Bomb {
        /// The entry's path in the archive.
        entry: String,
        /// The largest allowed ratio of unpacked to packed size.
        ratio: usize,
    },
    /// An entry is a link, or its path escapes the archive, is too long, or is not portable.
    #[error(
        "`{0}` is not a path within the archive; pack the folder itself, without links, `..` or absolute paths"
    )]
    Path(String),
    /// The entry with this number (counted from 1) is encrypted, or uses an unsupported compression method.
    #[error("entry {0} is encrypted or packed in a way that is not opened; pack it as a plain zip")]
    Closed(usize),
}

/// An archive's files by path. Paths use `/`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Archive {
    files: BTreeMap<String, Vec<u8>>,
}

impl Archive {
    /// Returns whether `bytes` begins with a zip signature.
    pub fn is_one(bytes: &[u8]) -> bool {
        bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"PK\x05\x06")
    }

    /// Returns whether the archive's directory lists `path`. Nothing is unpacked.
    pub fn lists(bytes: &[u8], path: &str) -> bool {
        ZipArchive::new(Cursor::new(bytes)).is_ok_and(|zip| zip.index_for_name(path).is_some())
    }

    /// Unpacks the whole archive into memory, within `limits`.
    pub fn open(bytes: &[u8], limits: ArchiveLimits) -> Result<Self, ArchiveError> {
        let mut zip = ZipArchive::new(Cursor::new(bytes)).map_err(|error| unreadable(&error))?;
        if zip.len() > limits.entries {
            return Err(ArchiveError::TooManyEntries {
                held: zip.len(),
                max: limits.entries,
            });
        }
        let mut archive = Self::default();
        let mut left = limits.bytes;
        for index in 0..zip.len() {
            let mut entry = zip.by_index(index).map_err(|error| match error {
                ZipError::UnsupportedArchive(_) => ArchiveError::Closed(index + 1),
                error => unreadable(&error),
            })?;
            let name = entry.name().map_err(|error| unreadable(&error))?;
            let path = path_of(&name, entry.is_symlink(), limits.depth)?;
            if entry.is_dir() {
                continue;
            }
            let packed = usize::try_from(entry.compressed_size()).unwrap_or(usize::MAX);
            let declared = usize::try_from(entry.size()).unwrap_or(usize::MAX);
            let content = inflate(&mut entry, &path, packed, declared, left, limits)?;
            left -= content.len();
            archive.files.insert(path, content);
        }
        Ok(archive)
    }

    /// Returns the content of the file with exactly this path.
    pub fn get(&self, path: &str) -> Option<&[u8]> {
        self.files.get(path).map(Vec::as_slice)
    }

    pub(crate) fn into_files(self) -> BTreeMap<String, Vec<u8>> {
        self.files
    }

    /// Returns each file's path and content, ordered by path.
    pub fn files(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.files
            .iter()
            .map(|(path, content)| (path.as_str(), content.as_slice()))
    }

    /// Repacks the files as an uncompressed zip, which is safe to pass to libraries that open archives without limits.
    pub fn stored(self) -> Result<Vec<u8>, ArchiveError> {
        self.stored_with(|_, _| None)
    }

    /// Like [`Self::stored`], but replaces a file's content where `other` returns `Some`. Each file is freed as soon as
    /// it is written, because a long sheet takes much memory.
    pub fn stored_with(
        self,
        other: impl Fn(&str, &[u8]) -> Option<Vec<u8>>,
    ) -> Result<Vec<u8>, ArchiveError> {
        let held: usize = self.files.values().map(Vec::len).sum();
        let mut zip = ZipWriter::new(Cursor::new(Vec::with_capacity(held + RATIO_FREE_BYTES)));
        let plain = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
        for (path, content) in self.files {
            let content = other(&path, &content).unwrap_or(content);
            zip.start_file(path.as_str(), plain)
                .map_err(|error| unreadable(&error))?;
            zip.write_all(&content)
                .map_err(|error| ArchiveError::Unreadable(error.to_string()))?;
        }
        let written = zip.finish().map_err(|error| unreadable(&error))?;
        Ok(written.into_inner())
    }
}

fn inflate(
    entry: &mut impl Read,
    path: &str,
    packed: usize,
    declared: usize,
    left: usize,
    limits: ArchiveLimits,
) -> Result<Vec<u8>, ArchiveError> {
    let by_ratio = packed.saturating_mul(limits.ratio).max(RATIO_FREE_BYTES);
    let bound = left.min(by_ratio);
    // Growing the buffer would double the peak, because the allocator copies it and frees the old pages late.
    let mut content = Vec::with_capacity(declared.min(bound + 1));
    entry
        .take(bound as u64 + 1)
        .read_to_end(&mut content)
        .map_err(|error| ArchiveError::Unreadable(format!("{path}: {error}")))?;
    if content.len() <= bound {
        // The archive may have declared a larger size than it contains.
        content.shrink_to_fit();
        return Ok(content);
    }
    Err(if by_ratio < left {
        ArchiveError::Bomb {
            entry: path.to_owned(),
            ratio: limits.ratio,
        }
    } else {
        ArchiveError::TooLarge { max: limits.bytes }
    })
}

/// Returns `name` without a trailing slash, or an error unless it is a plain relative path that cannot escape the
/// archive on any system.
fn path_of(name: &str, is_link: bool, depth: usize) -> Result<String, ArchiveError> {
    let refused = || ArchiveError::Path(name.chars().take(80).collect());
    let path = name.strip_suffix('/').unwrap_or(name);
    let is_plain = |part: &str| {
        !matches!(part, "" | "." | "..") && !part.contains(['\\', ':']) && !part.chars().any(char::is_control)
    };
    let is_good = !is_link
        && path.len() <= PATH_BYTES_MAX
        && path.split('/').count() <= depth
        && path.split('/').all(is_plain);
    if is_good {
        Ok(path.to_owned())
    } else {
        Err(refused())
    }
}

fn unreadable(error: &ZipError) -> ArchiveError {
    ArchiveError::Unreadable(error.to_string())
}

#[cfg(test)]
mod tests;
