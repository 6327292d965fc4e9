//! Guesses what a file's unknown values mean. A suggestion is only shown, and is never applied until the user has
//! accepted it.

use any_ascii::any_ascii;
use ops_api::{DistrictRow, prepare::exams::ExamRow};
use protocol::{choices::Elective, language::Language};

/// The words that application forms use for "all papers".
const ALL: [&str; 5] = ["both", "all", "दोन्ही", "दोनों", "सर्व"];

const ROMAN: [&str; 5] = ["i", "ii", "iii", "iv", "v"];

/// The canonical name of each category and gender, with its other common spellings. The spellings are separated by
/// spaces, and have their own punctuation and spaces removed.
const SPELLINGS: [(&str, &str); 8] = [
    ("sc", "scheduledcaste scheduledcastes अनुसूचितजाती अनुसूचितजाति अजा"),
    ("st", "scheduledtribe scheduledtribes अनुसूचितजमाती अनुसूचितजनजाति अज"),
    (
        "obc",
        "otherbackwardclass otherbackwardclasses इतरमागासवर्ग इतरमागासप्रवर्ग इमाव ओबीसी",
    ),
    ("sbc", "specialbackwardclass विशेषमागासप्रवर्ग विमाप्र"),
    ("ews", "economicallyweakersection आर्थिकदृष्ट्यादुर्बलघटक"),
    ("open", "general gen ur unreserved खुला सामान्य अनारक्षित"),
    ("male", "m पुरुष"),
    ("female", "f स्त्री महिला"),
];

/// The number of leading letters that two words must share to have the same stem.
const STEM_CHARS: usize = 4;

/// Returns the indices of the `exams` that `value` names explicitly: by name, by title, by the end of a title, or as a
/// list of these. The name of another exam in `all` is recognised, but adds no index. Returns `None` if the value is
/// unknown or ambiguous.
pub(super) fn spelt_exams(value: &str, exams: &[&ExamRow], all: &[ExamRow]) -> Option<Vec<usize>> {
    let one = |part: &str| {
        let part = words(part);
        let is_whole = |exam: &ExamRow| words(&exam.name) == part || words(&exam.title) == part;
        let ends = |exam: &ExamRow| !part.is_empty() && words(&exam.title).ends_with(&part);
        let tests: [&dyn Fn(&ExamRow) -> bool; 2] = [&is_whole, &ends];
        for fits in tests {
            let found: Vec<usize> = (0..exams.len()).filter(|place| fits(exams[*place])).collect();
            if !found.is_empty() {
                return (found.len() == 1).then_some(found);
            }
        }
        all.iter().any(|exam| is_whole(exam) || ends(exam)).then(Vec::new)
    };
    one(value).or_else(|| {
        let list = value.to_lowercase().replace(" and ", ",");
        let parts: Vec<Vec<usize>> = list
            .split([',', ';', '&', '+', '/'])
            .map(one)
            .collect::<Option<_>>()?;
        Some(parts.concat())
    })
}

/// Suggests exams for `value`: all of them for a word such as `Both`, or for `P2` the exam whose name or title ends in
/// the same number.
pub(super) fn exams(value: &str, exams: &[&ExamRow]) -> Option<String> {
    let own = words(value);
    let is_all = own.iter().any(|word| ALL.contains(&word.as_str()));
    let numbers: Vec<usize> = own.iter().filter_map(|word| number(word)).collect();
    let ends_so = |text: &str| {
        words(text)
            .last()
            .and_then(|word| number(word))
            .is_some_and(|last| numbers.contains(&last))
    };
    let found = exams
        .iter()
        .filter(|exam| is_all || ends_so(&exam.name) || ends_so(&exam.title));
    let names: Vec<&str> = found.map(|exam| exam.name.as_str()).collect();
    (!names.is_empty()).then(|| names.join(","))
}

/// Suggests the district that sounds like `value` or like one of its words, if there is exactly one.
pub(super) fn district(value: &str, districts: &[DistrictRow]) -> Option<String> {
    let sounding = |key: String| {
        let is_like =
            |district: &&DistrictRow| !key.is_empty() && district.names().any(|name| sound(name) == key);
        only(districts.iter().filter(is_like)).map(|district| district.name.clone())
    };
    sounding(sound(value)).or_else(|| only(words(value).iter().filter_map(|word| sounding(sound(word)))))
}

/// Suggests the code of the language that a word of `value` names, if there is exactly one.
pub(super) fn medium(value: &str) -> Option<String> {
    let words = words(value);
    let is_named = |language: &&Language| {
        let names = [language.english_name, language.own_name].map(sound);
        words.iter().any(|word| names.contains(&sound(word)))
    };
    only(Language::all().iter().filter(is_named)).map(|language| language.code.to_owned())
}

/// Suggests the offered elective that shares the most word stems with `value`. On a tie, the stem that comes first in
/// `value` wins: `Social Science` is `social`. If nothing is offered yet, suggests the value itself.
pub fn elective(value: &str, offered: &[String]) -> Option<String> {
    if offered.is_empty() {
        return value.parse::<Elective>().ok().map(|name| name.to_string());
    }
    let stems = |text: &str| -> Vec<String> {
        words(text)
            .iter()
            .map(|word| word.chars().take(STEM_CHARS).collect())
            .collect()
    };
    let own = stems(value);
    let score = |name: &String| {
        let theirs = stems(name);
        let first = own.iter().position(|stem| theirs.contains(stem))?;
        Some((
            own.iter().filter(|stem| theirs.contains(stem)).count(),
            std::cmp::Reverse(first),
        ))
    };
    let best = offered.iter().filter_map(score).max()?;
    only(offered.iter().filter(|name| score(name) == Some(best))).cloned()
}

/// Suggests "no" if `value` contains a word such as `none`. Otherwise suggests "yes", because forms often name the kind
/// of disability instead.
pub(super) fn disability(value: &str) -> &'static str {
    let denials = ["no", "not", "non", "none", "nil", "null", "normal", "नाही", "नहीं"];
    if words(value).iter().any(|word| denials.contains(&word.as_str())) {
        "no"
    } else {
        "yes"
    }
}

/// Returns a canonical form that is equal for all known spellings of one category or gender.
pub(super) fn plain_spelling(value: &str) -> String {
    let letters = words(value).concat();
    let usual = SPELLINGS
        .iter()
        .find(|(_, others)| others.split(' ').any(|other| other == letters));
    usual.map_or(letters, |(plain, _)| (*plain).to_owned())
}

fn only<T>(mut all: impl Iterator<Item = T>) -> Option<T> {
    all.next().filter(|_| all.next().is_none())
}

/// Splits `text` into lower-case words, at spaces, punctuation and boundaries between letters and digits.
fn words(text: &str) -> Vec<String> {
    let (mut spaced, mut last) = (String::new(), ' ');
    for letter in text.to_lowercase().chars() {
        if letter.is_numeric() != last.is_numeric() {
            spaced.push(' ');
        }
        spaced.push(if letter.is_ascii_punctuation() || matches!(letter, '–' | '—') {
            ' '
        } else {
            letter
        });
        last = letter;
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

fn number(word: &str) -> Option<usize> {
    any_ascii(word).parse().ok().or_else(|| {
        ROMAN
            .iter()
            .position(|roman| *roman == word)
            .map(|place| place + 1)
    })
}

/// Returns a phonetic key for a name in any script: its consonants, without the distinctions in which transliterations
/// differ. A state has few enough districts for so coarse a key.
fn sound(text: &str) -> String {
    let latin = any_ascii(text).to_ascii_lowercase();
    let consonants = latin.chars().filter_map(|letter| match letter {
        'a' | 'e' | 'i' | 'o' | 'u' | 'y' | 'h' => None,
        // The anusvara, a nasal sign of Indian scripts, is transliterated as either `m` or `n`.
        'm' => Some('n'),
        'w' => Some('v'),
        'z' => Some('j'),
        'f' => Some('p'),
        other => other.is_ascii_alphanumeric().then_some(other),
    });
    let mut key: Vec<char> = consonants.collect();
    key.dedup();
    key.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn districts_in_marathi_are_suggested_by_their_sound() {
        let pairs = [
            ("पुणे", "Pune"),
            ("मुंबई", "Mumbai"),
            ("नाशिक", "Nashik"),
            ("नागपूर", "Nagpur"),
            ("ठाणे जिल्हा", "Thane"),
            ("बीड", "Beed"),
        ];
        let districts = pairs.map(|(_, name)| DistrictRow {
            name: name.into(),
            ..DistrictRow::default()
        });
        for (value, name) in pairs {
            assert_eq!(district(value, &districts).as_deref(), Some(name));
        }
        assert_eq!(district("Kolhapur", &districts), None);
    }

    #[test]
    fn the_nearest_offered_elective_is_suggested() {
        let offered = ["science".to_owned(), "social".to_owned()];
        assert_eq!(elective("Maths & Science", &offered).as_deref(), Some("science"));
        assert_eq!(elective("Social Science", &offered).as_deref(), Some("social"));
        assert_eq!(elective("Art", &offered), None);
    }
}
