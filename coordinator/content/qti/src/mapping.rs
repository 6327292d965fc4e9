//! QTI's lookup tables: `mapping` scores values, `areaMapping` scores points, and `matchTable` and `interpolationTable`
//! translate numbers.

use serde::{Deserialize, Serialize};

use super::{
    real::Real,
    value::{Cardinality, Scalar, Value},
};
use crate::{shape::Shape, typed::comparable};

pub(crate) const ENTRIES_MAX: usize = 2000;

/// A QTI `mapping`, which assigns a score to each response value.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Mapping {
    /// The entries in file order. The first that matches is used.
    pub entries: Vec<MapEntry>,
    /// The score of a value that matches no entry.
    pub default: Real,
    /// The bounds to which the sum is clamped.
    pub bounds: Bounds,
}

/// One entry of a [`Mapping`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct MapEntry {
    /// The response value that this entry matches.
    pub key: Scalar,
    /// What a matching value adds to the mapped sum.
    pub worth: Real,
    /// Whether case matters. It applies only to strings.
    pub case_sensitive: bool,
}

/// A QTI `areaMapping`, which assigns a score to areas of an image.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct AreaMapping {
    /// Each area with its score, in file order. The first area that contains the point is used.
    pub entries: Vec<(Shape, Real)>,
    /// The score of a point outside all areas.
    pub default: Real,
    /// The bounds to which the sum is clamped.
    pub bounds: Bounds,
}

/// The optional lower and upper bound of a mapped sum.
#[derive(Debug, Clone, Copy, PartialEq, Default, Serialize, Deserialize)]
pub struct Bounds {
    /// The minimum, if any.
    pub lower: Option<Real>,
    /// The maximum, if any.
    pub upper: Option<Real>,
}

/// A lookup table that translates a number into another value.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Table {
    /// A `matchTable`, which looks up an exact integer.
    Match {
        /// The (source, target) pairs.
        entries: Vec<(i64, Value)>,
        /// The result for any other number, and for NULL.
        default: Value,
    },
    /// An `interpolationTable`, which uses the first entry whose lower bound the number reaches.
    Interpolation {
        /// Each entry's lower bound, whether that bound is inclusive, and its target.
        entries: Vec<(Real, bool, Value)>,
        /// The result for a number below all bounds, and for NULL.
        default: Value,
    },
}

impl Bounds {
    fn clamp(self, sum: Real) -> Real {
        let raised = self.lower.map_or(sum, |lower| sum.max(lower));
        self.upper.map_or(raised, |upper| raised.min(upper))
    }
}

/// The number of table entries that can be scanned for one step of the evaluation's budget, `STEPS_MAX`.
const ENTRIES_A_STEP: usize = 16;

impl Mapping {
    /// Returns how many evaluation steps it costs to look up all members of `response`.
    pub(crate) fn cost(&self, response: &Value) -> usize {
        response.size().saturating_mul(self.entries.len()) / ENTRIES_A_STEP
    }

    /// Returns the mapped sum of `response`. A duplicate member of a container counts each time. QTI says to count it
    /// once, but the engines that authors test with count each. A candidate cannot give the same choice twice anyway.
    pub(crate) fn worth(&self, response: &Value, cardinality: Cardinality) -> Option<Real> {
        if response.is_null() && cardinality == Cardinality::Single {
            return Some(self.bounds.clamp(self.default));
        }
        let mut worths = response.members().iter().map(|member| self.worth_of(member));
        let sum = worths.try_fold(Real::ZERO, Real::add)?;
        Some(self.bounds.clamp(sum))
    }

    fn worth_of(&self, member: &Scalar) -> Real {
        let typed = match member {
            Scalar::String(given) => Some(comparable(given)),
            _ => None,
        };
        let entry = self
            .entries
            .iter()
            .find(|entry| entry.fits(member, typed.as_deref()));
        entry.map_or(self.default, |entry| entry.worth)
    }
}

impl MapEntry {
    /// Returns whether this entry matches `member`. If the member is a string, `typed` is its [`comparable`] form.
    fn fits(&self, member: &Scalar, typed: Option<&str>) -> bool {
        match (&self.key, typed) {
            (Scalar::String(key), Some(given)) if self.case_sensitive => comparable(key) == given,
            (Scalar::String(key), Some(given)) => comparable(key).to_lowercase() == given.to_lowercase(),
            (key, _) => key.same(member),
        }
    }
}

impl AreaMapping {
    /// Returns how many evaluation steps it costs to look up all points of `response`. A shape costs in proportion to
    /// its corners.
    pub(crate) fn cost(&self, response: &Value) -> usize {
        let corners: usize = self.entries.iter().map(|(shape, _)| shape.corners()).sum();
        response.size().saturating_mul(corners) / ENTRIES_A_STEP
    }

    /// Returns the mapped sum of the points in `response`. Each area counts at most once.
    pub(crate) fn worth(&self, response: &Value, cardinality: Cardinality) -> Option<Real> {
        if response.is_null() && cardinality == Cardinality::Single {
            return Some(self.bounds.clamp(self.default));
        }
        let mut counted = vec![false; self.entries.len()];
        let mut sum = Real::ZERO;
        for member in response.members() {
            let Scalar::Point(x, y) = member else {
                return None;
            };
            match self.entries.iter().position(|(shape, _)| shape.holds(*x, *y)) {
                None => sum = sum.add(self.default)?,
                Some(index) if counted[index] => {}
                Some(index) => {
                    counted[index] = true;
                    sum = sum.add(self.entries[index].1)?;
                }
            }
        }
        Some(self.bounds.clamp(sum))
    }
}

impl Table {
    /// Returns how many evaluation steps one lookup costs.
    pub(crate) fn cost(&self) -> usize {
        let entries = match self {
            Self::Match { entries, .. } => entries.len(),
            Self::Interpolation { entries, .. } => entries.len(),
        };
        entries / ENTRIES_A_STEP
    }

    /// Returns the target value for `source`, or the table's default.
    pub(crate) fn look_up(&self, source: &Value) -> Value {
        match self {
            Self::Match { entries, default } => {
                let source = source.whole();
                let entry = entries.iter().find(|(key, _)| Some(*key) == source);
                entry.map_or(default, |(_, target)| target).clone()
            }
            Self::Interpolation { entries, default } => {
                let reached = |source: Real| {
                    entries
                        .iter()
                        .find(|(bound, included, _)| source > *bound || (*included && source == *bound))
                };
                let entry = source.number().and_then(reached);
                entry.map_or(default, |(_, _, target)| target).clone()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn real(text: &str) -> Real {
        text.parse().unwrap()
    }

    fn texts(given: &[&str]) -> Value {
        let members = given
            .iter()
            .map(|text| Scalar::String((*text).to_owned()))
            .collect();
        Value::many(false, members)
    }

    fn mapping() -> Mapping {
        let entry = |key: &str, worth: &str, case_sensitive| MapEntry {
            key: Scalar::String(key.to_owned()),
            worth: real(worth),
            case_sensitive,
        };
        Mapping {
            entries: vec![entry("Pune", "0.1", true), entry("mumbai", "0.2", false)],
            default: real("-1"),
            bounds: Bounds {
                lower: Some(real("-1.5")),
                upper: Some(real("0.25")),
            },
        }
    }

    #[test]
    fn worths_are_summed_exactly_and_bounded() {
        for (given, worth) in [
            (texts(&["Pune"]), "0.1"),
            (texts(&["pune"]), "-1"),
            (texts(&["MUMBAI"]), "0.2"),
            (texts(&["Pune", "Mumbai"]), "0.25"),
            (texts(&["x", "y"]), "-1.5"),
            (Value::Null, "0"),
        ] {
            assert_eq!(
                mapping().worth(&given, Cardinality::Multiple),
                Some(real(worth)),
                "{given}"
            );
        }
        assert_eq!(
            mapping().worth(&Value::Null, Cardinality::Single),
            Some(real("-1"))
        );
    }

    #[test]
    fn an_area_counts_once_however_many_points_lie_in_it() {
        let areas = AreaMapping {
            entries: vec![(Shape::read("circle", "10,10,5").unwrap(), real("2"))],
            default: real("-0.5"),
            bounds: Bounds::default(),
        };
        let point = |x: i64, y: i64| Scalar::Point(Real::from(x), Real::from(y));
        let given = Value::many(false, vec![point(10, 10), point(11, 11), point(50, 50)]);
        assert_eq!(areas.worth(&given, Cardinality::Multiple), Some(real("1.5")));
        assert_eq!(areas.worth(&texts(&["x"]), Cardinality::Multiple), None);
    }

    #[test]
    fn tables_find_the_exact_number_or_the_bound_that_was_reached() {
        let exact = Table::Match {
            entries: vec![(1, Value::integer(10))],
            default: Value::integer(99),
        };
        assert_eq!(exact.look_up(&Value::integer(1)), Value::integer(10));
        assert_eq!(exact.look_up(&Value::Null), Value::integer(99));
        let grades = Table::Interpolation {
            entries: vec![
                (real("60"), true, Value::text("first")),
                (real("35"), false, Value::text("pass")),
            ],
            default: Value::text("fail"),
        };
        for (marks, grade) in [("60", "first"), ("59.5", "pass"), ("35", "fail"), ("-1", "fail")] {
            let found = grades.look_up(&Value::float(Real::parse(marks)));
            assert_eq!(found, Value::text(grade), "{marks}");
        }
        assert_eq!(grades.look_up(&Value::Null), Value::text("fail"));
    }
}
