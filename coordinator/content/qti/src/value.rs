//! The values of QTI variables: a typed scalar, a container, a record, or NULL. As QTI specifies, an empty container
//! and an empty text are both NULL, so "no value" has a single representation.

use std::{collections::BTreeMap, fmt};

use serde::{Deserialize, Serialize};

pub use super::base_type::{BaseType, Cardinality};
use super::real::Real;
use crate::typed::comparable;

/// The maximum number of values in one container.
pub const MEMBERS_MAX: usize = 1000;

/// A single value of one of QTI's base types.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Scalar {
    /// `true` or `false`.
    Boolean(bool),
    /// A whole number.
    Integer(i64),
    /// A number that may have a fraction: QTI's `float`.
    Float(Real),
    /// Text; never empty.
    String(String),
    /// The name of something in the item.
    Identifier(String),
    /// A URI, kept as text.
    Uri(String),
    /// An unordered pair of identifiers.
    Pair(String, String),
    /// Two identifiers, source first.
    DirectedPair(String, String),
    /// A point, in the coordinates of its image.
    Point(Real, Real),
    /// A length of time, in seconds.
    Duration(Real),
    /// A file's name.
    File(String),
}

/// The value of a variable or an expression.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub enum Value {
    /// QTI's NULL: no value, which is also what an empty container is.
    #[default]
    Null,
    /// A value of single cardinality.
    One(Scalar),
    /// A value of multiple or ordered cardinality.
    Many(Container),
    /// Named fields; a field that is absent is NULL.
    Record(BTreeMap<String, Scalar>),
}

/// A non-empty container of values.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Container {
    /// Whether the order of the members is significant.
    pub ordered: bool,
    /// At least one value; duplicates are allowed.
    pub members: Vec<Scalar>,
    /// Whether any operand that the container was built from was NULL. QTI's `multiple` drops NULLs, but
    /// `statsOperator` must know about them.
    pub had_null: bool,
}

impl PartialEq for Container {
    fn eq(&self, other: &Self) -> bool {
        self.ordered == other.ordered && self.members == other.members
    }
}

impl Value {
    /// Creates a container, or NULL if `members` is empty.
    pub fn many(ordered: bool, members: Vec<Scalar>) -> Self {
        if members.is_empty() {
            return Self::Null;
        }
        Self::Many(Container {
            ordered,
            members,
            had_null: false,
        })
    }

    /// Creates a single value of base type `boolean`.
    pub fn boolean(value: bool) -> Self {
        Self::One(Scalar::Boolean(value))
    }

    /// Creates a single value of base type `integer`.
    pub fn integer(value: i64) -> Self {
        Self::One(Scalar::Integer(value))
    }

    /// Creates a single value of base type `float`, or NULL for `None`.
    pub fn float(value: Option<Real>) -> Self {
        value.map_or(Self::Null, |value| Self::One(Scalar::Float(value)))
    }

    /// Creates a single value of base type `string`, or NULL if `value` is empty.
    pub fn text(value: &str) -> Self {
        if value.is_empty() {
            return Self::Null;
        }
        Self::One(Scalar::String(value.to_owned()))
    }

    /// Returns whether the value is NULL.
    pub fn is_null(&self) -> bool {
        matches!(self, Self::Null)
    }

    /// Returns the scalars of a single value or a container. Empty for NULL and for a record.
    pub fn members(&self) -> &[Scalar] {
        match self {
            Self::Null | Self::Record(_) => &[],
            Self::One(scalar) => std::slice::from_ref(scalar),
            Self::Many(container) => &container.members,
        }
    }

    /// Returns the number of members, or of fields in a record.
    pub fn size(&self) -> usize {
        match self {
            Self::Record(fields) => fields.len(),
            other => other.members().len(),
        }
    }

    /// Returns the scalar if this is a single value.
    pub fn one(&self) -> Option<&Scalar> {
        match self {
            Self::One(scalar) => Some(scalar),
            _ => None,
        }
    }

    /// Returns the number if this is a single integer or float.
    pub fn number(&self) -> Option<Real> {
        self.one()?.number()
    }

    /// Returns the integer if this is a single whole number, of either numeric type.
    pub fn whole(&self) -> Option<i64> {
        match self.one()? {
            Scalar::Integer(value) => Some(*value),
            Scalar::Float(value) => value.to_integer(),
            _ => None,
        }
    }

    /// Returns the text if this is a single string, identifier, URI or file name.
    pub fn as_text(&self) -> Option<&str> {
        self.one()?.as_text()
    }

    /// Returns the value as a condition, or `None` for NULL. QTI requires a Boolean, but other engines also accept
    /// numbers (true unless zero) and other values (always true), and authors rely on that.
    pub fn truth(&self) -> Option<bool> {
        match self {
            Self::Null => None,
            Self::One(Scalar::Boolean(value)) => Some(*value),
            Self::One(scalar) => Some(scalar.number().is_none_or(|number| number != Real::ZERO)),
            Self::Many(_) | Self::Record(_) => Some(true),
        }
    }
}

impl Scalar {
    /// Returns the value of an integer or a float.
    pub fn number(&self) -> Option<Real> {
        match self {
            Self::Integer(value) => Some(Real::from(*value)),
            Self::Float(value) => Some(*value),
            _ => None,
        }
    }

    /// Returns the text of a string, identifier, URI or file name.
    pub fn as_text(&self) -> Option<&str> {
        match self {
            Self::String(text) | Self::Identifier(text) | Self::Uri(text) | Self::File(text) => Some(text),
            _ => None,
        }
    }

    /// Compares by meaning: 1 equals 1.0, `A B` equals `B A` as a pair but not as a directed pair, and strings that
    /// look the same are equal.
    pub fn same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::String(left), Self::String(right)) => {
                left == right || comparable(left) == comparable(right)
            }
            (Self::Pair(a, b), Self::Pair(c, d)) => (a, b) == (c, d) || (a, b) == (d, c),
            _ => match (self.number(), other.number(), self.as_text(), other.as_text()) {
                (Some(left), Some(right), _, _) => left == right,
                (_, _, Some(left), Some(right)) => left == right,
                _ => self == other,
            },
        }
    }
}

impl fmt::Display for Scalar {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Boolean(value) => write!(f, "{value}"),
            Self::Integer(value) => write!(f, "{value}"),
            Self::Float(value) | Self::Duration(value) => write!(f, "{value}"),
            Self::String(text) | Self::Identifier(text) | Self::Uri(text) | Self::File(text) => {
                f.write_str(text)
            }
            Self::Pair(first, second) | Self::DirectedPair(first, second) => write!(f, "{first} {second}"),
            Self::Point(x, y) => write!(f, "{x} {y}"),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |f: &mut fmt::Formatter<'_>, texts: &mut dyn Iterator<Item = String>| {
            f.write_str(&texts.collect::<Vec<_>>().join(", "))
        };
        match self {
            Self::Null => Ok(()),
            Self::One(scalar) => write!(f, "{scalar}"),
            Self::Many(container) => list(f, &mut container.members.iter().map(ToString::to_string)),
            Self::Record(fields) => list(
                f,
                &mut fields.iter().map(|(name, value)| format!("{name}={value}")),
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_has_one_form_and_conditions_read_every_value() {
        assert!(Value::many(true, Vec::new()).is_null() && Value::text("").is_null());
        assert_eq!(Value::Null.truth(), None);
        for (value, truth) in [
            (Value::boolean(false), false),
            (Value::integer(0), false),
            (Value::integer(-2), true),
            (Value::float(Real::parse("0.0")), false),
            (Value::text("false"), true),
            (Value::many(false, vec![Scalar::Integer(0)]), true),
        ] {
            assert_eq!(value.truth(), Some(truth), "{value}");
        }
    }

    #[test]
    fn values_are_the_same_by_what_they_mean() {
        let pair = |a: &str, b: &str| Scalar::Pair(a.to_owned(), b.to_owned());
        let directed = |a: &str, b: &str| Scalar::DirectedPair(a.to_owned(), b.to_owned());
        assert!(pair("A", "B").same(&pair("B", "A")));
        assert!(!directed("A", "B").same(&directed("B", "A")));
        assert!(!directed("A", "B").same(&pair("A", "B")));
        assert!(Scalar::Integer(1).same(&Scalar::Float(Real::parse("1.0").unwrap())));
        assert!(Scalar::String("A".to_owned()).same(&Scalar::Identifier("A".to_owned())));
        assert!(!Scalar::String("1".to_owned()).same(&Scalar::Integer(1)));
        assert!(Scalar::String("१९६० ".to_owned()).same(&Scalar::String("1960".to_owned())));
    }
}
