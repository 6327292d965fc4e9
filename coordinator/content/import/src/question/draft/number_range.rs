//! A range of accepted numbers, and its bounds computed exactly.

use qti::number::Number;
use rust_decimal::Decimal;

/// A range of accepted numbers, in the form that the file gives. All bounds are inclusive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NumberRange {
    /// Only this number is accepted.
    Exactly(Number),
    /// A number with a tolerance on either side.
    Within {
        /// The middle of the range.
        number: Number,
        /// The maximum deviation. Never negative.
        tolerance: Number,
    },
    /// The numbers between two bounds.
    Between {
        /// The least number that is accepted.
        from: Number,
        /// The greatest number that is accepted.
        to: Number,
    },
}

impl NumberRange {
    /// Returns the inclusive lower and upper bound. `None` if they have too many digits to be computed exactly.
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

/// Returns the sum, or `None` if it would be rounded.
fn exact(left: Decimal, right: Decimal) -> Option<Number> {
    let sum = left.checked_add(right)?;
    let is_exact = sum.scale() == left.scale().max(right.scale());
    is_exact.then_some(())?;
    sum.to_string().parse().ok()
}

fn decimal(number: &Number) -> Option<Decimal> {
    Decimal::from_str_exact(&number.to_string()).ok()
}
