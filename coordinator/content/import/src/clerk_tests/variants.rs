//! Rewrites a clean table of each kind in the layouts and formats in which people and spreadsheets save it. Every
//! variant must import to the same result as the clean table.

use rust_xlsxwriter::Workbook;

use crate::{
    beside, csv,
    key_correction::{self, Scope},
    lists::{applications, people, venues},
    mapping::ColumnMapping,
};

type Grid = Vec<Vec<String>>;

const PAPER: &str =
    "Q. No,Question,A,B,Answer\n1,Which is odd?,Four,Five,B\n2,Which is round?,Circle,Square,A";

pub(super) fn grid(text: &str) -> Grid {
    text.lines()
        .map(|line| line.split(',').map(str::to_owned).collect())
        .collect()
}

pub(super) fn workbook(sheets: &[(&str, Grid)]) -> Vec<u8> {
    let mut book = Workbook::new();
    for (name, rows) in sheets {
        let sheet = book.add_worksheet().set_name(*name).unwrap();
        for (line, row) in (0..).zip(rows) {
            for (place, cell) in (0..).zip(row) {
                match cell.parse::<f64>() {
                    Ok(number) => sheet.write(line, place, number).unwrap(),
                    Err(_) => sheet.write(line, place, cell).unwrap(),
                };
            }
        }
    }
    book.save_to_buffer().unwrap()
}

/// Returns different layouts of the table `clean`, each with the column mapping that it needs. `last` is the importer's
/// name for the last column.
fn arrangements(clean: &str, last: &str) -> Vec<(Grid, String)> {
    let (header, rows) = clean.split_once('\n').unwrap();
    let with = |names: &str, cells: &str| {
        format!(
            "{header},{names}\n{},{cells}",
            rows.replace('\n', &format!(",{cells}\n"))
        )
    };
    let position = format!("#{}={last}", header.split(',').count());
    let texts = [
        (clean.to_owned(), ""),
        (
            format!("State Council\n\n{}\n\n{rows}\n,,", header.to_uppercase()),
            "",
        ),
        (format!(",{}", clean.replace(',', " , ").replace('\n', "\n,")), ""),
        (with("Remarks (if any),Notes", "seen,"), ""),
        (with(",", ","), ""),
        (with("Zone,UPS,Vendor", "x,y,z"), "*=skip"),
        (
            format!("{}\n{rows}", header.rsplit_once(',').unwrap().0),
            position.as_str(),
        ),
    ];
    let reversed = grid(clean)
        .into_iter()
        .map(|row| row.into_iter().rev().collect())
        .collect();
    let all = texts
        .into_iter()
        .map(|(text, mapping)| (grid(&text), mapping.to_owned()));
    all.chain([(reversed, String::new())]).collect()
}

fn files(rows: &Grid) -> [Vec<u8>; 4] {
    let text = |between: &str, end: &str| rows.iter().map(|row| row.join(between) + end).collect::<String>();
    [
        text(",", "\n").into(),
        format!("\u{feff}{}", text(";", "\r\n")).into(),
        format!("\u{feff}{}", text("\t", "\r\n"))
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect(),
        workbook(&[("Sheet1", rows.clone())]),
    ]
}

fn check<T: PartialEq>(clean: &str, last: &str, read: impl Fn(&[u8], &ColumnMapping) -> Option<T>) {
    let expected = read(clean.as_bytes(), &ColumnMapping::default());
    assert!(expected.is_some());
    for (rows, mapping) in arrangements(clean, last) {
        for (format, file) in files(&rows).iter().enumerate() {
            assert!(
                read(file, &mapping.parse().unwrap()) == expected,
                "format {format} of {rows:?}"
            );
        }
    }
}

#[test]
fn applicants_are_the_same_in_every_variant() {
    check(
        "Application No,Name,DOB,PwD\nA1,आशा काळे,31/01/1980,no\nA2,Ravi,02/03/1981,yes",
        "disability",
        |file, mapping| {
            let list = applications::read(file, mapping, &ColumnMapping::default());
            let sorted = |row: &applications::ApplicationRow| {
                row.cells()
                    .map(str::to_owned)
                    .collect::<std::collections::BTreeSet<_>>()
            };
            list.errors
                .is_empty()
                .then(|| list.rows.iter().map(sorted).collect::<Vec<_>>())
        },
    );
}

#[test]
fn venues_are_the_same_in_every_variant() {
    check(
        "District,Exam Centre,Lab,Capacity\nPune,Fort School,A,40\nPune,Fort School,B,25",
        "seats",
        |file, mapping| {
            let halls = venues::read(file, mapping);
            let rows = halls
                .rows
                .into_iter()
                .map(|row| (row.district, row.venue, row.hall, row.seats));
            halls.errors.is_empty().then(|| rows.collect::<Vec<_>>())
        },
    );
}

#[test]
fn awards_and_the_debarred_are_the_same_in_every_variant() {
    let cells = |rows: Vec<people::Person>| {
        rows.into_iter()
            .map(|row| (row.number, row.name, row.marks, row.until))
            .collect::<Vec<_>>()
    };
    check(
        "Candidate No,Name,Marks\n7,Asha,1.5\n8,Ravi,2",
        "marks",
        |file, mapping| people::awarded(file, mapping).ok().map(cells),
    );
    check(
        "Name,DOB,Until\nAsha,31/01/1980,life\nRavi,02/03/1981,01/01/2032",
        "until",
        |file, mapping| people::debarred(file, mapping).ok().map(cells),
    );
}

#[test]
fn papers_and_key_corrections_are_the_same_in_every_variant() {
    check(PAPER, "key", |file, mapping| {
        let read = csv::paper_beside(file, "T", "en", &beside::nothing, mapping)
            .ok()?
            .whole()
            .ok()?;
        Some((read.paper, read.key))
    });
    let held = csv::paper(PAPER.as_bytes(), "T").unwrap();
    check(
        "Q. No,Dropped,Final Key\n1,no,A\n2,no,B",
        "key",
        |file, mapping| {
            let made = key_correction::apply(
                &held.key.clone().into(),
                &held.paper.outline(),
                None,
                file,
                mapping,
                Scope::Open,
            );
            made.ok().map(|made| made.set)
        },
    );
}
