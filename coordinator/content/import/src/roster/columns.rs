//! The layout of a roster with a header row, and the conversion of a row to a candidate.
//!
//! The columns may be in any order:
//!
//! - `number`: the number on the admit card, from 1. It is required.
//! - `name` and `district` (by name): required for candidates who are not registered yet.
//! - `roll`, and `batch` (empty for none).
//! - `disability`: `yes` gives at least 20 extra minutes an hour. This follows the examination guidelines of the
//!   Department of Empowerment of Persons with Disabilities of 29 August 2018.
//! - `extra_minutes_per_hour`: 0 to 60, or empty for none. It is rounded up to a thousandth in the candidate's favour.
//! - `access_code`: empty to have one generated.
//! - [`needs`], `medium`, `electives`, `slot`, `centre`, `hall` and `seat`.

use super::{
    Place, Registered, RosterRow,
    cells::{self, CENTRE_CHARS_MAX, Districts, Faults, SHORT_CHARS_MAX},
    choices, headers, needs,
};
use crate::{
    digits::digit,
    fault::{ImportErrors, Problem},
    tables::{
        header::{self, Header},
        kind::Layout,
        table::Row,
    },
};

/// The columns that together form a name, in order.
pub(super) const NAME_PARTS: [&str; 3] = ["first_name", "middle_name", "last_name"];

pub(super) struct Columns {
    number: usize,
    /// The index of the column with the whole name, or the indices of its parts.
    pub(super) name: Vec<usize>,
    electives: Vec<usize>,
    pub(super) layout: Layout,
}

impl Columns {
    pub(super) fn of_header(header: &Header<'_>) -> Result<Self, ImportErrors> {
        let (layout, mut errors) = headers::KIND.check(header, &["number"], |_, _| false)?;
        header.check_mapping(&mut errors);
        let columns = Self {
            number: layout.place_of("number").unwrap_or_default(),
            name: name_columns(header, &layout, &mut errors),
            electives: layout.places(&[headers::ELECTIVES]),
            layout,
        };
        errors.or(columns)
    }

    /// Returns whether a row is a total, or is an almost empty row without a number, such as a signature line.
    pub(super) fn is_below_table(&self, row: &Row) -> bool {
        let filled = row.cells.iter().filter(|cell| !cell.is_empty()).count();
        let has_number = row.cell(self.number).contains(|letter| digit(letter).is_some());
        !has_number && filled < 3 && filled < self.layout.read.len() || row.is_total()
    }

    pub(super) fn candidate(
        &self,
        row: &Row,
        districts: &Districts<'_>,
        registered: &Registered<'_>,
        faults: &mut Faults,
    ) -> Option<RosterRow> {
        faults.extend(self.layout.overflow(row));
        let number = cells::number("number", &row.number(self.number), faults);
        let held = number.and_then(registered);
        let parts: Vec<&str> = self.name.iter().map(|column| row.cell(*column)).collect();
        let name = match (&parts[..], &held) {
            ([], Some(held)) => held.name.clone(),
            ([], None) => missing("name", faults),
            (parts, _) => cells::name("name", &parts.join(" "), faults),
        };
        let district = match (self.layout.place_of("district"), &held) {
            (Some(column), _) => cells::district(row.cell(column), districts, faults),
            (None, Some(held)) => Some(held.district),
            (None, None) => missing("district", faults),
        };
        let mut short = |name: &'static str, held: Option<&String>| match (self.layout.place_of(name), held) {
            (None, Some(held)) => held.clone(),
            _ => cells::one_line(name, self.layout.cell(row, name), SHORT_CHARS_MAX, faults),
        };
        let roll = short("roll", held.as_ref().map(|held| &held.roll));
        let batch = short("batch", held.as_ref().map(|held| &held.batch));
        let extra_permille = self.extra(row, held.as_ref().map_or(0, |held| held.extra_permille), faults);
        let named = |name: &str| self.layout.place_of(name).map(|column| row.cell(column));
        let kept = Place::kept(held.as_ref(), district);
        let (had, mut choices) = held.map_or_default(|held| (held.needs, held.choices));
        if let Some(cell) = named("medium") {
            choices.medium = choices::medium(cell).unwrap_or_default();
        }
        if !self.electives.is_empty() {
            choices.electives =
                choices::electives(self.electives.iter().map(|place| row.cell(*place)), faults);
        }
        let needs = needs::of_row(named, had, extra_permille, faults);
        let access_code = cells::access_code(self.layout.cell(row, "access_code"), faults);
        let mut text =
            |name, max, kept| named(name).map_or(kept, |cell| cells::one_line(name, cell, max, faults));
        let place = Place {
            slot: text("slot", SHORT_CHARS_MAX, kept.slot),
            centre: text("centre", CENTRE_CHARS_MAX, kept.centre),
            hall: text("hall", SHORT_CHARS_MAX, kept.hall),
            seat: text("seat", SHORT_CHARS_MAX, kept.seat),
        };
        let (number, district) = cells::faultless(number, district, faults)?;
        Some(RosterRow {
            roll,
            batch,
            extra_permille,
            needs,
            access_code,
            place,
            choices,
            ..RosterRow::new(row.line, number, name, district)
        })
    }

    /// Returns the extra time in thousandths, from the columns `extra_minutes_per_hour` and `disability`. `held` is the
    /// registered extra time. Without a minutes column, `disability` = `yes` raises `held` to the minimum for
    /// disabilities, and `no` resets it to 0 if it equals that minimum. Otherwise `held` is kept.
    fn extra(&self, row: &Row, held: u16, faults: &mut Faults) -> u16 {
        let has_disability = self
            .layout
            .place_of("disability")
            .map(|column| cells::yes("disability", row.cell(column), faults));
        match (self.layout.place_of("extra_minutes_per_hour"), has_disability) {
            (Some(column), disability) => cells::extra(&row.number(column), disability == Some(true), faults),
            (None, Some(true)) => held.max(cells::extra("", true, faults)),
            (None, Some(false)) if held == cells::extra("", true, faults) => 0,
            (None, Some(false) | None) => held,
        }
    }
}

/// Returns the indices of the name columns. Next to `Surname`, a column `Name` may be the whole name or the first name,
/// so an error asks the user to decide.
pub(super) fn name_columns(header: &Header<'_>, layout: &Layout, errors: &mut ImportErrors) -> Vec<usize> {
    let parts: Vec<usize> = NAME_PARTS
        .iter()
        .filter_map(|part| layout.place_of(part))
        .collect();
    match (layout.place_of("name"), parts.first()) {
        (whole, None) => return whole.into_iter().collect(),
        (Some(whole), Some(part)) if layout.place_of("first_name").is_none() => {
            let (whole, part) = (header.quoted(whole), header.quoted(*part));
            let problem = format!(
                "beside `{part}`, either `{whole}` is the first name or a part of the name stands twice; read it as the first name with --column \"{whole}=first_name\", or as the whole name with --column \"{part}=skip\""
            );
            errors.add(header.row.line, "name", &Problem::Message(problem));
        }
        (Some(whole), Some(part)) => errors.add(header.row.line, "name", &header.twice(whole, *part)),
        (None, Some(_)) => {
            for part in ["first_name", "last_name"]
                .into_iter()
                .filter(|part| layout.place_of(part).is_none())
            {
                errors.add(header.row.line, part, &header::missing(part));
            }
        }
    }
    parts
}

fn missing<T: Default>(column: &'static str, faults: &mut Faults) -> T {
    faults.push((column, Problem::NewWithoutColumn));
    T::default()
}
