//! Matches a typed text against a key's accepted texts. [`qti::typed`] defines which texts are equal, and `*` matches
//! any text.

use qti::typed::{CaseFolding, comparable};

/// Returns whether `given`, which must already be [`comparable`], matches the pattern `accepted`. Capitals matter if there is
/// no `folding`.
pub(super) fn is_accepted(given: &str, accepted: &str, folding: Option<CaseFolding>) -> bool {
    let case = |text: String| folding.map(|rule| rule.fold(&text)).unwrap_or(text);
    let given = case(given.to_owned());
    let pieces: Vec<String> = pieces(&comparable(accepted)).into_iter().map(case).collect();
    match pieces.as_slice() {
        [] => given.is_empty(),
        [whole] => given == *whole,
        [first, middle @ .., last] => fits(&given, first, middle, last),
    }
}

/// Returns whether `given` starts with `first`, ends with `last`, and contains the `middle` pieces between them in
/// order.
fn fits(given: &str, first: &str, middle: &[String], last: &str) -> bool {
    let Some(rest) = given.strip_prefix(first) else {
        return false;
    };
    let Some(mut rest) = rest.strip_suffix(last) else {
        return false;
    };
    for piece in middle {
        // The earliest match leaves the most room for the remaining pieces.
        let Some(place) = rest.find(piece.as_str()) else {
            return false;
        };
        rest = &rest[place + piece.len()..];
    }
    true
}

/// Splits a pattern at each `*`. The escape `\*` is a literal asterisk.
fn pieces(accepted: &str) -> Vec<String> {
    let mut pieces = vec![String::new()];
    let mut characters = accepted.chars().peekable();
    while let Some(character) = characters.next() {
        let is_escaped = character == '\\' && characters.peek() == Some(&'*');
        match (character, is_escaped, pieces.last_mut()) {
            ('*', _, _) => pieces.push(String::new()),
            (_, true, Some(piece)) => {
                characters.next();
                piece.push('*');
            }
            (other, _, Some(piece)) => piece.push(other),
            (_, _, None) => {}
        }
    }
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    fn accepts(accepted: &str, given: &str) -> bool {
        is_accepted(&comparable(given), accepted, Some(CaseFolding::Unicode))
    }

    #[test]
    fn capitals_matter_where_the_key_says_so() {
        assert!(accepts("New  Delhi", " new delhi\n"));
        assert!(!is_accepted("delhi", "Delhi", None));
        assert!(accepts("कॉलेज*", "का\u{945}लेज रस्ता"));
    }

    #[test]
    fn capitals_are_folded_by_the_rule_that_the_key_stores() {
        let rules = [CaseFolding::Lower, CaseFolding::Unicode, CaseFolding::Turkic];
        for (accepted, given, expected) in [
            ("Straße", "STRASSE", [false, true, true]),
            ("ΟΔΟΣ", "οδοσ", [false, true, true]),
            ("İzmir", "izmir", [false, false, true]),
            ("Irmak", "ırmak", [false, false, true]),
            ("sık", "sik", [false; 3]),
        ] {
            assert_eq!(
                rules.map(|rule| is_accepted(given, accepted, Some(rule))),
                expected,
                "{accepted}"
            );
        }
        let stored = r#"{"accepted":[],"is_case_sensitive":false}"#;
        let key: crate::answer_key::TextsKey = serde_json::from_str(stored).unwrap();
        assert_eq!(
            (key.folding, serde_json::to_string(&key).unwrap().as_str()),
            (CaseFolding::Lower, stored)
        );
    }

    #[test]
    fn a_star_stands_for_any_text() {
        for (accepted, given, is_right) in [
            ("*river*", "the river Tapi", true),
            ("a*b*c", "a-b-b-c", true),
            ("a*b*c", "abc", true),
            ("a*b*c", "acb", false),
            ("a*a", "a", false),
            ("*", "", true),
            (r"5\*3", "5*3", true),
            (r"5\*3", "5x3", false),
            ("ab*bc", "abc", false),
        ] {
            assert_eq!(accepts(accepted, given), is_right, "{accepted} / {given}");
        }
    }
}
