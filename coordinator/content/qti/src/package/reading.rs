//! Reads one file of a package: its XML tree, its language and its title.

use std::cell::Cell;

use super::refusal::Refusal;
use crate::{
    deliver::is_language,
    files::Package,
    names::{Normalised, normalise},
    xml::{self, Element},
};

const TITLE_CHARS_MAX: usize = 200;

/// The maximum size of one item, test or shared text. Real files have a few thousand bytes.
const FILE_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The maximum number of bytes read from one package. A file counts each time it is referenced.
const READ_BYTES_MAX: usize = 64 * 1024 * 1024;

/// Reads files of a package within a total budget, because a test may reference the same file many times.
pub(super) struct Reader<'a> {
    pub(super) package: &'a Package,
    left: Cell<usize>,
}

impl<'a> Reader<'a> {
    pub(super) fn new(package: &'a Package) -> Self {
        Self {
            package,
            left: Cell::new(READ_BYTES_MAX),
        }
    }

    pub(super) fn read(&self, path: &str) -> Result<Normalised, Refusal> {
        let bytes = self.package.get(path).unwrap_or_default();
        if bytes.len() > FILE_BYTES_MAX {
            let why = format!(
                "the file has {} bytes, at most {FILE_BYTES_MAX} are read; split it",
                bytes.len()
            );
            return Err(Refusal::file(path, why));
        }
        let left = self.left.get().checked_sub(bytes.len());
        self.left.set(left.unwrap_or_default());
        if left.is_none() {
            let why = format!(
                "the package's files have more than {READ_BYTES_MAX} bytes as often as they are named; split it"
            );
            return Err(Refusal::file(path, why));
        }
        let root = xml::parse(bytes).map_err(|error| Refusal {
            line: u64::from(error.line),
            ..Refusal::file(path, error.fault.to_string())
        })?;
        Ok(normalise(root))
    }
}

/// Returns the primary subtag of the language that `root` declares, such as `en` for `en-IN`.
pub(super) fn language_of(root: &Element) -> Option<String> {
    let tag = root.attribute("xml:lang").or(root.attribute("lang"))?.trim();
    let first = tag.split('-').next()?;
    (is_language(tag) && (2..=3).contains(&first.len())).then(|| first.to_ascii_lowercase())
}

/// Returns the paper's title: `given`, or the file's own title if that is empty.
pub(super) fn title_of(root: &Element, given: &str) -> Result<String, Refusal> {
    let title = match given.trim() {
        "" => root.attribute("title").unwrap_or_default().trim(),
        given => given,
    };
    if title.is_empty() || title.chars().count() > TITLE_CHARS_MAX {
        let why = format!("the paper needs a title of at most {TITLE_CHARS_MAX} characters; give one");
        return Err(Refusal::file("", why));
    }
    Ok(title.to_owned())
}
