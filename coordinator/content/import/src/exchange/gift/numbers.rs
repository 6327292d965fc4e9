//! Parses the numeric answers of GIFT: `#3`, `#3:0.5`, `#1..5`, or several of them with weights and feedback.

use super::rich::{LocatedFault, find, unescaped};
use crate::{
    draft::{AcceptedNumber, Fraction, Markup, NumberRange},
    drafts::Reason,
    exchange::number_range,
    gift::answer::{feedback, split_numbers},
    text::numbers::{self, FileSign},
};

/// Parses the text after the first `#`.
pub(super) fn read(text: &str, markup: Markup, sign: FileSign) -> Result<Vec<AcceptedNumber>, LocatedFault> {
    let body = text.trim();
    let is_listed = body.starts_with(['=', '~']);
    // The first number may omit its `=` even if other answers or their feedback follow, as in `3:0~#…`.
    if !is_listed && unescaped(body).any(|(_, mark)| matches!(mark, '=' | '~')) {
        return read(&format!("={body}"), markup, sign);
    }
    if !is_listed {
        let (number, comment) = match find(body, "#") {
            Some(place) => (&body[..place], &body[place + 1..]),
            None => (body, ""),
        };
        let at_start = |reason| (0, reason);
        return Ok(vec![AcceptedNumber {
            range: range(number, sign).map_err(at_start)?,
            fraction: Fraction::ALL,
            feedback: feedback(comment, markup).map_err(at_start)?,
        }]);
    }
    let mut accepted = Vec::new();
    for answer in split_numbers(text)? {
        // `~#…` is not an answer, only the feedback for all other numbers.
        if !answer.is_right && answer.text.trim().is_empty() {
            continue;
        }
        let at_it = |reason| (answer.place, reason);
        accepted.push(AcceptedNumber {
            range: range(answer.text, sign).map_err(at_it)?,
            fraction: answer.fraction,
            feedback: feedback(answer.feedback, markup).map_err(at_it)?,
        });
    }
    Ok(accepted)
}

fn range(text: &str, sign: FileSign) -> Result<NumberRange, Reason> {
    let number = |text| numbers::key(text, sign);
    match (text.split_once(".."), text.split_once(':')) {
        (Some((from, to)), _) => number_range::between(number(from)?, number(to)?),
        (_, Some((middle, tolerance))) => number_range::within(number(middle)?, number(tolerance)?),
        (None, None) => Ok(NumberRange::Exactly(number(text)?)),
    }
}
