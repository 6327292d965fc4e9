//! Detects a file's language from its name.

use protocol::language::Language;

use super::words::is_letter;

/// Language codes that are also words or common abbreviations, as in `true-or-false` and `SA-1`.
const AMBIGUOUS: [&str; 6] = ["as", "or", "sa", "pa", "ta", "ml"];

/// Returns the code of the last language named in the file name (`paper-mr.docx`, `Urdu final.docx`). Falls back to the
/// name of the parent folder.
pub(crate) fn language_of(path: &str) -> Option<&'static str> {
    let mut parts = path.rsplit('/');
    let name = parts.next()?;
    let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
    let words = stem
        .rsplit(|character| !is_letter(character))
        .filter(|word| !word.is_empty());
    let named = words.enumerate().find_map(|(from_end, word)| {
        let language = Language::named(word)?;
        let is_meant = if !word.eq_ignore_ascii_case(language.code) {
            true
        } else if AMBIGUOUS.contains(&language.code) {
            stem.ends_with(language.code)
        } else {
            // `Mr` in `Mr Patil` is a title, not the code of Marathi.
            from_end == 0 || word != "Mr"
        };
        is_meant.then_some(language)
    });
    Some(named.or_else(|| Language::named(parts.next()?))?.code)
}
