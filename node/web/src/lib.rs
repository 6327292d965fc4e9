//! The candidates' page as files: scripts, one stylesheet, the texts of each language. A node serves them to candidates,
//! `parikshactl paper preview` shows papers with the same. What is wrong with the sources (a text that a language lacks, a
//! module that is imported and not there) fails the build of this crate; see `build.rs`.

/// A file of the page, compressed when it was built.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct File {
    /// Its path, relative to wherever the page is served.
    pub name: &'static str,
    /// As it is.
    pub plain: &'static [u8],
    /// With gzip; `None` where that is not smaller, and for source maps.
    pub gzip: Option<&'static [u8]>,
    /// With brotli; `None` in the same places.
    pub brotli: Option<&'static [u8]>,
}

include!(concat!(env!("OUT_DIR"), "/files.rs"));

/// The modules that a document starts, as one file.
pub const START: &str = "js/app.js";

/// The script that runs before the document is shown; no module.
pub const FIRST: &str = "js/first.js";

/// The oldest browsers that are good for an exam, as people read them.
pub const BROWSERS: &str = include_str!("../browsers.txt").trim_ascii_end();

/// What replaces a board's words on one PC, as JSON. `js/words.js` describes it.
pub const CLASS_WORDS: &str = include_str!("../class_words.json");

/// The name of the file that holds all styles.
pub const STYLE: &str = "app.css";

/// The service worker's source: served at the root of a site, with the version and the names of the files put in.
pub const WORKER: &str = "sw.js";

/// The file of this name.
pub fn file(name: &str) -> Option<&'static File> {
    FILES.iter().find(|file| file.name == name)
}

/// The uncompressed bytes of the file of this name.
pub fn plain(name: &str) -> Option<&'static [u8]> {
    file(name).map(|file| file.plain)
}

/// The texts of a language.
pub fn words(language: &str) -> Option<&'static File> {
    file(&format!("locales/{language}.json"))
}

#[cfg(test)]
mod tests;
