//! Counts how often each response to an item was given, by a short label such as `3` or `1-2`. This shows which wrong
//! options attracted candidates.

use std::{collections::BTreeMap, fmt};

use protocol::{
    ids::{OptionId, PartNo},
    paper::{ItemKind, KindOf},
    response::{Response, ResponseOf},
};
use qti::{number::Number, typed::comparable};
use rust_decimal::Decimal;

use super::{GivenReport, places};
use crate::answer_key::Wording;

/// The maximum number of distinct responses that are counted separately for one item. Numeric and ordering responses
/// could otherwise be unbounded.
pub const LABELS_MAX: usize = 200;

/// The label for all responses beyond [`LABELS_MAX`].
const OTHER: &str = "other";

/// How often each response was given, with the sum of those candidates' total marks.
#[derive(Debug, Default)]
pub(super) struct Given {
    labels: BTreeMap<String, Tally>,
}

#[derive(Debug)]
struct Tally {
    /// `None` for the tally of [`OTHER`].
    label: Option<Label>,
    candidates: u32,
    total: Decimal,
}

/// One counted response, with the part of the item that it answers.
#[derive(Debug)]
struct Label {
    part: Option<PartNo>,
    value: Value,
}

#[derive(Debug)]
enum Value {
    Option(OptionId),
    Number(String),
    Order(Vec<OptionId>),
    Pair(OptionId, OptionId),
}

impl Given {
    pub(super) fn add(&mut self, response: &Response, candidates: u32, total: Decimal) {
        for label in labels(response) {
            let text = label.to_string();
            let is_counted = self.labels.contains_key(&text) || self.labels.len() < LABELS_MAX;
            let (text, label) = if is_counted {
                (text, Some(label))
            } else {
                (OTHER.to_owned(), None)
            };
            let tally = self.labels.entry(text).or_insert(Tally {
                label,
                candidates: 0,
                total: Decimal::ZERO,
            });
            tally.candidates += candidates;
            tally.total += total;
        }
    }

    /// Returns one row per response, most frequent first.
    pub(super) fn report(&self) -> Vec<GivenReport> {
        let mut rows: Vec<(&String, &Tally)> = self.labels.iter().collect();
        rows.sort_by_key(|(_, tally)| std::cmp::Reverse(tally.candidates));
        let row = |(text, tally): (&String, &Tally)| GivenReport {
            given: text.clone(),
            words: String::new(),
            candidates: tally.candidates,
            mean_total: places(tally.total / Decimal::from(tally.candidates)),
        };
        rows.into_iter().map(row).collect()
    }

    /// Describes the label `text` in the question's own words. Returns `None` if the label needs no description, as for
    /// a number.
    pub(super) fn words(&self, text: &str, kind: &ItemKind, wording: &Wording<'_>) -> Option<String> {
        let Label { part, value } = self.labels.get(text)?.label.as_ref()?;
        match (part, kind) {
            (Some(part), KindOf::Parts(parts)) => {
                let kind = &parts.get(usize::from(part.0).checked_sub(1)?)?.kind;
                Some(format!("{part}:{}", value.words(kind, wording)?))
            }
            _ => value.words(kind, wording),
        }
    }
}

impl Value {
    fn words<P>(&self, kind: &KindOf<P>, wording: &Wording<'_>) -> Option<String> {
        match self {
            Self::Option(option) => Some(wording.first(kind, *option)),
            Self::Number(_) => None,
            Self::Order(order) => Some(wording.order(kind, order)),
            Self::Pair(first, second) => Some(wording.pair(kind, *first, *second)),
        }
    }
}

impl fmt::Display for Label {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(part) = self.part {
            write!(f, "{part}:")?;
        }
        match &self.value {
            Value::Option(option) => write!(f, "{option}"),
            Value::Number(number) => f.write_str(number),
            Value::Order(order) => {
                let options: Vec<String> = order.iter().map(ToString::to_string).collect();
                f.write_str(&options.join(","))
            }
            Value::Pair(first, second) => write!(f, "{first}-{second}"),
        }
    }
}

fn labels(response: &Response) -> Vec<Label> {
    let label = |part| move |value| Label { part, value };
    match response {
        ResponseOf::Parts(parts) => parts
            .iter()
            .flat_map(|(part, given)| values(given).into_iter().map(label(Some(*part))))
            .collect(),
        other => values(other).into_iter().map(label(None)).collect(),
    }
}

fn values<P>(response: &ResponseOf<P>) -> Vec<Value> {
    match response {
        ResponseOf::Choice(option) => vec![Value::Option(*option)],
        ResponseOf::Choices(chosen) => chosen.iter().copied().map(Value::Option).collect(),
        ResponseOf::Number(typed) => {
            // Equal numbers count as one response, however they were typed.
            let number = comparable(typed).parse::<Number>();
            vec![Value::Number(
                number.map_or_else(|_| typed.clone(), |number| number.to_string()),
            )]
        }
        ResponseOf::Order(order) => vec![Value::Order(order.clone())],
        ResponseOf::Pairs(pairs) => pairs
            .iter()
            .map(|(first, second)| Value::Pair(*first, *second))
            .collect(),
        // Free text is not counted, because everybody words it differently. Parts cannot be nested.
        ResponseOf::Text(_) | ResponseOf::Parts(_) => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counted(responses: &[Response]) -> Vec<String> {
        let mut given = Given::default();
        for response in responses {
            given.add(response, 1, Decimal::ONE);
        }
        let rows = given.report().into_iter();
        rows.map(|row| format!("{} by {}", row.given, row.candidates))
            .collect()
    }

    #[test]
    fn one_number_is_one_answer_however_it_is_written() {
        let typed = [
            "2.5", "2.50", "02.5", "+2.5", "२.५", "-0", "0.0", ".0", "25", "-2.5",
        ];
        let responses = typed.map(|typed| Response::Number(typed.to_owned()));
        assert_eq!(
            counted(&responses),
            ["2.5 by 5", "0 by 3", "-2.5 by 1", "25 by 1"]
        );
    }

    #[test]
    fn only_an_ordering_question_tells_orders_apart() {
        let counted = |json: [&str; 2]| counted(&json.map(|json| serde_json::from_str(json).unwrap()));
        assert_eq!(
            counted([r#"{"choices":[1,3]}"#, r#"{"choices":[3,1]}"#]),
            ["1 by 2", "3 by 2"]
        );
        assert_eq!(
            counted([r#"{"pairs":[[1,2],[2,1]]}"#, r#"{"pairs":[[2,1],[1,2]]}"#]),
            ["1-2 by 2", "2-1 by 2"]
        );
        assert_eq!(
            counted([r#"{"order":[1,2]}"#, r#"{"order":[2,1]}"#]),
            ["1,2 by 1", "2,1 by 1"]
        );
        assert_eq!(
            counted([
                r#"{"parts":{"2":{"number":"7."}}}"#,
                r#"{"parts":{"2":{"number":"07"}}}"#
            ]),
            ["2:7 by 2"]
        );
    }
}
