//! Tests that key corrections and marks are read from every file format in which they come back.

use super::{assert_refused, bytes, imported};
use crate::{key_correction::tests::correct, marks};

#[test]
fn a_key_is_corrected_by_whatever_file_the_corrections_are_in() {
    let paper = imported("keys/paper.csv").unwrap();
    let outline = paper.paper.outline();
    let corrected = |name: &str| {
        let made = correct(&paper.key, &outline, &bytes(&format!("keys/{name}")));
        let made = made.unwrap_or_else(|errors| panic!("{name}: {errors}"));
        (made.changed, made.dropped, made.key)
    };
    let plain = correct(
        &paper.key,
        &outline,
        b"item,key,also,dropped\n1,C,,\n2,,B,\n3,,,yes\n",
    )
    .unwrap();
    for name in [
        "correction.xlsx",
        "correction-semicolons.csv",
        "correction-title.csv",
        "correction-unicode-text.txt",
    ] {
        assert!(corrected(name) == (3, 1, plain.key.clone()), "{name}");
    }
    let usual = correct(&paper.key, &outline, b"item,key\n1,C\n2,B\n").unwrap();
    assert!(corrected("correction-usual-names.csv") == (2, 0, usual.key));
}

#[test]
fn marks_are_taken_from_whatever_the_marker_saved() {
    let read = |name: &str| marks::read(&bytes(&format!("marks/{name}")));
    for name in [
        "comment-in-windows-1252.csv",
        "empty-rows-at-the-end.csv",
        "saved-as-workbook.xlsx",
        "semicolons.csv",
        "unicode-text.txt",
    ] {
        let scripts = read(name).unwrap_or_else(|errors| panic!("{name}: {errors}"));
        let message = scripts.iter().map(|one| {
            format!(
                "{} {} {} {} {}",
                one.line, one.sitting, one.item, one.script, one.marks
            )
        });
        let expected = [
            "2 1 4 0a1b2c3d4e5f6a7b 4",
            "3 1 4 5c6d7e8f9a0b1c2d 3",
            "4 1 4 b7c8d9e0f1a2b3c4 5",
        ];
        assert_eq!(message.collect::<Vec<_>>(), expected, "{name}");
    }
    let wrong = read("wrong-mark-in-line-3.csv").unwrap();
    assert_eq!((wrong[1].line, wrong[1].marks.as_str()), (3, "AB"));
    let numbers = read("script-became-a-number.csv").unwrap_err().to_string();
    let said = "a spreadsheet made the number `1.23457E+";
    assert_refused(
        "script-became-a-number.csv",
        &numbers,
        &[
            &format!("line 2, column script: {said}"),
            &format!("line 3, column script: {said}"),
        ],
    );
}
