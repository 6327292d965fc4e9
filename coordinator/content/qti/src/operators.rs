//! QTI's operators. Each family has one file, which defines its operators, parses them and evaluates them. An operator
//! is a pure function of values. A NULL operand that propagates, a division by zero and a value of the wrong type all
//! yield NULL; nothing here fails or panics.

mod comparison;
mod containers;
mod functions;
mod inside;
mod logic;
mod numeric;
mod pattern;
mod random;
mod statistics;
mod text;

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};

pub(crate) use functions::constant;
pub use random::Generator;

use super::{fault::Fault, mapping::Table, shape::Shape, value::Value};
use crate::tag::Tag;

/// A QTI operator, with the settings from its attributes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Operator {
    /// Arithmetic, rounding, maximum and minimum.
    Numeric(numeric::Numeric),
    /// A `mathOperator`, such as a sine or a logarithm.
    Function(functions::Function),
    /// A `statsOperator`, such as a mean.
    Statistic(statistics::Statistic),
    /// A comparison, such as greater, less or equal.
    Comparison(comparison::Comparison),
    /// A Boolean operator, such as and, or and not.
    Logic(logic::Logic),
    /// An operator on containers or records.
    Container(containers::Containing),
    /// An operator that compares or cuts texts.
    Text(text::Text),
    /// Tests whether a point is inside a shape.
    Inside(Shape),
    /// An operator that draws from the seeded generator.
    Random(random::Random),
    /// A lookup in an inline table.
    Lookup(Table),
}

/// An operator element as parsed by its family.
pub(crate) struct Reading<'a> {
    pub(crate) operator: Operator,
    /// Attributes that contain a number or a variable's name. They become the first operands.
    pub(crate) parameters: Vec<Parameter<'a>>,
    /// The allowed number of child expressions.
    pub(crate) operands: RangeInclusive<usize>,
}

/// An attribute that contains a number or a variable's name.
pub(crate) struct Parameter<'a> {
    pub(crate) attribute: &'static str,
    pub(crate) text: &'a str,
}

/// The maximum number of operands of a variadic operator, equal to the maximum size of a container.
const ANY: usize = super::value::MEMBERS_MAX;

impl<'a> Reading<'a> {
    fn plain(operator: Operator, operands: RangeInclusive<usize>) -> Self {
        Self {
            operator,
            parameters: Vec::new(),
            operands,
        }
    }

    fn with(operator: Operator, parameters: Vec<Parameter<'a>>, operands: RangeInclusive<usize>) -> Self {
        Self {
            operator,
            parameters,
            operands,
        }
    }
}

pub(crate) fn matches() -> Operator {
    Operator::Comparison(comparison::Comparison::Match)
}

/// Returns a `patternMatch` operator that takes its pattern from the second operand.
pub(crate) fn pattern(case_sensitive: bool) -> Operator {
    Operator::Text(text::Text::Pattern {
        pattern: None,
        case_sensitive,
    })
}

pub(crate) fn is_null() -> Operator {
    Operator::Logic(logic::Logic::IsNull)
}

pub(crate) fn record(names: Vec<String>) -> Operator {
    Operator::Container(containers::Containing::Record(names))
}

/// Parses `tag` as an operator. Returns `None` if no family recognises it.
pub(crate) fn read(tag: Tag<'_>) -> Result<Option<Reading<'_>>, Fault> {
    type Family = for<'a> fn(Tag<'a>) -> Result<Option<Reading<'a>>, Fault>;
    const FAMILIES: [Family; 9] = [
        numeric::read,
        comparison::read,
        logic::read,
        containers::read,
        text::read,
        statistics::read,
        functions::read,
        inside::read,
        random::read,
    ];
    for family in FAMILIES {
        if let Some(reading) = family(tag)? {
            return Ok(Some(reading));
        }
    }
    Ok(None)
}

impl Operator {
    /// Returns the operator's cost in steps, excluding its operands. A pattern costs more, because it is compiled each
    /// time and is slow on long texts.
    pub(crate) fn cost(&self, values: &[Value]) -> usize {
        const PATTERN: usize = 500;
        const PATTERN_BYTES_A_STEP: usize = 16;
        match self {
            Self::Text(text::Text::Pattern { .. }) => {
                let bytes = values.first().and_then(Value::as_text).map_or(0, str::len);
                PATTERN + bytes / PATTERN_BYTES_A_STEP
            }
            Self::Lookup(table) => 1 + table.cost(),
            _ => 1,
        }
    }

    pub(crate) fn is_sum(&self) -> bool {
        matches!(self, Self::Numeric(numeric::Numeric::Sum))
    }

    pub(crate) fn apply(&self, values: &[Value], generator: &mut Generator) -> Value {
        match self {
            Self::Numeric(operator) => operator.apply(values),
            Self::Function(operator) => operator.apply(values),
            Self::Statistic(operator) => operator.apply(values),
            Self::Comparison(operator) => operator.apply(values),
            Self::Logic(operator) => operator.apply(values),
            Self::Container(operator) => operator.apply(values),
            Self::Text(operator) => operator.apply(values),
            Self::Inside(shape) => shape.apply(values),
            Self::Random(operator) => operator.apply(values, generator),
            Self::Lookup(table) => values.first().map_or(Value::Null, |source| table.look_up(source)),
        }
    }
}
