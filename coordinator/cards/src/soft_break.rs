//! Inserts break opportunities into words that are too long for a card's line, so that no text overflows its card. A
//! break is never inside a letter or a conjunct (a Unicode grapheme cluster).

use unicode_segmentation::UnicodeSegmentation;

/// An invisible character at which a line may break.
const ZERO_WIDTH_SPACE: char = '\u{200b}';

/// Returns `text` with a break opportunity after every `letters_max` letters of a word.
pub(crate) fn with_soft_breaks(text: &str, letters_max: usize) -> String {
    let mut out = String::with_capacity(text.len());
    let mut run = 0;
    for letter in text.graphemes(true) {
        if letter.chars().all(char::is_whitespace) {
            run = 0;
        } else if run == letters_max {
            out.push(ZERO_WIDTH_SPACE);
            run = 1;
        } else {
            run += 1;
        }
        out.push_str(letter);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_words_that_are_too_long_get_places_to_break() {
        assert_eq!(with_soft_breaks("Asha Patil", 5), "Asha Patil");
        assert_eq!(with_soft_breaks("abcdefg hi", 3), "abc\u{200b}def\u{200b}g hi");
    }

    #[test]
    fn no_place_is_within_a_conjunct() {
        // Three letters: a conjunct of three consonants with a vowel sign, and twice a conjunct of two.
        let word = "स्त्रीक्षज्ञ";
        assert_eq!(with_soft_breaks(word, 1), "स्त्री\u{200b}क्ष\u{200b}ज्ञ");
    }
}
