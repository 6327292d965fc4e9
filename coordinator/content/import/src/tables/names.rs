//! Matches the headers that people use, such as `Q. No`, `Correct Answer`, `Candidate No.` and `उत्तर`, to an
//! importer's canonical column names.

/// A canonical column name and its synonyms, as normalised by [`compared`].
pub(crate) type Usual = (&'static str, &'static [&'static str]);

/// Normalises a name for comparison: lower case, with ASCII punctuation and white space reduced to single spaces.
pub(crate) fn compared(name: &str) -> String {
    let signs = |letter: char| letter.is_whitespace() || letter.is_ascii_punctuation();
    let words = name.split(signs).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join(" ").to_lowercase()
}

/// Returns the canonical name in `known` that `name` equals, or of which it is a synonym.
pub(crate) fn usual_name(name: &str, known: &[Usual]) -> Option<&'static str> {
    let lower = name.to_lowercase();
    let name = compared(name);
    let found = known.iter().find(|(own, _)| *own == lower).or_else(|| {
        known
            .iter()
            .find(|(own, usual)| *own == name || usual.contains(&name.as_str()))
    });
    found.map(|(own, _)| *own)
}
