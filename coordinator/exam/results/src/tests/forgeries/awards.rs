//! Awards and annulments that the signed results have, and the signed orders do not.

use super::*;
use crate::{Adjustments, Effect};

fn awarded(each: &[(u32, &str)]) -> Exam {
    with(Exam::in_both_formats(), |one| one.award(each))
}

/// The results, ranks and counts of one exam, signed together with the orders of another.
fn listing_orders_of(listed: &Exam, declared: &Exam) -> AuditSet {
    let mut draft = declared.draft();
    draft.publication.files.decisions = listed.draft().publication.files.decisions;
    draft.sign()
}

#[test]
fn an_award_that_is_not_listed_or_is_larger_than_listed_names_the_candidate() {
    let declared = awarded(&[(700_102, "1"), (700_103, "2")]);
    for (listed, given) in [
        (Exam::in_both_formats(), "none"),
        (awarded(&[(700_102, "1")]), "none"),
        (awarded(&[(700_102, "1"), (700_103, "1")]), "1"),
        (
            with(declared.clone(), |one| one.adjust(Effect::Revoke(1))),
            "none",
        ),
    ] {
        let words = format!(
            "candidate 700103 is declared with the awarded marks 2 where the listed orders give {given}"
        );
        assert_fault(
            &listing_orders_of(&listed, &declared),
            &listed.kept(),
            WrongResult,
            &words,
        );
    }
}

#[test]
fn an_award_cannot_hide_in_a_total_nor_pass_the_maximum() {
    let exam = awarded(&[(700_101, "3")]);
    let report = verify::candidate_file(&exam.file_of(700_101).to_string(), &exam.kept()).unwrap();
    assert_says(&report.unchecked, "the awarded marks");
    let hidden = with(exam.draft(), |one| {
        one.edit(700_101, r#""awarded":"0.5","#, "");
        one.edit(700_101, r#""total":"8.5""#, r#""total":"9""#);
    });
    let beyond = with(exam.draft(), |one| {
        one.edit(700_101, r#""awarded":"0.5""#, r#""awarded":"3""#);
    });
    for mut draft in [hidden, beyond] {
        assert!(
            verify::candidate_file(&exam.file_in(&mut draft, 700_101).to_string(), &exam.kept()).is_err()
        );
        assert_fault(&draft.sign(), &exam.kept(), WrongResult, "candidate 700101");
    }
}

#[test]
fn an_annulment_can_neither_be_ignored_nor_left_out_later() {
    let exam = with(Exam::in_both_formats(), |one| one.annul(1, &[700_101]));
    assert_fault(
        &listing_orders_of(&exam, &Exam::in_both_formats()),
        &exam.kept(),
        WrongResult,
        "candidate 700101",
    );
    let mut next = exam.next(Stage::Final);
    next.inputs.decisions.adjustments = Adjustments::default();
    assert_fault(
        &next.publish(),
        &exam.kept_publication(),
        UnlistedChange,
        "annulments",
    );
}

#[test]
fn the_report_names_everybody_and_sets_one_large_award_apart() {
    let sheets = (1..=60).map(|number| sheet(number, 1, "11")).collect();
    let mut exam = Exam::closed(&[&plain_key("1v1", 10)], sheets);
    exam.rules(crate::tests::exam::TET);
    exam.award(
        &(1..=60)
            .map(|number| (number, if number == 45 { "7" } else { "1" }))
            .collect::<Vec<_>>(),
    );
    exam.annul(1, &[3, 4]);
    let next = with(exam.next(Stage::Final), |one| one.adjust(Effect::Revoke(2)));
    let lines = assert_stands(&next.publish(), &exam.kept_publication()).listed_briefly();
    for words in [
        "order 1: award of 7 marks to candidate 45, by",
        "44, 46, 47",
        "qualified only by awarded marks: candidate 45",
        "order 2 (revoked): annulment",
        "new: order 3: revocation of order 2, the annulment of sitting 1 at Old School (Pune), for 2 candidates (3, 4)",
    ] {
        assert_says(&lines, words);
    }
}

#[test]
fn orders_that_no_board_can_give_are_refused() {
    let exam = with(awarded(&[(700_102, "1")]), |one| one.adjust(Effect::Revoke(1)));
    for (from, to, words) in [
        (r#""700102":"1""#, r#""700102":"-1""#, "more than 0"),
        (r#""revoke":1"#, r#""revoke":2"#, "no earlier annulment or award"),
        (r#""revoke":1"#, r#""revoke":0"#, "no earlier annulment or award"),
    ] {
        let mut draft = exam.draft();
        draft.publication.files.decisions = draft.publication.files.decisions.replace(from, to);
        assert_says(&[draft.sign().files.open().unwrap_err().0], words);
    }
    let mut old = with(Exam::small(), |one| one.annul(1, &[700_101]));
    old.format = 1;
    assert_says(&[old.publish().files.open().unwrap_err().0], "format 1");
    let late = with(exam, |one| one.inputs.decisions.closed_at = Some(day(20)));
    assert_fault(
        &late.publish(),
        &late.kept(),
        UnlistedChange,
        "time of the closing",
    );
}
