//! Matches search text against candidates. A list may have `पाटील` where a clerk types `Patil`, so names are also
//! compared by a phonetic key. That errs towards too many matches, so such matches rank last.

use std::{cell::RefCell, collections::HashMap};

use any_ascii::any_ascii;
use protocol::ids::CandidateId;
use state::Person;

/// The minimum length at which a phonetic key may match as a prefix. A shorter key must match a whole word, because as
/// a prefix it would match most names.
const PREFIX_LETTERS_MIN: usize = 4;

/// Replacements that unify different Latin spellings of one sound. They are applied in this order.
const SPELLINGS: [(&str, &str); 13] = [
    ("shaik", "shek"),
    ("sheik", "shek"),
    ("dny", "jn"),
    ("ee", "i"),
    ("oo", "u"),
    ("ou", "u"),
    ("ru", "ri"),
    ("w", "v"),
    ("x", "ks"),
    ("z", "j"),
    ("f", "p"),
    ("q", "k"),
    ("y", "i"),
];

pub(super) struct Search {
    pub(super) number: Option<CandidateId>,
    roll: String,
    /// Each word of the search text in lower case, with its phonetic key.
    words: Vec<(String, String)>,
    /// A cache of the phonetic keys of the words in candidates' names. Most words occur in many names.
    keys: RefCell<HashMap<String, String>>,
}

/// The kinds of match, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    Number,
    Roll,
    Name,
    Sound,
}

impl Search {
    pub(super) fn new(text: &str) -> Self {
        Self {
            number: any_ascii(text.trim()).parse().ok(),
            keys: RefCell::default(),
            roll: plain(text),
            words: words(text)
                .map(|word| (word.to_lowercase(), phonetic_key(word)))
                .collect(),
        }
    }

    /// Returns how well a candidate matches, or `None` if they do not. Without a match by number or roll number, every
    /// word must match the name or the district, in any order, and at least one must match the name.
    pub(super) fn rank(&self, number: CandidateId, person: Person, district: &str) -> Option<Rank> {
        if self.number == Some(number) {
            return Some(Rank::Number);
        }
        if let Some(rank) = self.rank_roll(person.roll) {
            return Some(rank);
        }
        let name = person.name.to_lowercase();
        let mut worst = None;
        for (word, key) in &self.words {
            let rank = if name.contains(word) {
                Rank::Name
            } else if self.sounds_like(&name, key) {
                Rank::Sound
            } else if self.sounds_like(district, key) {
                continue;
            } else {
                return None;
            };
            worst = worst.max(Some(rank));
        }
        worst
    }

    /// Returns [`Rank::Roll`] if the search text equals `roll`, which is a roll number, an ID or an application number.
    pub(super) fn rank_roll(&self, roll: &str) -> Option<Rank> {
        // This runs for everybody, so the usual case allocates nothing.
        let is_same = if roll.is_ascii() {
            let signs = roll.bytes().filter(u8::is_ascii_alphanumeric);
            signs.map(|sign| sign.to_ascii_lowercase()).eq(self.roll.bytes())
        } else {
            self.roll == plain(roll)
        };
        (is_same && !self.roll.is_empty()).then_some(Rank::Roll)
    }

    fn sounds_like(&self, name: &str, key: &str) -> bool {
        let mut keys = self.keys.borrow_mut();
        let is_alike =
            |theirs: &str| theirs == key || (key.len() >= PREFIX_LETTERS_MIN && theirs.starts_with(key));
        !key.is_empty()
            && words(name).any(|word| match keys.get(word) {
                Some(theirs) => is_alike(theirs),
                None => is_alike(keys.entry(word.to_owned()).or_insert(phonetic_key(word))),
            })
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|letter: char| letter.is_whitespace() || matches!(letter, '.' | ',' | '-'));
    words.filter(|word| !word.is_empty())
}

/// Transliterates `text` to lower-case ASCII, and keeps only letters and digits.
fn plain(text: &str) -> String {
    let mut plain = any_ascii(text);
    plain.retain(|letter| letter.is_ascii_alphanumeric());
    plain.make_ascii_lowercase();
    plain
}

/// Returns a word's phonetic key. It drops what spellings of one name tend to differ in: `a`, which Devanagari mostly
/// does not write, `h`, and doubled letters.
fn phonetic_key(word: &str) -> String {
    let mut latin = plain(&word.replace(['ृ', 'ऋ'], "ri"));
    if latin.contains(|letter: char| letter.is_ascii_digit()) {
        return String::new();
    }
    for (from, to) in SPELLINGS {
        if latin.contains(from) {
            latin = latin.replace(from, to);
        }
    }
    let letters = latin
        .chars()
        .enumerate()
        .filter_map(|(place, letter)| match letter {
            'a' | 'h' if place > 0 => None,
            // The anusvara (nasal sign) is transliterated as either `m` or `n`.
            'm' if place > 0 => Some('n'),
            other => Some(other),
        });
    let mut key: Vec<char> = letters.collect();
    key.dedup();
    key.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use protocol::ids::DistrictId;

    use super::*;

    fn rank(text: &str, name: &str) -> Option<Rank> {
        let person = Person {
            name,
            roll: "PUN-0042",
            district: DistrictId(1),
            group: state::Group::Batch(""),
        };
        Search::new(text).rank(CandidateId(27_001), person, "Pune")
    }

    #[test]
    fn a_number_a_roll_number_and_parts_of_a_name_find_a_candidate() {
        for (text, expected) in [
            ("27001", Some(Rank::Number)),
            (" २७००१ ", Some(Rank::Number)),
            ("pun 0042", Some(Rank::Roll)),
            ("KULK, sun", Some(Rank::Name)),
            ("Suneeta Kulkarni", Some(Rank::Sound)),
            ("sunita pune", Some(Rank::Name)),
            ("पुणे Sunita", Some(Rank::Name)),
            ("Sunita Nagpur", None),
            ("Pune", None),
            ("Sunita Patil", None),
            ("2700", None),
            ("...", None),
            ("%", None),
        ] {
            assert_eq!(rank(text, "Sunita R. Kulkarni"), expected, "{text}");
        }
        assert_eq!(rank("कुलक", "सुनीता कुलकर्णी"), Some(Rank::Name));
        assert_eq!(rank("kulk", "सुनीता कुलकर्णी"), Some(Rank::Sound));
    }

    #[test]
    fn each_name_finds_its_spelling_in_the_other_script_and_none_of_the_others() {
        let latin = "Patil Deshmukh Shinde Kamble Chavan Gaikwad Pawar Jadhav Joshi Asha Pooja Deepak Laxmi Dnyaneshwar Krishna Amruta \
                     Choudhari Fatima Sanjay Bhosale Waghmare Zende Shaikh";
        let devanagari = "पाटील देशमुख शिंदे कांबळे चव्हाण गायकवाड पवार जाधव जोशी आशा पूजा दीपक लक्ष्मी ज्ञानेश्वर कृष्णा अमृता \
                          चौधरी फातिमा संजय भोसले वाघमारे झेंडे शेख";
        for (typed, roster) in [(latin, devanagari), (devanagari, latin)] {
            for (text, expected) in words(typed).zip(words(roster)) {
                let found: Vec<&str> = words(roster).filter(|name| rank(text, name).is_some()).collect();
                assert_eq!(found, [expected], "{text}");
            }
        }
    }
}
