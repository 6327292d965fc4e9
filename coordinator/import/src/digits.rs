//! Digits of the scripts that people write here: `४९` is 49.

/// The first digits of Arabic, Persian and the scripts of India.
const ZEROS: [char; 11] = ['٠', '۰', '०', '০', '੦', '૦', '୦', '௦', '౦', '೦', '൦'];

/// A digit's value as an ASCII digit.
pub(crate) fn digit(letter: char) -> Option<char> {
    let of_script = |zero: &char| (*zero as u32..*zero as u32 + 10).contains(&(letter as u32));
    if letter.is_ascii_digit() {
        return Some(letter);
    }
    let zero = ZEROS.iter().find(|zero| of_script(zero))?;
    char::from_digit(letter as u32 - *zero as u32, 10)
}

/// A number in ASCII digits; everything else stays.
pub fn plain(text: &str) -> String {
    text.chars()
        .map(|letter| digit(letter).unwrap_or(letter))
        .collect()
}
