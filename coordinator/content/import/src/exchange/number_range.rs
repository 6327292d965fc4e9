//! Builds ranges of accepted numbers.

use qti::number::Number;

use crate::{draft::NumberRange, drafts::Reason, text::numbers::NumberFault};

pub(crate) fn within(number: Number, tolerance: Number) -> Result<NumberRange, Reason> {
    let written = number.to_string();
    if tolerance.to_string().starts_with('-') {
        return Err(Reason::EmptyRange(written));
    }
    let range = NumberRange::Within { number, tolerance };
    // Compute the bounds once here, so that later code can rely on them being computable.
    range.bounds().ok_or(NumberFault::NotANumber(written))?;
    Ok(range)
}

pub(crate) fn between(from: Number, to: Number) -> Result<NumberRange, Reason> {
    if from > to {
        return Err(Reason::EmptyRange(from.to_string()));
    }
    Ok(NumberRange::Between { from, to })
}
