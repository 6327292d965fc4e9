//! Tests of class lists as colleges keep them.

use crate::{lists::names, mapping::ColumnMapping};

/// Parses a class list, and returns each person as `name/roll/batch`.
fn people(bytes: &[u8]) -> Vec<String> {
    let (sheets, _) = names::read(bytes, &ColumnMapping::default()).unwrap();
    sheets
        .iter()
        .flat_map(|sheet| {
            sheet
                .rows
                .iter()
                .map(|(line, cells)| format!("{}/{}/{}", cells[0].1, cells[1].1, sheet.batches[line]))
        })
        .collect()
}

#[test]
fn the_roll_number_is_what_tells_people_apart() {
    for (list, expected) in [
        ("7,Asha,B1\n8,Ravi,B1\n9,Uma,B2", "Asha/7/B1 Ravi/8/B1 Uma/9/B2"),
        ("Asha B1\nRavi B1\nUma B1", "Asha//B1 Ravi//B1 Uma//B1"),
        ("1 Asha\n2 Ravi\n1 Uma\n2 Om", "Asha/1/ Ravi/2/ Uma/1/ Om/2/"),
        ("1\tFY07\tAsha\n2\tFY08\tRavi", "Asha/FY07/ Ravi/FY08/"),
        ("Names\nPatil, Asha", "Patil Asha//"),
        ("Name;Vorname\nWeber;Anna", "Weber/Anna/"),
        ("Sr No,U.S.N.,Name\n1,X7,Asha", "Asha/X7/"),
        ("Exam Seat No,Name\nS7,Asha", "Asha/S7/"),
        (
            "Div,Roll,PRN,Name\nA,1,P1,Asha\nB,1,P2,Asha",
            "Asha/P1/A Asha/P2/B",
        ),
        ("Div,Roll,PRN,Name\nA,1,P1,Asha\nB,1,P2,Ravi", "Asha/1/A Ravi/1/B"),
        (
            "Roll,Name,,Roll,Name\n1,Asha,,3,Uma\n2,Ravi",
            "Asha/1/ Ravi/2/ Uma/3/",
        ),
        ("Name,Roll,,\nAsha,1,p,a", "Asha/1/"),
    ] {
        assert_eq!(people(list.as_bytes()).join(" "), expected);
    }
    assert!(names::read(b"Name,Roll\nPatil, Asha,1", &ColumnMapping::default()).is_err());
    let damaged = super::bytes("applicants/sixteen-digit-roll-number.xlsx");
    assert!(names::read(&damaged, &ColumnMapping::default()).is_err());
}

#[test]
fn a_merged_header_names_all_its_columns() {
    let mut book = rust_xlsxwriter::Workbook::new();
    let sheet = book.add_worksheet();
    sheet
        .write_row_matrix(
            0,
            0,
            [
                ["Roll", "", ""],
                ["", "Surname", "First name"],
                ["4", "Rao", "Uma"],
            ],
        )
        .unwrap();
    sheet
        .merge_range(0, 1, 0, 2, "Name", &rust_xlsxwriter::Format::new())
        .unwrap();
    assert_eq!(people(&book.save_to_buffer().unwrap()), ["Rao Uma/4/"]);
}

#[test]
fn the_shared_class_lists_are_read_whole() {
    for (name, last) in [
        ("03-name-over-three-columns.xlsx", "4/"),
        ("04-batch-as-roll.csv", "21104/A2"),
        ("23-prn-no.csv", "72300004K/"),
        ("24-two-divisions.csv", "72300004K/B"),
        ("25-attendance-register.xlsx", "26/CS/04/"),
        ("26-two-blocks.xlsx", "4/"),
    ] {
        let Some(path) = fixtures::shared(&format!("data/bank-files/{name}")) else {
            return;
        };
        assert_eq!(
            people(&std::fs::read(path).unwrap())[3..],
            [format!("MORE ROHAN ANIL/{last}")]
        );
    }
}
