//! Translates a Pariksha response into the response that QTI's rules score: options, rows and gaps have numbers in
//! Pariksha and identifiers in QTI. The mapping is stored with the program in the answer key, never in the paper.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{ids::OptionId, outline::KindOf, response::ResponseOf};
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use super::file_names::{FileName, FileNames};
use crate::{number::Number, real::Real, value::Scalar};

/// Maps the responses to one interaction onto its QTI response variable.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Answered {
    /// The identifier of the response variable.
    pub(crate) variable: String,
    /// A second variable that receives the text exactly as it was typed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) as_typed: Option<String>,
    /// The kind of response, with the identifiers of its choices.
    pub(crate) form: Form,
    /// For [`Form::Options`], each option's position in the source file, counted from 1. Empty in keys from before 20
    /// December 2026.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) places: Vec<u8>,
}

/// The kind of response that an interaction accepts. It is stored as JSON, so variants and fields may only be added.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Form {
    /// A choice of one or several of these identifiers, or an ordering of them.
    Options(Vec<String>),
    /// Directed pairs, each of one choice in `from` and one in `to`.
    Pairs { from: Vec<Name>, to: Vec<Name>, max: u8 },
    /// Unordered pairs of choices from one set.
    Together {
        /// The choices from which both members of a pair come.
        of: Vec<Name>,
        max: u8,
    },
    /// A number. For a slider, it must be on the given scale.
    Number(Option<Scale>),
    /// Free text, passed to the rules unchanged.
    Text,
}

/// A choice that can be a member of pairs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Name {
    pub(crate) identifier: String,
    /// The maximum number of pairs in which the choice may appear; 0 for no limit.
    #[serde(default)]
    pub(crate) uses_max: u8,
    /// The choice's position in the source file, counted from 1. It is 0 in keys from before 20 December 2026.
    #[serde(default)]
    pub(crate) place: u8,
}

/// The values that a slider allows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Scale {
    pub(crate) from: Real,
    pub(crate) to: Real,
    pub(crate) step: Real,
}

/// The error for a response that our exam page would never send. A person must review it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BeyondLimits;

impl Answered {
    /// Converts `response` into the JSON that [`crate::Responses::from_json`] accepts.
    pub(crate) fn json<P>(&self, response: &ResponseOf<P>) -> Result<Json, BeyondLimits> {
        match (&self.form, response) {
            (Form::Options(names), ResponseOf::Choice(option)) => Ok(Json::from(named(names, *option)?)),
            (Form::Options(names), ResponseOf::Choices(chosen)) => options(names, chosen.iter()),
            (Form::Options(names), ResponseOf::Order(order)) => {
                let distinct: BTreeSet<&OptionId> = order.iter().collect();
                if distinct.len() != order.len() {
                    return Err(BeyondLimits);
                }
                options(names, order.iter())
            }
            (Form::Pairs { from, to, max }, ResponseOf::Pairs(given)) => pairs(from, to, *max, given),
            (Form::Together { of, max }, ResponseOf::Pairs(given)) => together(of, *max, given),
            (Form::Number(scale), ResponseOf::Number(text)) => number(*scale, text),
            (Form::Text, ResponseOf::Text(text)) => Ok(Json::from(text.as_str())),
            _ => Err(BeyondLimits),
        }
    }

    /// Returns whether `values` are on the slider's scale, and use no choice more often than allowed.
    pub(crate) fn admits(&self, values: &[Scalar]) -> bool {
        let is_within = |name: &Name| {
            let uses = values.iter().filter(|value| match value {
                Scalar::Pair(one, other) | Scalar::DirectedPair(one, other) => {
                    *one == name.identifier || *other == name.identifier
                }
                _ => false,
            });
            name.uses_max == 0 || uses.count() <= usize::from(name.uses_max)
        };
        match &self.form {
            Form::Pairs { from, to, .. } => from.iter().chain(to).all(is_within),
            Form::Together { of, .. } => of.iter().all(is_within),
            Form::Number(Some(scale)) => values
                .iter()
                .all(|value| Real::parse(&value.to_string()).is_some_and(|number| scale.holds(number))),
            Form::Options(_) | Form::Number(None) | Form::Text => true,
        }
    }

    /// Returns the choices' identifiers in the source file, in the order of their option numbers. `None` for numbers
    /// and texts.
    pub(crate) fn names(&self) -> Option<FileNames> {
        let named = |names: &[Name]| {
            let name = |name: &Name| FileName {
                identifier: name.identifier.clone(),
                place: name.place,
            };
            names.iter().map(name).collect()
        };
        match &self.form {
            Form::Options(names) => {
                let places = self.places.iter().copied().chain(std::iter::repeat(0));
                let name = |(identifier, place): (&String, u8)| FileName {
                    identifier: identifier.clone(),
                    place,
                };
                Some(FileNames {
                    first: names.iter().zip(places).map(name).collect(),
                    second: Vec::new(),
                })
            }
            Form::Pairs { from, to, .. } => Some(FileNames {
                first: named(from),
                second: named(to),
            }),
            Form::Together { of, .. } => Some(FileNames {
                first: named(of),
                second: named(of),
            }),
            Form::Number(_) | Form::Text => None,
        }
    }

    /// Returns whether this mapping matches the response `kind` in the paper's outline, including its number of
    /// choices.
    pub(crate) fn fits<P>(&self, kind: &KindOf<P>) -> bool {
        let count = |length: usize, count: u8| length == usize::from(count);
        match (&self.form, kind) {
            (
                Form::Options(names),
                KindOf::Choice { options }
                | KindOf::Choices { options }
                | KindOf::Select { options, .. }
                | KindOf::Order { options, .. },
            ) => count(names.len(), *options),
            (
                Form::Pairs { from, to, .. },
                KindOf::Pairs {
                    from: first,
                    to: second,
                    ..
                },
            ) => count(from.len(), *first) && count(to.len(), *second),
            (Form::Together { of, .. }, KindOf::Pairs { from, to, .. }) => {
                count(of.len(), *from) && from == to
            }
            (Form::Number(_), KindOf::Number) | (Form::Text, KindOf::Text { .. }) => true,
            _ => false,
        }
    }
}

fn at<T>(list: &[T], option: OptionId) -> Result<&T, BeyondLimits> {
    let index = usize::from(option.0).checked_sub(1).ok_or(BeyondLimits)?;
    list.get(index).ok_or(BeyondLimits)
}

fn named(names: &[String], option: OptionId) -> Result<&str, BeyondLimits> {
    at(names, option).map(String::as_str)
}

fn options<'a>(names: &[String], chosen: impl Iterator<Item = &'a OptionId>) -> Result<Json, BeyondLimits> {
    let list: Result<Vec<Json>, BeyondLimits> = chosen
        .map(|option| named(names, *option).map(Json::from))
        .collect();
    list.map(Json::Array)
}

fn pairs(
    from: &[Name],
    to: &[Name],
    max: u8,
    given: &BTreeSet<(OptionId, OptionId)>,
) -> Result<Json, BeyondLimits> {
    let mut uses = [BTreeMap::new(), BTreeMap::new()];
    let mut list = Vec::new();
    for (one, other) in given {
        let (first, second) = (at(from, *one)?, at(to, *other)?);
        use_once(&mut uses[0], *one, first)?;
        use_once(&mut uses[1], *other, second)?;
        list.push(Json::from(format!("{} {}", first.identifier, second.identifier)));
    }
    within(list, max)
}

/// Converts unordered pairs. The exam page always sends the smaller number first, so a pair in the other order is
/// rejected.
fn together(of: &[Name], max: u8, given: &BTreeSet<(OptionId, OptionId)>) -> Result<Json, BeyondLimits> {
    let mut uses = BTreeMap::new();
    let mut list = Vec::new();
    for (one, other) in given {
        if one > other {
            return Err(BeyondLimits);
        }
        let (first, second) = (at(of, *one)?, at(of, *other)?);
        use_once(&mut uses, *one, first)?;
        use_once(&mut uses, *other, second)?;
        list.push(Json::from(format!("{} {}", first.identifier, second.identifier)));
    }
    within(list, max)
}

fn within(list: Vec<Json>, max: u8) -> Result<Json, BeyondLimits> {
    if list.len() > usize::from(max) {
        return Err(BeyondLimits);
    }
    Ok(Json::Array(list))
}

fn use_once(uses: &mut BTreeMap<OptionId, u8>, option: OptionId, name: &Name) -> Result<(), BeyondLimits> {
    let count = uses.entry(option).or_default();
    *count = count.saturating_add(1);
    if name.uses_max > 0 && *count > name.uses_max {
        return Err(BeyondLimits);
    }
    Ok(())
}

/// Converts a number to its canonical text, so that `5.`, `05` and `5.0` all become `5`. Rejects a number that is not
/// on `scale`.
fn number(scale: Option<Scale>, text: &str) -> Result<Json, BeyondLimits> {
    let number: Number = text.parse().map_err(|_| BeyondLimits)?;
    let shown = number.to_string();
    if let Some(scale) = scale
        && !Real::parse(&shown).is_some_and(|value| scale.holds(value))
    {
        return Err(BeyondLimits);
    }
    Ok(Json::from(shown))
}

impl Scale {
    /// Returns whether `value` is within the range and on a step.
    pub(crate) fn holds(self, value: Real) -> bool {
        let is_on_step = || {
            let steps = value.subtract(self.from)?.divide(self.step)?.round()?;
            Some(steps.multiply(self.step)?.add(self.from)? == value)
        };
        value >= self.from && value <= self.to && is_on_step() == Some(true)
    }
}
