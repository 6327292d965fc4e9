//! Parses dates of birth as forms write them. In India the day comes before the month.

use super::headers::MONTH_FIRST;
use crate::{
    fault::Problem,
    lists::{cells::Faults, needs},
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

/// One month-first date is tolerated as a typing error for every this many dates that can only be day-first.
const DATES_PER_SLIP: usize = 20;

type Date = (u16, u8, u8);

/// The evidence in one column on the order of day and month.
#[derive(Default)]
pub(super) struct DateOrder {
    /// The number of text dates that can only be day-first.
    day_first: usize,
    /// The lines whose text dates can only be month-first.
    pub(super) month_first: Vec<u64>,
    /// The lines whose dates would be valid, and different, with day and month swapped.
    pub(super) ambiguous: Vec<u64>,
    /// The number of ambiguous dates that the workbook stores as dates rather than as text.
    stored_ambiguous: usize,
    has_stored_late_day: bool,
}

impl DateOrder {
    pub(super) fn add(&mut self, row: &Row, place: usize) {
        let stored = stored(row, place);
        let Some(date) =
            stored.or_else(|| written(row.cell(place)).filter(|_| is_swappable(row.cell(place))))
        else {
            return;
        };
        match (exists(date), exists(swapped(date))) {
            (true, true) if date != swapped(date) => {
                self.ambiguous.push(row.line);
                self.stored_ambiguous += usize::from(stored.is_some());
            }
            (true, false) if stored.is_some() => self.has_stored_late_day = true,
            (true, false) => self.day_first += 1,
            (false, true) => self.month_first.push(row.line),
            _ => {}
        }
    }

    pub(super) fn shows_month_first(&self) -> bool {
        self.month_first.len() * DATES_PER_SLIP > self.day_first && !self.has_stored_late_day
    }

    /// Returns whether a spreadsheet program seems to have swapped days and months. One that expects the other order
    /// converts every date that it can, and leaves the rest as text.
    pub(super) fn was_swapped_on_opening(&self) -> bool {
        self.stored_ambiguous > 1
            && self.stored_ambiguous == self.ambiguous.len()
            && !self.has_stored_late_day
            && self.day_first + self.month_first.len() > 0
    }
}

/// Parses a date cell into the form `1980-01-31`. Returns an empty string if the date is missing or invalid. An invalid
/// date also adds to `faults`.
pub(super) fn read(column: &'static str, row: &Row, place: usize, faults: &mut Faults) -> String {
    let (cell, stored) = (row.cell(place), stored(row, place));
    if stored.is_none() && needs::is_nothing(cell) {
        return String::new();
    }
    let ordered = |date| {
        if column == MONTH_FIRST && is_swappable(cell) {
            swapped(date)
        } else {
            date
        }
    };
    let Some((year, month, day)) = stored
        .or_else(|| written(cell).map(ordered))
        .filter(|date| exists(*date))
    else {
        let expected = match column {
            MONTH_FIRST => "a date of birth; write month, day and all of the year, such as 01/31/1980",
            "date_of_birth" => "a date of birth; write day, month and all of the year, such as 31/01/1980",
            _ => {
                "a date; write day, month and all of the year, such as 31/01/2032, or leave it empty to debar for life"
            }
        };
        faults.push((column, Problem::not_a(cell, expected)));
        return String::new();
    };
    format!("{year}-{month:02}-{day:02}")
}

/// Clears the faults of workbook dates in the columns `places`, so that they count in any display format. A
/// struck-through date stays refused.
pub(super) fn accept_any_format(row: &mut Row, places: &[usize]) {
    for place in places {
        if stored(row, *place).is_some() {
            row.faults
                .retain(|(own, problem)| own != place || *problem == Problem::Struck);
        }
    }
}

fn stored(row: &Row, place: usize) -> Option<Date> {
    row.dates
        .iter()
        .find(|(own, _)| *own == place)
        .map(|(_, date)| *date)
}

fn swapped((year, month, day): Date) -> Date {
    (year, day, month)
}

/// Returns whether a date begins with two small numbers, so that only convention says which is the month.
fn is_swappable(cell: &str) -> bool {
    words(cell).iter().take(2).all(|part| part.parse::<u8>().is_ok())
}

/// Parses a text date, day first unless it begins with the year or a month's name. A time of day may follow. The result
/// is not validated.
fn written(cell: &str) -> Option<Date> {
    let mut parts = words(cell);
    parts.retain(|part| !matches!(part.as_str(), "st" | "nd" | "rd" | "th"));
    // Move a leading month name behind the day, as for `Jan 31, 1980`.
    if parts.len() > 1 && parts[0].starts_with(char::is_alphabetic) {
        parts.swap(0, 1);
    }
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

fn exists((year, month, day): Date) -> bool {
    let days = match month {
        2 => 28 + u8::from(year.is_multiple_of(4)),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    };
    (1901..2100).contains(&year) && (1..=12).contains(&month) && (1..=days).contains(&day)
}
