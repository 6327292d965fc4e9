//! Reads a class list: a table with a column of names, or just one name on each line. Unlike a list of applicants it
//! needs no identifiers, so unknown columns are skipped and any number in it can serve as a roll number.

mod bare;
mod further;
pub mod members;

use std::collections::{BTreeMap, BTreeSet};

pub use self::further::Further;
use super::applications::KIND;
use crate::{
    fault::{ImportErrors, Problem},
    mapping::ColumnMapping,
    tables::{
        header,
        kind::Layout,
        table::{self, Row, Table},
        vocabulary::words,
    },
};

/// The columns that are read, apart from the roll number.
const READ: [&str; 12] = [
    "name",
    "first_name",
    "middle_name",
    "last_name",
    "medium",
    "electives",
    "category",
    "gender",
    "disability",
    "extra_minutes_per_hour",
    "needs",
    "scribe",
];

/// The columns that may serve as the roll number, in order of preference.
const ROLLS: [&str; 4] = ["roll", "application", "number", "seat"];
/// The abbreviations that universities use for a student's number.
const ID_WORDS: [&str; 6] = ["prn", "usn", "urn", "uid", "htno", "gr"];

/// A column mapping for headers that are clear in a class list, but too vague for a list of applicants.
const CLASS_HEADERS: &str = "names=name\nstudent=name\nstudents=name\ncandidate=name\ncandidates=name\ntrainee=name\ntrainees=name\nparticipant=name\nparticipants=name\npupil=name\nlearner=name\nvorname=first_name\nnachname=last_name\nnombre=first_name\napellido=last_name\napellidos=last_name\nprénom=first_name\nnom=last_name\nnome=name\ntrainee name=name\nname of trainee=name\nname of the trainee=name\nप्रशिक्षणार्थ्याचे नाव=name\nप्रशिक्षणार्थीचे नाव=name\ntrainee id=number\nprn=application\nid=number";

/// Words in the headers of columns that divide a class into batches.
const BATCH_WORDS: [&str; 8] = ["batch", "division", "div", "section", "तुकडी", "बॅच", "बैच", "गट"];

/// The maximum number of rows that are read. The caller enforces a lower limit, with its own advice.
pub const ROWS_MAX: usize = 10_000;

/// One person's cells, each with the name that its column has in a list of applicants.
pub type Cells = Vec<(&'static str, String)>;

/// One sheet of a class list, or one of several blocks side by side on a sheet. Its cells are not validated yet.
#[derive(Debug, Default)]
pub struct Names {
    /// The sheet's name. `None` for a text file.
    pub sheet: Option<String>,
    /// Each person's line in the file, and their cells.
    pub rows: Vec<(u64, Cells)>,
    /// The headers of the columns that are not read.
    pub skipped: Vec<String>,
    /// The headers of the skipped columns that name a batch or a division.
    pub batch_columns: Vec<String>,
    /// Each person's batch or division, by line.
    pub batches: BTreeMap<u64, String>,
    /// Each person's ID and skipped cells, by line. A list without a header has none.
    pub further: BTreeMap<u64, Further>,
}

/// Reads a text file, or every sheet of a workbook that has a column of names. Also returns the names of the other
/// non-empty sheets.
pub fn read(bytes: &[u8], mapping: &ColumnMapping) -> Result<(Vec<Names>, Vec<String>), ImportErrors> {
    let all = ColumnMapping::from_iter([class_mapping(), mapping.clone()]);
    let by_words = all.without_positions();
    let (tables, others) = table::read_sheets(bytes, ROWS_MAX, &|row| layout(row, &by_words).is_some())?;
    let sheets = tables.into_iter().map(|table| read_sheet(table, &all));
    let sheets: Vec<_> = sheets.collect::<Result<_, _>>()?;
    Ok((sheets.into_iter().flatten().collect(), others))
}

fn class_mapping() -> ColumnMapping {
    CLASS_HEADERS.parse().unwrap_or_default()
}

/// Whether a file was refused because it has more than `rows_max` rows.
pub fn is_too_long(errors: &ImportErrors, rows_max: usize) -> bool {
    let problem = Problem::TooManyRows(rows_max - 1).to_string();
    errors.errors.iter().any(|error| error.problem == problem)
}

/// Whether a column with this header names each person's district.
pub fn is_district(header: &str) -> bool {
    KIND.read_as(header).as_deref() == Some("district")
}

fn is_name(column: &str) -> bool {
    column.ends_with("name")
}

fn read_sheet(mut table: Table, mapping: &ColumnMapping) -> Result<Vec<Names>, ImportErrors> {
    table.pad_header(mapping.last_position());
    let (first, mut errors) = (table.first()?.0.clone(), table.errors.clone());
    let mut all = Vec::new();
    match layout(&first, mapping) {
        Some(whole) if first.cells.len() > 1 || merged(&table, 0).len() > 1 => {
            check_widths(&table, &whole, &mut errors);
            for header in blocks(&first, &whole) {
                all.extend(read_block(&mut table, &header, mapping, &mut errors));
            }
        }
        // Read as a person, a header such as `ID,Attendee,Batch` would also put each batch into a name.
        None if is_header_without_names(&first, mapping) => {
            let headers = first.cells.join("`, `");
            let problem = format!(
                "none of the columns `{headers}` is known to hold the names; call that column `Name`"
            );
            errors.add(first.line, "", &Problem::Message(problem));
        }
        header => {
            table.check_fonts(&(0..first.cells.len()).collect::<Vec<_>>());
            all.push(read_bare(
                &table.rows[usize::from(header.is_some())..],
                &mut errors,
            ));
        }
    }
    errors.sort();
    errors.errors.dedup();
    table.place(&mut errors, |_| None);
    for names in &mut all {
        names.sheet.clone_from(&table.sheet);
    }
    errors.or(all)
}

fn is_header_without_names(row: &Row, mapping: &ColumnMapping) -> bool {
    let has_known =
        KIND.header(row, mapping).read().next().is_some() || row.cells.iter().any(|cell| is_batch(cell));
    header::filled(row) > 1 && has_known && !row.cells.iter().any(|cell| cell.contains(char::is_numeric))
}

fn read_bare(rows: &[Row], errors: &mut ImportErrors) -> Names {
    let mut names = Names::default();
    for person in bare::people(rows, errors) {
        names.rows.push((
            person.line,
            vec![
                ("name", person.name),
                ("roll", person.numbers.last().cloned().unwrap_or_default()),
            ],
        ));
        names.batches.insert(person.line, person.batch);
    }
    names
}

/// Refuses a text file's rows that have cells beyond the last named column, which may come from a comma within a name.
/// An attendance register is exempt: most of its rows have such cells, below empty headers.
fn check_widths(table: &Table, layout: &Layout, errors: &mut ImportErrors) {
    let wide: Vec<_> = table
        .rows
        .iter()
        .filter(|row| table.sheet.is_none() && !row.is_total())
        .filter_map(|row| Some((row, layout.overflow(row)?.1)))
        .collect();
    let is_register = wide.len() * 2 >= table.rows.len();
    for (row, problem) in wide {
        if !is_register || row.cells.len() > table.rows[0].cells.len() {
            errors.add(row.line, "", &problem);
        }
    }
}

/// Returns the column indices that the header cell at `place` spans.
fn merged(table: &Table, place: usize) -> std::ops::Range<usize> {
    let span = table
        .spans
        .iter()
        .find(|(line, places)| *line == table.rows[0].line && places.start == place);
    span.map_or(place..place + 1, |(_, places)| places.clone())
}

/// Returns one header row for each block of columns that are side by side, with the other blocks' cells emptied. Blocks
/// are recognised by a repeated name header and at least one other repeated header.
fn blocks(header: &Row, layout: &Layout) -> Vec<Row> {
    let keys: Vec<String> = header.cells.iter().map(|cell| words(cell).concat()).collect();
    let places_of = |place: usize| -> Vec<usize> {
        (0..keys.len())
            .filter(|other| !keys[place].is_empty() && keys[*other] == keys[place])
            .collect()
    };
    let count = layout
        .read
        .iter()
        .find(|(_, name)| is_name(name))
        .map_or(1, |(place, _)| places_of(*place).len());
    let repeated: BTreeSet<Vec<usize>> = (0..keys.len())
        .map(places_of)
        .filter(|places| places.len() == count)
        .collect();
    if count < 2 || repeated.len() < 2 {
        return vec![header.clone()];
    }
    let block = |index: usize| {
        let mut own = header.clone();
        for places in &repeated {
            for place in places.iter().filter(|place| **place != places[index]) {
                own.cells[*place].clear();
            }
        }
        own
    };
    (0..count).map(block).collect()
}

fn is_batch(header: &str) -> bool {
    header
        .to_lowercase()
        .split([' ', '.', '/', '_'])
        .any(|word| BATCH_WORDS.contains(&word))
}

/// Reads the people below one header. `None` if it has no column of names.
fn read_block(
    table: &mut Table,
    header: &Row,
    mapping: &ColumnMapping,
    errors: &mut ImportErrors,
) -> Option<Names> {
    let (mut read, mut names) = (layout(header, mapping)?, Names::default());
    let of_names: Vec<usize> = read
        .read
        .iter()
        .filter(|(_, name)| is_name(name))
        .flat_map(|(place, _)| merged(table, *place))
        .collect();
    table.check_fonts(&of_names);
    // A merged header may have `Surname` and `First name` below it.
    let has_second_header = table
        .rows
        .get(1)
        .is_some_and(|row| of_names.len() > 1 && layout(row, &mapping.without_positions()).is_some());
    let rows: Vec<&Row> = table
        .rows
        .iter()
        .skip(1 + usize::from(has_second_header))
        .filter(|row| !row.is_total())
        .collect();
    let roll = roll_place(&rows, &roll_places(header, mapping), &of_names);

    read.read.extend(roll.map(|place| (place, "roll")));
    let name_at = |place: usize| {
        read.name_at(place)
            .or(of_names.contains(&place).then_some("name"))
    };
    let of_batches = names.skip(header, |place| name_at(place).is_none());
    let further = further::Columns::find(header, &of_names, |place| {
        name_at(place).is_none() && !of_batches.contains(&place)
    });
    // A column without a header next to the name may contain the rest of the name, so report it as skipped.
    let beside = of_names.last().map(|place| place + 1).filter(|place| {
        table.rows[0].cell(*place).is_empty()
            && name_at(*place).is_none()
            && rows.iter().any(|row| !row.cell(*place).is_empty())
    });
    names
        .skipped
        .extend(beside.map(|place| format!("{} (without a header)", table::column_letters(place))));
    let columns = spans(table, &read);
    for row in rows.into_iter().filter(|row| row.check(errors, name_at)) {
        let cells: Cells = columns
            .iter()
            .map(|(name, places)| (*name, joined(row, places.clone())))
            .collect();
        if cells.iter().any(|(_, cell)| !cell.is_empty()) {
            names.batches.insert(row.line, batch(row, &of_batches));
            names.further.insert(row.line, further.read(row));
            names.rows.push((row.line, cells));
        }
    }
    Some(names)
}

/// Returns each column that is read, with the indices of its cells. Only a name can span several.
fn spans(table: &Table, layout: &Layout) -> Vec<(&'static str, std::ops::Range<usize>)> {
    let span = |&(place, name): &(usize, &'static str)| {
        if is_name(name) {
            (name, merged(table, place))
        } else {
            (name, place..place + 1)
        }
    };
    layout.read.iter().map(span).collect()
}

impl Names {
    /// Records the columns that are not read, and returns the indices of those that name a batch.
    fn skip(&mut self, header: &Row, is_unread: impl Fn(usize) -> bool) -> Vec<usize> {
        let mut of_batches = Vec::new();
        for (place, cell) in header.cells.iter().enumerate() {
            if is_unread(place) && !cell.is_empty() {
                self.skipped.push(cell.clone());
                if is_batch(cell) {
                    self.batch_columns.push(cell.clone());
                    of_batches.push(place);
                }
            }
        }
        of_batches
    }
}

fn joined(row: &Row, places: impl Iterator<Item = usize>) -> String {
    places
        .map(|place| row.cell(place))
        .filter(|cell| !cell.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
}

/// Returns the columns that may be the roll number, the most likely first.
fn roll_places(row: &Row, mapping: &ColumnMapping) -> Vec<usize> {
    let mut header = KIND.header(row, mapping);
    for (place, cell) in row.cells.iter().enumerate() {
        let mut own = words(cell);
        own.retain(|word| !["no", "number", "student", "university", "exam"].contains(&word.as_str()));
        let own = own.concat();
        if header.given(place).is_none() && (own == "seat" || ID_WORDS.contains(&own.as_str())) {
            header.names[place] = Some(if own == "seat" {
                own
            } else {
                "application".to_owned()
            });
        }
    }
    ROLLS
        .iter()
        .flat_map(|wanted| header.read().filter(move |(_, name)| name == wanted))
        .map(|(place, _)| place)
        .collect()
}

/// Picks the roll number column: the first of `places` that distinguishes people with the same name and does not look
/// like a batch column. Falls back to the first of `places`.
fn roll_place(rows: &[&Row], places: &[usize], of_names: &[usize]) -> Option<usize> {
    let tells_apart = |place: &&usize| {
        let filled = rows.iter().filter(|row| !row.cell(**place).is_empty());
        let values: Vec<&str> = filled.clone().map(|row| row.cell(**place)).collect();
        let people: BTreeSet<_> = filled
            .map(|row| {
                (
                    row.cell(**place),
                    joined(row, of_names.iter().copied()).to_lowercase(),
                )
            })
            .collect();
        // Choose a damaged column too, so that it is reported rather than skipped.
        let is_damaged = rows
            .iter()
            .flat_map(|row| &row.faults)
            .any(|(own, _)| own == *place);
        is_damaged || !values.is_empty() && people.len() == values.len() && !bare::are_shared(&values)
    };
    places.iter().find(tells_apart).or(places.first()).copied()
}

/// Joins a row's batch columns. Division `A` with batch `1` gives `A 1`, but with batch `A1` it gives just `A1`.
fn batch(row: &Row, places: &[usize]) -> String {
    let mut cells: Vec<&str> = places.iter().map(|place| row.cell(*place).trim()).collect();
    cells.dedup();
    let own = cells.iter().filter(|cell| {
        !cells
            .iter()
            .any(|other| other.len() > cell.len() && other.starts_with(**cell))
    });
    own.copied().collect::<Vec<_>>().join(" ")
}

/// Returns the columns that are read, apart from the roll number. `None` unless `row` is a header with a column of
/// names.
fn layout(row: &Row, mapping: &ColumnMapping) -> Option<Layout> {
    let header = KIND.header(row, mapping);

    let known = header
        .read()
        .filter_map(|(place, name)| Some((place, READ.into_iter().find(|own| *own == name)?)));
    let mut read: Vec<_> = known.collect();
    // Beside `Vorname`, the German `Name` is the surname.
    if row.cells.iter().any(|cell| cell.eq_ignore_ascii_case("vorname")) {
        read.iter_mut()
            .filter(|(_, name)| *name == "name")
            .for_each(|(_, name)| *name = "last_name");
    }
    let (has_names, width) = (read.iter().any(|(_, name)| is_name(name)), header.named_width());
    (has_names && !header::is_unsplit(row)).then_some(Layout { read, width })
}
