//! Reads options, accepted texts and pairs, with the score that the item's rules give to each.

use std::collections::BTreeSet;

use qti::xml::Element;
use rust_decimal::Decimal;

use super::{
    fault::Fault,
    material::{contents, passage, rendering, written},
    rules::{Rules, alternatives, conjuncts, equal_to, is_yes},
};
use crate::{
    draft::{
        ANSWERS_MAX, AcceptedText, ChoicesRule, DraftOption, Fraction, Interaction, Markup, Pair, Passage,
        Passages,
    },
    drafts::Reason,
    fault::excerpt,
};

const TOO_MANY: Fault = Fault::Other(Reason::TooManyAnswers(ANSWERS_MAX));

/// Returns the options of a `render_choice` element.
fn labels(list: &Element) -> Result<Vec<&Element>, Fault> {
    let labels = contents(list);
    if labels.len() > ANSWERS_MAX {
        return Err(TOO_MANY);
    }
    let mut seen = BTreeSet::new();
    for label in &labels {
        let ident = label
            .attribute("ident")
            .filter(|_| label.name == "response_label" && !label.has_own_text());
        let ident = ident.ok_or_else(|| Fault::element(label))?;
        if !seen.insert(ident) {
            return Err(Fault::SameIdentifier(excerpt(ident)));
        }
    }
    Ok(labels)
}

/// Returns the index in `labels` of the option that `test` compares with.
fn place_of(test: &Element, field: &Element, labels: &[&Element]) -> Result<usize, Fault> {
    let ident = equal_to(test, field)?;
    let place = labels
        .iter()
        .position(|label| label.attribute("ident") == Some(&ident));
    place.ok_or_else(|| Fault::NoSuchOption(excerpt(&ident)))
}

pub(super) fn choice(field: &Element, rules: &Rules<'_>, language: &str) -> Result<Interaction, Fault> {
    let labels = labels(rendering(field, "render_choice")?)?;
    let options = |fractions: Vec<Fraction>| -> Result<Vec<DraftOption>, Fault> {
        let option = |(label, fraction): (&&Element, Fraction)| {
            let text = Passages::from([(language.to_owned(), passage("an option", &contents(label))?)]);
            Ok(DraftOption { text, fraction })
        };
        labels.iter().zip(fractions).map(option).collect()
    };
    match field.attribute("rcardinality") {
        Some("Single") | None => Ok(Interaction::Choice(options(single(field, &labels, rules)?)?)),
        Some("Multiple") => Ok(Interaction::Choices(
            options(exact_set(field, &labels, rules)?)?,
            ChoicesRule::AllOrNothing,
        )),
        Some(other) => Err(Reason::UnknownType(excerpt(other)).into()),
    }
}

fn single(field: &Element, labels: &[&Element], rules: &Rules<'_>) -> Result<Vec<Fraction>, Fault> {
    let mut fractions = vec![Fraction::NONE; labels.len()];
    for rule in rules.first_match()?.iter().rev() {
        for test in alternatives(rule.condition) {
            fractions[place_of(test, field, labels)?] = rule.fraction;
        }
    }
    Ok(fractions)
}

/// Returns each option's fraction for a multiple-response item. A single rule must require or forbid every option. An
/// option that the rule omits could be chosen without effect, which an answer key cannot express.
fn exact_set(field: &Element, labels: &[&Element], rules: &Rules<'_>) -> Result<Vec<Fraction>, Fault> {
    let rule = match rules.first_match()?[..] {
        [] => return Ok(vec![Fraction::NONE; labels.len()]),
        [rule] if rule.fraction == Fraction::ALL => rule,
        [.., other] => return Err(Fault::scoring(other.condition)),
    };
    let mut fractions = vec![None; labels.len()];
    for test in conjuncts(rule.condition) {
        let (test, fraction) = match test.elements().collect::<Vec<_>>()[..] {
            [negated] if test.name == "not" => (negated, Fraction::NONE),
            _ => (test, Fraction::ALL),
        };
        if fractions[place_of(test, field, labels)?]
            .replace(fraction)
            .is_some()
        {
            return Err(Fault::scoring(test));
        }
    }
    fractions
        .into_iter()
        .collect::<Option<_>>()
        .ok_or_else(|| Fault::scoring(rule.condition))
}

pub(super) fn short_text(field: &Element, rules: &Rules<'_>) -> Result<Interaction, Fault> {
    let (mut accepted, mut case) = (Vec::new(), None);
    for rule in rules.first_match()? {
        for test in alternatives(rule.condition) {
            if *case.get_or_insert(is_yes(test, "case")) != is_yes(test, "case") {
                return Err(Fault::scoring(test));
            }
            if accepted.len() == ANSWERS_MAX {
                return Err(TOO_MANY);
            }
            // `*` is a wildcard in a draft but a literal character in QTI, so escape it.
            let text = equal_to(test, field)?.replace('*', r"\*");
            let text = Passage::new(Markup::Plain, &text).map_err(|fault| Reason::Passage {
                part: "an answer",
                fault,
            })?;
            if !text.is_empty() {
                accepted.push(AcceptedText {
                    text,
                    fraction: rule.fraction,
                });
            }
        }
    }
    Ok(Interaction::ShortText {
        accepted,
        is_case_sensitive: case.unwrap_or_default(),
    })
}

/// Reads a matching question. Canvas writes one response field per prompt, all with the same options, and one rule per
/// prompt that adds an equal part of the points.
pub(super) fn matching(rows: &[&Element], rules: &Rules<'_>, language: &str) -> Result<Interaction, Fault> {
    let passage =
        |parts: &[&Element]| Ok::<_, Fault>([(language.to_owned(), passage("a pair", parts)?)].into());
    if rows.len() > ANSWERS_MAX {
        return Err(TOO_MANY);
    }
    let mut tests = pair_tests(rows.len(), rules)?;
    let (mut pairs, mut offered, mut used, mut options) = (Vec::new(), None, BTreeSet::new(), Vec::new());
    let text_of = |label: &&Element| written(&contents(label)).map(|(_, text)| text);
    for row in rows {
        let mut prompt = contents(row);
        let list = prompt
            .pop_if(|last| last.name == "render_choice")
            .ok_or_else(|| Fault::element(row))?;
        options = labels(list)?;
        let texts = options.iter().map(text_of).collect::<Result<BTreeSet<_>, _>>()?;
        let is_same_list = *offered.get_or_insert_with(|| texts.clone()) == texts;
        let own = tests
            .iter()
            .position(|test| test.attribute("respident") == row.attribute("ident"));
        let test = tests.swap_remove(own.filter(|_| is_same_list).ok_or(Fault::UnevenPairs)?);
        let right = options[place_of(test, row, &options)?];
        used.insert(text_of(&right)?);
        pairs.push(Pair {
            prompt: Some(passage(&prompt)?),
            answer: passage(&contents(right))?,
        });
    }
    for label in &options {
        if used.insert(text_of(label)?) {
            pairs.push(Pair {
                prompt: None,
                answer: passage(&contents(label))?,
            });
        }
    }
    Ok(Interaction::Matching(pairs))
}

/// Returns the comparison element that scores each of `rows` matching pairs. Canvas rounds each pair's percentage to
/// two decimal places, and sums them although its rules have no `continue`.
fn pair_tests<'a>(rows: usize, rules: &Rules<'a>) -> Result<Vec<&'a Element>, Fault> {
    let part = Decimal::ONE_HUNDRED / Decimal::from(rows.max(1));
    let mut tests = Vec::new();
    for rule in rules
        .all
        .iter()
        .filter(|rule| rule.replaces || rule.fraction != Fraction::NONE)
    {
        let is_even = !rule.replaces && (rule.fraction.percent() - part).abs() < Decimal::new(1, 2);
        match conjuncts(rule.condition)[..] {
            [test] if is_even && tests.len() < rows => tests.push(test),
            _ => return Err(Fault::UnevenPairs),
        }
    }
    Ok(tests)
}
