//! Marks, statuses and ranks that the sheets and the rules do not give.

use super::*;

#[test]
fn a_raised_mark_is_named() {
    let exam = Exam::small();
    let raised = with(exam.draft(), |one| {
        one.edit(700_103, r#""total":"5""#, r#""total":"8""#);
    })
    .sign();
    let words =
        "candidate 700103 is declared with the marks 8 of 9 where the sheet and the rules give 5 of 9";
    assert_fault(&raised, &exam.kept_proof(), WrongResult, words);
    let unsigned = with(exam.publish(), |one| one.results.clone_from(&raised.results));
    assert_fault(&unsigned, &Evidence::default(), Altered, "results.jsonl");
    assert_fault(&unsigned, &Evidence::default(), WrongResult, words);
}

#[test]
fn a_false_status_rank_or_count_is_named() {
    let exam = Exam::small();
    for (number, from, to, words) in [
        (
            700_105,
            "not-qualified",
            "qualified",
            "700105 is declared with the status qualified",
        ),
        (
            700_111,
            "withheld",
            "absent",
            "700111 is declared with the status absent",
        ),
        (
            700_103,
            r#""rank":"#,
            r#""rank":1"#,
            "700103 is declared with the rank 1",
        ),
        (700_103, r#""needed":"4""#, r#""needed":"3""#, "the pass mark 3"),
    ] {
        assert_fault(
            &with(exam.draft(), |one| one.edit(number, from, to)).sign(),
            &exam.kept(),
            WrongResult,
            words,
        );
    }
    let counted = with(exam.draft(), |one| {
        _ = one.publication.manifest.counts.insert(Status::Qualified, 9);
    });
    assert_fault(&counted.sign(), &exam.kept(), WrongResult, "the counts");
}

#[test]
fn a_markers_mark_that_is_raised_must_say_what_it_was() {
    let first = Exam::small();
    let mut second = with(first.next(Stage::Final), |one| {
        one.mark((700_101, 9), None, Some("3"));
    });
    let words = "candidate 700101 had 2.5 marks for question 9 and has 3 marks";
    assert_fault(
        &second.publish(),
        &first.kept_publication(),
        UnlistedChange,
        words,
    );
    let as_if_lowered = with(second.clone(), |one| {
        one.inputs.marks[0].was = Some(one.inputs.marks[0].ruling);
    });
    assert_fault(
        &as_if_lowered.publish(),
        &first.kept_publication(),
        UnlistedChange,
        words,
    );
    let third = second.next(Stage::Correction).publish();
    assert_says(
        &assert_stands(&third, &first.kept_publication()).listed,
        &format!("since publication 1: {words}"),
    );
    second.inputs.continue_from(&first.inputs);
    assert_says(
        &assert_stands(&second.publish(), &first.kept_publication()).listed,
        "had 2.5 marks, and has 3 marks",
    );
}
