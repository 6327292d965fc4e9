//! Reads the accepted numbers of an item: exact, with a margin, in a range, or to a precision. For a precision, Canvas
//! writes a half-open range.

use std::ops::{Bound, RangeBounds};

use qti::{number::Number, xml::Element};

use super::{
    fault::Fault,
    rules::{Rules, alternatives, conjuncts, operand},
};
use crate::{
    draft::{ANSWERS_MAX, AcceptedNumber, Fraction, Interaction, NumberRange},
    drafts::Reason,
    text::numbers,
};

struct Interval {
    from: Number,
    to: Number,
    /// `from` and `to` again, each as an inclusive or exclusive bound.
    bounds: (Bound<Number>, Bound<Number>),
    fraction: Fraction,
}

pub(super) fn accepted(field: &Element, rules: &Rules<'_>) -> Result<Interaction, Fault> {
    let mut intervals: Vec<Interval> = Vec::new();
    for rule in rules.first_match()? {
        for condition in alternatives(rule.condition) {
            let next = interval(condition, field, rule.fraction)?;
            // Canvas writes the exact number and then the margin around it. Keep only the margin.
            intervals.pop_if(|last| {
                last.from == last.to && last.fraction == next.fraction && next.bounds.contains(&last.from)
            });
            intervals.push(next);
            if intervals.len() > ANSWERS_MAX {
                return Err(Reason::TooManyAnswers(ANSWERS_MAX).into());
            }
        }
    }
    // A key's ranges are inclusive, and the first match counts. So each exclusive end is listed first as an exact
    // number, with the fraction that it really earns.
    let mut ranges = Vec::new();
    for one in &intervals {
        for end in [&one.from, &one.to]
            .into_iter()
            .filter(|end| !one.bounds.contains(*end))
        {
            let first = intervals.iter().find(|other| other.bounds.contains(end));
            ranges.push((
                NumberRange::Exactly(end.clone()),
                first.map_or(Fraction::NONE, |first| first.fraction),
            ));
        }
    }
    ranges.extend(intervals.into_iter().map(
        |Interval {
             from, to, fraction, ..
         }| (NumberRange::Between { from, to }, fraction),
    ));
    if ranges.len() > ANSWERS_MAX {
        return Err(Reason::TooManyAnswers(ANSWERS_MAX).into());
    }
    let accepted = ranges
        .into_iter()
        .map(|(range, fraction)| AcceptedNumber { range, fraction });
    Ok(Interaction::Number(accepted.collect()))
}

fn interval(condition: &Element, field: &Element, fraction: Fraction) -> Result<Interval, Fault> {
    let is_lower = |test: &Element| matches!(test.name.as_str(), "vargt" | "vargte");
    let is_upper = |test: &Element| matches!(test.name.as_str(), "varlt" | "varlte");
    let (lower, upper) = match conjuncts(condition)[..] {
        [exact] if exact.name == "varequal" => (exact, exact),
        [lower, upper] | [upper, lower] if is_lower(lower) && is_upper(upper) => (lower, upper),
        _ => return Err(Fault::scoring(condition)),
    };
    let (from, to) = (number(&operand(lower, field)?)?, number(&operand(upper, field)?)?);
    let bound = |test: &Element, end: &Number| match test.name.as_str() {
        "vargt" | "varlt" => Bound::Excluded(end.clone()),
        _ => Bound::Included(end.clone()),
    };
    let bounds = (bound(lower, &from), bound(upper, &to));
    if from >= to && !bounds.contains(&from) {
        return Err(Reason::EmptyRange(from.to_string()).into());
    }
    Ok(Interval {
        from,
        to,
        bounds,
        fraction,
    })
}

fn number(text: &str) -> Result<Number, Reason> {
    Ok(numbers::of_program(text)?)
}
