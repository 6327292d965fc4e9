//! The queries that a test's outcome processing makes on its items: their outcomes, the number of correct items, and
//! the maximum possible score.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    fault::Fault,
    real::Real,
    tag::Tag,
    value::{BaseType, Scalar, Value},
};

/// A test's reference to one of its items.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ItemReference {
    /// The item's identifier in the test.
    pub identifier: String,
    /// The item's file, as the test references it.
    pub href: String,
    /// The identifiers of the enclosing test part and sections, outermost first.
    pub within: Vec<String>,
    /// The item's categories, by which queries can select it.
    pub categories: Vec<String>,
    /// The item's weights, keyed by identifier.
    pub weights: BTreeMap<String, Real>,
}

/// The result of one item, as a test's rules see it.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct ItemResult {
    /// The item's identifier in the test.
    pub identifier: String,
    /// The item's outcome variables, by identifier.
    pub values: BTreeMap<String, Value>,
    /// The `normalMaximum` of each outcome that declares one.
    pub maxima: BTreeMap<String, Real>,
    /// The `normalMinimum` of each outcome that declares one.
    pub minima: BTreeMap<String, Real>,
    /// Whether the item was answered correctly, as in `Outcomes`.
    pub is_correct: bool,
    /// Whether the item was answered at all, as in `Outcomes`.
    pub responded: bool,
    /// Whether the item was shown to the candidate.
    pub presented: bool,
}

/// A query on the results of a test's items.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum TestQuery {
    /// Collects the named outcome of each selected item in one container, optionally filtered by base type.
    Variables(Subset, String, Option<BaseType>),
    /// The sum of the named outcome's `normalMaximum` over the selected items.
    Maximum(Subset, String),
    /// The sum of the named outcome's `normalMinimum` over the selected items.
    Minimum(Subset, String),
    /// The number of selected items that meet a condition.
    Count(Subset, Counted),
    /// One outcome of one item.
    Item {
        /// The item's identifier in the test.
        item: String,
        /// The identifier of the outcome within the item.
        variable: String,
        /// The identifier of a weight by which the value is multiplied.
        weight: Option<String>,
    },
}

/// Selects the items that a query covers.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Subset {
    /// If set, only items within this section or test part are selected.
    pub section: Option<String>,
    /// If not empty, only items with one of these categories are selected.
    pub include: Vec<String>,
    /// Items with any of these categories are excluded.
    pub exclude: Vec<String>,
    /// The identifier of a weight by which values are multiplied.
    pub weight: Option<String>,
}

/// Which items a [`TestQuery::Count`] counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Counted {
    /// Items that were answered correctly.
    Correct,
    /// Items that were answered, but not correctly.
    Incorrect,
    /// Items that were shown to the candidate.
    Presented,
    /// Items that have a response, right or not.
    Responded,
    /// All selected items.
    Selected,
}

/// Parses `tag` as a test query. Returns `None` for any other element.
pub(super) fn read(tag: Tag<'_>) -> Result<Option<TestQuery>, Fault> {
    let subset = subset(tag);
    let query = match tag.name() {
        "testVariables" => {
            let base = tag.attribute("baseType").and_then(BaseType::named);
            TestQuery::Variables(subset, tag.required("variableIdentifier")?.to_owned(), base)
        }
        "outcomeMaximum" => TestQuery::Maximum(subset, tag.required("outcomeIdentifier")?.to_owned()),
        "outcomeMinimum" => TestQuery::Minimum(subset, tag.required("outcomeIdentifier")?.to_owned()),
        "numberCorrect" => TestQuery::Count(subset, Counted::Correct),
        "numberIncorrect" => TestQuery::Count(subset, Counted::Incorrect),
        "numberPresented" => TestQuery::Count(subset, Counted::Presented),
        "numberResponded" => TestQuery::Count(subset, Counted::Responded),
        "numberSelected" => TestQuery::Count(subset, Counted::Selected),
        _ => return Ok(None),
    };
    Ok(Some(query))
}

/// Builds the query for a `variable` element whose identifier has the form `ITEM.OUTCOME`.
pub(super) fn item_variable(tag: Tag<'_>, item: &str, variable: &str) -> TestQuery {
    TestQuery::Item {
        item: item.to_owned(),
        variable: variable.to_owned(),
        weight: tag.attribute("weightIdentifier").map(str::to_owned),
    }
}

fn subset(tag: Tag<'_>) -> Subset {
    let list = |attribute| -> Vec<String> {
        let text: &str = tag.attribute(attribute).unwrap_or_default();
        text.split_whitespace().map(str::to_owned).collect()
    };
    Subset {
        section: tag.attribute("sectionIdentifier").map(str::to_owned),
        include: list("includeCategory"),
        exclude: list("excludeCategory"),
        weight: tag.attribute("weightIdentifier").map(str::to_owned),
    }
}

impl Subset {
    pub(super) fn holds(&self, item: &ItemReference) -> bool {
        let has = |names: &[String]| names.iter().any(|name| item.categories.contains(name));
        self.section
            .as_ref()
            .is_none_or(|section| item.within.contains(section))
            && (self.include.is_empty() || has(&self.include))
            && !has(&self.exclude)
    }

    fn weigh(&self, item: &ItemReference, value: Real) -> Option<Real> {
        weigh(self.weight.as_deref(), item, value)
    }
}

/// Multiplies `value` by the item's named weight. A missing weight counts as 1.
fn weigh(weight: Option<&str>, item: &ItemReference, value: Real) -> Option<Real> {
    match weight.and_then(|name| item.weights.get(name)) {
        Some(weight) => value.multiply(*weight),
        None => Some(value),
    }
}

impl TestQuery {
    /// Evaluates the query. `results` must be in the same order as `items`.
    pub(super) fn answer(&self, items: &[ItemReference], results: &[ItemResult]) -> Value {
        let of = |subset: &Subset| -> Vec<(&ItemReference, &ItemResult)> {
            items
                .iter()
                .zip(results)
                .filter(|(item, _)| subset.holds(item))
                .collect()
        };
        match self {
            Self::Variables(subset, name, base) => {
                let outcomes = of(subset).into_iter().filter_map(|(item, result)| {
                    let scalar = result.values.get(name)?.one()?.clone();
                    weighed(subset, item, scalar).filter(|scalar| base.is_none_or(|base| is_of(scalar, base)))
                });
                Value::many(false, outcomes.collect())
            }
            Self::Maximum(subset, name) => extreme(&of(subset), |result| result.maxima.get(name), subset),
            Self::Minimum(subset, name) => extreme(&of(subset), |result| result.minima.get(name), subset),
            Self::Count(subset, counted) => {
                let count = of(subset)
                    .into_iter()
                    .filter(|(_, result)| counted.holds(result))
                    .count();
                Value::integer(i64::try_from(count).unwrap_or(i64::MAX))
            }
            Self::Item {
                item,
                variable,
                weight,
            } => {
                let found = items
                    .iter()
                    .zip(results)
                    .find(|(known, _)| known.identifier == *item);
                let Some((item, value)) =
                    found.and_then(|(item, result)| Some((item, result.values.get(variable)?)))
                else {
                    return Value::Null;
                };
                match (weight, value.number()) {
                    (Some(_), Some(number)) => Value::float(weigh(weight.as_deref(), item, number)),
                    _ => value.clone(),
                }
            }
        }
    }
}

fn weighed(subset: &Subset, item: &ItemReference, scalar: Scalar) -> Option<Scalar> {
    match (&subset.weight, scalar.number()) {
        (Some(_), Some(number)) => subset.weigh(item, number).map(Scalar::Float),
        _ => Some(scalar),
    }
}

fn is_of(scalar: &Scalar, base: BaseType) -> bool {
    match scalar {
        Scalar::Integer(_) => matches!(base, BaseType::Integer | BaseType::Float),
        Scalar::Float(_) => base == BaseType::Float,
        _ => !base.is_numeric(),
    }
}

/// Sums the weighted `bound` of each item. The result is NULL if any item does not declare that bound.
fn extreme(
    of: &[(&ItemReference, &ItemResult)],
    bound: impl Fn(&ItemResult) -> Option<&Real>,
    subset: &Subset,
) -> Value {
    let sum = of.iter().try_fold(Real::ZERO, |sum, (item, result)| {
        let weighed = subset.weigh(item, *bound(result)?)?;
        sum.add(weighed)
    });
    Value::float(sum)
}

impl Counted {
    fn holds(self, result: &ItemResult) -> bool {
        match self {
            Self::Correct => result.is_correct,
            Self::Incorrect => result.responded && !result.is_correct,
            Self::Presented => result.presented,
            Self::Responded => result.responded,
            Self::Selected => true,
        }
    }
}
