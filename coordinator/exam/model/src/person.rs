//! Recognises a person by the words of their name and their date of birth.
//!
//! Namesakes exist, so a match under another number is only ever a warning. Nothing here is stored or decides a command,
//! so the rules may change.

use std::{
    borrow::Cow,
    collections::{BTreeSet, HashMap},
};

use crate::Registration;

/// Titles, which are ignored because one list writes them before a name and another leaves them out.
const TITLES: [&str; 12] = [
    "mr",
    "mrs",
    "ms",
    "miss",
    "dr",
    "shri",
    "smt",
    "sau",
    "श्री",
    "श्रीमती",
    "सौ",
    "डॉ",
];

/// A hash that is equal for the same date of birth and the same words of a name, in any order and case.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct PersonKey(u64);

/// The data that decides whether two applications for one exam are from the same person.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Likeness {
    key: PersonKey,
    /// The hash of the mother's given name, taken to be the first word of her name that is not in the applicant's name.
    mother: Option<u64>,
}

impl PersonKey {
    /// Returns `None` if the name or the date of birth is empty. It does not allocate for ASCII names, because every
    /// write of a registration calls it.
    pub fn new(name: &str, date_of_birth: &str) -> Option<Self> {
        let born = (!date_of_birth.is_empty()).then(|| hash(date_of_birth))?;
        Some(Self(words(&comparable(name)).reduce(u64::wrapping_add)? ^ born))
    }

    pub fn of(one: &Registration) -> Option<Self> {
        Self::new(&one.name, &one.details.date_of_birth)
    }

    /// Returns 32 bits of the hash, for an index whose hits are verified afterwards.
    pub fn short(self) -> u32 {
        (self.0 >> 32) as u32
    }
}

impl Likeness {
    /// Returns `None` if the name or the date of birth is empty. The mother's name may be empty.
    pub fn new(name: &str, date_of_birth: &str, mothers_name: &str) -> Option<Self> {
        let (own, mothers) = (comparable(name), comparable(mothers_name));
        Some(Self {
            key: PersonKey::new(name, date_of_birth)?,
            mother: words(&mothers).find(|word| words(&own).all(|own| own != *word)),
        })
    }

    pub fn of(one: &Registration) -> Option<Self> {
        Self::new(&one.name, &one.details.date_of_birth, &one.details.mothers_name)
    }

    /// Returns whether both have the same [`PersonKey`] and do not name different mothers.
    pub fn matches(self, other: Self) -> bool {
        self.key == other.key
            && self
                .mother
                .zip(other.mother)
                .is_none_or(|(own, theirs)| own == theirs)
    }

    /// Groups the applicants who match at least one other, in linear time. Each group keeps the input order, and the
    /// groups are sorted.
    pub fn groups<T: Ord>(all: Vec<(Self, T)>) -> Vec<Vec<T>> {
        let mut seen = HashMap::<PersonKey, (u32, bool)>::with_capacity(all.len());
        for (one, _) in &all {
            let (count, lacks_mother) = seen.entry(one.key).or_default();
            *count += 1;
            *lacks_mother |= one.mother.is_none();
        }
        let mut groups = HashMap::<Self, Vec<T>>::new();
        for (mut one, applicant) in all {
            if let (2.., lacks_mother) = seen[&one.key] {
                // An applicant without a mother's name matches all their namesakes, so the mothers are then ignored.
                one.mother.take_if(|_| lacks_mother);
                groups.entry(one).or_default().push(applicant);
            }
        }
        let mut groups: Vec<_> = groups.into_values().filter(|group| group.len() > 1).collect();
        groups.sort();
        groups
    }
}

/// Returns whether a list's name and date of birth contradict nothing that is `known` about a candidate number, which are
/// pairs of a name and a date of birth. Any date may be empty.
///
/// A known name must have the same words. One name may lack some of the other's words if it keeps two, and either those are
/// initials or the date of birth is the same.
pub fn is_known_as<'a, I>((name, born): (&str, &str), known: impl Fn() -> I) -> bool
where
    I: Iterator<Item = (&'a str, &'a str)>,
{
    let words_of = |name: &str| -> BTreeSet<_> {
        let word = |text: &str| (hash(text), text.chars().count() == 1);
        spelt_words(&comparable(name)).map(word).collect()
    };
    let own = words_of(name);
    let has_name = |(name, date): (&str, &str)| {
        let other = words_of(name);
        let shared = own.intersection(&other).count();
        let is_shortened = shared >= 2 && shared == own.len().min(other.len());
        let lacks_initials = own
            .symmetric_difference(&other)
            .all(|(_, is_initial)| *is_initial);
        own == other || (is_shortened && (lacks_initials || (!born.is_empty() && date == born)))
    };
    let dates = || known().map(|(_, date)| date);
    known().any(has_name)
        && (born.is_empty() || dates().any(|date| date == born) || dates().all(str::is_empty))
}

/// Normalises a name by the rule for typed answers, so that names which look the same compare equal.
fn comparable(name: &str) -> Cow<'_, str> {
    if name.is_ascii() {
        name.into()
    } else {
        qti::typed::comparable(name).into()
    }
}

fn words(name: &str) -> impl Iterator<Item = u64> {
    spelt_words(name).map(hash)
}

fn spelt_words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|letter: char| letter.is_whitespace() || matches!(letter, '.' | ',' | '-'))
        .filter(|word| !word.is_empty() && !TITLES.iter().any(|title| title.eq_ignore_ascii_case(word)))
}

/// Hashes a word with FNV-1a, ignoring case and apostrophes. The bits are then mixed, because the hashes of a name's
/// words are added together.
fn hash(word: &str) -> u64 {
    let letters = word.chars().filter(|letter| !matches!(letter, '\'' | '`'));
    let sum = letters
        .flat_map(char::to_lowercase)
        .fold(0xcbf2_9ce4_8422_2325, |sum: u64, letter| {
            (sum ^ u64::from(letter)).wrapping_mul(0x0100_0000_01b3)
        });
    let mixed = (sum ^ (sum >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed ^ (mixed >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    const BORN: &str = "1988-05-06";

    #[test]
    fn a_list_means_a_known_person_only_if_neither_name_nor_date_contradicts() {
        let known = [("KALE ASHA SURESH", BORN), ("Asha Suresh Kale", "")];
        for (listed, expected) in [
            (("Smt. Asha Suresh Kale", BORN), true),
            (("Asha Suresh Kale", ""), true),
            (("Asha Kale", BORN), true),
            (("Asha Kale", ""), false),
            (("Asha Suresh R. Kale", ""), true),
            (("Kale", BORN), false),
            (("Usha Suresh Kale", BORN), false),
            (("Ganesh Pawar", BORN), false),
            (("Asha Suresh Kale", "1999-09-09"), false),
        ] {
            assert_eq!(is_known_as(listed, || known.into_iter()), expected, "{listed:?}");
        }
        assert!(is_known_as(("Om Patil", BORN), || [("Patil Om", "")].into_iter()));
    }

    #[test]
    fn order_case_and_titles_do_not_count_but_every_word_and_the_date_do() {
        let asha = PersonKey::new("Asha Suresh Patil", BORN);
        for name in ["PATIL, ASHA  SURESH", "Smt.Asha Suresh-Patil"] {
            assert_eq!(PersonKey::new(name, BORN), asha, "{name}");
        }
        assert_eq!(
            PersonKey::new("सौ. आशा पाटील", BORN),
            PersonKey::new("पाटील आशा", BORN)
        );
        for (name, born) in [
            ("Asha Patil", BORN),
            ("Usha Suresh Patil", BORN),
            ("Asha Suresh Patil", "1988-06-05"),
        ] {
            assert_ne!(PersonKey::new(name, born), asha, "{name}");
        }
        assert_eq!(
            PersonKey::new("Asha Patil", "").or(PersonKey::new("Mr.", BORN)),
            None
        );
    }

    #[test]
    fn what_cannot_be_seen_hides_nobody() {
        for (plain, disguised) in [
            ("Asha Patil", "Asha Pa\u{ad}til"),
            ("Asha Patil", "\u{feff}As\u{200b}ha \u{200e} Patil"),
            ("Asha D'Souza-Patil", "Asha D’Souza\u{2011}Patil"),
            ("\u{91c}\u{93c}ोया खान", "\u{95b}ोया खान"),
        ] {
            assert_eq!(
                Likeness::new(disguised, BORN, disguised),
                Likeness::new(plain, BORN, plain),
                "{plain}"
            );
        }
    }

    #[test]
    fn another_mother_tells_namesakes_apart_and_an_unknown_one_does_not() {
        let of = |mother: &&str| Likeness::new("Asha Patil", BORN, mother).unwrap();
        let groups = |mothers: &[&str]| Likeness::groups(mothers.iter().map(of).zip(0..).collect());
        assert_eq!(groups(&["Lata", "Patil Mira", "PATIL LATA"]), [[0, 2]]);
        assert_eq!(groups(&["Lata", "Mira", ""]), [[0, 1, 2]]);
        assert!(of(&"Lata").matches(of(&"")) && !of(&"Lata Patil").matches(of(&"Mira Patil")));
    }

    #[test]
    fn a_states_list_has_only_the_pairs_that_were_put_in() {
        let one = |row: u32| {
            let person = row % 475_000;
            let name = format!("Given{} Family{}", person % 700, person / 700);
            (Likeness::new(&name, BORN, "Lata").unwrap(), row)
        };
        let pairs: Vec<_> = (0..669).map(|row| vec![row, row + 475_000]).collect();
        assert_eq!(Likeness::groups((0..475_669).map(one).collect()), pairs);
    }
}
