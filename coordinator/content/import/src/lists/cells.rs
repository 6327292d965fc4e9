//! Parses and validates a list's cells, independently of the file format.

use protocol::{ids::CandidateId, roster::normal_access_code};
use qti::marks::Marks;
use rust_decimal::{Decimal, prelude::ToPrimitive};

use crate::{
    fault::{Problem, excerpt},
    spreadsheet,
    tables::table::{accidental_date, has_lost_letters, is_shortened_number},
};

pub(super) const NAME_CHARS_MAX: usize = 100;
/// The maximum length of a roll number, a batch, a hall and a seat.
pub(super) const SHORT_CHARS_MAX: usize = 40;
/// The maximum length of a venue's name.
pub(super) const CENTRE_CHARS_MAX: usize = 200;
/// The maximum extra minutes per hour. More than double time needs a differently planned sitting.
const EXTRA_MINUTES_MAX: u32 = 60;
/// The minimum extra minutes per hour for candidates with disabilities.
const DISABILITY_MINUTES_MIN: u32 = 20;

/// The faults of a row, each with the name of its column.
pub(super) type Faults = Vec<(&'static str, Problem)>;

pub(super) fn number(column: &'static str, cell: &str, faults: &mut Faults) -> Option<CandidateId> {
    match cell.parse::<u32>() {
        Ok(number) if number > 0 => Some(CandidateId(number)),
        Ok(_) | Err(_) => {
            let expected = "a candidate's number; write a whole number from 1 to 4294967295";
            let problem = if is_shortened_number(cell) {
                Problem::ShortenedNumber(cell.to_owned())
            } else {
                Problem::not_a(cell, expected)
            };
            faults.push((column, problem));
            None
        }
    }
}

/// Normalises a cell to one line with single spaces. Refuses text that a spreadsheet has damaged, or would run as a
/// formula, because the value later appears in exported files.
pub(super) fn one_line(column: &'static str, cell: &str, max: usize, faults: &mut Faults) -> String {
    let cell = spreadsheet::read(cell.trim());
    if let (true, Some(sign)) = (spreadsheet::is_formula(cell), cell.chars().next()) {
        faults.push((column, Problem::Formula(sign, excerpt(cell))));
    }
    let held = cell.chars().count();
    if held > max {
        faults.push((column, Problem::TooLong { held, max }));
    }
    if is_shortened_number(cell) {
        faults.push((column, Problem::ShortenedNumber(cell.to_owned())));
    }
    if matches!(column, "hall" | "seat" | "roll") && !cell.contains('/') && accidental_date(cell).is_some() {
        faults.push((column, Problem::DateInstead(cell.to_owned())));
    }
    cell.split_whitespace().collect::<Vec<_>>().join(" ")
}

pub(super) fn name(column: &'static str, cell: &str, faults: &mut Faults) -> String {
    let name = one_line(column, cell, NAME_CHARS_MAX, faults);
    if name.is_empty() {
        faults.push((column, Problem::EmptyCell("write the candidate's name")));
    }
    if has_lost_letters(&name) {
        faults.push((column, Problem::LostLetters));
    }
    name
}

pub(super) fn yes(column: &'static str, cell: &str, faults: &mut Faults) -> bool {
    match cell.to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "हाँ" | "हां" | "होय" | "हो" | "आहे" => true,
        "" | "no" | "n" | "false" | "0" | "नहीं" | "नही" | "नाही" => false,
        _ => {
            faults.push((column, Problem::not_a(cell, "yes or no; write one of them")));
            false
        }
    }
}

/// Parses extra minutes per hour into thousandths. With a disability, an empty cell gives [`DISABILITY_MINUTES_MIN`],
/// and a lower value is refused.
pub(super) fn extra(cell: &str, has_disability: bool, faults: &mut Faults) -> u16 {
    let least = if has_disability { DISABILITY_MINUTES_MIN } else { 0 };
    if cell.is_empty() {
        return permille(Decimal::from(least)).unwrap_or_default();
    }
    let minutes = cell.parse::<Marks>().ok().map(Marks::decimal);
    let minutes = minutes.filter(|minutes| *minutes <= Decimal::from(EXTRA_MINUTES_MAX));
    if minutes.is_some_and(|minutes| minutes < Decimal::from(least)) {
        faults.push(("extra_minutes_per_hour", Problem::TooLittleExtraTime(least)));
        return 0;
    }
    minutes.and_then(permille).unwrap_or_else(|| {
        let expected = "a number of extra minutes an hour; write 0 to 60, e.g. 20";
        faults.push(("extra_minutes_per_hour", Problem::not_a(cell, expected)));
        0
    })
}

/// Converts minutes per hour to thousandths, rounded up in the candidate's favour.
fn permille(minutes: Decimal) -> Option<u16> {
    (minutes * Decimal::from(1000) / Decimal::from(60))
        .ceil()
        .to_u16()
}

/// Returns the normalised access code, or `None` if the cell is empty or invalid. An invalid code also adds to
/// `faults`.
pub(super) fn access_code(cell: &str, faults: &mut Faults) -> Option<String> {
    let code = normal_access_code(cell);
    if code.is_none() && !cell.is_empty() {
        faults.push(("access_code", Problem::NotAnAccessCode));
    }
    code
}
