//! Derives an exam's short name from its title, and a post-test's title from the earlier test's.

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

/// Returns the title of the test that follows the one with this title. It ends in `post-test`, which replaces a trailing
/// `pre-test` in any spelling.
pub fn post_test_title(earlier: &str) -> String {
    let earlier = earlier.trim_end();
    let lower = earlier.to_ascii_lowercase();
    let stem = ["pre-test", "pre test", "pretest"]
        .into_iter()
        .find_map(|ending| lower.strip_suffix(ending))
        .filter(|stem| !stem.ends_with(char::is_alphabetic));
    match stem.map(|stem| earlier.split_at(stem.len())) {
        Some((stem, ending)) if ending.starts_with('P') => format!("{stem}Post-test"),
        Some((stem, _)) => format!("{stem}post-test"),
        None => format!("{earlier}, post-test"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn post_test_replaces_a_trailing_pre_test() {
        for (earlier, expected) in [
            ("Reading", "Reading, post-test"),
            ("वाचन, pre-test", "वाचन, post-test"),
            ("FLN PRETEST", "FLN Post-test"),
            ("Pre test", "Post-test"),
        ] {
            assert_eq!(post_test_title(earlier), expected);
        }
    }
}
