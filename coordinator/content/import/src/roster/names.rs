//! A class list: a table with a column of names, or just one name on each line. Unlike a list of applicants, it identifies nobody, so
//! unknown columns are skipped and any number in it is only a roll number.

use std::collections::BTreeMap;

use super::applications::KIND;
use crate::{
    digits::digit,
    fault::{ImportErrors, Problem},
    mapping::ColumnMapping,
    tables::{
        header,
        kind::Layout,
        table::{self, Row, Table},
    },
};

/// The columns that are read, beside the roll number.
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

/// The first of these columns that a list has is its roll number.
const ROLLS: [&str; 3] = ["roll", "application", "number"];

/// Headers that are too vague for a list of applicants.
const CLASS_HEADERS: &str =
    "names=name\nstudent=name\nstudents=name\ncandidate=name\ncandidates=name\nprn=application\nid=number";

/// Words in the headers of columns that divide a class.
const BATCH_WORDS: [&str; 8] = ["batch", "division", "div", "section", "तुकडी", "बॅच", "बैच", "गट"];
/// A roll number and a name in three parts. A wider table needs a header.
const BARE_CELLS_MAX: usize = 4;

/// Reading stops here. The caller has a lower bound with its own advice.
const ROWS_MAX: usize = 10_000;

/// One person's cells, each with the name that its column has in a list of applicants.
pub type Cells = Vec<(&'static str, String)>;

/// One sheet of a class list. Its cells are not checked yet.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Names {
    /// The sheet's name, in a workbook.
    pub sheet: Option<String>,
    /// Each person's line in the file, and their cells.
    pub rows: Vec<(u64, Cells)>,
    /// The headers of the columns that are not read.
    pub skipped: Vec<String>,
    /// The skipped columns that name a batch or a division.
    pub batch_columns: Vec<String>,
    /// What those columns say, by the line.
    pub batches: BTreeMap<u64, String>,
}

/// Reads a text, or every sheet of a workbook that has a column of names. Also gives the names of the other sheets that have rows.
pub fn read(bytes: &[u8], mapping: &ColumnMapping) -> Result<(Vec<Names>, Vec<String>), ImportErrors> {
    let all = ColumnMapping::from_iter([CLASS_HEADERS.parse().unwrap_or_default(), mapping.clone()]);
    let by_words = all.without_positions();
    let (tables, others) = table::read_sheets(bytes, ROWS_MAX, &|row| layout(row, &by_words).is_some())?;
    let sheets = tables.into_iter().map(|table| read_sheet(table, &all));
    Ok((sheets.collect::<Result<_, _>>()?, others))
}

fn is_name(column: &str) -> bool {
    column.ends_with("name")
}

fn read_sheet(mut table: Table, mapping: &ColumnMapping) -> Result<Names, ImportErrors> {
    table.pad_header(mapping.last_position());
    let (first, mut names) = (table.first()?.0.clone(), Names::default());
    let read = layout(&first, mapping);
    let name_at = |place: usize| read.as_ref().map_or(Some("name"), |layout| layout.name_at(place));
    let of_names: Vec<usize> = (0..first.cells.len())
        .filter(|place| name_at(*place).is_some_and(is_name))
        .collect();
    table.check_fonts(&of_names);
    let mut of_batches = Vec::new();
    for (place, header) in first.cells.iter().enumerate() {
        if name_at(place).is_none() && !header.is_empty() {
            names.skipped.push(header.clone());
            if header
                .to_lowercase()
                .split([' ', '.', '/', '_'])
                .any(|word| BATCH_WORDS.contains(&word))
            {
                names.batch_columns.push(header.clone());
                of_batches.push(place);
            }
        }
    }
    let mut errors = table.errors.clone();
    for row in table.rows.iter().skip(usize::from(read.is_some())) {
        if !row.check(&mut errors, name_at) || row.is_total() {
            continue;
        }
        names.batches.insert(row.line, batch(row, &of_batches));
        let cells = match &read {
            Some(_) if first.cells.len() == 1 => bare(row),
            Some(layout) => match layout.overflow(row) {
                Some((_, problem)) => Err(problem),
                None => Ok(layout
                    .read
                    .iter()
                    .map(|(place, name)| (*name, row.cell(*place).to_owned()))
                    .collect()),
            },
            None => bare(row),
        };
        match cells {
            Ok(cells) if cells.iter().all(|(_, cell)| cell.is_empty()) => {}
            Ok(cells) => names.rows.push((row.line, cells)),
            Err(problem) => errors.add(row.line, "", &problem),
        }
    }
    table.place(&mut errors, |_| None);
    names.sheet = table.sheet;
    errors.or(names)
}

/// Division `A` with batch `1` is `A 1`, but with batch `A1` it is just that.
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

/// The columns that are read, if this row is a header with a column of names.
fn layout(row: &Row, mapping: &ColumnMapping) -> Option<Layout> {
    let header = KIND.header(row, mapping);
    let roll = ROLLS
        .iter()
        .find_map(|wanted| header.read().find(|(_, name)| name == wanted));
    let known = header
        .read()
        .filter_map(|(place, name)| Some((place, READ.into_iter().find(|own| *own == name)?)));
    let read: Vec<_> = known.chain(roll.map(|(place, _)| (place, "roll"))).collect();
    let (has_names, width) = (read.iter().any(|(_, name)| is_name(name)), header.named_width());
    (has_names && !header::is_unsplit(row)).then_some(Layout { read, width })
}

/// Reads a line without a header. Its last word with a digit is the roll number, because a serial number would come first.
fn bare(row: &Row) -> Result<Cells, Problem> {
    let cells = row.cells.iter().flat_map(|cell| cell.split(['\t', ';', '|']));
    let cells: Vec<&str> = cells.filter(|cell| !cell.trim().is_empty()).collect();
    if cells.len() > BARE_CELLS_MAX || cells.iter().any(|cell| cell.contains('@')) {
        let advice = "this is more than a name and a roll number; write one person on each line, or name the columns in a first line";
        return Err(Problem::Message(advice.into()));
    }
    let words = cells
        .iter()
        .flat_map(|cell| cell.split_whitespace())
        .flat_map(split_serial);
    let words = words.filter(|word| !matches!(*word, "" | "-" | "–" | "•"));
    let (numbers, name): (Vec<&str>, Vec<&str>) =
        words.partition(|word| word.contains(|letter| digit(letter).is_some()));
    let roll = numbers
        .last()
        .map_or("", |word| word.trim_matches(['.', '(', ')']));
    Ok(vec![("name", name.join(" ")), ("roll", roll.to_owned())])
}

/// Splits `1.Asha` after its number.
fn split_serial(word: &str) -> [&str; 2] {
    match word.split_once(['.', ')']) {
        Some((serial, rest))
            if serial.chars().all(|letter| digit(letter).is_some())
                && rest.starts_with(char::is_alphabetic) =>
        {
            [serial, rest]
        }
        Some(_) | None => [word, ""],
    }
}
