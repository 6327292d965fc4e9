//! What annulments, awards and revocations do to results.

use exams::Hold;
use protocol::{
    ids::{ItemNo, SittingId},
    response::Response,
};

use super::{
    exam::{Exam, TET},
    samples::{absentee, attempt, plain_key, scoring, with},
};
use crate::{
    Effect, Points, Row,
    Status::{self, Absent, Cancelled, Disqualified, NotQualified, Qualified, Withheld},
};

/// Candidates from 1 on have so many marks of 10, and 6 pass.
fn exam(marks: &[usize]) -> Exam {
    let sheets = (1..).zip(marks).map(|(number, right)| scoring(number, 1, *right));
    with(Exam::closed(&[&plain_key("1v1", 10)], sheets.collect()), |one| {
        one.rules(TET);
    })
}

/// 1 to 20 sat the base paper, and 21 to 30 an equated one.
fn equated() -> Exam {
    let sheets = (1..=30).map(|number| scoring(number, 1 + u32::from(number > 20), number as usize % 9));
    let mut exam = Exam::closed(&[&plain_key("1v1", 10), &plain_key("2v1", 20)], sheets.collect());
    exam.rules("[papers]\n2v1 = \"equate\"");
    exam
}

fn each<T>(exam: &Exam, of: impl Fn(&Row) -> T) -> Vec<T> {
    exam.results().rows.iter().map(of).collect()
}

fn statuses(exam: &Exam) -> Vec<Status> {
    each(exam, |row| row.status)
}

#[test]
fn nobody_qualifies_by_an_annulled_attempt_until_that_order_is_revoked() {
    let mut exam = exam(&[10, 10, 10, 7]);
    exam.annul(1, &[1, 2, 3]);
    exam.resit(&plain_key("1v1", 10), &[1, 2], vec![(1, attempt(2, "11"))]);
    assert_eq!(statuses(&exam), [NotQualified, Absent, Cancelled, Qualified]);
    assert_eq!(each(&exam, |row| row.rank), [Some(2), None, None, Some(1)]);
    exam.annul(1, &[3]);
    exam.adjust(Effect::Revoke(1));
    assert_eq!(statuses(&exam), [NotQualified, Qualified, Cancelled, Qualified]);
}

#[test]
fn an_annulment_covers_the_reserve_and_the_absent() {
    let sheets = vec![
        with(scoring(1, 2, 1), |one| one.sitting = Some(SittingId(1))),
        absentee(2, 1),
    ];
    let mut exam = Exam::closed(&[&plain_key("1v1", 1), &plain_key("2v1", 1)], sheets);
    exam.sitting(2).reserve_of = Some(SittingId(1));
    exam.annul(1, &[1, 2]);
    assert_eq!(statuses(&exam), [Cancelled; 2]);
}

#[test]
fn the_others_are_equated_and_ranked_as_if_the_annulled_had_not_come() {
    let annulled = with(equated(), |one| one.annul(1, &[1, 2, 3]));
    let without = with(equated(), |one| drop(one.editions[0].1.drain(..3)));
    assert_eq!(annulled.results().rows[3..], without.results().rows[..]);
    assert_ne!(annulled.row(21).equated, equated().row(21).equated);
}

#[test]
fn an_annulled_essay_needs_no_marker() {
    let mut exam = Exam::small();
    let essay = vec![Some(Response::Text("Copied".into()))];
    exam.at_closing(700_102).attempts[0]
        .other
        .insert(ItemNo(9), essay);
    assert_eq!(exam.results().undecided().count(), 1);
    exam.annul(1, &[700_102]);
    assert_eq!(exam.results().undecided().count(), 0);
}

#[test]
fn awards_add_up_to_the_maximum_and_a_revocation_ends_one() {
    let mut exam = exam(&[5, 9, 10, 6]);
    exam.award(&[(1, "0.5"), (2, "0.5"), (3, "0.5")]);
    exam.award(&[(1, "1"), (2, "1")]);
    let awarded = |exam: &Exam| each(exam, |row| row.awarded.map_or_default(|one| one.to_string()));
    assert_eq!(awarded(&exam), ["1.5", "1", "0", ""]);
    assert_eq!(each(&exam, |row| row.rank.unwrap()), [3, 1, 1, 4]);
    assert_eq!(
        each(&exam, Row::qualifies_only_by_awards),
        [true, false, false, false]
    );
    exam.adjust(Effect::Revoke(2));
    assert_eq!(awarded(&exam), ["0.5", "0.5", "0", ""]);
    assert_eq!(exam.row(1).status, NotQualified);
}

#[test]
fn an_award_comes_after_equating_and_meets_no_minimum_of_a_section() {
    let exam = with(equated(), |one| one.award(&[(1, "5"), (21, "1"), (22, "15")]));
    assert_eq!(each(&exam, Row::earned), each(&equated(), Row::marks));
    assert_eq!(exam.row(21).awarded, Some(Points::ONE));
    assert_eq!(exam.row(22).marks().unwrap().to_string(), "10 of 10");

    let mut exam = with(Exam::small(), |one| one.award(&[(700_101, "9")]));
    exam.at_closing(700_101).attempts[0].choices = "222111".into();
    assert_eq!(exam.row(700_101).status, NotQualified);
}

#[test]
fn the_two_families_of_orders_leave_each_other_alone() {
    let mut exam = exam(&[9, 5, 9, 9, 9]);
    exam.at_closing(5).removed = true;
    exam.order(Hold::Withhold, &[1, 2, 3]);
    exam.order(Hold::Disqualify, &[4]);
    exam.annul(1, &[1, 3, 4, 5]);
    exam.award(&[(1, "9"), (2, "1"), (4, "1")]);
    exam.order(Hold::Reinstate, &[1, 2]);
    assert_eq!(
        statuses(&exam),
        [Cancelled, Qualified, Withheld, Disqualified, Disqualified]
    );
    exam.adjust(Effect::Revoke(1));
    assert_eq!(statuses(&exam)[2..], [Withheld, Disqualified, Disqualified]);
}
