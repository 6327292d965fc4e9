//! Handles options as people type them: with the labels of a printed paper, or identified by numbers.

use crate::{
    digits,
    question_table::columns::{DEVANAGARI, bare_option, letter},
};

/// The sequences with which printed papers label options.
const LETTERS: [&str; 5] = [
    "abcdefghijklmnopqrstuvwxyz",
    "123456789",
    DEVANAGARI[0],
    DEVANAGARI[1],
    DEVANAGARI[2],
];

/// The symbols that the autocorrection of LibreOffice and Word makes of `(c)` and `(r)`.
const SIGNS: [(char, &str); 2] = [('©', "(c)"), ('®', "(r)")];

/// Returns the options without their labels, if each begins with the right one: `(a) Tapi`, `b) Mula`, `C.Godavari`.
pub(super) fn without_letters<'a>(options: &[impl AsRef<str> + 'a]) -> Option<Vec<String>> {
    let all = |letters: &&str| -> Option<Vec<String>> {
        let pairs = options.iter().zip(letters.chars());
        let texts: Vec<String> = pairs
            .filter_map(|(text, letter)| after_letter(text.as_ref(), letter))
            .collect();
        (options.len() > 1 && texts.len() == options.len()).then_some(texts)
    };
    LETTERS.iter().find_map(all)
}

/// Returns whether at least one option begins with its own label.
pub(super) fn has_some_letters(options: &[String]) -> bool {
    let mut pairs = LETTERS
        .iter()
        .flat_map(|letters| options.iter().zip(letters.chars()));
    pairs.any(|(text, letter)| after_letter(text, letter).is_some())
}

fn after_letter(text: &str, letter: char) -> Option<String> {
    if let Some((sign, _)) = SIGNS
        .iter()
        .find(|(_, typed)| typed.trim_matches(['(', ')']) == letter.to_string())
        && let Some(rest) = text.strip_prefix(*sign)
    {
        return Some(rest.trim().to_owned()).filter(|rest| !rest.is_empty());
    }
    let lower = text.to_lowercase();
    // Labels have the same byte length in lower case, so offsets in `lower` also apply to `text`.
    let rest = lower
        .strip_prefix(['(', '['])
        .unwrap_or(&lower)
        .strip_prefix(|first| digits::digit(first).unwrap_or(first) == letter)?
        .strip_prefix([')', ']', '.'])?;
    let rest = text.get(text.len().checked_sub(rest.len())?..)?;
    // `1.5` is a number, not the label `1.` followed by `5`.
    let is_decimal = letter.is_ascii_digit()
        && text[..text.len() - rest.len()].ends_with('.')
        && rest.starts_with(char::is_numeric);
    let rest = rest.trim();
    // In `A. P. J. Abdul Kalam`, `A.` is an initial.
    let is_initial = matches!(rest.as_bytes(), [b'A'..=b'Z', b'.', ..]);
    (!is_decimal && !is_initial && !rest.is_empty()).then(|| rest.to_owned())
}

/// Converts option numbers and Devanagari letters in a key to Latin letters, so that `2` becomes `B`. Bare numbers are
/// converted only if `has_numbers` is set.
pub(super) fn lettered(key: &str, has_numbers: bool, letters: Option<&str>) -> String {
    let piece = |piece: &str| {
        let (name, share) = piece.split_at(piece.find('=').unwrap_or(piece.len()));
        let sign = SIGNS.iter().find(|(sign, _)| name.trim() == sign.to_string());
        let name = sign.map_or(name, |(_, typed)| typed);
        let bare = bare_option(name);
        // `Option 2` is always an option's number.
        let has_numbers = has_numbers || bare.len() < name.trim().len();
        let name = bare;
        let bare = name.trim_matches(['(', ')', '.', ' ']);
        let by_number = || digits::plain(bare).parse::<usize>().ok()?.checked_sub(1);
        let by_letter = || letters?.chars().position(|letter| bare == letter.to_string());
        let place = by_letter().or_else(|| by_number().filter(|place| has_numbers && *place < 26));
        place.map_or_else(
            || format!("{name}{share}"),
            |place| format!("{}{share}", letter(place)),
        )
    };
    key.split(';').map(piece).collect::<Vec<_>>().join(";")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::question_table::columns::alphabet;

    #[test]
    fn letters_are_taken_off_only_where_every_option_has_its_own() {
        let without = |options: &[&str]| without_letters(options);
        assert_eq!(without(&["(a) Tapi", "(b) Mula"]).unwrap(), ["Tapi", "Mula"]);
        assert_eq!(without(&["A. Tapi", "B. Mula"]).unwrap(), ["Tapi", "Mula"]);
        assert_eq!(
            without(&["(A) Tapi", "(B) Mula", "© Ulhas"]).unwrap(),
            ["Tapi", "Mula", "Ulhas"]
        );
        assert_eq!(without(&["१) तापी", "२) मुळा"]).unwrap(), ["तापी", "मुळा"]);
        for options in [
            ["A.Tapi", "B. Mula"],
            ["1.Tapi", "2.Mula"],
            ["[a]Tapi", "[b] Mula"],
        ] {
            assert_eq!(without(&options).unwrap(), ["Tapi", "Mula"]);
        }
        assert_eq!(without(&["A.15", "B.2.5"]).unwrap(), ["15", "2.5"]);
        for options in [
            ["A.D.", "B.C."],
            ["1.5", "2.5"],
            ["A. P. J. Kalam", "C. V. Raman"],
            ["A. P. J. Kalam", "B. R. Ambedkar"],
            ["(a)", "(b)"],
            ["a) x", "y"],
        ] {
            assert_eq!(without(&options), None);
        }
    }

    #[test]
    fn a_key_by_numbers_becomes_one_by_letters() {
        assert_eq!(lettered("2", true, None), "B");
        assert_eq!(lettered("१;3=50%", true, None), "A;C=50%");
        assert_eq!(lettered("B", true, None), "B");
        assert_eq!(lettered("2", false, None), "2");
        assert_eq!(lettered("Option 2;option c", false, None), "B;c");
        assert_eq!(lettered("पर्याय २", false, None), "B");
        assert_eq!(lettered("©", false, None), "(c)");
    }

    #[test]
    fn letters_of_hindi_and_marathi_papers_are_told_apart_by_the_others_of_the_file() {
        let marathi = alphabet(["ब", "क"].into_iter());
        assert_eq!(lettered("क", false, marathi), "C");
        let hindi = alphabet(["ख", "क"].into_iter());
        assert_eq!(lettered("(क)", false, hindi), "A");
        let other = alphabet(["स", "अ"].into_iter());
        assert_eq!(lettered("स", false, other), "C");
        assert_eq!(alphabet(["क", "A"].into_iter()), None);
    }
}
