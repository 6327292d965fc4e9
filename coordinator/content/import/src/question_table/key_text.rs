//! Parses the right answer from a spreadsheet cell. Both paper imports from tables and key corrections use this syntax.
//!
//! | kind of response | cell |
//! |---|---|
//! | one option | `B`; with shares `A=100%;B=50%;C=-25%` |
//! | several options | `A;C` or `AC`; with shares (those of the chosen options are added up) `A=50%;C=50%;D=-50%` |
//! | a number | `3.5` or `3.4..3.6`; several `3.4..3.6;3..4=50%` |
//! | a text | `New Delhi`; several `New Delhi\|Delhi*=50%`; in such a list, `*` at the beginning or end is a wildcard |
//! | an order | `C;A;B` |
//! | pairs | `1-2;2-1`: row and column by their ids in the paper |

use std::collections::{BTreeMap, BTreeSet};

use papers::answer_key::{ACCEPTED_MAX, Key, NumberShare, PairsKey, Share, TextShare, TextsKey};
use protocol::{
    ids::OptionId,
    outline::{ItemOutline, KindOf},
};
use qti::{marks::Marks, number::Number, typed::CaseFolding};
use rust_decimal::Decimal;

use super::columns::letter;
use crate::{
    fault::{Problem, excerpt},
    question::limits::SHORT_TEXT_CHARS_MAX,
    text::{
        numbers::{self, FileSign, NumberFault},
        typed_keys,
    },
};

/// How the typed answers in a cell are read.
#[derive(Clone, Copy)]
pub(crate) struct Typing {
    pub(crate) sign: FileSign,
    pub(crate) is_case_sensitive: bool,
    pub(crate) folding: CaseFolding,
}

/// The options that a cell names.
pub(crate) struct Named {
    /// The percentage of the marks that each option earns.
    pub(crate) shares: BTreeMap<OptionId, Share>,
    /// Whether the cell gives explicit percentages, as in `B=50%`. If not, exactly the named options are right.
    pub(crate) is_weighed: bool,
}

pub(crate) fn key_of(item: &ItemOutline, text: &str, marks: Marks, typing: Typing) -> Result<Key, Problem> {
    Ok(match &item.kind {
        KindOf::Choice { options } => {
            let named = choice(text, usize::from(*options))?;
            match named.shares.first_key_value() {
                Some((right, _)) if !named.is_weighed => Key::Choice(*right),
                _ => Key::Shares(named.shares),
            }
        }
        KindOf::Choices { options } | KindOf::Select { options, .. } => {
            let named = choices(text, usize::from(*options))?;
            if named.is_weighed {
                Key::Sum(named.shares)
            } else {
                Key::Choices(named.shares.into_keys().collect())
            }
        }
        KindOf::Number => match numbers(text, typing.sign)?.as_slice() {
            [NumberShare { from, to, .. }] => Key::Number {
                from: from.clone(),
                to: to.clone(),
            },
            several => Key::Numbers(several.to_vec()),
        },
        KindOf::Text { .. } => Key::Texts(TextsKey {
            accepted: texts(text)?,
            is_case_sensitive: typing.is_case_sensitive,
            folding: typing.folding,
        }),
        KindOf::Order { options, .. } => Key::Order(order(text, usize::from(*options))?),
        KindOf::Pairs { from, to, .. } => pairs(text, *from, *to, marks)?,
        KindOf::Parts(_) => return Err(Problem::KeyOfParts),
    })
}

/// Returns `key` extended with the partial-credit answers in `also`, such as `New Delhi=50%`. `None` if the cell has no
/// percentages, or this kind of key cannot have any.
pub(crate) fn with_shares(
    key: &Key,
    also: &str,
    item: &ItemOutline,
    sign: FileSign,
) -> Result<Option<Key>, Problem> {
    if !also.contains('%') {
        return Ok(None);
    }
    let mut key = match key {
        Key::Number { from, to } => Key::Numbers(vec![NumberShare {
            from: from.clone(),
            to: to.clone(),
            share: Share::ALL,
        }]),
        Key::Choice(right) => Key::Shares([(*right, Share::ALL)].into()),
        key => key.clone(),
    };
    match (&mut key, &item.kind) {
        (Key::Texts(texts), _) => add(&mut texts.accepted, other_texts(also)?)?,
        (Key::Numbers(numbers), _) => add(numbers, other_numbers(also, sign)?)?,
        (Key::Shares(shares), KindOf::Choice { options }) => {
            shares.extend(other_choices(also, usize::from(*options))?.shares);
        }
        _ => return Ok(None),
    }
    Ok(Some(key))
}

/// Appends those of `others` that are not in `accepted` yet. Fails if the total exceeds [`ACCEPTED_MAX`].
fn add<T: PartialEq>(accepted: &mut Vec<T>, others: Vec<T>) -> Result<(), Problem> {
    for other in others {
        if !accepted.contains(&other) {
            accepted.push(other);
        }
    }
    if accepted.len() > ACCEPTED_MAX {
        return Err(Problem::TooManyAccepted(ACCEPTED_MAX));
    }
    Ok(())
}

/// Splits a trailing percentage off a piece such as `B=50%`.
fn with_share(piece: &str) -> Result<(&str, Option<Share>), Problem> {
    let Some((before, share)) = piece.strip_suffix('%').and_then(|rest| rest.rsplit_once('=')) else {
        return Ok((piece.trim(), None));
    };
    let share = share
        .trim()
        .parse()
        .map_err(|error: papers::answer_key::NotAShare| Problem::Share(error.to_string()))?;
    Ok((before.trim(), Some(share)))
}

fn option_of(text: &str, options: usize) -> Option<Result<OptionId, Problem>> {
    // Accept the forms that papers print: `(b)`, `b)`, `B.`
    let mut chars = text.trim_matches(['(', ')', '.', ' ']).chars();
    let (Some(letter @ ('A'..='Z' | 'a'..='z')), None) = (chars.next(), chars.next()) else {
        return None;
    };
    let given = letter.to_ascii_uppercase();
    let place = given as usize - 'A' as usize;
    if place < options {
        Some(Ok(OptionId(place as u8 + 1)))
    } else {
        let last = super::columns::letter(options.saturating_sub(1));
        Some(Err(Problem::NoSuchOption { given, last }))
    }
}

/// Splits a list as people write it: `A;C`, `A, C`, `A and C`, `A & C`, `A/C`.
fn pieces(text: &str) -> Vec<&str> {
    if text.contains([';', '=']) {
        return text.split(';').collect();
    }
    let signs = |letter: char| matches!(letter, ',' | '&' | '/') || letter.is_whitespace();
    let words = text.split(signs).filter(|word| !word.is_empty());
    let pieces: Vec<&str> = words.filter(|word| !word.eq_ignore_ascii_case("and")).collect();
    if pieces.is_empty() { vec![text] } else { pieces }
}

/// Splits a key such as `ACD` into its letters, if all of them are options.
fn letters_alone(text: &str, options: usize) -> Option<Vec<&str>> {
    let is_option = |letter: u8| letter.is_ascii_uppercase() && usize::from(letter - b'A') < options;
    let are_all = text.len() > 1 && text.bytes().all(is_option);
    are_all.then(|| text.split("").filter(|letter| !letter.is_empty()).collect())
}

/// Parses a list of option letters with optional percentages, such as `A;B=50%`. No option may occur twice.
fn listed(
    text: &str,
    options: usize,
    refused: impl Fn() -> Problem,
) -> Result<Vec<(OptionId, Option<Share>)>, Problem> {
    let mut list: Vec<(OptionId, Option<Share>)> = Vec::new();
    for piece in letters_alone(text, options).unwrap_or_else(|| pieces(text)) {
        let (name, share) = with_share(piece.trim())?;
        let option = option_of(name, options).ok_or_else(&refused)??;
        if list.iter().any(|(earlier, _)| *earlier == option) {
            return Err(Problem::OptionTwice(letter(usize::from(option.0 - 1))));
        }
        list.push((option, share));
    }
    Ok(list)
}

/// Collects the listed options. One without an explicit percentage earns 100 %.
fn named(list: Vec<(OptionId, Option<Share>)>) -> Named {
    let is_weighed = list.iter().any(|(_, share)| share.is_some());
    let with_share = |(option, share): (OptionId, Option<Share>)| (option, share.unwrap_or(Share::ALL));
    Named {
        shares: list.into_iter().map(with_share).collect(),
        is_weighed,
    }
}

/// Fails unless `percent` amounts to full marks.
fn check_full_marks(percent: Decimal) -> Result<(), Problem> {
    if Share::is_nearly_all(percent) {
        Ok(())
    } else {
        Err(Problem::KeyBringsTooLittle)
    }
}

fn greatest(shares: impl Iterator<Item = Share>) -> Decimal {
    shares.map(Share::percent).max().unwrap_or_default()
}

pub(crate) fn choice(text: &str, options: usize) -> Result<Named, Problem> {
    let refused = || Problem::KeyNotOneOption(excerpt(text));
    if !text.contains('%') {
        let right = option_of(text, options).ok_or_else(refused)??;
        return Ok(named(vec![(right, None)]));
    }
    let named = named(listed(text, options, refused)?);
    if !named.is_weighed {
        return Err(refused());
    }
    check_full_marks(greatest(named.shares.values().copied()))?;
    Ok(named)
}

/// Parses a list of options with optional percentages, without requiring that any earns full marks.
pub(crate) fn other_choices(text: &str, options: usize) -> Result<Named, Problem> {
    let refused = || Problem::KeyNotOptions(excerpt(text));
    Ok(named(listed(text, options, refused)?))
}

pub(crate) fn choices(text: &str, options: usize) -> Result<Named, Problem> {
    let named = other_choices(text, options)?;
    if named.is_weighed {
        let percents = named.shares.values().map(|share| share.percent());
        check_full_marks(percents.filter(Decimal::is_sign_positive).sum())?;
    }
    Ok(named)
}

pub(crate) fn numbers(text: &str, sign: FileSign) -> Result<Vec<NumberShare>, Problem> {
    let numbers = other_numbers(text, sign)?;
    check_full_marks(greatest(numbers.iter().map(|one| one.share)))?;
    Ok(numbers)
}

/// Parses a list of numbers or ranges with optional percentages, without requiring that any earns full marks.
pub(crate) fn other_numbers(text: &str, sign: FileSign) -> Result<Vec<NumberShare>, Problem> {
    let mut numbers = Vec::new();
    for piece in text.split(';') {
        let (written, share) = with_share(piece.trim())?;
        let (from, to) = range(written, text, sign)?;
        let share = share.unwrap_or(Share::ALL);
        numbers.push(NumberShare { from, to, share });
    }
    if numbers.len() > ACCEPTED_MAX {
        return Err(Problem::TooManyAccepted(ACCEPTED_MAX));
    }
    Ok(numbers)
}

fn range(written: &str, cell: &str, sign: FileSign) -> Result<(Number, Number), Problem> {
    let (from, to) = written.split_once("..").unwrap_or((written, written));
    let read = |text: &str| match numbers::key(text, sign) {
        // `3...5` splits into `3` and `.5`, which is hardly what was meant.
        Ok(number) if !written.contains("...") => Ok(number),
        Ok(_) | Err(NumberFault::NotANumber(_)) => Err(Problem::KeyNotNumber(excerpt(cell))),
        Err(fault) => Err(Problem::Message(fault.to_string())),
    };
    let (from, to) = (read(from)?, read(to)?);
    if from > to {
        return Err(Problem::KeyRangeEmpty(excerpt(cell)));
    }
    Ok((from, to))
}

/// Parses the accepted texts, of which one must earn full marks. A cell without `|` is a single text with no
/// percentage, so `CP=100%` is taken literally.
pub(crate) fn texts(text: &str) -> Result<Vec<TextShare>, Problem> {
    let accepted = if typed_keys::alternatives(&text.replace("\\|", "|")).len() > 1 {
        other_texts(text)?
    } else {
        let only = text_share(text, None)?;
        if typed_keys::fixed_parts(&only.text).len() > 1 {
            return Err(Problem::Star(excerpt(text), excerpt(text.trim_matches('*'))));
        }
        vec![only]
    };
    check_full_marks(greatest(accepted.iter().map(|one| one.share)))?;
    Ok(accepted)
}

/// Parses a list of texts with optional percentages, without requiring that any earns full marks.
pub(crate) fn other_texts(text: &str) -> Result<Vec<TextShare>, Problem> {
    let mut accepted = Vec::new();
    // The manual's Markdown tables must write the separator as `\|`, and people copy it from there.
    for piece in typed_keys::alternatives(&text.replace("\\|", "|")) {
        let (written, share) = with_share(piece)?;
        accepted.push(text_share(written, share)?);
    }
    if accepted.len() > ACCEPTED_MAX {
        return Err(Problem::TooManyAccepted(ACCEPTED_MAX));
    }
    Ok(accepted)
}

fn text_share(written: &str, share: Option<Share>) -> Result<TextShare, Problem> {
    let held = written.chars().count();
    if held == 0 {
        return Err(Problem::EmptyCell(
            "write a text between the signs |, or the whole key between backticks if candidates type that sign",
        ));
    }
    if held > usize::from(SHORT_TEXT_CHARS_MAX) {
        return Err(Problem::TooLong {
            held,
            max: SHORT_TEXT_CHARS_MAX.into(),
        });
    }
    Ok(TextShare {
        text: typed_keys::quoted(written).map_or_else(|| with_signs(written), typed_keys::literal),
        share: share.unwrap_or(Share::ALL),
    })
}

/// Escapes each `*` inside a text, as in `a*b`. It is a wildcard only at the beginning or the end.
fn with_signs(written: &str) -> String {
    let last = written.len() - 1;
    let mut text = String::with_capacity(written.len());
    for (place, letter) in written.char_indices() {
        let is_sign = letter == '*' && place > 0 && place < last && !text.ends_with('\\');
        text.extend(is_sign.then_some('\\'));
        text.push(letter);
    }
    text
}

/// Parses an order, in which every option must occur exactly once.
pub(crate) fn order(text: &str, options: usize) -> Result<Vec<OptionId>, Problem> {
    let refused = || Problem::KeyNotAnOrder(excerpt(text));
    let list = listed(text, options, refused)?;
    if list.len() != options || list.iter().any(|(_, share)| share.is_some()) {
        return Err(refused());
    }
    Ok(list.into_iter().map(|(option, _)| option).collect())
}

fn pairs(text: &str, rows: u8, columns: u8, marks: Marks) -> Result<Key, Problem> {
    let refused = || Problem::KeyNotPairs(excerpt(text));
    let mut pairs = BTreeSet::new();
    for piece in text.split(';') {
        let (row, column) = piece.trim().split_once('-').ok_or_else(refused)?;
        let place = |text: &str, max: u8| {
            let place: u8 = text.trim().parse().map_err(|_| refused())?;
            if (1..=max).contains(&place) {
                Ok(OptionId(place))
            } else {
                Err(refused())
            }
        };
        if !pairs.insert((place(row, rows)?, place(column, columns)?)) {
            return Err(refused());
        }
    }
    Ok(Key::Pairs(PairsKey::even(pairs, marks)))
}

#[cfg(test)]
mod tests;
