//! Reads the numbers of keys and marks in every format, by the grammar of [`Number::read`].

use qti::{
    marks::{Marks, NotMarks},
    number::{DecimalSign, Number},
};
use rust_decimal::Decimal;

use super::lost::is_shortened_number;
use crate::{digits, fault::excerpt};

/// The maximum length of a number with an exponent. Within this length, no digit is lost to rounding.
const SCIENTIFIC_CHARS_MAX: usize = 28;

/// The longest number that a candidate can be expected to type in place of one with an exponent.
const TYPED_CHARS_MAX: usize = 12;

/// The decimal sign of a file. `None` if its language has one sign, and the way in which it was saved suggests the other.
pub(crate) type FileSign = Option<DecimalSign>;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NumberFault {
    #[error("`{0}` is not a number; write digits without a unit, e.g. -3.5")]
    NotANumber(String),
    #[error(
        "`{0}` can mean {1} or {2}; write it without a sign for thousands, or with one more decimal place, as in {0}0"
    )]
    TwoReadings(String, String, String),
    #[error(
        "`{0}` can be one number or two; write a decimal point, or a semicolon between numbers that are each right"
    )]
    MayBeTwo(String),
    #[error(
        "`{0}` is a long number that a spreadsheet has shortened; format the column as Text and type it again"
    )]
    Shortened(String),
}

/// Returns the sign of a file in `language` whose format suggests the sign `own`.
pub(crate) fn agreed(language: &str, own: DecimalSign) -> FileSign {
    Some(own).filter(|own| *own == DecimalSign::of_language(language))
}

/// Returns whether `text` is a number that has the other decimal sign than `own`, as `0.5` has in a German file.
pub(crate) fn contradicts(text: &str, own: DecimalSign) -> bool {
    let is_read = |sign| Number::read_strictly(text, sign).is_some();
    !is_read(own) && is_read(own.other()) && !may_be_two(text)
}

/// Reads a number that a person has typed. Beyond what candidates may type, it may have an exponent or end in `½`.
pub(crate) fn key(text: &str, sign: FileSign) -> Result<Number, NumberFault> {
    let (text, quoted) = (&with_decimals(text.trim()), excerpt(text.trim()));
    let own = sign.unwrap_or_default();
    match [own, own.other()].map(|one| Number::read_strictly(text, one)) {
        [Some(one), Some(other)] if sign.is_none() && one != other => Err(NumberFault::TwoReadings(
            quoted,
            one.to_string(),
            other.to_string(),
        )),
        [None, Some(_)] if sign == Some(DecimalSign::Point) && may_be_two(text) => {
            Err(NumberFault::MayBeTwo(quoted))
        }
        [Some(number), _] | [_, Some(number)] => Ok(number),
        // Excel keeps six digits of a number that is too long for its column.
        _ if is_shortened_number(text) && text.find('E') == Some(7) => Err(NumberFault::Shortened(quoted)),
        [None, None] => of_program(&text.replace(',', ".")).map_err(|_| NumberFault::NotANumber(quoted)),
    }
}

/// Reads a number that a program has written, such as `2.5` or `1.0e-05`.
pub(crate) fn of_program(text: &str) -> Result<Number, NumberFault> {
    let plain = digits::plain(text.trim());
    let scientific = || {
        let (_, exponent) = plain.split_once(['e', 'E'])?;
        exponent
            .parse::<i8>()
            .ok()
            .filter(|_| plain.len() <= SCIENTIFIC_CHARS_MAX)?;
        Decimal::from_scientific(&plain).ok()?.to_string().parse().ok()
    };
    let number = plain.parse().ok().or_else(scientific);
    number.ok_or_else(|| NumberFault::NotANumber(excerpt(text.trim())))
}

/// Reads marks, in which either sign is a decimal sign: no question brings thousands.
pub(crate) fn marks(text: &str) -> Result<Marks, NotMarks> {
    let plain = digits::plain(&with_decimals(text));
    of_program(&plain.replace(',', "."))
        .map_or(plain, |number| number.to_string())
        .parse()
}

/// Says how a key was read, if it has a large exponent, or if programs differ on that: three digits follow a sign that is not a decimal point.
pub(crate) fn remark(text: &str, sign: FileSign) -> Option<String> {
    let (plain, number) = (digits::plain(text), key(text, sign).ok()?);
    if plain.contains(['e', 'E']) && number.to_string().len() > TYPED_CHARS_MAX {
        return Some(format!(
            "candidates must type the key `{text}` as {number}; ask for it without its power of ten"
        ));
    }
    let (_, last) = plain.split_once([',', '.'])?;
    (last.len() == 3 && plain.parse().ok().as_ref() != Some(&number))
        .then(|| format!("the key `{text}` is read as {number}"))
}

/// Whether a text with a comma could list two numbers, as the roots `2,3` do.
fn may_be_two(text: &str) -> bool {
    let first = digits::plain(text)
        .split_once(',')
        .map(|(first, _)| first.to_owned());
    first.is_some_and(|first| first.parse::<i64>().is_ok_and(|first| first != 0))
}

/// Converts a trailing fraction character to decimals, so that `2½` becomes `2.5`.
fn with_decimals(written: &str) -> String {
    const FRACTIONS: [(&str, &str); 3] = [("¼", ".25"), ("½", ".5"), ("¾", ".75")];
    let found = FRACTIONS
        .iter()
        .find_map(|(sign, places)| Some((written.strip_suffix(sign)?, places)));
    found.map_or_else(
        || written.to_owned(),
        |(whole, places)| format!("{}{places}", whole.trim_end()),
    )
}
