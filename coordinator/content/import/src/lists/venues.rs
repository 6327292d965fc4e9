//! Reads a table of venues (exam centres), with one row for each hall. The caller resolves the districts' names.

use std::sync::LazyLock;

use super::{
    Source,
    cells::{self, CENTRE_CHARS_MAX, Faults, SHORT_CHARS_MAX},
    headers::SYNONYMS,
    needs, sheets,
    values::{self, Explain},
};
use crate::{
    fault::{ImportErrors, Problem, RowError, condensed},
    mapping::{ColumnMapping, SKIP},
    tables::{
        header::Header,
        kind::{COUNTING, Kind, Layout},
        names::{Usual, compared},
        table::{Row, Table},
        vocabulary::{Rule, Synonyms, Vocabulary, readings, words},
    },
};

/// The column names that a user may assign in a mapping.
pub const COLUMNS: [&str; 6] = ["district", "venue", "address", "hall", "seats", "accessible"];

const TOTAL: [&str; 5] = ["total", "totals", "subtotal", "एकूण", "कुल"];

const ADDRESS_CHARS_MAX: usize = 300;

/// Columns that complete an address, but are not an address by themselves.
const LOCALITY: [Usual; 1] = [(
    "address",
    &[
        "village",
        "city",
        "taluka",
        "tehsil",
        "pin",
        "pin code",
        "pincode",
        "गाव",
        "तालुका",
        "पिन कोड",
        "पिनकोड",
    ],
)];

/// Synonyms in addition to [`SYNONYMS`]. If a word is in both lists, this one wins.
const MORE_SYNONYMS: &[Synonyms] = &[
    ("centre", "school college institute शाळा शाळे विद्यालय"),
    ("address", "पत्ता पता"),
    ("full", "postal"),
    ("line", "1 2 3 4 5 i ii iii"),
    ("hall", "lab laboratory"),
    (
        "seat",
        "seating capacity computer pc terminal क्षमता संगणक संगणकसंख्या संगणकांचीसंख्या",
    ),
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
    ("address", "address", "centre exam full line"),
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
    names: "district, venue, address, hall, seats, accessible",
    exact: &[&LOCALITY],
    vocabulary: &VOCABULARY,
    keys: &["venue"],
    repeatable: &["address"],
};

/// The result of reading a table of halls.
#[derive(Debug, Default)]
pub struct Halls {
    /// The faultless rows.
    pub rows: Vec<HallRow>,
    /// The errors, sorted by sheet and line.
    pub errors: Vec<RowError>,
    /// The headers of the columns that were skipped because no exam needs them.
    pub passed_over: Vec<String>,
    /// Whether any sheet has the column `accessible`.
    pub says_accessible: bool,
    /// The lines that were skipped as totals of the rows above them.
    pub sums: Vec<u64>,
}

/// One hall. An empty district or venue is copied from the row above, because merged cells are saved that way in a CSV
/// file.
#[derive(Debug, Clone, Default)]
pub struct HallRow {
    /// The line in the file, or the row in its sheet.
    pub line: u64,
    /// The row's location, in the form of [`RowError::place`].
    pub place: String,
    /// The district as written. If a workbook has several sheets and no such column, it is the sheet's name.
    pub district: String,
    /// The exam centre's name.
    pub venue: String,
    /// The postal address for admit cards. It may be empty.
    pub address: String,
    /// `address` extended with columns such as `Taluka` and `Pin Code`, which the rows of one exam centre need not
    /// repeat.
    pub full_address: String,
    /// The hall's name. It may be empty for a venue's only hall.
    pub hall: String,
    /// The number of computers, at least 1.
    pub seats: u16,
    /// Whether the hall is accessible to people with disabilities. `false` if the table has no such column.
    pub is_accessible: bool,
}

#[derive(Default)]
struct Reader {
    halls: Halls,
    above: HallRow,
    /// The indices of the current sheet's [`LOCALITY`] columns.
    locality: Vec<usize>,
    /// For each hall, the total seats of all halls before it.
    seats_before: Vec<u64>,
    seats: u64,
}

/// Reads a table of halls from CSV or a workbook.
pub fn read(bytes: &[u8], mapping: &ColumnMapping) -> Halls {
    read_with(bytes, mapping, None, &mut |_, _, _| None)
}

/// Like [`read`], but `district` is the default for rows that name none.
pub fn read_with(
    bytes: &[u8],
    mapping: &ColumnMapping,
    district: Option<&str>,
    explain: Explain<'_>,
) -> Halls {
    let mut reader = Reader::default();
    let errors = reader
        .read(bytes, mapping, district, explain)
        .unwrap_or_else(|errors| {
            reader = Reader::default();
            vec![errors]
        });
    reader.halls.errors = condensed(sheets::joined(errors), reader.halls.rows.len());
    reader.halls
}

impl Reader {
    fn read(
        &mut self,
        bytes: &[u8],
        mapping: &ColumnMapping,
        district: Option<&str>,
        explain: Explain<'_>,
    ) -> Result<Vec<ImportErrors>, ImportErrors> {
        let source = Source::new(bytes)?;
        let mut sheets = KIND.open(&source, mapping)?;
        sheets.check_mapping(mapping, "--column")?;
        let (has_several, mut all) = (sheets.tables.len() > 1, Vec::new());
        for table in sheets.tables {
            let mut header = KIND.header(table.first()?.0, mapping);
            self.locality = locality(&mut header);
            let (mut layout, mut errors) = KIND.check(&header, &["venue", "seats"], |_, _| false)?;
            layout.read.retain(|(place, _)| !self.locality.contains(place));
            let lacks_district = layout.place_of("district").is_none();
            let district = district.or(table.sheet.as_deref().filter(|_| has_several && lacks_district));
            if lacks_district && district.is_none() {
                let problem = "the column is missing; name the district of all rows with --district NAME, or say which column has it with --column \"HEADER=district\"";
                errors.add(header.row.line, "district", &Problem::Message(problem.into()));
            }
            errors.or(())?;
            KIND.note_skipped(&header, &mut self.halls.passed_over);
            self.halls.says_accessible |= layout.place_of("accessible").is_some();
            self.above = HallRow {
                district: district.unwrap_or_default().to_owned(),
                ..HallRow::default()
            };
            all.push(sheets::scan(
                table,
                sheets.rest.take(),
                &layout,
                |table, errors| self.take_rows(table, &layout, explain, errors),
            )?);
        }
        if self.halls.rows.is_empty() && all.iter().all(ImportErrors::is_empty) {
            return Err(ImportErrors::only(1, &Problem::Empty));
        }
        Ok(all)
    }

    fn take_rows(
        &mut self,
        table: &mut Table,
        layout: &Layout,
        explain: Explain<'_>,
        errors: &mut ImportErrors,
    ) {
        table.repeat(&layout.places(&["district", "venue", "address", "accessible"]));
        table.repeat(&self.locality);
        for place in 1..table.rows.len() {
            let row = &mut table.rows[place];
            if !row.check(errors, |place| layout.name_at(place)) || self.take_sum(row, layout, errors) {
                continue;
            }
            values::translate(row, layout, explain);
            let row = &table.rows[place];
            let mut faults = Faults::from_iter(layout.overflow(row));
            self.above = HallRow {
                place: table.place_of(row),
                ..hall(row, layout, &self.above, &mut faults)
            };
            self.above.full_address = full_address(&self.above.address, row, &self.locality);
            self.seats_before.push(self.seats);
            self.seats += u64::from(self.above.seats);
            for (column, problem) in &faults {
                errors.add(row.line, column, problem);
            }
            self.halls
                .rows
                .extend(faults.is_empty().then(|| self.above.clone()));
        }
    }

    /// Returns whether a row is a total. A total is skipped if the rows above add up to it, and otherwise refused.
    fn take_sum(&mut self, row: &Row, layout: &Layout, errors: &mut ImportErrors) -> bool {
        let is_total = |word: &String| TOTAL.contains(&word.as_str());
        let places = layout.read.iter().map(|(place, _)| *place).chain([0]);
        let Some(label) = places
            .map(|place| (place, words(row.cell(place))))
            .find_map(|(place, label)| {
                // An address may be `Near Total Mall`.
                let is_address = layout.name_at(place) == Some("address") && label.len() > 2;
                (!is_address && label.iter().any(is_total)).then_some(label)
            })
        else {
            return false;
        };
        let seats = layout.place_of("seats").and_then(|place| row.count(place));
        let first = seats.and_then(|seats| {
            self.seats_before
                .binary_search(&self.seats.checked_sub(seats)?)
                .ok()
        });
        let names_above = [&self.above.venue, &self.above.district]
            .iter()
            .any(|name| !name.is_empty() && label.ends_with(&words(name)));
        let is_bare = ["hall", "address"]
            .iter()
            .map(|name| words(layout.cell(row, name)))
            .all(|own| own.is_empty() || own == label);
        let adds_several = first.is_some_and(|first| first + 1 < self.seats_before.len());
        // `Total Computer Academy` is an exam centre, unless everything else suggests a total.
        let is_sum = label.last().is_some_and(is_total)
            || (is_bare && (adds_several || (names_above && first.is_some())));
        if is_sum && first.is_some() {
            self.halls.sums.push(row.line);
        } else if is_sum {
            let problem = "looks like a total, but the rows above do not add up to it; delete the row, or correct its name";
            errors.add(row.line, "", &Problem::Message(problem.into()));
        }
        is_sum
    }
}

/// Returns the indices of the [`LOCALITY`] columns. If there is no other address column, marks them as skipped and
/// returns none, so that a bare village name does not replace a stored address.
fn locality(header: &mut Header<'_>) -> Vec<usize> {
    let all = KIND.layout(header).places(&["address"]);
    let (locality, street): (Vec<usize>, Vec<usize>) = all.into_iter().partition(|place| {
        readings(header.row.cell(*place)).any(|text| LOCALITY[0].1.contains(&compared(text).as_str()))
    });
    if !street.is_empty() {
        return locality;
    }
    for place in locality {
        if header.given(place).is_none() {
            header.names[place] = Some(SKIP.to_owned());
        }
    }
    Vec::new()
}

/// Appends each locality cell that `address` does not contain yet, as long as the result stays valid.
fn full_address(address: &str, row: &Row, locality: &[usize]) -> String {
    let mut full = address.to_owned();
    for part in locality.iter().map(|place| row.cell(*place)) {
        let mut faults = Faults::new();
        let longer = cells::one_line(
            "address",
            &format!("{full}, {part}"),
            ADDRESS_CHARS_MAX,
            &mut faults,
        );
        let is_new = !full
            .split(',')
            .any(|own| compared(own).ends_with(&compared(part)));
        if is_new && !full.is_empty() && !needs::is_nothing(part) && faults.is_empty() {
            full = longer;
        }
    }
    full
}

fn hall(row: &Row, layout: &Layout, above: &HallRow, faults: &mut Faults) -> HallRow {
    let cell = |name: &str| layout.cell(row, name);
    // An address may have several columns, and each of them several lines.
    let mut text = |name: &'static str, max| {
        let mut parts: Vec<&str> = layout
            .places(&[name])
            .into_iter()
            .map(|place| row.cell(place))
            .collect();
        if parts.len() > 1 {
            parts.retain(|part| !needs::is_nothing(part));
        }
        cells::one_line(
            name,
            &parts.join("\n").replace(",\n", "\n").replace('\n', ", "),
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
    hall.seats = layout
        .place_of("seats")
        .and_then(|place| row.count(place)?.try_into().ok())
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
    hall.is_accessible = values::is_yes("accessible", cell("accessible"), faults);
    hall
}
