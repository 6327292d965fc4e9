//! Derives an exam's short name from its title.

/// The maximum length of a derived short name, not counting its numeric suffix.
const STEM_BYTES_MAX: usize = 32;

/// Returns the short names that an exam with this title can have, the best first: `unit-test`, `unit-test-2` and so on.
/// Each begins with `prefix`.
pub fn short_names(prefix: &str, title: &str) -> impl Iterator<Item = String> + use<> {
    let words = title.split(|letter: char| !letter.is_ascii_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    let own = if words.is_empty() {
        "exam".to_owned()
    } else {
        words.join("-").to_ascii_lowercase()
    };
    let whole: String = prefix.chars().chain(own.chars()).take(STEM_BYTES_MAX).collect();
    let stem = whole.trim_end_matches('-').to_owned();
    (1..u32::MAX).map(move |count| match count {
        1 => stem.clone(),
        _ => format!("{stem}-{count}"),
    })
}
