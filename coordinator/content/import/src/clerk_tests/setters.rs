//! Tests of files as paper setters write them (`shared/data/setter-files`). Each file is either read as intended or
//! refused with its specific fault, and `check` must agree with the import.

use std::path::Path;

use super::message;
use crate::{
    lists::applications::{self, Field},
    mapping::ColumnMapping,
    paper::{Source, read},
    report::files::{Siblings, check},
};

const RIVERS: &str = "Which river passes Nashik? [Tapi / Godavari / Mula / Bhima] = Godavari\n";
const TWO_RIVERS: &str = "Which river passes Nashik? [Tapi / Godavari] = Godavari\n";
const APPLICANTS: &str = "13-roster-of-teachers.csv";

/// Each file with the expected output of `message`, or with a substring of the expected error.
const PAPERS: [(&str, Result<&str, &str>); 23] = [
    (
        "01a-answer-is-the-text.csv",
        Err("`3` can be a position or the text"),
    ),
    (
        "01b-answer-is-the-text-mixed.csv",
        Ok(
            "Which river passes Nashik? [Tapi / Godavari / Mula / Bhima] = Godavari\n\
             How many sides has a triangle? [3 / 4 / 5 / 6] = 3\n",
        ),
    ),
    (
        "02a-two-categories.gift",
        Ok("Science/Plants: Which part makes food? [leaf / root] = leaf\n"),
    ),
    (
        "02b-no-blank-lines.gift",
        Ok(
            "Which bird is black? [crow / swan] = crow\nWhich animal barks? [dog / cat] = dog\n\
             Which fruit is sour? [lemon / banana] = lemon\nThe sun is a star. [True / False] = True\n",
        ),
    ),
    (
        "03a-word-fraction-in-moodle.xml",
        Ok("Find <math><mfrac><mn>3<mn>4 of 8. [6 / 2] = 6\n"),
    ),
    (
        "03b-symbol-font-in-moodle.xml",
        Ok("What does <span>πr<sup>2 give? [area / length] = area\n"),
    ),
    ("03c-recurring-decimal-in-moodle.xml", Err("overline")),
    ("03d-kruti-dev-in-moodle.xml", Err("Kruti Dev")),
    ("04-equation-object.xlsx", Err("an equation lies on A2")),
    (
        "05a-tex-unnoticed.csv",
        Err("line 3, column stem: a formula is written as for TeX"),
    ),
    ("05b-html-as-advised.csv", Err("`<sup>` is HTML")),
    ("05c-symbol-character.csv", Err("U+F070")),
    ("06-linear-table/item.xml", Err("interpolationMethod")),
    (
        "07-check-says-fine.xml",
        Ok("Find <math><mfrac><mn>1<mn>2 of 8. [4 / 2] = 4\n"),
    ),
    (
        "08a-columns-without-a-space.csv",
        Ok(
            "Which river passes Nashik? [Tapi / Godavari / Mula / Bhima] = Godavari\n\
             line 1: the column `id` was not read\n",
        ),
    ),
    ("08b-answer-with-letter-and-text.csv", Ok(RIVERS)),
    (
        "09-tilde-equals.gift",
        Ok("She _____ to school. [go / goes / going] = goes\n"),
    ),
    (
        "10-picture-in-the-text.xml",
        Ok("Which colour is this? image<p6b7fa434f92a8b80>alt<a dot> [green / red] = green\n"),
    ),
    ("11a-options-in-brackets.txt", Ok(TWO_RIVERS)),
    ("11b-numbered-options.txt", Ok(TWO_RIVERS)),
    (
        "11c-question-numbers-stay.txt",
        Ok("Which river passes Nashik? [Tapi / Godavari] = Godavari\n\
             Which town is on the coast? [Alibag / Latur] = Alibag\n"),
    ),
    (
        "12a-qti-1.2.zip",
        Ok("Which river passes Nashik? [Tapi / Godavari] in this order = Godavari\n"),
    ),
    ("12b-paper.docx", Ok(TWO_RIVERS)),
];

fn passes_check(name: &str, bytes: &[u8]) -> bool {
    let alone = Siblings {
        read: &|_| None,
        exists: &|_| false,
    };
    let files = check(
        Path::new(name),
        bytes,
        bytes.len() as u64,
        "en",
        alone,
        &<_>::default(),
        &<_>::default(),
    )
    .unwrap();
    files.iter().all(|file| file.report.is_good()) && files.iter().any(|file| file.report.items > 0)
}

#[test]
fn every_file_of_paper_setters_is_read_as_meant_or_refused_by_name() {
    let Some(folder) = fixtures::shared("data/setter-files") else {
        return;
    };
    let mut wrong = Vec::new();
    for (name, expected) in PAPERS {
        let bytes = std::fs::read(folder.join(name)).unwrap();
        let source = Source {
            name,
            bytes: &bytes,
            format: None,
            language: "en",
            title: "T",
        };
        let found = read(source)
            .map(|paper| message(&paper))
            .map_err(|errors| errors.to_string());
        let is_right = match expected {
            Ok(paper) => found.as_deref() == Ok(paper),
            Err(piece) => found.as_ref().is_err_and(|errors| errors.contains(piece)),
        };
        let passes = passes_check(name, &bytes);
        if !is_right || passes != found.is_ok() {
            wrong.push(format!("{name}: {found:?}, passes the check: {passes}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));

    let none = ColumnMapping::default();
    let list = applications::read(&std::fs::read(folder.join(APPLICANTS)).unwrap(), &none, &none);
    assert_eq!(list.errors, []);
    assert_eq!(list.cell(&list.rows[0], Field::Name), Some("Test Person"));
}
