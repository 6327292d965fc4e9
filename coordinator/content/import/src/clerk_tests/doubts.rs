//! Tests of rows that contradict the rest of their table, and of faults that affect a whole table.

use super::variants::{grid, workbook};
use crate::{
    beside, csv, key_correction,
    lists::{
        applications::{self, Field},
        names, people, venues,
    },
    mapping::{ColumnMapping, SHEETS_AS_SECTIONS},
};

fn halls(text: &str) -> venues::Halls {
    venues::read_with(
        text.as_bytes(),
        &ColumnMapping::default(),
        Some("Pune"),
        &mut |_, _, _| None,
    )
}

#[test]
fn a_total_never_becomes_a_venue() {
    for (row, expected) in [
        ("Haveli Total,,70", "sum"),
        ("Total for Haveli,,70", "sum"),
        (",Sub-total,30", "sum"),
        ("एकूण,,70", "sum"),
        ("Grand Total,,71", "error"),
        ("Total Academy,,30", "venue"),
        ("Total Academy,Lab 1,70", "venue"),
        ("Grand School,,70", "venue"),
    ] {
        let read = halls(&format!("venue,hall,seats\nFort,,40\nLake,,30\n{row}\n"));
        let found = [
            ("sum", read.sums == [4]),
            ("error", !read.errors.is_empty()),
            ("venue", read.rows.len() == 3),
        ];
        assert!(
            found.iter().all(|(name, is_so)| *is_so == (*name == expected)),
            "{row}: {found:?}"
        );
    }
}

#[test]
fn only_counts_may_have_separators() {
    for (cell, seats) in [
        ("25.0", Some(25)),
        ("1,200", Some(1200)),
        ("1.000", None),
        ("1,20", None),
        ("25.5", None),
    ] {
        let read = halls(&format!("venue;seats\nFort;{cell}\n"));
        assert_eq!(read.rows.first().map(|row| row.seats), seats, "{cell}");
        assert!(
            people::ordered(
                format!("number;name\n{cell};Asha").as_bytes(),
                &ColumnMapping::default()
            )
            .is_err()
        );
    }
}

#[test]
fn an_address_is_joined_from_its_columns() {
    let read = halls("venue,Address 1,Address 2,Address Line 3,seats\nFort,4 Lake Road,-,Haveli,9\n");
    assert_eq!(read.rows[0].address, "4 Lake Road, Haveli");
}

#[test]
fn a_fault_of_the_whole_file_is_reported_once() {
    for (text, said) in [
        ("venue,seats,Zone,UPS,Vendor\nFort,9,x,y,z\n", "\"*=skip\""),
        ("venue,seats\nA,\nB,\nC,\n", "also in lines 3, 4"),
    ] {
        let errors = halls(text).errors;
        assert!(
            errors.len() == 1 && errors[0].problem.contains(said),
            "{errors:?}"
        );
    }
}

#[test]
fn a_position_names_no_column_that_is_not_there_and_loses_no_first_row() {
    let list = applications::read(
        b"application,name\nA1,Asha\n",
        &"#3=category".parse().unwrap(),
        &ColumnMapping::default(),
    );
    assert!(list.errors[0].problem.contains("no such column"));
    for file in ["Asha,7\nRavi,8\n", "Who,Ticket\nAsha,7\nRavi,8\n"] {
        assert_eq!(
            people::ordered(file.as_bytes(), &"#2=number".parse().unwrap())
                .unwrap()
                .len(),
            2
        );
    }
}

#[test]
fn no_date_is_swapped_where_other_rows_have_the_month_first() {
    let born = |more: &str, mapping: &str| {
        let file = format!("application,DOB\n1,5/6/1990\n2,7/21/1988\n3,8/8/1991\n4,1992-01-02\n{more}");
        let list = applications::read(
            file.as_bytes(),
            &mapping.parse().unwrap(),
            &ColumnMapping::default(),
        );
        let dates = list
            .rows
            .iter()
            .filter_map(|row| list.cell(row, Field::DateOfBirth));
        (dates.collect::<Vec<_>>().join(" "), list.errors.len())
    };
    assert_eq!(born("", ""), ("1991-08-08 1992-01-02".into(), 2));
    assert_eq!(
        born("", "DOB=date_of_birth_mdy"),
        ("1990-05-06 1988-07-21 1991-08-08 1992-01-02".into(), 0)
    );
    assert_eq!(
        born(&"5,31/1/1980\n".repeat(20), "").1,
        1,
        "one slip does not put a long list in doubt"
    );
}

#[test]
fn sheets_become_sections_whose_numbers_a_correction_can_use() {
    let file = workbook(&[
        (
            "Maths",
            grid("No,Question,A,B,Answer\n1,Which is even?,Six,Nine,A\n2,Which is prime?,Eight,Seven,B"),
        ),
        (
            "Art",
            grid("No,Answer,Question,A,B,C\n1,C,Which is a colour?,Cup,Pen,Red"),
        ),
    ]);
    assert!(
        csv::paper(&file, "T")
            .unwrap_err()
            .to_string()
            .contains("--sheets-as-sections")
    );
    let read = csv::paper_beside(
        &file,
        "T",
        "en",
        &beside::nothing,
        &SHEETS_AS_SECTIONS.parse().unwrap(),
    );
    let read = read.unwrap().whole().unwrap();
    let one_sheet = "section,item,stem,a,b,c,key\nMaths,1,Which is even?,Six,Nine,,A\nMaths,2,Which is prime?,Eight,Seven,,B\nArt,1,Which is a colour?,Cup,Pen,Red,C\n";
    let plain = csv::paper(one_sheet.as_bytes(), "T").unwrap();
    assert!(read.paper == plain.paper && read.key == plain.key);
    assert_eq!(
        key_correction::tests::correct_paper(&read.key, &read.paper, b"section,item,key\nArt,1,A\n")
            .unwrap()
            .changed,
        1
    );
}

#[test]
fn a_class_list_may_have_a_sheet_for_each_division() {
    let file = workbook(&[
        ("A", grid("Name\nAsha\nRavi")),
        ("Fees", grid("Paid\n3")),
        ("B", grid("Student\nUma")),
    ]);
    let (sheets, others) = names::read(&file, &ColumnMapping::default()).unwrap();
    assert_eq!(
        sheets.iter().map(|sheet| sheet.rows.len()).collect::<Vec<_>>(),
        [2, 1]
    );
    assert_eq!(others, ["Fees"]);
}

#[test]
fn a_courts_annexure_is_read_by_following_the_advice() {
    let file = b"Writ Petition 1234\nAnnexure A\nPetitioner No.,Name of Petitioner,Seat No.,Marks,Grace Marks\n1,Asha,7,80,2\n";
    let read = |said: &str| people::awarded(file, &said.parse().unwrap());
    for (said, advice) in [
        ("", "\"Seat No.=number\""),
        (
            "Seat No.=number",
            "\"Marks=skip\" or --column \"Grace Marks=skip\"",
        ),
    ] {
        let errors = read(said).unwrap_err();
        assert!(
            errors[0].line == 3 && errors[0].problem.contains(advice),
            "{errors:?}"
        );
    }
    let rows = read("Seat No.=number\nMarks=skip").unwrap();
    assert_eq!((rows[0].name.as_str(), rows[0].marks), ("Asha", "2".parse().ok()));
}

#[test]
fn a_debarment_for_life_can_be_said_in_words() {
    let read = |until: &str| {
        people::debarred(
            format!("name,until\nAsha,{until}\n").as_bytes(),
            &ColumnMapping::default(),
        )
    };
    for word in ["कायमस्वरूपी", "आजीवन", "Permanently"] {
        assert_eq!(read(word).unwrap()[0].until, "");
    }
    assert!(read("soon").unwrap_err()[0].problem.contains("leave it empty"));
}

#[test]
fn a_sheet_with_one_record_and_no_header_is_named() {
    let file = workbook(&[
        ("Pune", grid("application,name\n1,Raj")),
        ("Note", grid("All compulsory")),
        ("Empty", grid("application,name,dob")),
        ("Nagpur", grid("603,Jay")),
    ]);
    let list = applications::read(&file, &ColumnMapping::default(), &ColumnMapping::default());
    assert_eq!(list.other_sheets, ["Nagpur"]);
}

#[test]
fn a_total_below_a_paper_is_no_question() {
    for (last, is_taken) in [(",Total,,,,2", true), (",Total of 2 and 3?,,,,2", false)] {
        let file = format!("item,stem,a,b,key,marks\n1,Which is even?,Six,Nine,A,2\n{last}\n");
        assert_eq!(csv::paper(file.as_bytes(), "T").is_ok(), is_taken, "{last}");
    }
}
