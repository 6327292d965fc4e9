//! A table of exam centres, with a row for each hall. What a district's name stands for is the caller's to find out.

use std::{collections::BTreeMap, sync::LazyLock};

use super::{
    Kind, Source,
    cells::{self, CENTRE_CHARS_MAX, Faults, SHORT_CHARS_MAX},
    headers::{COUNTING, SYNONYMS},
    needs, sheets,
};
use crate::{
    fault::{ImportErrors, Problem, RowError},
    mapping::{ColumnMapping, SKIP},
    tables::{
        header::{self, Header},
        names,
        table::{Row, Table},
        vocabulary::{Rule, Synonyms, Vocabulary},
    },
};

/// The names that a person may give a column.
pub const COLUMNS: [&str; 6] = ["district", "venue", "address", "hall", "seats", "accessible"];

const NAMES: &str = "district, venue, address, hall, seats, accessible";

const ADDRESS_CHARS_MAX: usize = 300;

/// These replace what a roster takes the same words for.
const MORE_SYNONYMS: &[Synonyms] = &[
    ("centre", "school college institute शाळा शाळे विद्यालय"),
    ("address", "पत्ता पता"),
    ("full", "postal"),
    ("hall", "lab laboratory"),
    ("seat", "capacity computer pc terminal क्षमता संगणक"),
    ("total", "एकूण कुल"),
    (
        "accessible",
        "accessibility wheelchair barrierfree friendly ramp सुगम्य",
    ),
];

const RULES: &[Rule] = &[
    ("district", "district", "name exam"),
    ("venue", "centre", "name exam"),
    ("venue", "name", ""),
    ("address", "address", "centre exam full"),
    ("hall", "hall", "name no exam"),
    ("seats", "seat", "count total hall"),
    ("accessible", "accessible", "access disability hall"),
    ("accessible", "disability", "access"),
    (COUNTING, "serial", "no"),
    (SKIP, "centre code", "exam"),
    (SKIP, "centre no", "exam"),
    (SKIP, "centre id", "exam"),
    (SKIP, "other", "personal name no id code"),
    (SKIP, "personal", "centre person name no id code"),
];

static VOCABULARY: LazyLock<Vocabulary> =
    LazyLock::new(|| Vocabulary::new(&[SYNONYMS, MORE_SYNONYMS].concat(), RULES));

pub(crate) static KIND: Kind = Kind {
    exact: &[],
    vocabulary: &VOCABULARY,
    keys: &["venue"],
    repeatable: &[],
};

/// A table of halls that was read.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Halls {
    /// The rows without a fault.
    pub rows: Vec<HallRow>,
    /// Every fault, by sheet and line.
    pub errors: Vec<RowError>,
    /// Columns that no exam needs, as the file names them.
    pub passed_over: Vec<String>,
    /// Whether any sheet has the column `accessible`.
    pub says_accessible: bool,
}

/// One hall. An empty district or venue was taken from the row above, as merged cells leave them in a CSV file.
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct HallRow {
    /// The line in the file, or the row in its sheet.
    pub line: u64,
    /// As [`RowError::place`].
    pub place: String,
    /// As written. Of several sheets without that column, the sheet's name.
    pub district: String,
    /// The exam centre's name.
    pub venue: String,
    /// The postal address for admit cards; may be empty.
    pub address: String,
    /// The hall's name; may be empty for a venue's only hall.
    pub hall: String,
    /// Its computers; at least 1.
    pub seats: u16,
    /// Without that column, no hall is.
    pub is_accessible: bool,
}

type Places = BTreeMap<&'static str, usize>;

/// Reads CSV or a workbook.
pub fn read(bytes: &[u8], mapping: &ColumnMapping) -> Halls {
    let mut halls = Halls::default();
    match halls.read(bytes, mapping) {
        Ok(errors) => halls.errors = sheets::joined(errors),
        Err(errors) => {
            halls = Halls {
                errors: sheets::joined(vec![errors]),
                ..Halls::default()
            }
        }
    }
    halls
}

impl Halls {
    fn read(&mut self, bytes: &[u8], mapping: &ColumnMapping) -> Result<Vec<ImportErrors>, ImportErrors> {
        let source = Source::new(bytes)?;
        let mut sheets = KIND.open(&source, mapping)?;
        sheets.check_mapping(mapping, "--column")?;
        let (has_several, mut all) = (sheets.tables.len() > 1, Vec::new());
        for mut table in sheets.tables {
            let header = KIND.header(table.first()?.0, mapping);
            let required = if has_several {
                &["venue", "seats"][..]
            } else {
                &["district", "venue", "seats"]
            };
            let places = places(&header, required)?;
            KIND.note_skipped(&header, &mut self.passed_over);
            self.says_accessible |= header.read().any(|(_, name)| name == "accessible");
            let (count, mut errors) = (header.row.cells.len(), table.errors.clone());
            let district = table.sheet.clone().filter(|_| !places.contains_key("district"));
            let mut above = HallRow {
                district: district.unwrap_or_default(),
                ..HallRow::default()
            };
            loop {
                self.take_rows(&mut table, (&places, count), &mut above, &mut errors);
                if !sheets
                    .rest
                    .as_mut()
                    .map_or(Ok(false), |rest| rest.advance(&mut table, &mut errors))?
                {
                    break;
                }
            }
            table.place(&mut errors, |name| places.get(name).copied());
            all.push(errors);
        }
        if self.rows.is_empty() && all.iter().all(ImportErrors::is_empty) {
            return Err(ImportErrors::only(1, &Problem::Empty));
        }
        Ok(all)
    }

    fn take_rows(
        &mut self,
        table: &mut Table,
        (places, count): (&Places, usize),
        above: &mut HallRow,
        errors: &mut ImportErrors,
    ) {
        let repeated = ["district", "venue", "address", "accessible"]
            .iter()
            .filter_map(|name| places.get(name).copied());
        table.repeat(&repeated.collect::<Vec<_>>());
        for row in &table.rows[1..] {
            if !row.check(errors, |place| names::name_at(places, place)) {
                continue;
            }
            let mut faults = Faults::new();
            if row.cells.iter().skip(count).any(|cell| !cell.is_empty()) {
                faults.push((
                    "",
                    Problem::TooManyCells {
                        held: row.cells.len(),
                        named: count,
                    },
                ));
            }
            *above = hall(row, places, above, &mut faults);
            above.place = table
                .sheet
                .as_ref()
                .map(|sheet| format!("Sheet \"{sheet}\", row {}", row.line))
                .unwrap_or_default();
            for (column, problem) in &faults {
                errors.add(row.line, column, problem);
            }
            self.rows.extend(faults.is_empty().then(|| above.clone()));
        }
    }
}

fn places(header: &Header<'_>, required: &[&str]) -> Result<Places, ImportErrors> {
    let (mut places, mut errors) = (Places::new(), header.check(NAMES));
    for (place, name) in header.read() {
        if let Some(first) = COLUMNS
            .into_iter()
            .find(|own| *own == name)
            .and_then(|own| places.insert(own, place))
        {
            errors.add(header.row.line, name, &header.twice(first, place));
        }
    }
    if places.is_empty() {
        return Err(header.unrecognised(NAMES));
    }
    for name in required.iter().filter(|name| !places.contains_key(**name)) {
        errors.add(header.row.line, name, &header::missing(name));
    }
    if errors.is_empty() {
        Ok(places)
    } else {
        Err(errors)
    }
}

fn hall(row: &Row, places: &Places, above: &HallRow, faults: &mut Faults) -> HallRow {
    let cell = |name: &str| places.get(name).map_or("", |place| row.cell(*place));
    // A sum must not become a hall. `Grand School` is a venue all the same.
    let is_sum = |name: &&str| {
        matches!(
            names::compared(cell(name)).as_str(),
            "total" | "grand total" | "एकूण" | "कुल"
        )
    };
    if COLUMNS.iter().any(is_sum) {
        faults.push(("", Problem::BelowTheTable));
        return above.clone();
    }
    let mut text = |name, max| {
        cells::one_line(
            name,
            &cell(name).replace(",\n", "\n").replace('\n', ", "),
            max,
            faults,
        )
    };
    let mut hall = HallRow {
        line: row.line,
        district: text("district", CENTRE_CHARS_MAX),
        venue: text("venue", CENTRE_CHARS_MAX),
        address: text("address", ADDRESS_CHARS_MAX),
        hall: text("hall", SHORT_CHARS_MAX),
        ..HallRow::default()
    };
    if hall.venue.is_empty() && (hall.district.is_empty() || hall.district == above.district) {
        hall.venue.clone_from(&above.venue);
    }
    if hall.district.is_empty() {
        hall.district.clone_from(&above.district);
    }
    for (name, text, advice) in [
        ("district", &hall.district, "write the exam centre's district"),
        ("venue", &hall.venue, "write the exam centre's name"),
    ] {
        faults.extend(text.is_empty().then_some((name, Problem::EmptyCell(advice))));
    }
    hall.seats = places
        .get("seats")
        .and_then(|place| row.number(*place).parse().ok())
        .unwrap_or_default();
    if hall.seats == 0 {
        faults.push((
            "seats",
            Problem::not_a(
                cell("seats"),
                "a number of computers; write a whole number from 1 on",
            ),
        ));
    }
    hall.is_accessible =
        !needs::is_nothing(cell("accessible")) && cells::yes("accessible", cell("accessible"), faults);
    hall
}
