//! Parses the numeric answers of GIFT: `#3`, `#3:0.5`, `#1..5`, or several of them with weights and feedback.

use super::rich::{LocatedFault, unescaped};
use crate::{
    draft::{AcceptedNumber, Fraction, NumberRange},
    drafts::Reason,
    exchange::number_range,
    gift::answer::{before_feedback, split_numbers},
    text::numbers::{self, FileSign},
};

/// Parses the text after the first `#`.
pub(super) fn read(text: &str, sign: FileSign) -> Result<Vec<AcceptedNumber>, LocatedFault> {
    let body = text.trim();
    let is_listed = body.starts_with(['=', '~']);
    // The first number may omit its `=` even if other answers or their feedback follow, as in `3:0~#…`.
    if !is_listed && unescaped(body).any(|(_, mark)| matches!(mark, '=' | '~')) {
        return read(&format!("={body}"), sign);
    }
    if !is_listed {
        let range = range(before_feedback(body), sign).map_err(|reason| (0, reason))?;
        let fraction = Fraction::ALL;
        return Ok(vec![AcceptedNumber { range, fraction }]);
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
