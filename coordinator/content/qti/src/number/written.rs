//! The grammar of numbers as people write them. The exam page has the same in `question/number.js`, and both are tested
//! against `node/web/tests/numbers.json`.

use super::Number;
use crate::typed::plain_number;

/// The codes of the languages that write a decimal comma.
const COMMA_LANGUAGES: &str = "af az be bg bs ca cs da de el es et eu fi fr gl hr hu hy id is it ka kk lt lv mk nb nl nn no pl pt ro ru sk sl sq sr sv tr uk uz vi";

/// The sign before a number's decimal places. The other sign separates thousands.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum DecimalSign {
    /// As in `1,250.5`.
    #[default]
    Point,
    /// As in `1.250,5`.
    Comma,
}

impl DecimalSign {
    /// Returns the sign of the language with this code.
    pub fn of_language(code: &str) -> Self {
        if COMMA_LANGUAGES.split(' ').any(|one| one == code) {
            Self::Comma
        } else {
            Self::Point
        }
    }

    /// Returns the sign that is not `self`.
    #[must_use]
    pub fn other(self) -> Self {
        match self {
            Self::Point => Self::Comma,
            Self::Comma => Self::Point,
        }
    }

    /// Returns the sign as it is typed.
    pub fn character(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }
}

impl Number {
    /// Reads a number with digits of any script, and with or without groups. `sign` decides only where the text has two
    /// readings, as `3,142` has.
    pub fn read(text: &str, sign: DecimalSign) -> Option<Self> {
        Self::read_strictly(text, sign).or_else(|| Self::read_strictly(text, sign.other()))
    }

    /// Reads a number in which only `sign` may precede decimal places.
    pub fn read_strictly(text: &str, sign: DecimalSign) -> Option<Self> {
        let plain = plain_number(text).replace('–', "-");
        let plain = plain.split_whitespace().collect::<Vec<_>>().join(" ");
        let digits = plain.strip_prefix(['-', '+']).unwrap_or(&plain);
        let (minus, digits) = (&plain[..plain.len() - digits.len()], digits.trim_start());
        let (whole, places) = digits.split_once(sign.character()).unwrap_or((digits, ""));
        let separator = if whole.contains(' ') {
            ' '
        } else {
            sign.other().character()
        };
        let groups: Vec<&str> = whole.split(separator).collect();
        let is_valid = are_groups(&groups) && !whole.starts_with(['-', '+']);
        let point = if places.is_empty() { "" } else { "." };
        format!("{minus}{}{point}{places}", groups.concat())
            .parse()
            .ok()
            .filter(|_| is_valid)
    }
}

/// Whether digits are grouped as in India (1,00,000), as elsewhere (100,000), or not at all.
fn are_groups(groups: &[&str]) -> bool {
    let [first, middle @ .., last] = groups else {
        return true;
    };
    let have = |width| (1..=width).contains(&first.len()) && middle.iter().all(|group| group.len() == width);
    !first.starts_with('0') && last.len() == 3 && (have(2) || have(3))
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    #[test]
    fn numbers_are_read_as_the_exam_page_reads_them() {
        let vectors: Value =
            serde_json::from_str(include_str!("../../../../../node/web/tests/numbers.json")).unwrap();
        assert_eq!(vectors["comma_languages"], COMMA_LANGUAGES);
        for vector in vectors["typed_english_german"].as_array().unwrap() {
            for (language, sent) in [("en", &vector[1]), ("de", &vector[2])] {
                // The scorer parses what the page sends, and that must equal a key that was typed in the same way.
                let scored = sent.as_str().map(|sent| sent.parse::<Number>().unwrap());
                let key = Number::read(vector[0].as_str().unwrap(), DecimalSign::of_language(language));
                assert_eq!(key, scored, "{vector} in {language}");
            }
        }
    }
}
