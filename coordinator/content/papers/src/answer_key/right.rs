//! Expresses a key as the responses that it accepts, so that a page can show it with the question's own options and
//! language.

use std::collections::BTreeMap;

use protocol::{
    ids::{OptionId, PartNo},
    paper::{Item, KindOf},
    response::{Response, ResponseOf},
};
use qti::{FileName, FileNames, ProgramKey, marks::Marks, number::Number, value::Scalar};
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};

use super::{ItemKey, Key, Share};

/// A response that earns marks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RightAnswer {
    /// The accepted response. In a text, `*` matches any text.
    pub response: Response,
    /// For a range of numbers, the upper bound. `response` is then the lower bound.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub up_to: Option<String>,
    /// The percentage of the marks that the response earns. `None` for full marks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub percent: Option<String>,
}

/// Returns the responses that the item's main and alternative keys accept. Empty if the item is marked by hand, or if
/// its QTI rules declare no correct response.
pub fn right_answers(item: &Item, key: &ItemKey) -> Vec<RightAnswer> {
    let keys = std::iter::once(&key.key).chain(&key.also);
    keys.flat_map(|one| of_key(item, one, key.marks)).collect()
}

fn of_key(item: &Item, key: &Key, marks: Marks) -> Vec<RightAnswer> {
    let worth = |response, share: Share| {
        (share > Share::NONE).then(|| RightAnswer {
            response,
            up_to: None,
            percent: (!Share::is_nearly_all(share.percent())).then(|| share.to_string()),
        })
    };
    let range = |from: &Number, to: &Number, share| {
        let one = worth(Response::Number(from.to_string()), share)?;
        Some(RightAnswer {
            up_to: (from != to).then(|| to.to_string()),
            ..one
        })
    };
    let only = |response| Vec::from_iter(worth(response, Share::ALL));
    match key {
        Key::Choice(option) => only(Response::Choice(*option)),
        Key::Choices(options) => only(Response::Choices(options.clone())),
        Key::Number { from, to } => Vec::from_iter(range(from, to, Share::ALL)),
        Key::Shares(shares) => shares
            .iter()
            .filter_map(|(option, share)| worth(Response::Choice(*option), *share))
            .collect(),
        Key::Sum(shares) => {
            let right = shares.iter().filter(|(_, share)| **share > Share::NONE);
            let sum = right.clone().map(|(_, share)| share.exact()).sum();
            let response = Response::Choices(right.map(|(option, _)| *option).collect());
            Vec::from_iter(worth(response, shown(sum)))
        }
        Key::Texts(texts) => texts
            .accepted
            .iter()
            .filter_map(|one| worth(Response::Text(one.text.clone()), one.share))
            .collect(),
        Key::Numbers(numbers) => numbers
            .iter()
            .filter_map(|one| range(&one.from, &one.to, one.share))
            .collect(),
        Key::Order(order) => only(Response::Order(order.clone())),
        Key::Pairs(pairs) => only(Response::Pairs(pairs.pairs.clone())),
        Key::ByHand => Vec::new(),
        Key::Program(rules) => Vec::from_iter(of_program(item, rules).and_then(|response| {
            // The best values of a QTI mapping may be mutually exclusive, or earn less than the stated maximum, so
            // validate and score the response.
            response.check(&item.outline()).ok()?;
            let part = rules.marks(&response).ok()?.checked_div(marks.decimal());
            worth(
                response,
                part.map_or(Share::ALL, |part| shown(part * Decimal::ONE_HUNDRED)),
            )
        })),
        Key::Named(named) => of_key(item, &named.key, marks),
    }
}

fn shown(percent: Decimal) -> Share {
    Share::of_percent(percent.clamp(Decimal::ZERO, Decimal::ONE_HUNDRED).round_dp(2)).unwrap_or(Share::ALL)
}

fn of_program(item: &Item, rules: &ProgramKey) -> Option<Response> {
    let correct = rules.correct();
    let KindOf::Parts(parts) = &item.kind else {
        let (names, values) = correct.first()?;
        return of_values(&item.kind, names.as_ref(), values);
    };
    let each = (1..).zip(parts.iter().zip(&correct));
    let each = each.filter_map(|(no, (part, (names, values)))| {
        Some((PartNo(no), of_values(&part.kind, names.as_ref(), values)?))
    });
    let each: BTreeMap<_, _> = each.collect();
    (!each.is_empty()).then_some(Response::Parts(each))
}

fn of_values<K, R>(kind: &KindOf<K>, names: Option<&FileNames>, values: &[Scalar]) -> Option<ResponseOf<R>> {
    let place = |names: &[FileName], identifier: &str| {
        let place = names.iter().position(|name| name.identifier == identifier)?;
        u8::try_from(place + 1).ok().map(OptionId)
    };
    let option = |value: &Scalar| place(&names?.first, &value.to_string());
    let pair = |value: &Scalar| {
        let (Scalar::Pair(one, other) | Scalar::DirectedPair(one, other)) = value else {
            return None;
        };
        let of = |one, other| place(&names?.first, one).zip(place(&names?.second, other));
        of(one, other).or_else(|| of(other, one))
    };
    let (first, all) = (values.first()?, values.iter());
    Some(match kind {
        KindOf::Choice(_) | KindOf::Dropdown(_) => ResponseOf::Choice(option(first)?),
        KindOf::Choices(_) | KindOf::Select(_) | KindOf::Hottext(_) | KindOf::Hotspot(_) => {
            ResponseOf::Choices(all.map(option).collect::<Option<_>>()?)
        }
        KindOf::Number | KindOf::Slider(_) => ResponseOf::Number(first.to_string()),
        KindOf::Text(_) => ResponseOf::Text(first.to_string()),
        KindOf::Order(_) => ResponseOf::Order(all.map(option).collect::<Option<_>>()?),
        KindOf::Match(_) | KindOf::Gaps(_) => ResponseOf::Pairs(all.map(pair).collect::<Option<_>>()?),
        KindOf::Associate(_) => {
            let sorted = |value| pair(value).map(|(one, other)| (one.min(other), one.max(other)));
            ResponseOf::Pairs(all.map(sorted).collect::<Option<_>>()?)
        }
        KindOf::Parts(_) => return None,
    })
}

#[cfg(test)]
mod tests {
    use protocol::{ids::ItemNo, paper::Text};
    use serde_json::{Value, json};

    use super::*;
    use crate::scoring::score_answers;

    /// Returns the right answers for `keys`, of which the first is the main key and the rest are alternatives. Asserts
    /// that scoring awards each answer the share that it claims.
    fn answers(keys: Value) -> Value {
        let mut keys: Vec<Key> = serde_json::from_value(keys).unwrap();
        let mut key = ItemKey::new(keys.remove(0), "4".parse().unwrap(), Marks::ONE);
        key.also = keys;
        // Only QTI rules depend on the item, and the tests of `import` cover those.
        let all = right_answers(&Item::plain(ItemNo(1), KindOf::Number, Text::new()), &key);
        for one in &all {
            let percent = one.percent.as_deref().unwrap_or("100").parse().unwrap();
            for response in [one.response.clone()]
                .into_iter()
                .chain(one.up_to.clone().map(Response::Number))
            {
                let marks = score_answers(&key, &[Some(response)], None).marks;
                assert_eq!(marks, Share::of(percent, key.marks), "{one:?}");
            }
        }
        serde_json::to_value(all).unwrap()
    }

    #[test]
    fn a_key_with_one_right_response_gives_that() {
        let named = json!({"key": {"choice": 3}, "names": {"first": [], "second": []}});
        for (key, response) in [
            (json!({"choice": 2}), json!({"choice": 2})),
            (json!({"choices": [1, 3]}), json!({"choices": [1, 3]})),
            (
                json!({"number": {"from": "-0.50", "to": "-0.5"}}),
                json!({"number": "-0.5"}),
            ),
            (
                json!({"sum": {"1": "33.33", "2": "-100", "3": "33.33", "4": "33.33", "5": "0"}}),
                json!({"choices": [1, 3, 4]}),
            ),
            (
                json!({"sum": {"1": "100", "2": "50"}}),
                json!({"choices": [1, 2]}),
            ),
            (json!({"shares": {"1": "99.95"}}), json!({"choice": 1})),
            (json!({"order": [3, 1, 2]}), json!({"order": [3, 1, 2]})),
            (
                json!({"pairs": {"pairs": [[1, 2], [2, 1]], "each": "2"}}),
                json!({"pairs": [[1, 2], [2, 1]]}),
            ),
            (json!({"named": named}), json!({"choice": 3})),
        ] {
            assert_eq!(answers(json!([key])), json!([{"response": response}]));
        }
        assert_eq!(answers(json!(["by_hand"])), json!([]));
    }

    #[test]
    fn what_brings_a_part_of_the_marks_says_so_and_what_brings_none_is_left_out() {
        assert_eq!(
            answers(json!([{"shares": {"1": "50", "2": "100", "3": "0", "4": "-25"}}])),
            json!([{"response": {"choice": 1}, "percent": "50"}, {"response": {"choice": 2}}])
        );
        let texts = [("Mumbai", "100"), ("Bomb*", "25"), ("Pune", "0")];
        let accepted = texts.map(|(text, share)| json!({"text": text, "share": share}));
        assert_eq!(
            answers(json!([{"texts": {"accepted": accepted}}])),
            json!([{"response": {"text": "Mumbai"}}, {"response": {"text": "Bomb*"}, "percent": "25"}])
        );
        let numbers =
            json!([{"from": "3.14", "to": "3.15", "share": "100"}, {"from": "3", "to": "3", "share": "50"}]);
        assert_eq!(
            answers(json!([{"numbers": numbers}])),
            json!([{"response": {"number": "3.14"}, "up_to": "3.15"}, {"response": {"number": "3"}, "percent": "50"}])
        );
    }

    #[test]
    fn further_keys_follow_the_first_and_need_not_bring_all_marks() {
        assert_eq!(
            answers(json!([{"choices": [1, 2]}, {"sum": {"3": "25", "4": "25"}}])),
            json!([{"response": {"choices": [1, 2]}}, {"response": {"choices": [3, 4]}, "percent": "50"}])
        );
    }
}
