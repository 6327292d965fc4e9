//! A range of accepted numbers, and its bounds computed exactly.

use qti::number::Number;
use rust_decimal::Decimal;

/// Numbers in the form that the file gives them; all bounds belong to the range.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NumberRange {
    /// Only this number is accepted.
    Exactly(Number),
    /// This one, or off by at most so much.
    Within {
        /// The middle of the range.
        number: Number,
        /// How far it may be off; not negative.
        tolerance: Number,
    },
    /// From one to another.
    Between {
        /// The least number that is accepted.
        from: Number,
        /// The greatest number that is accepted.
        to: Number,
    },
}

impl NumberRange {
    /// The least and the greatest number of a range, both in it; `None` where they have more digits than can be computed
    /// exactly.
    pub(crate) fn bounds(&self) -> Option<(Number, Number)> {
        match self {
            NumberRange::Exactly(number) => Some((number.clone(), number.clone())),
            NumberRange::Between { from, to } => Some((from.clone(), to.clone())),
            NumberRange::Within { number, tolerance } => {
                let number = decimal(number)?;
                let tolerance = decimal(tolerance)?;
                let from = exact(number, -tolerance)?;
                let to = exact(number, tolerance)?;
                Some((from, to))
            }
        }
    }
}

/// The sum, unless it would be rounded.
fn exact(left: Decimal, right: Decimal) -> Option<Number> {
    let sum = left.checked_add(right)?;
    let is_exact = sum.scale() == left.scale().max(right.scale());
    is_exact.then_some(())?;
    sum.to_string().parse().ok()
}

fn decimal(number: &Number) -> Option<Decimal> {
    Decimal::from_str_exact(&number.to_string()).ok()
}
