//! Tells GIFT's syntax from the same signs in a text, as in `F = ma`, `C#`, `~/docs` and `C:\notes`. People rarely escape
//! them. A sign that can only be text is text, and one that can be either refuses its question.

use super::rich::{LocatedFault, find, unescaped};
use crate::{drafts::Reason, fault::excerpt};

/// Returns those of `marks`, the offsets of each `=` and `~` in `body`, that begin an answer.
pub(super) fn answer_starts(body: &str, mut marks: Vec<usize>) -> Result<Vec<usize>, LocatedFault> {
    let is_apart = |mark: usize| body[..mark].ends_with(char::is_whitespace);
    let is_spaced = |mark: usize| body[mark + 1..].starts_with(char::is_whitespace);
    let begins_line = |mark: usize| body[..mark].trim_end_matches([' ', '\t']).ends_with('\n');
    let Some(&first) = marks.first() else {
        return Ok(marks);
    };
    let later_lines = marks[1..].iter().filter(|mark| begins_line(**mark)).count();
    if later_lines > 0 || begins_line(first) {
        marks.retain(|&mark| {
            mark == first || begins_line(mark) || is_apart(mark) && is_spaced(mark) == is_spaced(first)
        });
    }
    let is_equals = |mark: usize| body[mark..].starts_with('=');
    let is_compact = !marks[1..].iter().any(|mark| is_apart(*mark));
    let has_several_right = marks.iter().filter(|mark| is_equals(**mark)).count() > 1;
    // Some files have two answers on each line. Others have one, and a sign in the text of a few.
    let has_one_per_line = later_lines > 0 && marks.len() < 2 * (later_lines + 1);
    let is_unclear = |mark: &&usize| match body[**mark..].split_at(1) {
        _ if begins_line(**mark) => false,
        (_, after) if has_one_per_line => !after.starts_with('%'),
        ("=", _) if !is_apart(**mark) => !is_compact || has_several_right,
        ("=", _) => is_spaced(**mark) && !is_spaced(first) && has_several_right,
        (_, after) => after.starts_with('/') && !body[first + 1..].starts_with('/'),
    };
    match marks[1..].iter().find(is_unclear) {
        Some(&mark) => Err(unclear(
            body,
            mark,
            "the next answer",
            "give each answer a line of its own",
        )),
        None => Ok(marks),
    }
}

/// Cuts the feedback off each of `answers`. The error has the index of the answer.
pub(super) fn without_feedback<'a>(answers: &[&'a str]) -> Result<Vec<&'a str>, (usize, Reason)> {
    let is_usual = answers.len() > 1 && answers.iter().all(|answer| find(answer, "#").is_some());
    let split = |(index, &answer): (usize, &&'a str)| {
        let Some(place) = find(answer, "#") else {
            return Ok(answer);
        };
        let (text, feedback) = (&answer[..place], &answer[place + 1..]);
        let word = text
            .rsplit(|sign: char| !sign.is_alphanumeric())
            .next()
            .unwrap_or_default();
        let is_note = matches!(word.as_bytes(), [b'A'..=b'G' | b'J' | b'Q' | b'c' | b'f']);
        let goes_on = feedback
            .trim_start()
            .starts_with(|next: char| next.is_lowercase() || next.is_numeric());
        // People put spaces on both sides of the sign or on neither, and `# right` is feedback for a right answer.
        let is_in_sentence = goes_on && text.ends_with(' ') && !is_verdict(feedback);
        let is_colour = matches!(feedback.trim_end_matches([' ', '\n', ';']).len(), 3 | 6)
            && feedback.chars().take(3).all(|digit| digit.is_ascii_hexdigit())
            && text.trim_end().ends_with(':');
        match feedback.trim() {
            "" if is_note => Ok(answer),
            // Feedback needs an answer before it, so `#FFFFFF` is one.
            _ if text.trim().is_empty() && !feedback.starts_with(char::is_whitespace) => Ok(answer),
            rest if is_note && (!is_usual || rest.starts_with('#'))
                || is_in_sentence && !is_usual
                || is_colour =>
            {
                Err((
                    index,
                    unclear(
                        answer,
                        place,
                        "feedback",
                        "begin the feedback with a space, # and a capital",
                    )
                    .1,
                ))
            }
            _ => Ok(text),
        }
    };
    answers.iter().enumerate().map(split).collect()
}

fn is_verdict(feedback: &str) -> bool {
    const VERDICTS: [&str; 8] = [
        "right",
        "wrong",
        "correct",
        "incorrect",
        "yes",
        "no",
        "good",
        "feedback",
    ];
    feedback
        .split(|sign: char| !sign.is_alphabetic())
        .any(|word| VERDICTS.contains(&word))
}

/// Refuses a `\n` that may be part of a path or of a string in a program.
pub(super) fn check_line_ends(text: &str) -> Result<(), LocatedFault> {
    let mut before = None;
    for (place, _) in unescaped(text).chain([(text.len(), ' ')]) {
        // What lies between two unescaped characters is escapes of two bytes each.
        let from = before
            .replace(place)
            .map_or(0, |last: usize| text.ceil_char_boundary(last + 1));
        let Some(escape) = (from..place).step_by(2).find(|at| text[*at..].starts_with("\\n")) else {
            continue;
        };
        let (word, after) = (word_at(text, escape), &text[escape + 2..]);
        let is_path = word
            .trim_start_matches(|sign: char| !sign.is_alphanumeric())
            .get(1..3)
            == Some(":\\")
            && after.starts_with(char::is_lowercase);
        let ends_string = after
            .strip_prefix(['"', '\''])
            .is_some_and(|rest| rest.starts_with([')', ',', ';']));
        if is_path || ends_string || word.contains("(\"") && !word.contains("\")\\n") {
            return Err((escape, Reason::SignsOrLineEnd(excerpt(word))));
        }
    }
    Ok(())
}

fn unclear(text: &str, place: usize, syntax: &'static str, remedy: &'static str) -> LocatedFault {
    let sign = char::from(text.as_bytes()[place]);
    let word = word_at(text, place).trim_start_matches(['=', '~']);
    let around = if word.len() > 1 { word } else { text.trim() };
    (place, Reason::SignOrSyntax(sign, excerpt(around), syntax, remedy))
}

/// Returns the word around the offset `place`, or its nearest 60 bytes on each side.
fn word_at(text: &str, place: usize) -> &str {
    let before = &text[text.ceil_char_boundary(place.saturating_sub(60))..place];
    let after = &text[place..text.floor_char_boundary(place + 60)];
    let start = before
        .rsplit(char::is_whitespace)
        .next()
        .unwrap_or_default()
        .len();
    let end = after.split(char::is_whitespace).next().unwrap_or_default().len();
    &text[place - start..place + end]
}
