//! Parses the numeric answers of GIFT: `#3`, `#3:0.5`, `#1..5`, or several of them with weights and feedback.

use super::rich::{LocatedFault, find, unescaped};
use crate::{
    draft::{AcceptedNumber, Fraction, Markup, NumberRange},
    drafts::Reason,
    exchange::number_range,
    gift::answer::{feedback, split},
};

/// Parses the text after the first `#`.
pub(super) fn read(text: &str, markup: Markup) -> Result<Vec<AcceptedNumber>, LocatedFault> {
    let body = text.trim();
    let is_listed = body.starts_with(['=', '~']);
    // The first number may omit its `=` even if other answers or their feedback follow, as in `3:0~#…`.
    if !is_listed && unescaped(body).any(|(_, sign)| matches!(sign, '=' | '~')) {
        return read(&format!("={body}"), markup);
    }
    if !is_listed {
        let (number, comment) = match find(body, "#") {
            Some(place) => (&body[..place], &body[place + 1..]),
            None => (body, ""),
        };
        let at_start = |reason| (0, reason);
        return Ok(vec![AcceptedNumber {
            range: range(number).map_err(at_start)?,
            fraction: Fraction::ALL,
            feedback: feedback(comment, markup).map_err(at_start)?,
        }]);
    }
    let mut accepted = Vec::new();
    for answer in split(text)? {
        // `~#…` is not an answer, only the feedback for all other numbers.
        if !answer.is_right && answer.text.trim().is_empty() {
            continue;
        }
        let at_it = |reason| (answer.place, reason);
        accepted.push(AcceptedNumber {
            range: range(answer.text).map_err(at_it)?,
            fraction: answer.fraction,
            feedback: feedback(answer.feedback, markup).map_err(at_it)?,
        });
    }
    Ok(accepted)
}

fn range(text: &str) -> Result<NumberRange, Reason> {
    let text = text.trim();
    if let Some((from, to)) = text.split_once("..") {
        return number_range::between(from, to);
    }
    match text.split_once(':') {
        Some((number, tolerance)) => number_range::within(number, tolerance),
        None => number_range::exactly(text),
    }
}
