//! Questions whose marks are spread, or go only to those who attempted them, and the tie-breaks that came with them in format 2.

use exams::sheet::Sheet;
use papers::{
    Cancellation::{self, Attempted, Spread},
    answer_key::ItemStatus,
};
use protocol::{
    ids::{ItemNo, OptionId},
    response::Response,
};
use serde_json::json;

use super::{
    assertions::{assert_says, assert_stands},
    exam::Exam,
    samples::{drop_in, item, plain_key, scoring, sheet, with},
};
use crate::verify;

fn cancel(exam: &mut Exam, numbers: &[u16], how: Cancellation) {
    exam.format = 2;
    exam.correct("1v1", |set| {
        for no in numbers {
            item(&mut set.common, *no).standing = if how == Spread {
                ItemStatus::Dropped
            } else {
                ItemStatus::Bonus
            };
            set.cancellations.insert(ItemNo(*no), how);
        }
    });
}

fn marks(exam: &Exam) -> Vec<String> {
    exam.results()
        .rows
        .iter()
        .map(|row| row.marks().unwrap().to_string())
        .collect()
}

/// A sheet whose first question has these answers, from as many devices.
fn first_answered(number: u32, choices: &str, answers: &[Option<u8>]) -> Sheet {
    let answers = answers
        .iter()
        .map(|one| one.map(|option| Response::Choice(OptionId(option))));
    with(sheet(number, 1, choices), |one| {
        drop(one.attempts[0].other.insert(ItemNo(1), answers.collect()));
    })
}

#[test]
fn spread_marks_keep_the_maximum_exact() {
    let key = with(plain_key("1v1", 10), |key| {
        item(key, 1).penalty = papers::Marks::ONE;
    });
    let mut exam = Exam::closed(
        &[&key],
        vec![scoring(1, 1, 6), scoring(2, 1, 4), sheet(3, 1, "2-----1111")],
    );
    cancel(&mut exam, &[7, 8, 9, 10], Spread);
    assert_eq!(marks(&exam), ["10 of 10", "6.6667 of 10", "-1.6667 of 10"]);
    assert_stands(&exam.publish(), &exam.kept());
    let report = verify::candidate_file(&exam.file_of(2).to_string(), &exam.kept_proof()).unwrap();
    assert_eq!(report.faults, []);
    cancel(&mut exam, &[1, 2, 3, 4, 5, 6], Spread);
    assert_eq!(marks(&exam), ["0 of 0"; 3], "nothing is left to spread them over");
}

#[test]
fn each_section_is_scaled_apart_and_the_total_is_rounded_once() {
    let sections =
        json!([{"name": "A", "items": [1, 2, 3, 4], "minimum": "1.3"}, {"name": "B", "items": [5, 6, 7, 8]}]);
    let key = with(plain_key("1v1", 12), |key| {
        key.sections = serde_json::from_value(sections).unwrap();
    });
    let urdu = with(sheet(2, 1, "1---1---1"), |one| one.medium = "ur".into());
    let mut exam = Exam::closed(&[&key], vec![sheet(1, 1, "1---1---1"), urdu]);
    cancel(&mut exam, &[4, 8, 12], Spread);
    exam.correct("1v1", |set| drop_in(set, "ur", [3]));
    assert_eq!(marks(&exam), ["4 of 12", "4.1667 of 11"]);
    let first = exam.row(1).score.unwrap().sections[0];
    assert_eq!(
        (first.marks.to_string().as_str(), first.missed),
        ("1.3333 of 4", None)
    );
}

#[test]
fn a_bonus_for_attempts_needs_any_answer_and_is_listed_when_it_replaces_one_for_all() {
    let sheets = vec![
        sheet(1, 1, "21"),
        sheet(2, 1, "-1"),
        first_answered(3, "-1", &[None]),
        first_answered(4, "-1", &[None, Some(3)]),
    ];
    let mut exam = Exam::closed(&[&plain_key("1v1", 2)], sheets);
    exam.correct("1v1", |set| item(&mut set.common, 1).standing = ItemStatus::Bonus);
    cancel(&mut exam, &[1], Attempted);
    assert_eq!(marks(&exam), ["2 of 2", "1 of 2", "1 of 2", "2 of 2"]);
    let report = assert_stands(&exam.publish(), &exam.kept());
    assert_says(
        &report.listed,
        "question 1 was a bonus (worth 1), and is a bonus for those who attempted it",
    );
    exam.format = 1;
    assert!(
        verify::audit_set(&exam.publish(), &exam.kept())
            .unwrap_err()
            .0
            .contains("format 1 cannot have")
    );
}

#[test]
fn ties_are_broken_by_wrong_answers_that_count_and_by_number() {
    let sheets = vec![
        sheet(1, 1, "212"),
        first_answered(2, "-1", &[Some(1), Some(2)]),
        sheet(3, 1, "-1-2"),
        sheet(4, 1, "-1"),
    ];
    let mut exam = Exam::closed(&[&plain_key("1v1", 4)], sheets);
    exam.mark((2, 1), Some(1), None);
    exam.correct("1v1", |set| drop_in(set, "mr", [4]));
    for (steps, expected) in [
        (r#"["fewer-wrong"]"#, [4, 3, 1, 1]),
        (r#"["number"]"#, [1, 2, 3, 4]),
        (r#"["fewer-wrong", "number"]"#, [4, 3, 1, 2]),
    ] {
        exam.rules(&format!("tie_breaks = {steps}"));
        assert_eq!(
            [1, 2, 3, 4].map(|number| exam.row(number).rank.unwrap()),
            expected,
            "{steps}"
        );
    }
    assert!(
        verify::audit_set(&exam.publish(), &exam.kept())
            .unwrap_err()
            .0
            .contains("format 1 cannot have")
    );
    exam.format = 2;
    assert_stands(&exam.publish(), &exam.kept());
}
