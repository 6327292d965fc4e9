//! Detects the numbers that printed papers put before their questions. They are removed, because each candidate gets
//! the questions in a different order.

use crate::digits;

/// The lower-case words that may precede the number. If one is a prefix of another, the longer comes first.
const LABELS: [&str; 7] = ["question", "ques", "que", "q", "प्रश्न", "प्र", "सवाल"];

/// The words that may appear between the label and the number.
const NUMBER_WORDS: [&str; 4] = ["no", "क्रमांक", "क्र", "संख्या"];

struct Numbered<'a> {
    number: u32,
    /// Whether the number can only be a question number. `Q1.` is certain, whereas `1.` may begin a list and `Q1:` may
    /// name a quartile.
    is_certain: bool,
    question: &'a str,
}

/// Returns the number before a question, as in `1. Which`, `Q. 2) Which` and `प्र. ३. कोणती`.
pub(crate) fn number_of(stem: &str) -> Option<u32> {
    numbered(stem).map(|numbered| numbered.number)
}

/// Returns whether every question text in `stems` begins with a number and the numbers ascend. A section may start
/// again at 1.
pub(crate) fn are_numbered<'a>(stems: impl Iterator<Item = &'a str>) -> bool {
    let numbers: Vec<u32> = stems.map(number_of).collect::<Option<_>>().unwrap_or_default();
    let rises = |pair: &[u32]| pair[0] < pair[1];
    numbers.windows(2).any(rises) && numbers.windows(2).all(|pair| rises(pair) || pair[1] == 1)
}

/// Strips the leading number from `stem` only if it is certainly a question number, as `Q1.` is.
pub(crate) fn without_certain_number(stem: &str) -> &str {
    let numbered = numbered(stem).filter(|numbered| numbered.is_certain);
    numbered.map_or(stem, |numbered| numbered.question)
}

/// Strips the leading number from `stem`. Use it for a file whose questions are known to be numbered.
pub(crate) fn without_number(stem: &str) -> &str {
    numbered(stem).map_or(stem, |numbered| numbered.question)
}

fn numbered(stem: &str) -> Option<Numbered<'_>> {
    let labelled = after_word(stem, &LABELS).map(|rest| after_word(rest, &NUMBER_WORDS).unwrap_or(rest));
    let (number, rest) = leading_number(labelled.unwrap_or(stem))?;
    let begins_sentence =
        |text: &str| text.starts_with(|first: char| first.is_alphabetic() && !first.is_lowercase());
    let (question, is_certain) = if let Some(rest) = rest.strip_prefix(['.', ')']) {
        // `1.5 kg` does not begin with a question number.
        let is_apart = rest.starts_with(char::is_whitespace) || begins_sentence(rest);
        (is_apart.then_some(rest)?, labelled.is_some())
    } else {
        let question = rest.trim_start_matches([' ', '\n', ':', '-', '–']);
        let is_apart = labelled.is_some() && question.len() < rest.len() && begins_sentence(question);
        (is_apart.then_some(question)?, false)
    };
    let question = question.trim_start();
    let mut later = question.lines().filter_map(leading_number);
    let begins_list = labelled.is_none()
        && number == 1
        && later
            .next()
            .is_some_and(|(next, rest)| next == 2 && rest.starts_with(['.', ')']));
    (!question.is_empty() && !begins_list).then_some(Numbered {
        number,
        is_certain,
        question,
    })
}

/// Returns the text after one of `words`, and after any full stops and spaces that follow it.
fn after_word<'a>(text: &'a str, words: &[&str]) -> Option<&'a str> {
    let is_first = |word: &&&str| {
        text.get(..word.len())
            .is_some_and(|start| start.eq_ignore_ascii_case(word))
    };
    let word = words.iter().find(is_first)?;
    Some(text[word.len()..].trim_start_matches(['.', ' ']))
}

/// Parses the number at the beginning of `text`, optionally after an opening bracket, and returns it with the rest.
fn leading_number(text: &str) -> Option<(u32, &str)> {
    let text = text.strip_prefix('(').unwrap_or(text);
    let end = text.find(|letter| digits::digit(letter).is_none())?;
    Some((digits::plain(&text[..end]).parse().ok()?, &text[end..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_found_as_papers_print_them() {
        for number in [
            "7. ",
            "7) ",
            "(7) ",
            "7.",
            "Q7. ",
            "Q.7 ",
            "Q 7: ",
            "Que. 7) ",
            "Question 7\n",
            "Q. No. 7 - ",
            "प्र. ७. ",
        ] {
            let stem = format!("{number}Which river?");
            assert_eq!(
                (number_of(&stem), without_number(&stem)),
                (Some(7), "Which river?")
            );
        }
    }

    #[test]
    fn numbers_that_belong_to_the_question_stay() {
        for stem in [
            "1.5 kg is how much?",
            "7 Wonders: name one",
            "Q1 is the lower quartile. Find it.",
            "Q1 = 5. Find Q3.",
            "Questions 1 to 3 are about it.",
            "1. The Tapi flows west.\n2. The Mula flows east.\nWhich is right?",
            "Q1.",
        ] {
            assert_eq!(without_number(stem), stem);
        }
        assert_eq!(without_certain_number("1. Which?"), "1. Which?");
        assert_eq!(without_certain_number("Q1. Which?"), "Which?");
    }

    #[test]
    fn a_file_is_numbered_where_all_numbers_rise_or_begin_again() {
        assert!(are_numbered(["11. A", "12. B", "14. C"].into_iter()));
        assert!(are_numbered(["1. A", "2. B", "1. C"].into_iter()));
        for stems in [
            &["1. A"][..],
            &["1. A", "1. B"],
            &["1. A", "B"],
            &["1947. A", "1857. B"],
        ] {
            assert!(!are_numbered(stems.iter().copied()), "{stems:?}");
        }
    }
}
