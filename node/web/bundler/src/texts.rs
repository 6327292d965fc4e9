//! Merges each language's texts from `locales/<language>/*.json`, and checks them against the English texts.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::Path,
};

use crate::files::{Failed, listed};

/// The reference language, against which all others are checked.
const FIRST_LANGUAGE: &str = "en";

/// One language's texts, keyed by name.
pub type Words = BTreeMap<String, String>;

/// Reads the texts of each language in `root/locales`. Fails if a text is empty, or if the texts' names or placeholders
/// differ from the English ones.
pub fn languages(root: &Path) -> Result<BTreeMap<String, Words>, Failed> {
    let mut all = BTreeMap::new();
    for entry in fs::read_dir(root.join("locales"))? {
        let entry = entry?;
        all.insert(
            entry.file_name().to_string_lossy().into_owned(),
            words_of(&entry.path())?,
        );
    }
    let first: Words = all
        .get(FIRST_LANGUAGE)
        .ok_or("there are no English texts")?
        .clone();
    for (language, words) in &all {
        let names: BTreeSet<&String> = words.keys().collect();
        let expected: BTreeSet<&String> = first.keys().collect();
        if let Some(name) = expected.symmetric_difference(&names).next() {
            return Err(format!(
                "locales: the text \"{name}\" is not in each of {FIRST_LANGUAGE} and {language}"
            )
            .into());
        }
        for (name, text) in words {
            if text.trim().is_empty() || places(text) != places(&first[name]) {
                return Err(format!(
                    "locales/{language}: \"{name}\" is empty or has other places than {FIRST_LANGUAGE}"
                )
                .into());
            }
        }
    }
    Ok(all)
}

/// Merges all JSON files in one language's folder. Fails if a name appears in two files.
fn words_of(folder: &Path) -> Result<Words, Failed> {
    let mut words = Words::new();
    for path in listed(folder, "json")? {
        let told = |error: serde_json::Error| format!("{}: {error}", path.display());
        let area: Words = serde_json::from_str(&fs::read_to_string(&path)?).map_err(told)?;
        for (name, text) in area {
            if words.insert(name.clone(), text).is_some() {
                return Err(format!("{}: \"{name}\" is in another area too", path.display()).into());
            }
        }
    }
    Ok(words)
}

/// Returns the names of the `{placeholders}` in `text`.
fn places(text: &str) -> BTreeSet<&str> {
    let pieces = text.split('{').skip(1);
    pieces
        .filter_map(|piece| piece.split_once('}').map(|(name, _)| name))
        .collect()
}
