//! The exam page as embedded files: scripts, one stylesheet, and the texts of each language. A node serves them to
//! candidates, and `parikshactl paper preview` uses them to show papers. An error in the sources, such as a missing
//! translation or an import of a missing module, fails this crate's build: see `build.rs`.

/// A file of the page, compressed at build time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct File {
    /// The file's path, relative to wherever the page is served.
    pub name: &'static str,
    /// The uncompressed contents.
    pub plain: &'static [u8],
    /// The contents compressed with gzip. `None` if that is not smaller, and for source maps.
    pub gzip: Option<&'static [u8]>,
    /// The contents compressed with brotli. `None` if that is not smaller, and for source maps.
    pub brotli: Option<&'static [u8]>,
}

include!(concat!(env!("OUT_DIR"), "/files.rs"));

/// The bundle that the HTML document loads as its entry point.
pub const START: &str = "js/app.js";

/// The bundle with everything that a candidate needs from the sign-in on.
pub const PARTS: &str = "js/parts.js";

/// The classic (non-module) script that runs before the document is shown.
pub const FIRST: &str = "js/first.js";

/// The oldest browsers that are supported for an exam, as text for people.
pub const BROWSERS: &str = include_str!("../browsers.txt").trim_ascii_end();

/// The wording, as JSON, that replaces an examination board's terms when the system runs on one PC. `js/words.js`
/// describes it.
pub const CLASS_WORDS: &str = include_str!("../class_words.json");

/// The name of the document's own texts. For each language it has those for the board, and then those for tests.
pub const SHELL_TEXTS: &str = "shell.json";

pub const STYLE: &str = "app.css";

/// The name of the service worker's source. It is served at the site's root, with the version and the list of files
/// filled in.
pub const WORKER: &str = "sw.js";

pub fn file(name: &str) -> Option<&'static File> {
    FILES.iter().find(|file| file.name == name)
}

pub fn plain(name: &str) -> Option<&'static [u8]> {
    file(name).map(|file| file.plain)
}

/// Returns the JSON file with the texts of `language`.
pub fn words(language: &str) -> Option<&'static File> {
    file(&format!("locales/{language}.json"))
}

#[cfg(test)]
mod tests;
