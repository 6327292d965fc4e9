//! Tests of sections in a correction: the numbering within them, and their minimums.

use super::{ESSAY, Exam};
use crate::{format::Format, report::report};

/// Builds an exam with two questions in Marathi and four in Maths, all with the key `old`.
fn sections(numbers: [&str; 6]) -> Exam {
    let names = ["Marathi", "Marathi", "Maths", "Maths", "Maths", "Maths"];
    let rows = (1..).zip(names).zip(numbers);
    let rows: Vec<String> = rows
        .map(|((row, section), number)| format!("{section},{number},A,Sum {row}?,old,new\n"))
        .collect();
    Exam::of_table(&format!("section,item,key,stem,a,b\n{}", rows.concat()))
}

/// Applies `rows`, and returns the numbers of the questions whose key is then `new`.
fn named(exam: &Exam, rows: &str) -> Vec<usize> {
    let right = exam.corrected(&format!("section,item,key\n{rows}\n")).right();
    (1..)
        .zip(right)
        .filter(|(_, right)| right == "new")
        .map(|(no, _)| no)
        .collect()
}

#[test]
fn where_numbers_begin_again_the_section_counts() {
    let exam = sections(["1", "2", "1", "2", "3", "4"]);
    assert_eq!(named(&exam, "Maths,1,B"), [3]);
    assert_eq!(named(&exam, "Marathi,1,B\nmaths,Q.1,B\nsame,३,B"), [1, 3, 5]);
    assert_eq!(named(&exam, ",3,B"), [3]);
    assert_eq!(
        named(&exam, "Maths,3,B\nMaths,6,B"),
        [3, 6],
        "only the paper's numbers fit"
    );
    assert_eq!(named(&exam, "Maths,3,B"), [5]);
    exam.corrected("section,item,key\nMaths,3,B\n")
        .assert_warns(&["taken as question 5 of the whole paper, but could also mean question 3"]);
    exam.assert_refuses(
        "section,item,key\nMaths,1,B\nMaths,6,B\n",
        "line 3, column item: the section `Maths` has no question 6",
    );
    exam.assert_refuses(
        "section,item,key\nMaths,1,B\n,2,B\n",
        "line 3, column section: is empty",
    );
    exam.assert_refuses(
        "section,item,dropped\nMusic,2,yes\n",
        "`Music` is not a section of this paper; write one of `Marathi`, `Maths`",
    );
    exam.assert_refuses("item,key\nMaths 1,B\n", "is not a question of this paper");
    assert_eq!(
        named(&sections(["1", "2", "4", "2", "7", "1"]), "Maths,1,B\nMaths,7,B"),
        [5, 6]
    );
}

#[test]
fn where_numbers_run_through_the_section_must_fit() {
    let exam = sections(["1", "2", "3", "4", "5", "6"]);
    assert_eq!(named(&exam, "Maths,3,B\n,1,B"), [1, 3]);
    exam.corrected("section,item,key\nMaths,3,B\n").assert_warns(&[]);
    exam.assert_refuses(
        "section,item,key\nMaths,1,B\n",
        "does not stand in the section `Maths`",
    );
}

#[test]
fn numbers_within_sections_are_not_guessed_for_a_paper_that_did_not_keep_them() {
    let exam = sections(["1", "2", "1", "2", "3", "4"]).sealed_earlier();
    exam.assert_refuses("section,item,key\nMaths,1,B\n", "(in this section: from 3 to 6)");
    assert_eq!(named(&exam, "Maths,3,B"), [3]);
    exam.corrected("section,item,key\nMaths,3,B\n")
        .assert_warns(&["could also mean question 5"]);
}

#[test]
fn a_minimum_in_a_questions_row_is_taken() {
    let exam = sections(["1", "2", "3", "4", "5", "6"]);
    let corrected = exam.corrected("item,dropped,section,minimum\n1,yes,Marathi,1\n2,,Marathi,1\n3,,,2.5\n");
    assert_eq!(corrected.minimums(), ["1", "2.5"]);
    corrected.assert_warns(&[]);
    assert_eq!(
        corrected
            .corrected("item,section,minimum\n1,Marathi,\n3,,None\n")
            .minimums(),
        ["1", ""]
    );
    exam.assert_refuses(
        "item,minimum\n1,1\n2,2\n",
        "line 3, column minimum: section `Marathi` has another minimum in line 2",
    );
    exam.assert_refuses(
        "item,key,section,minimum\n,B,Maths,2\n",
        "write the question's number",
    );
    Exam::of_table(ESSAY).assert_refuses("item,minimum\n1,1\n", "stands in no section");
}

#[test]
fn a_minimum_that_nobody_can_reach_is_warned_of_at_check_import_and_correction() {
    let table =
        |minimum: &str| format!("section,minimum,key,stem,a,b\nS,{minimum},A,One?,p,q\nS,,A,Two?,p,q\n");
    let checked = |minimum| report(Format::Csv, table(minimum).as_bytes(), "en");
    let too_much = "the section `S` asks for at least 2.5 marks, but its questions that count bring only 2,";
    let found = checked("2.5");
    assert!(found.is_good() && found.findings.len() == 1 && found.findings[0].problem.contains(too_much));
    Exam::of_table(&table("2.5")).assert_warns(&[too_much]);

    assert_eq!(checked("2").findings, []);
    let exam = Exam::of_table(&table("2"));
    exam.assert_warns(&[]);
    exam.corrected("item,bonus\n1,yes\n").assert_warns(&[]);
    exam.corrected("section,minimum\nS,2.5\n")
        .assert_warns(&[too_much]);
    exam.corrected("item,dropped\n1,yes\n")
        .assert_warns(&["bring only 1,"]);
    exam.corrected("item,marks\n1,0.5\n")
        .assert_warns(&["bring only 1.5,"]);
}
