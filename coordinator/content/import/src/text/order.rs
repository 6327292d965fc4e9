//! Detects texts that depend on the order of options or questions: `None of these`, `Both A and B`,
//! `Read the passage and answer questions 1 to 3`. Options and questions are shuffled for each candidate, except where
//! such a text occurs.

mod phrases;

use std::borrow::Cow;

use qti::typed::comparable;

use self::phrases::{BESIDE, LETTERS, NUMBER, NUMBERED, ONLY, POINTING, QUESTIONS};

/// The languages whose words for `all`, `none`, `both` and `above` are in [`POINTING`].
const LANGUAGES: &str = "en mr hi ur sd bn gu kn te ta pa es pt de fr it id tr";

/// The words for `and` and `or` that are letters or mean something else in English, so that they count only between labels.
const FOREIGN_JOINS: &str = "y e o u ou et und oder dan atau ve veya en of i மற்றும் ਅਤੇ";

pub(crate) fn has_phrases(language: &str) -> bool {
    LANGUAGES.split(' ').any(|code| code == language)
}

/// Rewrites an option that joins labels in another language, so that `A y B son correctas` becomes `A and B`.
fn in_english(option: &str) -> Cow<'_, str> {
    let is_label = |word: &str| {
        matches!(word.trim_matches(['(', ')', ',', '.']).as_bytes(), [b'A'..=b'F'])
            || matches!(word.as_bytes(), [.., b'a'..=b'f', b')'] if word.len() < 4)
    };
    let words: Vec<&str> = option.split_whitespace().collect();
    let joins = |three: &[&str]| {
        is_label(three[0]) && is_label(three[2]) && FOREIGN_JOINS.split(' ').any(|join| join == three[1])
    };
    // A longer text speaks of things that are called A and B.
    if words.len() > 8 || !words.windows(3).any(joins) {
        return option.into();
    }
    words
        .into_iter()
        .filter(|word| is_label(word))
        .collect::<Vec<_>>()
        .join(" and ")
        .into()
}

/// Returns whether an option may refer to others: it has a word such as `above`, `these`, `all` or `none`, or names
/// labels as in `A and C` or `only 2`. This errs towards `true`, because a fixed order harms nobody, whereas a shuffled
/// `All above` has no right answer.
pub(crate) fn may_refer_to_others(option: &str) -> bool {
    let text = comparable(&in_english(option)).to_lowercase();
    let text = text.replace([',', '&', '\u{60c}'], " and ");
    let is_sign = |letter: char| letter.is_whitespace() || "()[].:;!?'\"-–।۔".contains(letter);
    let words: Vec<&str> = text.split(is_sign).filter(|word| !word.is_empty()).collect();
    let is_label = |word: &str| {
        is_letter(word)
            || matches!(word, "i" | "ii" | "iii" | "iv")
            || (is_number(word) && word.chars().count() == 1)
    };
    let is_singled_out =
        |pair: &[&str]| pair.iter().any(|word| ONLY.has(word)) && pair.iter().any(|word| is_label(word));
    let are_joined = |three: &[&str]| is_label(three[0]) && BESIDE.has(three[1]) && is_label(three[2]);
    POINTING.are_among(&words) || words.windows(2).any(is_singled_out) || words.windows(3).any(are_joined)
}

/// Returns whether an option consists of other options' letters, as in `Both A and B` and `(a) & (c) only`.
pub(crate) fn names_letters(option: &str) -> bool {
    let named = named(option);
    let lower = comparable(option).to_lowercase();
    let is_one = || lower.split_whitespace().any(|word| ONLY.has(word));
    !named.is_empty() && named.iter().all(|word| is_letter(word)) && (named.len() > 1 || is_one())
}

/// Returns the lower-case words that an option joins with commas or connecting words: `Both A and B` gives `a` and `b`.
/// Empty if it has neither a connecting word nor a comma.
pub(crate) fn named(option: &str) -> Vec<String> {
    let text = comparable(&in_english(option)).to_lowercase().replace(',', " ");
    let words = text
        .split_whitespace()
        .map(|word| word.trim_matches(['(', ')', '.', '।']));
    let named = words.filter(|word| !BESIDE.has(word));
    let is_joined = text.split_whitespace().any(|word| BESIDE.has(word)) || option.contains([',', '\u{60c}']);
    named.filter(|_| is_joined).map(str::to_owned).collect()
}

fn is_letter(word: &str) -> bool {
    matches!(word.as_bytes(), [b'a'..=b'f']) || LETTERS.has(word)
}

/// Returns whether `word` is a number, or a range such as `1-3`.
fn is_number(word: &str) -> bool {
    let mut letters = word.chars();
    letters
        .next()
        .is_some_and(|first| super::digits::digit(first).is_some())
        && letters.all(|letter| super::digits::digit(letter).is_some() || matches!(letter, '-' | '–'))
}

/// Returns whether a stem refers to other questions, by their numbers or their position.
pub(crate) fn is_about_questions(stem: &str) -> bool {
    let text = comparable(&stem.replace(':', " ")).to_lowercase();
    let signs =
        |letter: char| letter.is_whitespace() || matches!(letter, '(' | ')' | '.' | ',' | ';' | '?' | '।');
    let words = text
        .split(signs)
        .filter(|word| !word.is_empty() && !NUMBER.has(word));
    let words: Vec<&str> = words.collect();
    QUESTIONS.occur_in(&text)
        || words
            .windows(2)
            .any(|pair| NUMBERED.has(pair[0]) && is_number(pair[1]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn none_all_and_both_are_known_in_every_medium() {
        for [none, all, both, river] in [
            [
                "ان ميں سے كوئى نہيں۔",
                "مندرجہ بالا تمام",
                "الف اور ب دونوں",
                "گنگا اور جمنا",
            ],
            ["انهن مان ڪوبه نه", "مٿيان سڀئي", "A ۽ B ٻئي", "سنڌو"],
            ["কোনোটিই নয়", "উপরের সবগুলি", "ক ও খ উভ\u{9df}ই", "গঙ্গা ও যমুনা"],
            ["આમાંથી કોઈ નહીં", "ઉપરોક્ત તમામ", "(A) અને (B) બંને", "તાપી"],
            ["ಇವುಗಳಲ್ಲಿ ಯಾವುದೂ ಅಲ್ಲ", "ಮೇಲಿನ ಎಲ್ಲವೂ", "೧ ಮತ್ತು ೨ ಎರಡೂ", "ಕಾವೇರಿ"],
            ["వీటిలో ఏదీ కాదు", "పైవన్నీ", "ఎ మరియు బి రెండూ", "గోదావరి"],
        ] {
            assert_eq!(
                [none, all, both, river].map(may_refer_to_others),
                [true, true, true, false],
                "{river}"
            );
        }
        assert!(is_about_questions("سوال نمبر ۲ دیکھیے") && is_about_questions("प्रश्न: २ पहा"));
    }

    #[test]
    fn texts_that_speak_of_others_are_told_from_those_that_do_not() {
        for option in [
            "None of these",
            "All of the above.",
            "यापैकी नाही",
            "Both A and B",
            "(a) & (c) only",
            "A, B and D",
            "Both 1 and 2",
            "Only 3",
            "A और B दोनों",
            "अ आणि ब दोन्ही",
            "पर्याय १ व २",
            "First two",
            "Both",
            "All are correct.",
            "All three",
            "Either of them",
            "सर्व पर्याय बरोबर",
            "केवल क",
            "All of above",
            "None Of Above",
            "All above",
            "Above all",
            "None-of-these",
            "Any of the foregoing",
            "More than one of the above-mentioned",
            "A and C are correct",
            "Only (b) is true",
            "(a)&(c)",
            "(i) and (ii)",
            "यापैकी कोणतेही नाही",
            "या पैकी नाही",
            "वरिल सर्व",
            "अ किंवा ब",
            "इनमे से कोई नही",
            "ऊपर के सभी",
            "کوئی بھی درست نہیں",
            "সবকটিই ঠিক",
            "બધાં જ",
            "ಎಲ್ಲಾ ಸರಿ",
            "అన్నీ సరైనవే",
        ] {
            assert!(may_refer_to_others(option), "{option}");
        }
        for option in [
            "Tapi",
            "A",
            "A cat and a dog",
            "Vitamin D",
            "Rs 1,000",
            "Between 1942 and 1947",
            "a b c d e f g",
            "12 13",
            "A tall wall",
            "Nonetheless",
            "सर्वनाम",
            "पर्यायवाची शब्द",
            "সবুজ",
        ] {
            assert!(!may_refer_to_others(option), "{option}");
        }
    }

    #[test]
    fn letters_alone_and_other_questions_are_found() {
        assert!(names_letters("Only A") && names_letters("फक्त अ") && names_letters("A & C"));
        assert!(!names_letters("A") && !names_letters("Only 3"));
        for stem in [
            "Read the passage and answer questions 1 to 3.",
            "Questions 4-6 are about it.",
            "प्रश्न १ ते ३ साठी",
            "Answer the following questions",
            "Look at question 2. Which town is it?",
            "What did you learn in the previous question?",
            "Directions (Q. 11 to 15): read the table.",
            "प्रश्न 2 देखिए",
            "In question number 1, what is the verb?",
        ] {
            assert!(is_about_questions(stem), "{stem}");
        }
        assert!(!is_about_questions("Which of these questions has 3 parts?"));
    }
}
