//! The files of an import, and the resolution of the references between them. The files are kept in memory, within the
//! limits of [`crate::archive`]; nothing outside them is ever opened.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use crate::archive::{Archive, ArchiveError, ArchiveLimits};

/// The maximum number of components in a resolved path.
const PARTS_MAX: usize = 32;

/// The files of an import by path. Paths use `/`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Package {
    files: BTreeMap<String, Vec<u8>>,
}

impl Package {
    /// Unpacks a whole zip, within the default [`ArchiveLimits`].
    pub fn open(bytes: &[u8]) -> Result<Self, ArchiveError> {
        let archive = Archive::open(bytes, ArchiveLimits::default())?;
        Ok(Self {
            files: archive.into_files(),
        })
    }

    /// Creates a package that contains only one file.
    pub fn single(name: &str, bytes: &[u8]) -> Self {
        Self {
            files: BTreeMap::from([(name.to_owned(), bytes.to_vec())]),
        }
    }

    /// Returns the content of the file with exactly this path.
    pub fn get(&self, path: &str) -> Option<&[u8]> {
        self.files.get(path).map(Vec::as_slice)
    }

    /// Returns all paths in sorted order.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.files.keys().map(String::as_str)
    }
}

/// Returns the folder part of `path`; empty for the root.
pub(crate) fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Resolves `href` relative to `folder`. Returns `None` if it is not a path within the package.
pub fn resolve(folder: &str, href: &str) -> Option<String> {
    let written = href.trim().split('#').next()?;
    let path = decoded(written)?;
    let is_path = !path.is_empty()
        && !path.starts_with('/')
        && !path.contains(['\\', ':', '?'])
        && !path.chars().any(char::is_control);
    if !is_path {
        return None;
    }
    let mut parts: Vec<&str> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => {
                parts.pop()?;
            }
            name if parts.len() < PARTS_MAX => parts.push(name),
            _ => return None,
        }
    }
    (!parts.is_empty()).then(|| parts.join("/"))
}

/// Decodes the percent-encoding of a URL. Returns `None` if it is malformed or not UTF-8.
fn decoded(written: &str) -> Option<String> {
    let mut bytes = Vec::with_capacity(written.len());
    let mut rest = written.bytes();
    while let Some(byte) = rest.next() {
        if byte != b'%' {
            bytes.push(byte);
            continue;
        }
        let mut digit = || char::from(rest.next()?).to_digit(16);
        let value = digit()? * 16 + digit()?;
        bytes.push(u8::try_from(value).ok()?);
    }
    String::from_utf8(bytes).ok()
}
