//! Normalises typed text for comparison with a key: **what looks the same is the same**, whatever keyboard produced it.
//! The same rule applies to every kind of question; `papers::scoring` and [`crate`] use it.
//!
//! Keyboards and programs encode one word in several ways: a vowel sign in two pieces, with or without a joiner, curly
//! quotes, digits of another script. Words that look different stay different. Case is left to the caller.

use serde::{Deserialize, Serialize};
use unicode_normalization::{UnicodeNormalization as _, char::decompose_compatible};

const RA: char = 'र';
const EYELASH_RA: char = 'ऱ';
const VIRAMA: char = '\u{94d}';
const JOINER: char = '\u{200d}';

/// The code point of the digit zero in each supported script. The other nine digits follow it.
const ZEROS: [u32; 35] = [
    0x660, 0x6f0, 0x7c0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66, 0xde6, 0xe50, 0xed0,
    0xf20, 0x1040, 0x1090, 0x17e0, 0x1810, 0x1946, 0x19d0, 0x1a80, 0x1a90, 0x1b50, 0x1bb0, 0x1c40, 0x1c50,
    0xa620, 0xa8d0, 0xa900, 0xa9d0, 0xa9f0, 0xaa50, 0xabf0,
];

/// Normalises `text` for comparison. The result is empty if the text has nothing visible.
pub fn comparable(text: &str) -> String {
    let text = if text.is_ascii() && !text.contains('`') {
        text.to_owned()
    } else {
        whole_letters(&plain(text))
    };
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// How capitals are ignored when a typed text is compared. Each key stores its rule, so a sealed paper keeps its marks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum CaseFolding {
    /// Both texts are put in lower case. Papers that were sealed before 0.9.0 have this rule.
    #[default]
    Lower,
    /// Unicode's full case folding, in which `STRASSE` equals `Straße`.
    Unicode,
    /// Unicode's folding for Turkish and Azerbaijani, in which `İ` is the capital of `i`, and `I` that of `ı`.
    Turkic,
}

impl CaseFolding {
    /// Returns the rule for a new question in the language with this code.
    pub fn of_language(code: &str) -> Self {
        if matches!(code, "tr" | "az") {
            Self::Turkic
        } else {
            Self::Unicode
        }
    }

    /// Whether this is the rule of a stored key that names none.
    pub fn is_lower(&self) -> bool {
        *self == Self::Lower
    }

    /// Returns `text` in a form that is equal for all its capitalisations.
    pub fn fold(self, text: &str) -> String {
        match self {
            Self::Lower => text.to_lowercase(),
            Self::Unicode => caseless::default_case_fold_str(text).nfc().collect(),
            Self::Turkic => Self::Unicode.fold(&text.replace('İ', "i").replace('I', "ı")),
        }
    }
}

/// Converts a number's digits and separators to ASCII, and removes direction marks. All other characters are kept.
pub fn plain_number(text: &str) -> String {
    text.chars()
        .filter(|character| !is_direction_mark(*character))
        .map(ascii_in_number)
        .collect()
}

fn ascii_in_number(character: char) -> char {
    match character {
        '\u{66a}' => '%',
        '\u{66b}' => '.',
        '\u{66c}' => ',',
        '−' => '-',
        _ => digit(character).unwrap_or(character),
    }
}

/// Removes invisible characters, and maps look-alike characters of every script to one form.
fn plain(text: &str) -> String {
    // Older keyboards write the र of दऱ्या as ra, virama and joiner. Convert it before joiners are removed, because
    // दर्या is a different word.
    let older: String = [RA, VIRAMA, JOINER].iter().collect();
    let text = text.replace(&older, &String::from_iter([EYELASH_RA, VIRAMA]));
    // The old encoding of Bengali khanda ta, from before it had its own code point.
    let text = text.replace("\u{9a4}\u{9cd}\u{200d}", "\u{9ce}");
    let mut plain = String::with_capacity(text.len());
    for character in text.chars().filter(|character| !is_invisible(*character)) {
        match character {
            '‘' | '’' | '‚' | '‛' | '′' | '´' | '`' => plain.push('\''),
            '“' | '”' | '„' | '‟' | '″' => plain.push('"'),
            '‐' | '‑' | '‒' | '–' | '—' | '―' | '−' => plain.push('-'),
            // Do not decompose these: 10² is not 102, and 1½ is not 11/2.
            _ if is_raised_or_fraction(character) => plain.push(character),
            _ => decompose_compatible(character, |part| plain.extend(arabic(ascii_in_number(part)))),
        }
    }
    plain.nfc().collect()
}

/// Unifies the letters that Arabic, Urdu and Sindhi keyboards encode differently. Returns `None` for optional marks,
/// which are dropped. Sindhi's swash kaf (U+06AA), and Urdu's yeh barree (U+06D2) and heh doachashmee (U+06BE), are
/// distinct letters and are kept.
fn arabic(character: char) -> Option<char> {
    Some(match character {
        // Tatweel and vowel marks. Madda and hamza (U+0653 to U+0655) are part of the spelling.
        '\u{640}' | '\u{64b}'..='\u{652}' | '\u{656}'..='\u{658}' | '\u{670}' => return None,
        // Yeh, kaf, heh and teh marbuta.
        '\u{649}' | '\u{64a}' => '\u{6cc}',
        '\u{643}' => '\u{6a9}',
        '\u{647}' | '\u{6d5}' => '\u{6c1}',
        '\u{629}' => '\u{6c3}',
        '\u{60c}' => ',',
        '\u{61b}' => ';',
        '\u{61f}' => '?',
        '\u{6d4}' => '.',
        other => other,
    })
}

/// Returns whether `character` is invisible, like joiners, direction marks and soft hyphens, which keyboards and word
/// processors add or omit freely.
fn is_invisible(character: char) -> bool {
    is_direction_mark(character)
        || matches!(character, '\u{ad}' | '\u{34f}' | '\u{200b}'..='\u{200d}' | '\u{2060}'..='\u{2065}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}')
}

fn is_direction_mark(character: char) -> bool {
    matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

fn is_raised_or_fraction(character: char) -> bool {
    matches!(character, '²' | '³' | '¹' | '¼'..='¾' | '\u{2070}'..='\u{207f}' | '\u{2150}'..='\u{215f}' | '\u{2189}')
}

/// Converts a digit of a supported script, such as Devanagari or Arabic, to its ASCII digit. Returns `None` for other
/// characters.
pub fn digit(character: char) -> Option<char> {
    if character.is_ascii() {
        return character.is_ascii_digit().then_some(character);
    }
    let code = u32::from(character);
    let zero = ZEROS.iter().find(|zero| (**zero..**zero + 10).contains(&code))?;
    char::from_digit(code - zero, 10)
}

/// Composes vowels and vowel signs that were typed in pieces, such as अ + ा for आ. Unicode advises against these
/// sequences.
fn whole_letters(text: &str) -> String {
    let mut whole = String::with_capacity(text.len());
    text.chars().for_each(|character| add(&mut whole, character));
    whole
}

/// Appends `character` to the composed text `whole`. A newly composed character may in turn combine with the one before
/// it.
fn add(whole: &mut String, character: char) {
    let before = whole.chars().next_back();
    match before.and_then(|before| joined(before, character)) {
        Some(joined) => {
            whole.pop();
            joined.chars().for_each(|part| add(whole, part));
        }
        None if character == 'इ' && whole.ends_with("र्") => {
            whole.truncate(whole.len() - "र्".len());
            whole.push('ई');
        }
        None if character == ':' => whole.push(before.and_then(visarga_after).unwrap_or(':')),
        None => whole.push(character),
    }
}

/// Returns the visarga, which looks like a colon, of the script that `letter` belongs to.
fn visarga_after(letter: char) -> Option<char> {
    match letter {
        '\u{900}'..='\u{963}' => Some('\u{903}'),
        '\u{980}'..='\u{9e3}' => Some('\u{983}'),
        '\u{a80}'..='\u{ae3}' => Some('\u{a83}'),
        '\u{c00}'..='\u{c63}' => Some('\u{c03}'),
        '\u{c80}'..='\u{ce3}' => Some('\u{c83}'),
        _ => None,
    }
}

/// Returns the standard spelling that the sequence `first`, `second` looks like, if there is one.
fn joined(first: char, second: char) -> Option<&'static str> {
    Some(match (first, second) {
        ('अ', 'ा') => "आ",
        ('अ', 'ॅ') => "ॲ",
        ('अ', 'ॉ') | ('आ', 'ॅ') => "ऑ",
        ('अ', 'ो') | ('आ', 'े') => "ओ",
        ('अ', 'ौ') | ('आ', 'ै') => "औ",
        ('उ', 'ु') => "ऊ",
        ('ए', 'े') => "ऐ",
        ('ए', 'ॅ') => "ऍ",
        ('ा', 'ॅ') | ('ॅ', 'ा') => "ॉ",
        ('ा', 'े') | ('े', 'ा') => "ो",
        ('ा', 'ै') | ('ै', 'ा') => "ौ",
        // A crescent with a dot above can be typed as one sign (candrabindu) or as two.
        ('ॅ', 'ं') => "ँ",
        ('ॉ', 'ं') => "ाँ",
        ('ॲ', 'ं') => "अँ",
        ('ऑ', 'ं') => "आँ",
        // Bengali.
        ('অ', 'া') => "আ",
        ('ব', '\u{9bc}') => "র",
        // Gujarati.
        ('અ', 'ા') => "આ",
        ('અ', 'ૅ') => "ઍ",
        ('અ', 'ે') => "એ",
        ('અ', 'ૈ') => "ઐ",
        ('અ', 'ૉ') | ('આ', 'ૅ') => "ઑ",
        ('અ', 'ો') | ('આ', 'ે') => "ઓ",
        ('અ', 'ૌ') | ('આ', 'ૈ') => "ઔ",
        ('ા', 'ૅ') | ('ૅ', 'ા') => "ૉ",
        ('ા', 'ે') | ('ે', 'ા') => "ો",
        ('ા', 'ૈ') | ('ૈ', 'ા') => "ૌ",
        // Telugu.
        ('ఒ', '\u{c55}') => "ఓ",
        ('ఒ', 'ౌ') => "ఔ",
        ('ి', '\u{c55}') => "ీ",
        ('ె', '\u{c55}') => "ే",
        ('ొ', '\u{c55}') => "ో",
        // Kannada.
        ('ಉ', 'ಾ') => "ಊ",
        ('ಒ', 'ೌ') => "ಔ",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn what_looks_the_same_is_the_same() {
        for (one, other) in [
            ("New  Delhi", " New Delhi\n"),
            ("कॉलेज", "का\u{945}लेज"),
            ("कॉलेज", "क\u{945}\u{93e}लेज"),
            ("ॲप", "अ\u{945}प"),
            ("ओळख", "आ\u{947}ळख"),
            ("ओळख", "अ\u{93e}\u{947}ळख"),
            ("ओळख", "अ\u{947}\u{93e}ळख"),
            ("भाई", "भार्इ"),
            ("बँक", "ब\u{945}\u{902}क"),
            ("काँग्रेस", "कॉंग्रेस"),
            ("दुःख", "दु:ख"),
            ("ड\u{93c}", "\u{95c}"),
            ("\u{929}", "\u{928}\u{93c}"),
            ("दऱ्या", "दर्\u{200d}या"),
            ("क्ष", "क्\u{200c}ष"),
            ("1960", "१९६०"),
            ("1960", "१९६०\u{200e}"),
            ("1960", "１９６０"),
            ("H₂O", "H2O"),
            ("don’t", "don't"),
            ("don`t", "don't"),
            ("“Pune”", "\"Pune\""),
            ("co\u{ad}op", "coop"),
            ("1947–1950", "1947-1950"),
            ("ﬁne…", "fine..."),
            ("a\u{a0}b", "a b"),
        ] {
            assert_eq!(comparable(one), comparable(other), "{one} / {other}");
        }
        assert_eq!(comparable(" \u{200b}\t\u{200f}"), "");
    }

    #[test]
    fn keyboards_of_the_other_mediums_give_the_same_word() {
        for (one, other) in [
            ("کراچی", "\u{643}راچ\u{64a}"),
            ("اردو", "ا\u{64f}ر\u{652}دو"),
            ("شہر", "ش\u{640}\u{647}ر"),
            ("لا", "\u{fefb}"),
            ("کوئی", "کو\u{6cc}\u{654}\u{649}"),
            ("\u{6c2}", "\u{6c0}"),
            ("উৎসব", "উত\u{9cd}\u{200d}সব"),
            ("দুঃখ", "দু:খ"),
            ("ઓમ", "અ\u{abe}\u{ac7}મ"),
            ("నేల", "న\u{c46}\u{c55}ల"),
            ("ಕ\u{ccb}", "ಕ\u{cc6}\u{cc2}\u{cd5}"),
        ] {
            assert_eq!(comparable(one), comparable(other), "{one} / {other}");
        }
    }

    #[test]
    fn numbers_of_every_medium_are_read_alike_in_files_and_answers() {
        for number in [
            "१२.५",
            "১২.৫",
            "૧૨.૫",
            "౧౨.౫",
            "೧೨.೫",
            "١٢٫٥",
            "\u{200f}۱۲٫۵\u{61c}",
        ] {
            assert_eq!([plain_number(number), comparable(number)], ["12.5"; 2]);
        }
    }

    #[test]
    fn what_looks_different_stays_different() {
        for (one, other) in [
            ("दऱ्या", "दर्या"),
            ("Delhi", "Delhi."),
            ("Delhi", "delhi"),
            ("10²", "102"),
            ("1½", "11/2"),
            ("दिन", "दीन"),
            ("१:२", "१ः२"),
            ("ڪل", "کل"),
            ("بہار", "بھار"),
            ("لڑکی", "لڑکے"),
            ("آم", "ام"),
            ("ہاں", "ہان"),
            ("5x3", "5*3"),
            ("हिंदी", "हिन्दी"),
        ] {
            assert_ne!(comparable(one), comparable(other), "{one} / {other}");
        }
    }

    proptest! {
        #[test]
        fn it_is_its_own_comparable_form(text in "[ाॅेैअआएउुर्इंa-c1-3१-३ :’\u{200d}\u{93c}ड]{0,12}|[\u{620}-\u{655}\u{6c0}-\u{6d5}\u{fe70}-\u{fe8c}]{0,8}|.{0,12}") {
            let once = comparable(&text);
            prop_assert_eq!(comparable(&once), once);
        }
    }
}
