//! Where everything stands in one sheet of a list of applicants, and a row's cells in their normal form.

use std::collections::BTreeMap;

use protocol::needs::{self as need_names, Needs};

use super::{
    Column, Field, date,
    headers::{FIELDS, KIND},
};
use crate::{
    digits::{self, digit},
    fault::{ImportErrors, Problem},
    mapping::ColumnMapping,
    roster::{
        cells::{self, CENTRE_CHARS_MAX, Faults, NAME_CHARS_MAX, SHORT_CHARS_MAX},
        columns::name_columns,
        needs,
    },
    tables::{
        header::{self, Header},
        table::{Row, Table, has_lost_letters},
    },
};

const NAMES: &str = "application, number, name, roll, district, preference, exam, medium, electives, category, disability, \
                     extra_minutes_per_hour, needs, gender, date_of_birth, mothers_name, access_code, sitting, venue, hall, seat";

/// Characters of a cell that may list districts or electives.
const LIST_CHARS_MAX: usize = 500;

pub(super) struct Columns {
    /// Each column that is read, with its place in a row and our name for it.
    read: Vec<(usize, &'static str, Column)>,
    /// The first place of each name.
    places: BTreeMap<&'static str, usize>,
    /// The whole name, or its parts.
    name: Vec<usize>,
    count: usize,
}

impl Columns {
    pub(super) fn of_header(header: &Header<'_>, only: &ColumnMapping) -> Result<Self, ImportErrors> {
        let (mut places, mut errors) = (BTreeMap::new(), header.check(NAMES));
        let mut read: Vec<(usize, &'static str, Column)> = Vec::new();
        for (place, name) in header.read() {
            let Some((name, field)) = FIELDS.into_iter().find(|(own, _)| *own == name) else {
                continue;
            };
            let exams = only
                .name_of(place, header.row.cell(place))
                .into_iter()
                .flat_map(|exams| exams.split(','));
            let only: Vec<String> = exams.map(|exam| exam.trim().to_owned()).collect();
            let is_apart = |other: &[String]| {
                !only.is_empty() && !other.is_empty() && only.iter().all(|exam| !other.contains(exam))
            };
            let twin = read
                .iter()
                .find(|(_, own, other)| *own == name && !is_apart(&other.only));
            if let Some((first, ..)) = twin.filter(|_| !KIND.repeatable.contains(&name)) {
                errors.add(header.row.line, name, &header.twice(*first, place));
            }
            places.entry(name).or_insert(place);
            if field != Field::Name || read.iter().all(|(.., other)| other.field != Field::Name) {
                read.push((
                    place,
                    name,
                    Column {
                        header: header.row.cell(place).to_owned(),
                        field,
                        only,
                    },
                ));
            }
        }
        if places.is_empty() {
            return Err(header.unrecognised(NAMES));
        }
        if !KIND.keys.iter().any(|key| places.contains_key(key)) {
            errors.add(header.row.line, "application", &header::missing("application"));
        }
        let name = name_columns(header, &places, &mut errors);
        if !errors.is_empty() {
            return Err(errors);
        }
        Ok(Self {
            read,
            places,
            name,
            count: header.row.cells.len(),
        })
    }

    pub(super) fn into_read(self) -> Vec<Column> {
        self.read.into_iter().map(|(.., column)| column).collect()
    }

    pub(super) fn place_of(&self, name: &str) -> Option<usize> {
        self.places.get(name).copied()
    }

    pub(super) fn name_at(&self, place: usize) -> Option<&'static str> {
        let found = self
            .read
            .iter()
            .find(|(own, ..)| *own == place)
            .map(|(_, name, _)| *name);
        found.or(self.name.contains(&place).then_some("name"))
    }

    /// Fills in ditto marks, and finds names in legacy fonts. A date of birth counts whatever its format shows.
    pub(super) fn prepare(&self, table: &mut Table) {
        use Field::{Batch, Category, District, Electives, Exam, Hall, Medium, Preference, Sitting, Venue};
        let repeats = |field| {
            matches!(
                field,
                District | Preference | Exam | Batch | Medium | Electives | Category | Sitting | Venue | Hall
            )
        };
        let repeated: Vec<usize> = self
            .read
            .iter()
            .filter(|(.., column)| repeats(column.field))
            .map(|(place, ..)| *place)
            .collect();
        table.check_fonts(&self.name);
        table.repeat(&repeated);
        let Some(born) = self.place_of("date_of_birth") else {
            return;
        };
        for row in table
            .rows
            .iter_mut()
            .filter(|row| row.dates.iter().any(|(place, _)| *place == born))
        {
            row.faults
                .retain(|(place, problem)| *place != born || *problem == Problem::Struck);
        }
    }

    /// Whether a row has a name or a number where people have theirs.
    pub(super) fn names_somebody(&self, row: &Row) -> bool {
        let mut naming = KIND.keys.iter().chain(&["name", "first_name", "last_name"]);
        naming.any(|name| {
            self.place_of(name)
                .is_some_and(|place| !row.cell(place).is_empty())
        })
    }

    /// A cell for each column that is read. They count only if nothing is added to `faults`.
    pub(super) fn cells(&self, row: &Row, faults: &mut Faults) -> Vec<String> {
        let keys = || {
            KIND.keys
                .iter()
                .filter_map(|key| Some((*key, row.cell(self.place_of(key)?))))
        };
        let filled = header::filled(row);
        let has_digit = keys().any(|(_, cell)| cell.contains(|letter| digit(letter).is_some()));
        if !has_digit && (row.is_total() || (filled < 3 && filled < self.read.len())) {
            faults.push(("", Problem::BelowTheTable));
            return Vec::new();
        }
        if keys().all(|(_, cell)| cell.is_empty()) {
            let advice = "write the application number, or the candidate number";
            faults.extend(keys().next().map(|(key, _)| (key, Problem::EmptyCell(advice))));
        }
        if row.cells.iter().skip(self.count).any(|cell| !cell.is_empty()) {
            faults.push((
                "",
                Problem::TooManyCells {
                    held: row.cells.len(),
                    named: self.count,
                },
            ));
        }
        let has_disability = self
            .place_of("disability")
            .is_some_and(|place| is_yes("disability", row.cell(place), &mut Faults::new()));
        let minutes = self
            .place_of("extra_minutes_per_hour")
            .map(|place| row.number(place));
        let extra = cells::extra(&minutes.unwrap_or_default(), has_disability, &mut Faults::new());
        let cell = |(place, name, column): &(usize, &'static str, Column)| {
            let cell = row.cell(*place);
            match column.field {
                Field::Name => {
                    let parts: Vec<&str> = self.name.iter().map(|place| row.cell(*place)).collect();
                    cells::name("name", &parts.join(" "), faults)
                }
                Field::Number if cell.is_empty() => String::new(),
                Field::Number => cells::number(name, &row.number(*place), faults)
                    .unwrap_or_default()
                    .to_string(),
                Field::Application => application(row, *place, faults),
                Field::Disability => if is_yes(name, cell, faults) { "yes" } else { "" }.to_owned(),
                Field::ExtraPermille => cells::extra(&row.number(*place), has_disability, faults).to_string(),
                Field::Needs => {
                    let own = |wanted: &str| (wanted == *name).then_some(cell);
                    need_names::listed(&needs::of_row(own, Needs::new(), extra, faults))
                }
                Field::DateOfBirth => date::of_birth(row, *place, faults),
                Field::AccessCode => cells::access_code(cell, faults).unwrap_or_default(),
                Field::District | Field::Preference | Field::Electives => {
                    legible(name, &cell.replace('\n', ", "), LIST_CHARS_MAX, faults)
                }
                Field::Venue => legible(name, cell, CENTRE_CHARS_MAX, faults),
                Field::MothersName | Field::Exam | Field::Medium | Field::Sitting => {
                    legible(name, cell, NAME_CHARS_MAX, faults)
                }
                Field::Category | Field::Gender => legible(name, cell, SHORT_CHARS_MAX, faults),
                Field::Roll | Field::Batch | Field::Hall | Field::Seat => {
                    cells::one_line(name, cell, SHORT_CHARS_MAX, faults)
                }
            }
        };
        self.read.iter().map(cell).collect()
    }
}

/// Leading zeros stay, but not the commas that a number's format puts between its digits.
pub(super) fn application(row: &Row, place: usize, faults: &mut Faults) -> String {
    let mut cell = digits::plain(row.cell(place));
    cell.retain(|letter| letter != ',' || !row.numbers.contains_key(&place));
    cells::one_line("application", &cell, SHORT_CHARS_MAX, faults).to_ascii_uppercase()
}

fn is_yes(column: &'static str, cell: &str, faults: &mut Faults) -> bool {
    !needs::is_nothing(cell) && cells::yes(column, cell, faults)
}

/// Question marks are what is left of Marathi in a file that was not saved as UTF-8. No meaning must be remembered for them.
fn legible(column: &'static str, cell: &str, max: usize, faults: &mut Faults) -> String {
    let text = cells::one_line(column, cell, max, faults);
    if has_lost_letters(&text) {
        faults.push((column, Problem::LostLetters));
    }
    text
}
