//! Converts a draft's right answers to the simplest key that scores in the same way. Nothing is rounded: a third is
//! stored as the file writes it.

use std::collections::{BTreeMap, BTreeSet};

use papers::answer_key::{Key, NumberShare, Share, TextShare, TextsKey};
use protocol::{
    ids::OptionId,
    paper::{Choice, Text},
};
use qti::{marks::Marks, typed::CaseFolding};
use rust_decimal::Decimal;

use super::Undeliverable;
use crate::{
    draft::{AcceptedNumber, AcceptedText, ChoicesRule, Draft, DraftOption, Fraction, Passages},
    question::limits::SHORT_TEXT_CHARS_MAX,
};

/// An answer key, and the penalty for a wrong response. The penalty comes on top of any negative percentages in the
/// key.
pub(super) type Rule = (Key, Marks);

/// Returns the options' ids and fractions. The number of options is checked elsewhere.
fn with_ids(options: &[DraftOption]) -> impl Iterator<Item = (OptionId, Fraction)> {
    let ids = (1..=u8::MAX).map(OptionId);
    ids.zip(options.iter().map(|option| option.fraction))
}

fn share(fraction: Fraction) -> Result<Share, Undeliverable> {
    Share::of_percent(fraction.percent()).map_err(|_| Undeliverable::Fraction(fraction))
}

/// Returns each option's percentage of the marks, leaving out the options that earn nothing.
fn shares(options: &[DraftOption]) -> Result<BTreeMap<OptionId, Share>, Undeliverable> {
    with_ids(options)
        .filter(|(_, fraction)| *fraction != Fraction::NONE)
        .map(|(id, fraction)| Ok((id, share(fraction)?)))
        .collect()
}

/// Builds the key of a single-choice question. It is a plain key if one option is right and all others have the same
/// penalty. Otherwise each option has its own percentage of the marks.
pub(super) fn of_choice(options: &[DraftOption], draft: &Draft) -> Result<Rule, Undeliverable> {
    let (right, others): (Vec<_>, Vec<_>) = with_ids(options).partition(|(_, one)| earns_full_marks(*one));
    if right.is_empty() {
        return Err(Undeliverable::NoKey);
    }
    // `exact` treats 33.33 % as exactly a third.
    let taken = others.iter().map(|(_, one)| Ok(-share(*one)?.exact()));
    let taken: BTreeSet<Decimal> = taken.collect::<Result<_, Undeliverable>>()?;
    let most = taken.last().copied().unwrap_or_default().max(Decimal::ZERO);
    // `Decimal` does not round here: the penalty is at most 100 % of 1000 marks, with few decimal places.
    let penalty = (Share::of(most, draft.marks) + draft.penalty.decimal()).normalize();
    if let ([(only, _)], true, Ok(penalty)) = (
        right.as_slice(),
        taken.len() <= 1 && taken.iter().all(|one| *one >= Decimal::ZERO),
        penalty.to_string().parse(),
    ) {
        return Ok((Key::Choice(*only), penalty));
    }
    Ok((Key::Shares(shares(options)?), draft.penalty))
}

/// Builds the key of a multiple-response question: all or nothing, or a sum of the options' percentages. A sum becomes
/// all or nothing if one option earns 100 % and every other costs 100 %.
pub(super) fn of_choices(
    options: &[DraftOption],
    rule: ChoicesRule,
    draft: &Draft,
) -> Result<Rule, Undeliverable> {
    let positive: Vec<(OptionId, Fraction)> =
        with_ids(options).filter(|(_, one)| one.is_positive()).collect();
    let others_take_all = with_ids(options)
        .filter(|(_, one)| !one.is_positive())
        .all(|(_, one)| -one.percent() == Decimal::ONE_HUNDRED);
    let brought: Decimal = positive.iter().map(|(_, one)| one.percent()).sum();
    let key = match (rule, positive.as_slice()) {
        (_, []) => return Err(Undeliverable::NoKey),
        (ChoicesRule::AllOrNothing, _) => Key::Choices(positive.iter().map(|(id, _)| *id).collect()),
        (ChoicesRule::SumOfFractions, [(only, fraction)])
            if *fraction == Fraction::ALL && others_take_all =>
        {
            Key::Choices([*only].into())
        }
        (ChoicesRule::SumOfFractions, _) if !Share::is_nearly_all(brought) => {
            return Err(Undeliverable::TooLittle(brought));
        }
        (ChoicesRule::SumOfFractions, _) => Key::Sum(shares(options)?),
    };
    Ok((key, draft.penalty))
}

/// Builds the key of a numeric question, in which the first matching range counts. A range that earns nothing is kept
/// only if it overlaps a later one.
pub(super) fn of_numbers(accepted: &[AcceptedNumber]) -> Result<Key, Undeliverable> {
    if !accepted.iter().any(|number| earns_full_marks(number.fraction)) {
        return Err(Undeliverable::NoKey);
    }
    let mut numbers: Vec<NumberShare> = Vec::with_capacity(accepted.len());
    for number in accepted.iter().rev() {
        let (from, to) = number.range.bounds().ok_or(Undeliverable::NumberTooLong)?;
        let is_needed = number.fraction != Fraction::NONE
            || numbers.iter().any(|later| later.from <= to && from <= later.to);
        if is_needed {
            let share = share(number.fraction)?;
            numbers.push(NumberShare { from, to, share });
        }
    }
    numbers.reverse();
    Ok(match numbers.as_slice() {
        [NumberShare { from, to, .. }] => Key::Number {
            from: from.clone(),
            to: to.clone(),
        },
        _ => Key::Numbers(numbers),
    })
}

fn earns_full_marks(fraction: Fraction) -> bool {
    Share::is_nearly_all(fraction.percent())
}

pub(super) fn of_texts(
    accepted: &[AcceptedText],
    is_case_sensitive: bool,
    stem: &Passages,
) -> Result<Key, Undeliverable> {
    if !accepted.iter().any(|text| earns_full_marks(text.fraction)) {
        return Err(Undeliverable::NoKey);
    }
    let texts = accepted.iter().map(|text| {
        let written = text.text.text();
        let held = written.chars().count();
        if held > usize::from(SHORT_TEXT_CHARS_MAX) {
            return Err(Undeliverable::TooLong {
                part: "an accepted text".to_owned(),
                held,
                max: SHORT_TEXT_CHARS_MAX.into(),
            });
        }
        Ok(TextShare {
            text: written,
            share: share(text.fraction)?,
        })
    });
    Ok(Key::Texts(TextsKey {
        accepted: texts.collect::<Result<_, Undeliverable>>()?,
        is_case_sensitive,
        folding: CaseFolding::of_language(stem.keys().next().map_or("", String::as_str)),
    }))
}

pub(crate) fn true_and_false(stem: &Passages) -> Result<Vec<Choice>, Undeliverable> {
    let (mut yes, mut no) = (Text::new(), Text::new());
    for language in stem.keys() {
        let (right, wrong) = match language.as_str() {
            "en" => ("True", "False"),
            "hi" => ("सही", "गलत"),
            "mr" => ("बरोबर", "चूक"),
            "ur" => ("صحیح", "غلط"),
            "sd" => ("صحيح", "غلط"),
            "bn" => ("সত্য", "মিথ্যা"),
            "gu" => ("સાચું", "ખોટું"),
            "kn" => ("ಸರಿ", "ತಪ್ಪು"),
            "te" => ("ఒప్పు", "తప్పు"),
            "de" => ("Wahr", "Falsch"),
            "es" => ("Verdadero", "Falso"),
            "fr" => ("Vrai", "Faux"),
            "pt" => ("Verdadeiro", "Falso"),
            other => return Err(Undeliverable::Language(other.to_owned())),
        };
        yes.insert(language.clone(), right.to_owned());
        no.insert(language.clone(), wrong.to_owned());
    }
    Ok(vec![
        Choice::plain(OptionId(1), yes),
        Choice::plain(OptionId(2), no),
    ])
}
