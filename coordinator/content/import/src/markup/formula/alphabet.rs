//! Unicode's mathematical alphabets. MathML Core ignores `mathvariant="double-struck"`, so ℝ has to be the character itself.

/// The values of `mathvariant`, in the order in which their Latin alphabets follow each other from U+1D400.
const VARIANTS: &str = "bold italic bold-italic script bold-script fraktur double-struck bold-fraktur sans-serif bold-sans-serif \
    sans-serif-italic sans-serif-bold-italic monospace";

/// Styled letters that Unicode encoded before its mathematical alphabets, which have holes in their place: (variant,
/// plain letters, styled letters).
const LETTERLIKE: [(&str, &str, &str); 4] = [
    ("italic", "h", "ℎ"),
    ("script", "BEFHILMRego", "ℬℰℱℋℐℒℳℛℯℊℴ"),
    ("fraktur", "CHIRZ", "ℭℌℑℜℨ"),
    ("double-struck", "CHNPQRZ", "ℂℍℕℙℚℝℤ"),
];

/// The code point that begins five consecutive sets of styled digits.
const BOLD_ZERO: u32 = 0x1D7CE;

/// Converts `text` to the styled characters of `variant`, where Unicode has them. `None` for an unknown variant.
pub(super) fn styled(text: &str, variant: &str) -> Option<String> {
    let (place, _) = (0u32..)
        .zip(VARIANTS.split(' '))
        .find(|(_, name)| *name == variant)?;
    let letterlike = LETTERLIKE.iter().find(|(name, ..)| *name == variant);
    let style = |letter: char| {
        let older = letterlike.and_then(|(_, plain, styled)| styled.chars().nth(plain.find(letter)?));
        let (first, styled_first) = match letter {
            'A'..='Z' => ('A', 0x1D400 + 52 * place),
            'a'..='z' => ('a', 0x1D41A + 52 * place),
            'Α'..='Ω' if place < 3 => ('Α', 0x1D6A8 + 58 * place),
            'α'..='ω' if place < 3 => ('α', 0x1D6C2 + 58 * place),
            '0'..='9' if variant.contains("bold") => ('0', BOLD_ZERO),
            '0'..='9' if variant == "double-struck" => ('0', BOLD_ZERO + 10),
            _ => return None,
        };
        older.or(char::from_u32(
            styled_first + u32::from(letter) - u32::from(first),
        ))
    };
    Some(
        text.chars()
            .map(|letter| style(letter).unwrap_or(letter))
            .collect(),
    )
}

/// Converts a styled digit to its ASCII digit. Any other character is returned unchanged.
pub(super) fn plain_digit(character: char) -> char {
    let place = u32::from(character)
        .checked_sub(BOLD_ZERO)
        .filter(|place| *place < 50);
    place
        .and_then(|place| char::from_digit(place % 10, 10))
        .unwrap_or(character)
}
