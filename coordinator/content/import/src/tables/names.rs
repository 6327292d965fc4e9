//! What people call the columns of their tables: `Q. No`, `Correct Answer`, `Candidate No.`, `उत्तर`. Importers ask by their own
//! names for the columns.

/// An importer's name for a column, and what people call it, as [`compared`] has it.
pub(crate) type Usual = (&'static str, &'static [&'static str]);

/// A name without capitals, full stops and other signs.
pub(crate) fn compared(name: &str) -> String {
    let signs = |letter: char| letter.is_whitespace() || letter.is_ascii_punctuation();
    let words = name.split(signs).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join(" ").to_lowercase()
}

/// The importer's own name, or the one that is usually meant.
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
