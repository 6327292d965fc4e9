//! Tests of rosters as offices save them: which candidates are read, or why the file is refused.

use std::{collections::BTreeMap, fmt::Write};

use protocol::ids::DistrictId;

use super::{assert_refused, bytes};
use crate::roster::{self, candidates};

/// Imports a roster file, and renders one line for each candidate and then one for each error.
fn roster_message(name: &str) -> String {
    let districts = BTreeMap::from([("pune".to_owned(), DistrictId(1))]);
    let (rows, errors) = candidates(&bytes(&format!("rosters/{name}")), &districts);
    let mut message = String::new();
    for row in rows {
        let place = [
            &row.roll,
            &row.batch,
            &row.place.slot,
            &row.place.centre,
            &row.place.seat,
        ];
        let place: Vec<&str> = place
            .into_iter()
            .map(String::as_str)
            .filter(|part| !part.is_empty())
            .collect();
        let _ = writeln!(message, "{} {}, {}", row.number, row.name, place.join(", "));
    }
    for error in errors {
        let _ = writeln!(message, "{error}");
    }
    message
}

#[test]
fn rosters_are_read_as_the_clerk_sees_them() {
    let three = "270001 Asha Patil, PUN-0001, Morning\n270002 Ramesh Jadhav, PUN-0002, Morning\n270003 Sunita More, PUN-0003, Evening\n";
    for (name, expected) in [
        ("semicolons.csv", three),
        ("tab-delimited.txt", three),
        ("title-above-the-columns.csv", three),
        ("title-above-the-columns.xlsx", three),
        (
            "merged-batch-and-centre.xlsx",
            "270031 Asha Patil, Morning, Zilla Parishad School, Haveli\n270032 Ramesh Jadhav, Morning, Zilla Parishad School, Haveli\n\
             270033 Sunita More, Evening, Zilla Parishad School, Haveli\n270034 Vijay Shinde, Evening, Zilla Parishad School, Haveli\n",
        ),
        (
            "unicode-text.txt",
            "270061 आशा पाटील, PUN-0061\n270062 रमेश जाधव, PUN-0062\n",
        ),
        (
            "marathi-digits.csv",
            "270101 आशा पाटील, १०१\n270102 रमेश जाधव, १०२\n",
        ),
        (
            "invisible-characters.csv",
            "270151 Asha Patil, PUN-0151\n270152 Ramesh Jadhav, PUN-0152\n",
        ),
        (
            "slot-as-time.xlsx",
            "270141 Asha Patil, 9:00 AM\n270142 Ramesh Jadhav, 2:00 PM\n",
        ),
        (
            "usual-column-names.csv",
            "270051 Asha Patil, PUN-0051, Morning\n270052 Ramesh Jadhav, PUN-0052, Morning\n",
        ),
    ] {
        assert_eq!(roster_message(name), expected, "{name}");
    }
    assert_eq!(roster_message("oneroster-in-a-folder.zip").lines().count(), 2);
}

#[test]
fn rosters_that_were_lost_or_can_mean_two_things_are_refused_with_what_to_do() {
    let kruti = "column name: is written in a font such as Kruti Dev";
    let shortened = "the spreadsheet program shortened the number to `1.23457E+11`";
    for (name, pieces) in [
        (
            "roll-number-shortened.csv",
            &[shortened, shortened, shortened][..],
        ),
        (
            "sixteen-digit-roll-number.xlsx",
            &[
                "C2, column roll: is a number of more than 15 digits",
                "C3, column roll",
            ],
        ),
        ("sheet-for-each-centre.xlsx", &["`Baramati`"]),
        (
            "names-became-question-marks.csv",
            &[
                "line 2, column name: is question marks alone",
                "line 3, column name",
            ],
        ),
        (
            "names-in-wrong-letters.csv",
            &["line 2, column name: has wrong letters", "line 3, column name"],
        ),
        ("names-in-kruti-dev.csv", &[kruti, kruti, kruti]),
        (
            "names-in-kruti-dev.xlsx",
            &[
                "B2, column name: is written in the font Kruti Dev 010",
                "B3",
                "B4",
            ],
        ),
        (
            "seats-became-dates.csv",
            &[
                "line 2, column seat: the spreadsheet program made a date of it (`02-Jan`)",
                "line 3, column seat",
            ],
        ),
        (
            "oneroster-changes-only.zip",
            &["the zip holds only what has changed; export"],
        ),
        ("excel-97.xls", &[".xls workbooks are not read"]),
        ("libreoffice.ods", &[".ods workbooks are not read"]),
        ("with-password.xlsx", &["the workbook has a password"]),
    ] {
        let message = roster_message(name);
        assert_refused(name, &message, pieces);
    }
    let total = roster_message("total-and-signature.xlsx");
    let below = "does not look like a candidate's row; delete what stands below the table";
    assert!(
        total.starts_with("270121 Asha Patil")
            && total.matches(below).count() == 2
            && total.lines().count() == 4,
        "{total}"
    );
}

#[test]
fn a_teacher_who_left_and_what_nobody_needs_are_left_out() {
    let districts = BTreeMap::from([("pune".to_owned(), DistrictId(1))]);
    let read = |name: &str| {
        let read = roster::read(
            &bytes(&format!("rosters/{name}")),
            &districts,
            &|_| None,
            "2026-12-21",
        );
        assert!(read.errors.is_empty(), "{:?}", read.errors);
        let numbers: Vec<u32> = read.rows.iter().map(|row| row.number.0).collect();
        (numbers, read.passed_over)
    };
    assert_eq!(
        read("oneroster-ended-role.zip"),
        (vec![270_201, 270_203], Vec::new())
    );
    assert_eq!(
        read("mobile-numbers.csv"),
        (vec![270_071, 270_072], vec!["Mobile".to_owned()])
    );
}
