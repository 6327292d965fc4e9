//! Tests of lists of applicants as offices save them: who is read, or why the file is refused.

use std::fmt::Write;

use super::{assert_refused, bytes};
use crate::{
    lists::applications::{self, Applications, Field},
    mapping::ColumnMapping,
};

fn read(name: &str) -> Applications {
    let none = ColumnMapping::default();
    applications::read(&bytes(&format!("applicants/{name}")), &none, &none)
}

/// Reads a file, and renders one line for each applicant and then one for each error.
fn rendered(name: &str) -> String {
    let (list, mut message) = (read(name), String::new());
    for row in &list.rows {
        let cell = |field| list.cell(row, field).unwrap_or_default();
        let mut details = [Field::Name, Field::Roll, Field::Batch, Field::Venue, Field::Seat]
            .map(cell)
            .to_vec();
        details.retain(|cell| !cell.is_empty());
        let _ = writeln!(message, "{} {}", cell(Field::Number), details.join(", "));
    }
    for error in list.errors {
        let _ = writeln!(message, "{error}");
    }
    message
}

#[test]
fn lists_are_read_as_the_clerk_sees_them() {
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
            "usual-column-names.csv",
            "270051 Asha Patil, PUN-0051, Morning\n270052 Ramesh Jadhav, PUN-0052, Morning\n",
        ),
    ] {
        assert_eq!(rendered(name), expected, "{name}");
    }
}

#[test]
fn lists_that_were_lost_or_can_mean_two_things_are_refused_with_what_to_do() {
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
        ("excel-97.xls", &[".xls workbooks are not read"]),
        ("libreoffice.ods", &[".ods workbooks are not read"]),
        ("with-password.xlsx", &["the workbook has a password"]),
    ] {
        let message = rendered(name);
        assert_refused(name, &message, pieces);
    }
}

#[test]
fn a_total_is_refused_and_a_signature_and_what_nobody_needs_are_left_out() {
    let total = rendered("total-and-signature.xlsx");
    let lines = [
        "270121 Asha",
        "270122 Ramesh",
        "does not look like a candidate's row",
    ];
    assert_refused("total-and-signature.xlsx", &total, &lines);
    let list = read("mobile-numbers.csv");
    assert_eq!(
        (list.rows.len(), list.passed_over),
        (2, vec!["Mobile".to_owned()])
    );
}
