//! Text that was lost or changed before the file came here: by a program that saved it, or by a font that is no Unicode. What
//! is lost cannot be brought back, so it is refused, with how to save it again.

use crate::fault::Problem;

/// Question marks that stand for a text: fewer may be meant.
const QUESTION_MARKS_MIN: usize = 3;

/// How letters in UTF-8 begin when they were opened as Windows-1252: Devanagari, Bengali, Gujarati, Telugu, Kannada, and the
/// commonest of Urdu and Sindhi (alef, waw and yeh).
const WRONG_LETTERS: [&str; 10] = ["à¤", "à¥", "à¦", "àª", "à°", "à²", "Ø§", "Ùˆ", "ÙŠ", "ÛŒ"];

/// What the other bytes of such letters look like, beside those from U+00A0 to U+00BF.
const WRONG_SIGNS: &str = "€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ";

/// The beginnings of fonts' names that show Indian scripts, Greek or signs by Latin letters.
const LEGACY_FONTS: [&str; 34] = [
    "symbol",
    "wingdings",
    "webdings",
    "dvb-",
    "dvbw-",
    "isfoc",
    "brh ",
    "kruti",
    "devlys",
    "chanakya",
    "walkman-chanakya",
    "shivaji",
    "shusha",
    "susha",
    "akruti",
    "aps-",
    "shree-dev",
    "kundli",
    "dv-tt",
    "kiran",
    "shree-guj",
    "shree-ban",
    "shree-kan",
    "shree-tel",
    "gujarati-saral",
    "lmg-",
    "terafont",
    "sutonnymj",
    "gj-tt",
    "bn-tt",
    "kn-tt",
    "tl-tt",
    "noorin0",
    "nudi akshar",
];

/// Pieces of words that such fonts need and no language in Latin letters has: half letters before their stem.
const LEGACY_PIECES: [&str; 14] = [
    "'k", "/k", ";k", "[k", "{k", "?k", "\"k", "Hk", "Fk", "kS", "fn", "Zk", "D;", "bZ",
];

/// Refuses a cell of which nothing is left.
pub(super) fn check(text: &str) -> Result<(), Problem> {
    if !text.contains(['?', 'à', 'Â', 'Ã', 'â', 'Ø', 'Ù', 'Û']) {
        return Ok(());
    }
    let marks = text.chars().filter(|letter| *letter == '?').count();
    let is_all_marks = text
        .chars()
        .all(|letter| letter.is_whitespace() || matches!(letter, '?' | '-' | '.' | ',' | '/' | '(' | ')'));
    if marks >= QUESTION_MARKS_MIN && is_all_marks {
        return Err(Problem::LostText);
    }
    if WRONG_LETTERS.iter().any(|letters| text.contains(letters)) || has_wrong_signs(text) {
        return Err(Problem::WrongLetters);
    }
    Ok(())
}

/// Whether single signs of a text in UTF-8 were read as Windows-1252: `â€™` for `’`, `Â°` for `°`, `Ã©` for `é`.
fn has_wrong_signs(text: &str) -> bool {
    let is_sign = |letter: Option<char>| {
        letter.is_some_and(|letter| matches!(letter, '\u{a0}'..='\u{bf}') || WRONG_SIGNS.contains(letter))
    };
    text.char_indices().any(|(place, letter)| {
        let mut after = text[place..].chars().skip(1);
        match letter {
            'Â' | 'Ã' => is_sign(after.next()),
            'â' => is_sign(after.next()) && is_sign(after.next()),
            _ => false,
        }
    })
}

/// Whether question marks stand in a name where letters were: nobody's name has one.
pub(crate) fn has_lost_letters(name: &str) -> bool {
    let is_beside_a_letter = |place: usize| {
        let before = name[..place].chars().next_back();
        let after = name[place + 1..].chars().next();
        [before, after]
            .into_iter()
            .flatten()
            .any(|letter| letter.is_alphabetic() || letter == '?')
    };
    name.match_indices('?')
        .any(|(place, _)| is_beside_a_letter(place))
}

/// Whether a font shows other letters than its text has.
pub(super) fn is_legacy(font: &str) -> bool {
    let font = font.to_lowercase();
    LEGACY_FONTS.iter().any(|legacy| font.starts_with(legacy))
}

/// Texts of one column, or of one language: the places of those that were typed for such a font, where some surely were.
pub(crate) fn legacy_font<'a>(texts: impl Iterator<Item = &'a str> + Clone) -> Vec<usize> {
    let is_latin = |text: &str| text.is_ascii() && text.contains(|letter: char| letter.is_ascii_alphabetic());
    let is_sure = |text: &&str| LEGACY_PIECES.iter().any(|piece| text.contains(piece));
    let latin = texts.clone().filter(|text| is_latin(text));
    let (held, sure) = (latin.clone().count(), latin.filter(is_sure).count());
    // A name may have such a piece by chance.
    if sure < 2 || sure * 3 < held {
        return Vec::new();
    }
    let places = texts.enumerate().filter(|(_, text)| is_latin(text));
    places.map(|(place, _)| place).collect()
}

/// Whether a text is what a spreadsheet leaves of a long number: `1.23457E+11` in Excel, `1.23456789012346E+017` in LibreOffice.
pub(crate) fn is_shortened_number(text: &str) -> bool {
    let Some((digits, power)) = text.split_once("E+") else {
        return false;
    };
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    !digits.is_empty() && matches!(power.len(), 2 | 3) && is_number(digits) && is_number(power)
}

/// The day of a date as Excel writes it where `1/2` or `2-1` was typed: `01-Feb`.
pub(crate) fn date_instead(text: &str) -> Option<u8> {
    const MONTHS: [&str; 12] = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ];
    let (day, month) = text.split_once('-')?;
    let is_date = (1..=2).contains(&day.len()) && MONTHS.contains(&month);
    day.parse().ok().filter(|_| is_date)
}

/// The same as LibreOffice writes it: `01/02/26`. Which of them is the day depends on the computer; the greater is given. Only for texts
/// of which none looks so by nature: a roll number may.
pub(crate) fn short_date_instead(text: &str) -> Option<u8> {
    let parts: Vec<u8> = text
        .split('/')
        .map(|part| part.parse().ok())
        .collect::<Option<_>>()?;
    let [one, other, _] = parts[..] else { return None };
    let is_date = text.len() == 8 && one.min(other) >= 1 && one.min(other) <= 12 && one.max(other) <= 31;
    is_date.then_some(one.max(other))
}
