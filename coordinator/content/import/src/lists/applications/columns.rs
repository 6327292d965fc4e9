//! The layout of one sheet of a list of applicants, and the normalisation of a row's cells.

use protocol::needs as need_names;

use super::{
    Column, Field, date,
    headers::{FIELDS, KIND, MONTH_FIRST},
};
use crate::{
    digits::{self, digit},
    fault::{ImportErrors, Problem},
    lists::{
        cells::{self, CENTRE_CHARS_MAX, Faults, NAME_CHARS_MAX, SHORT_CHARS_MAX},
        needs,
        values::{is_yes, optional_name},
    },
    mapping::ColumnMapping,
    tables::{
        header::{self, Header},
        kind::Layout,
        table::{Row, Table, has_lost_letters},
    },
};

const NO_KEY: &str = "the column is missing; say which it is with --column \"HEADER=application\", or add --names if this is a class list that has only names";

/// The maximum length of a cell that lists districts or electives.
const LIST_CHARS_MAX: usize = 500;

/// The columns that together form a name, in order.
pub(super) const NAME_PARTS: [&str; 3] = ["first_name", "middle_name", "last_name"];

pub(super) struct Columns {
    /// Each column that is read, with its index in a row and its canonical name.
    read: Vec<(usize, &'static str, Column)>,
    pub(super) layout: Layout,
    /// The index of the column with the whole name, or the indices of its parts.
    name: Vec<usize>,
}

impl Columns {
    pub(super) fn of_header(header: &Header<'_>, only: &ColumnMapping) -> Result<Self, ImportErrors> {
        let exams = |place: usize| -> Vec<String> {
            let exams = only.name_of(place, header.row.cell(place)).into_iter();
            exams
                .flat_map(|all| all.split(','))
                .map(|exam| exam.trim().to_owned())
                .collect()
        };
        let (layout, mut errors) = KIND.check(header, &[], |first, second| {
            let (first, second) = (exams(first), exams(second));
            !first.is_empty() && !second.is_empty() && first.iter().all(|exam| !second.contains(exam))
        })?;
        let mut read: Vec<(usize, &'static str, Column)> = Vec::new();
        for &(place, name) in &layout.read {
            if let Some((_, field)) = FIELDS.into_iter().find(|(own, _)| *own == name)
                && (field != Field::Name || read.iter().all(|(.., other)| other.field != Field::Name))
            {
                let (header, only) = (header.row.cell(place).to_owned(), exams(place));
                read.push((place, name, Column { header, field, only }));
            }
        }
        if !KIND.has_key(header) {
            errors.add(header.row.line, "application", &Problem::Message(NO_KEY.into()));
        }
        let name = name_columns(header, &layout, &mut errors);
        errors.or(Self { read, layout, name })
    }

    pub(super) fn into_read(self) -> Vec<Column> {
        self.read.into_iter().map(|(.., column)| column).collect()
    }

    /// Resolves ditto marks, flags names in legacy fonts, and accepts a workbook's dates of birth in any display
    /// format.
    pub(super) fn prepare(&self, table: &mut Table) {
        let repeated = "district preference exam batch medium electives category sitting venue hall";
        table.check_fonts(&self.name);
        table.repeat(&self.layout.places(&repeated.split(' ').collect::<Vec<_>>()));
        let born = self.layout.places(&["date_of_birth", MONTH_FIRST]);
        for row in &mut table.rows {
            date::accept_any_format(row, &born);
        }
    }

    /// Returns whether the row has a value in any name or number column.
    pub(super) fn names_somebody(&self, row: &Row) -> bool {
        let mut naming = KIND.keys.iter().chain(&["name", "first_name", "last_name"]);
        naming.any(|name| !self.layout.cell(row, name).is_empty())
    }

    /// Returns a normalised cell for each column that is read. The result is valid only if nothing was added to
    /// `faults`.
    pub(super) fn cells(&self, row: &Row, faults: &mut Faults) -> Vec<String> {
        let keys = || {
            KIND.keys
                .iter()
                .filter_map(|key| Some((*key, row.cell(self.layout.place_of(key)?))))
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
        faults.extend(self.layout.overflow(row));
        let has_disability = is_yes(
            "disability",
            self.layout.cell(row, "disability"),
            &mut Faults::new(),
        );
        let minutes = self
            .layout
            .place_of("extra_minutes_per_hour")
            .map(|place| row.number(place));
        let extra = cells::extra(&minutes.unwrap_or_default(), has_disability, &mut Faults::new());
        let cell = |(place, name, column): &(usize, &'static str, Column)| {
            let cell = row.cell(*place);
            match column.field {
                Field::Name => {
                    let mut parts: Vec<&str> = self.name.iter().map(|place| row.cell(*place)).collect();
                    if let [_, middle, _] = &mut parts[..] {
                        *middle = optional_name(middle);
                    }
                    cells::name("name", &parts.join(" "), faults)
                }
                Field::Number if cell.is_empty() => String::new(),
                Field::Number => cells::number(name, &row.number(*place), faults)
                    .unwrap_or_default()
                    .to_string(),
                Field::Application => application(row, *place, faults),
                Field::Disability => if is_yes(name, cell, faults) { "yes" } else { "" }.to_owned(),
                Field::ExtraPermille => cells::extra(&row.number(*place), has_disability, faults).to_string(),
                Field::Needs => need_names::listed(&needs::of_cell(name, cell, extra, faults)),
                Field::DateOfBirth => date::read(name, row, *place, faults),
                Field::AccessCode => cells::access_code(cell, faults).unwrap_or_default(),
                Field::District | Field::Preference | Field::Electives => {
                    legible(name, &cell.replace('\n', ", "), LIST_CHARS_MAX, faults)
                }
                Field::Venue => legible(name, cell, CENTRE_CHARS_MAX, faults),
                Field::MothersName => legible(name, optional_name(cell), NAME_CHARS_MAX, faults),
                Field::Exam | Field::Medium | Field::Sitting => legible(name, cell, NAME_CHARS_MAX, faults),
                Field::Category | Field::Gender => legible(name, cell, SHORT_CHARS_MAX, faults),
                Field::Roll | Field::Batch | Field::Hall | Field::Seat => {
                    cells::one_line(name, cell, SHORT_CHARS_MAX, faults)
                }
            }
        };
        self.read.iter().map(cell).collect()
    }
}

/// Returns the indices of the name columns. Next to `Surname`, a column `Name` may be the whole name or the first name,
/// so an error asks the user to decide.
fn name_columns(header: &Header<'_>, layout: &Layout, errors: &mut ImportErrors) -> Vec<usize> {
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

/// Normalises an application number. Leading zeros are kept, but commas that a number format inserted are removed.
pub(super) fn application(row: &Row, place: usize, faults: &mut Faults) -> String {
    let mut cell = digits::plain(row.cell(place));
    cell.retain(|letter| letter != ',' || !row.numbers.contains_key(&place));
    cells::one_line("application", &cell, SHORT_CHARS_MAX, faults).to_ascii_uppercase()
}

/// Like `cells::one_line`, but also refuses the question marks that replace Marathi letters in a file not saved as
/// UTF-8. Otherwise a value such as `???` might be stored as the name of a district or subject.
pub(super) fn legible(column: &'static str, cell: &str, max: usize, faults: &mut Faults) -> String {
    let text = cells::one_line(column, cell, max, faults);
    if has_lost_letters(&text) {
        faults.push((column, Problem::LostLetters));
    }
    text
}
