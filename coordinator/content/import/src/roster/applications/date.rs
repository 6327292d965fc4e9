//! Dates of birth as forms write them. In India the day comes before the month.

use crate::{
    fault::Problem,
    roster::{cells::Faults, needs},
    tables::{table::Row, vocabulary::words},
};

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// Such as `1980-01-31`, or empty for none.
pub(super) fn of_birth(row: &Row, place: usize, faults: &mut Faults) -> String {
    let cell = row.cell(place);
    let stored = row
        .dates
        .iter()
        .find(|(own, _)| *own == place)
        .map(|(_, date)| *date);
    if stored.is_none() && needs::is_nothing(cell) {
        return String::new();
    }
    let Some((year, month, day)) = stored.or_else(|| written(cell)).filter(|date| exists(*date)) else {
        let expected = "a date of birth; write day, month and all of the year, such as 31/01/1980";
        faults.push(("date_of_birth", Problem::not_a(cell, expected)));
        return String::new();
    };
    format!("{year}-{month:02}-{day:02}")
}

/// A time of day may follow.
fn written(cell: &str) -> Option<(u16, u8, u8)> {
    let parts = words(cell);
    let [first, month, last, time @ ..] = &parts[..] else {
        return None;
    };
    let (year, day) = if first.len() == 4 {
        (first, last)
    } else {
        (last, first)
    };
    let named = MONTHS
        .iter()
        .position(|name| month.len() >= 3 && name.starts_with(month.as_str()));
    let month = month.parse().ok().or(named.map(|place| place as u8 + 1))?;
    (time.is_empty() || cell.contains(':')).then_some((year.parse().ok()?, month, day.parse().ok()?))
}

fn exists((year, month, day): (u16, u8, u8)) -> bool {
    let days = match month {
        2 => 28 + u8::from(year.is_multiple_of(4)),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    };
    (1901..2100).contains(&year) && (1..=12).contains(&month) && (1..=days).contains(&day)
}
