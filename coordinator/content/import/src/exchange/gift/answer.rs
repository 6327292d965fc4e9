//! Parses each answer of a GIFT question: its sign (`=` or `~`), weight and text.

use super::{
    rich::{LocatedFault, find, unescaped},
    signs,
};
use crate::{
    draft::{ANSWERS_MAX, Fraction},
    drafts::Reason,
    fault::excerpt,
};

pub(super) struct Answer<'a> {
    /// The byte offset at which the answer begins, within the text of all answers.
    pub(super) place: usize,
    /// Whether the answer is marked with `=` rather than `~`.
    pub(super) is_right: bool,
    /// The fraction of the marks that the answer earns.
    pub(super) fraction: Fraction,
    pub(super) text: &'a str,
}

impl Answer<'_> {
    fn without_feedback(self) -> Self {
        let text = before_feedback(self.text);
        Self { text, ..self }
    }
}

/// Cuts off an answer's feedback, which nobody is shown.
pub(super) fn before_feedback(text: &str) -> &str {
    &text[..find(text, "#").unwrap_or(text.len())]
}

/// Splits `=… ~…` into answers.
pub(super) fn split(body: &str) -> Result<Vec<Answer<'_>>, LocatedFault> {
    let mut answers = with_feedback(body, &signs::answer_starts(body, marks(body)?)?)?;
    let texts: Vec<&str> = answers.iter().map(|answer| answer.text).collect();
    let parts = signs::without_feedback(&texts).map_err(|(index, reason)| (answers[index].place, reason))?;
    for (answer, text) in answers.iter_mut().zip(parts) {
        answer.text = text;
    }
    Ok(answers)
}

/// Splits the answers of a numeric question, in which every sign is syntax.
pub(super) fn split_numbers(body: &str) -> Result<Vec<Answer<'_>>, LocatedFault> {
    let answers = with_feedback(body, &marks(body)?)?;
    Ok(answers.into_iter().map(Answer::without_feedback).collect())
}

/// Returns the offsets of the signs that may begin an answer.
fn marks(body: &str) -> Result<Vec<usize>, LocatedFault> {
    let mut marks: Vec<usize> = unescaped(body)
        .filter(|(_, character)| matches!(character, '=' | '~'))
        .map(|(place, _)| place)
        .take(2 * ANSWERS_MAX + 1)
        .collect();
    marks.dedup_by(|next, mark| *next == *mark + 1 && body[*mark..].starts_with("~="));
    let before = &body[..marks.first().copied().unwrap_or(body.len())];
    if !before.trim().is_empty() {
        return Err((0, Reason::NotAnAnswer(excerpt(before.trim()))));
    }
    if marks.len() > ANSWERS_MAX {
        return Err((marks[ANSWERS_MAX], Reason::TooManyAnswers(ANSWERS_MAX)));
    }
    if let Some((mark, element)) = marks.iter().find_map(|mark| open_element(body, *mark)) {
        return Err((mark, Reason::EqualsInElement(excerpt(element))));
    }
    Ok(marks)
}

/// Returns the answers that begin at `marks`. Their texts still end with their feedback.
fn with_feedback<'a>(body: &'a str, marks: &[usize]) -> Result<Vec<Answer<'a>>, LocatedFault> {
    check_tilde_equals(body, marks)?;
    let ends = marks.iter().skip(1).copied().chain([body.len()]);
    marks
        .iter()
        .zip(ends)
        .map(|(mark, end)| answer(body, *mark, end))
        .collect()
}

/// Refuses an ambiguous `~=`. It marks the right option among wrong ones, as in Moodle's Cloze. But in `{=\=SUM ~=ADD}`
/// it is more likely a wrong option whose text begins with `=`.
fn check_tilde_equals(body: &str, marks: &[usize]) -> Result<(), LocatedFault> {
    let with = |sign| marks.iter().filter(move |mark| body[**mark..].starts_with(sign));
    let has_weight = marks.iter().any(|mark| {
        weight(&body[mark + 1..])
            .0
            .is_some_and(|weight| !weight.starts_with('-'))
    });
    let is_clear = with("=").count() == 0 && with("~=").count() < marks.len() && !has_weight;
    match with("~=").next() {
        Some(mark) if !is_clear => Err((*mark, Reason::TildeEquals)),
        Some(_) | None => Ok(()),
    }
}

/// Splits the answers of a gap in Moodle's Cloze syntax, where `~` is a separator and not a prefix: `go~=goes`.
pub(super) fn split_cloze(body: &str) -> Result<Vec<Answer<'_>>, LocatedFault> {
    let tildes = unescaped(body)
        .filter(|(_, sign)| *sign == '~')
        .map(|(place, _)| place);
    let (mut answers, mut start) = (Vec::new(), 0);
    for end in tildes.chain([body.len()]) {
        if answers.len() == ANSWERS_MAX {
            return Err((start, Reason::TooManyAnswers(ANSWERS_MAX)));
        }
        let written = body[start..end].trim_start();
        if !written.is_empty() {
            let read = answer(body, end - written.len(), end)?.without_feedback();
            if find(read.text, "=").is_some() {
                return Err((start, Reason::EqualsInGap));
            }
            answers.push(read);
        }
        start = end + 1;
    }
    Ok(answers)
}

/// Detects that the `=` at offset `mark` belongs to an HTML attribute, as in `<span class="x">`. Returns `mark` and the
/// tag's text up to it.
fn open_element(body: &str, mark: usize) -> Option<(usize, &str)> {
    let before = &body[..mark];
    let open = before.rfind('<').filter(|open| !before[*open..].contains('>'))?;
    let is_element = before[open + 1..].starts_with(|first: char| first.is_ascii_alphabetic());
    let is_attribute = body[mark..].starts_with("=\"") || body[mark..].starts_with("='");
    (is_element && is_attribute).then_some((mark, &before[open..]))
}

fn answer(body: &str, mark: usize, end: usize) -> Result<Answer<'_>, LocatedFault> {
    let text = &body[mark..end];
    let text = text.strip_prefix('~').unwrap_or(text);
    let is_right = text.starts_with('=');
    let text = text.strip_prefix('=').unwrap_or(text);
    let (weight, text) = weight(text);
    let fraction = match weight {
        Some(weight) => weight.parse().map_err(|error| (mark, Reason::Fraction(error)))?,
        None if is_right => Fraction::ALL,
        None => Fraction::NONE,
    };
    Ok(Answer {
        place: mark,
        is_right,
        fraction,
        text,
    })
}

/// Splits a weight such as `%50%` off the beginning of an answer. Percent signs that do not enclose a number are
/// ordinary text.
fn weight(text: &str) -> (Option<&str>, &str) {
    let weighed = text
        .trim_start()
        .strip_prefix('%')
        .and_then(|rest| rest.split_once('%'));
    match weighed {
        Some((weight, rest))
            if weight
                .bytes()
                .all(|byte| matches!(byte, b'0'..=b'9' | b'.' | b'-' | b'+')) =>
        {
            (Some(weight), rest)
        }
        Some(_) | None => (None, text),
    }
}
