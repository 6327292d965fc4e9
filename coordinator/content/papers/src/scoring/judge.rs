//! Scores one response against an item's keys. It is called only for an unambiguous, non-blank response; [`super`]
//! handles all other cases.

use std::collections::BTreeMap;

use protocol::{ids::OptionId, response::Response};
use qti::{number::Number, typed::comparable};
use rust_decimal::Decimal;

use super::{ItemScore, Verdict, texts};
use crate::answer_key::{ItemKey, Key, NumberShare, PairsKey, Share, TextsKey};

/// Scores `response` by each of the item's keys, and returns the best score. On equal marks, a right verdict wins, and
/// otherwise the earlier key.
pub(super) fn judge(item: &ItemKey, response: &Response) -> ItemScore {
    let mut best = judge_by(&item.key, item, response);
    for key in &item.also {
        let other = judge_by(key, item, response);
        let is_better = other.marks > best.marks
            || (other.marks == best.marks
                && other.verdict == Verdict::Right
                && best.verdict != Verdict::Right);
        if is_better {
            best = other;
        }
    }
    best
}

fn judge_by(key: &Key, item: &ItemKey, response: &Response) -> ItemScore {
    match (key.itself(), response) {
        (Key::Choice(right), Response::Choice(given)) => all_or_nothing(item, right == given),
        (Key::Choices(right), Response::Choices(given)) => all_or_nothing(item, right == given),
        (Key::Order(right), Response::Order(given)) => all_or_nothing(item, right == given),
        (Key::Number { from, to }, Response::Number(text)) => match text.parse::<Number>() {
            Ok(given) => all_or_nothing(item, (from..=to).contains(&&given)),
            Err(_) => ItemScore::none(Verdict::Review),
        },
        (Key::Shares(shares), Response::Choice(given)) => {
            let percent = shares.get(given).map_or(Decimal::ZERO, |share| share.exact());
            of_percent(item, percent)
        }
        (Key::Sum(shares), Response::Choices(given)) => sum(item, shares, given),
        (Key::Texts(texts), Response::Text(given)) => of_text(item, texts, given),
        (Key::Numbers(numbers), Response::Number(text)) => of_number(item, numbers, text),
        (Key::Pairs(right), Response::Pairs(given)) => of_pairs(item, right, given),
        (Key::ByHand, _) => ItemScore::none(Verdict::Unmarked),
        (Key::Program(rules), response) => super::program::of_program(item, rules, response),
        (
            Key::Choice(_)
            | Key::Choices(_)
            | Key::Number { .. }
            | Key::Shares(_)
            | Key::Sum(_)
            | Key::Texts(_)
            | Key::Numbers(_)
            | Key::Order(_)
            | Key::Pairs(_)
            // Unreachable: `Key::itself` has already unwrapped a named key.
            | Key::Named(_),
            _,
        ) => ItemScore::none(Verdict::Review),
    }
}

fn right(item: &ItemKey) -> ItemScore {
    ItemScore {
        marks: item.marks.decimal(),
        verdict: Verdict::Right,
    }
}

/// Scores a wrong response: the item's penalty, plus the response's own deduction `taken`, which is zero or negative.
fn wrong(item: &ItemKey, taken: Decimal) -> ItemScore {
    ItemScore {
        marks: taken - item.penalty.decimal(),
        verdict: Verdict::Wrong,
    }
}

fn all_or_nothing(item: &ItemKey, is_right: bool) -> ItemScore {
    if is_right {
        right(item)
    } else {
        wrong(item, Decimal::ZERO)
    }
}

fn of_percent(item: &ItemKey, percent: Decimal) -> ItemScore {
    if Share::is_nearly_all(percent) {
        return right(item);
    }
    let marks = Share::of(percent, item.marks);
    if percent <= Decimal::ZERO {
        return wrong(item, marks);
    }
    ItemScore {
        marks,
        verdict: Verdict::Partial,
    }
}

/// Adds up the chosen options' percentages. A sum of zero or less is scored as a wrong answer.
fn sum(
    item: &ItemKey,
    shares: &BTreeMap<OptionId, Share>,
    given: &std::collections::BTreeSet<OptionId>,
) -> ItemScore {
    let percent: Decimal = given
        .iter()
        .filter_map(|option| shares.get(option))
        .map(|share| share.exact())
        .sum();
    of_percent(item, percent.max(Decimal::ZERO))
}

fn of_text(item: &ItemKey, key: &TextsKey, given: &str) -> ItemScore {
    let (given, folding) = (comparable(given), (!key.is_case_sensitive).then_some(key.folding));
    let accepted = key
        .accepted
        .iter()
        .find(|one| texts::is_accepted(&given, &one.text, folding));
    of_percent(item, accepted.map_or(Decimal::ZERO, |one| one.share.exact()))
}

fn of_number(item: &ItemKey, numbers: &[NumberShare], text: &str) -> ItemScore {
    let Ok(given) = text.parse::<Number>() else {
        return ItemScore::none(Verdict::Review);
    };
    let accepted = numbers.iter().find(|one| (&one.from..=&one.to).contains(&&given));
    of_percent(item, accepted.map_or(Decimal::ZERO, |one| one.share.exact()))
}

/// Scores each right pair. If the response pairs a first element more often than the key does, none of that element's
/// pairs counts, so that selecting every pair does not pay.
fn of_pairs(
    item: &ItemKey,
    key: &PairsKey,
    given: &std::collections::BTreeSet<(OptionId, OptionId)>,
) -> ItemScore {
    if *given == key.pairs {
        return right(item);
    }
    let wanted = |first: OptionId| key.pairs.iter().filter(|(one, _)| *one == first).count();
    let named = |first: OptionId| given.iter().filter(|(one, _)| *one == first).count();
    let counted = given
        .intersection(&key.pairs)
        .filter(|(first, _)| named(*first) <= wanted(*first))
        .count();
    if counted == 0 {
        return wrong(item, Decimal::ZERO);
    }
    ItemScore {
        marks: key.brings(counted, item.marks).min(item.marks.decimal()),
        verdict: Verdict::Partial,
    }
}
