//! Detects text that was damaged before the import, by the program that saved it or by a legacy font. The damage cannot
//! be undone, so the text is refused with advice on how to save it again.

use crate::fault::Problem;

/// The minimum number of question marks that indicate lost text. Fewer may be intended.
const QUESTION_MARKS_MIN: usize = 3;

/// How UTF-8 letters begin when they are decoded as Windows-1252. It covers Devanagari, Bengali, Gujarati, Telugu,
/// Kannada, and the most common letters of Urdu and Sindhi (alef, waw and yeh).
const WRONG_LETTERS: [&str; 10] = ["à¤", "à¥", "à¦", "àª", "à°", "à²", "Ø§", "Ùˆ", "ÙŠ", "ÛŒ"];

/// The characters that UTF-8 continuation bytes become in Windows-1252, other than U+00A0 to U+00BF.
const WRONG_SIGNS: &str = "€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ";

/// The name prefixes of legacy fonts, which draw Indian scripts, Greek or symbols in place of Latin letters.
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

/// Character sequences that are common in text typed for [`LEGACY_FONTS`], but rare in any Latin-script language. Most
/// are a half letter followed by its vertical stem.
const LEGACY_PIECES: [&str; 14] = [
    "'k", "/k", ";k", "[k", "{k", "?k", "\"k", "Hk", "Fk", "kS", "fn", "Zk", "D;", "bZ",
];

/// Refuses a cell whose text was lost to question marks or decoded with the wrong encoding.
pub(crate) fn check(text: &str) -> Result<(), Problem> {
    if text.is_ascii() && !text.contains('?') {
        return Ok(());
    }
    if text.contains(char::REPLACEMENT_CHARACTER) {
        return Err(Problem::Undecoded);
    }
    let marks = text.chars().filter(|letter| *letter == '?').count();
    let is_all_marks = text
        .chars()
        .all(|letter| letter.is_whitespace() || matches!(letter, '?' | '-' | '.' | ',' | '/' | '(' | ')'));
    if marks >= QUESTION_MARKS_MIN && is_all_marks {
        return Err(Problem::LostText);
    }
    check_letters(text)
}

/// Refuses a text in UTF-8, or in a code page of MS-DOS or the old Macintosh, that has been decoded as Windows-1252.
pub(crate) fn check_letters(text: &str) -> Result<(), Problem> {
    if text.contains(['à', 'Â', 'Ã', 'â', 'Ø', 'Ù', 'Û'])
        && (WRONG_LETTERS.iter().any(|letters| text.contains(letters)) || has_wrong_signs(text))
    {
        return Err(Problem::WrongLetters);
    }
    if !text.is_ascii() && has_old_code_page(text) {
        return Err(Problem::OldCodePage);
    }
    Ok(())
}

/// Returns whether a word has a sign or a capital in place of an accented letter, as `Jos‚` and `JosŽ` have.
fn has_old_code_page(text: &str) -> bool {
    let letters: Vec<char> = text.chars().chain([' ', ' ']).collect();
    letters.windows(4).any(|four| match *four {
        [_, '\u{80}'..='\u{9f}', ..]
        | ['a'..='z', '‚' | 'Ž' | 'Ÿ' | 'Š' | 'Õ' | 'А'..='Я', ..]
        | ['0'..='9', '¡' | 'ø', 'C' | 'F', _] => true,
        [before, '‚' | '„' | '‡' | '¤' | '¢' | '¡' | '§' | 'Ž' | 'Ÿ' | 'Š' | 'Õ', 'a'..='z', _]
        // Two such bytes can also pass for one Chinese sign.
        | [before, '\u{3000}'..='\u{9fff}', 'a'..='z', 'a'..='z'] => before.is_ascii_alphabetic(),
        _ => false,
    })
}

/// Returns whether a question mark stands where no question ends, as in `2?r`, `?ABC` or `x ? 5`.
pub(crate) fn has_lost_sign(text: &str) -> bool {
    text.match_indices('?').any(|(place, _)| {
        let (before, after) = (&text[..place], &text[place + 1..]);
        let word = before
            .rsplit(|sign: char| !sign.is_alphabetic())
            .next()
            .unwrap_or_default();
        let is_term = |word: Option<&str>| {
            word.is_some_and(|word| word.parse::<f64>().is_ok() || matches!(word.as_bytes(), [b'a'..=b'z']))
        };
        match after.chars().next() {
            Some(' ') => {
                let mut words = before.split(' ').rev();
                words.next() == Some("") && is_term(words.next()) && is_term(after.split_whitespace().next())
            }
            // `Why?Explain` only lacks a space, and `a.php?id=1` is an address.
            Some(next) => next.is_alphanumeric() && word.chars().count() < 2,
            None => false,
        }
    })
}

/// Returns whether single UTF-8 symbols were decoded as Windows-1252: `â€™` for `’`, `Â°` for `°`, `Ã©` for `é`.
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

/// Returns whether `name` has question marks in place of lost letters. No real name contains one.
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

/// Returns whether `font` is known to draw other characters than its text contains.
pub(crate) fn is_legacy(font: &str) -> bool {
    let font = font.to_lowercase();
    LEGACY_FONTS.iter().any(|legacy| font.starts_with(legacy))
}

/// Returns the indices of the texts that seem to be typed for a legacy font. `texts` come from one column or one
/// language. If enough of the ASCII texts contain [`LEGACY_PIECES`], all ASCII texts are returned, and otherwise none.
pub(crate) fn legacy_font<'a>(texts: impl Iterator<Item = &'a str> + Clone) -> Vec<usize> {
    let is_latin = |text: &str| text.is_ascii() && text.contains(|letter: char| letter.is_ascii_alphabetic());
    let is_sure = |text: &&str| LEGACY_PIECES.iter().any(|piece| text.contains(piece));
    let latin = texts.clone().filter(|text| is_latin(text));
    let (held, sure) = (latin.clone().count(), latin.filter(is_sure).count());
    // Require several matches, because a name may contain such a sequence by chance.
    if sure < 2 || sure * 3 < held {
        return Vec::new();
    }
    let places = texts.enumerate().filter(|(_, text)| is_latin(text));
    places.map(|(place, _)| place).collect()
}

/// Returns whether `text` is a long number that a spreadsheet has shortened: `1.23457E+11` in Excel,
/// `1.23456789012346E+017` in LibreOffice.
pub(crate) fn is_shortened_number(text: &str) -> bool {
    let Some((digits, power)) = text.split_once("E+") else {
        return false;
    };
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    !digits.is_empty() && matches!(power.len(), 2 | 3) && is_number(digits) && is_number(power)
}

/// If `text` is a date that spreadsheets make of `1/2` or `2-1`, returns its day. That is `01-Feb`, `01. Mrz` or `1-mars`
/// in Excel, by the computer's language, and `01/02/26` in LibreOffice.
pub(crate) fn accidental_date(text: &str) -> Option<u8> {
    const MONTHS: &str = "jan feb mar apr may jun jul aug sep oct nov dec mrz mär mai okt dez ene abr ago sept dic fev set out \
        janv févr mars avr juin juil août déc gen mag giu lug ott mrt mei agu des";
    let is_month = |name: &str| {
        MONTHS
            .split(' ')
            .any(|month| month == name.trim_end_matches('.').to_lowercase())
    };
    let (day, rest) = text.split_once(['-', '.', '/'])?;
    // People write `1. Mai` themselves, but not with a zero.
    let month = rest.strip_prefix(' ').filter(|_| day.len() == 2).unwrap_or(rest);
    if is_month(day) {
        // A fraction that is no day and month, such as 1/32, becomes a month and a year.
        return (rest.len() == 2 && rest.parse::<u8>().is_ok_and(|year| year > 31)).then_some(1);
    }
    let day: u8 = day.parse().ok().filter(|_| day.len() <= 2)?;
    match rest.split_once('/') {
        Some((other, year)) if text.len() == 8 && year.len() == 2 => {
            let other: u8 = other.parse().ok().filter(|_| year.parse::<u8>().is_ok())?;
            ((1..=12).contains(&day.min(other)) && day.max(other) <= 31).then_some(day.max(other))
        }
        _ => is_month(month).then_some(day),
    }
}
