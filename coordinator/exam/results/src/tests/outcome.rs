//! Statuses, pass marks, ranks and equating.

use std::collections::BTreeMap;

use exams::{Hold, sheet::Sheet};
use papers::AnswerKey;
use protocol::ids::{DistrictId, SittingId};
use serde_json::json;

use super::{
    assertions::assert_says,
    exam::{Exam, TET},
    samples::{absentee, attempt, drop_in, plain_key, scoring, sheet, with},
};
use crate::{
    Status::{self, Absent, Cancelled, Disqualified, NotQualified, Pending, Qualified, Scored, Withheld},
    equating::CANDIDATES_MIN,
    summary::Summary,
};

/// One sitting on a paper of 150 questions.
fn tet(sheets: Vec<Sheet>) -> Exam {
    with(Exam::closed(&[&plain_key("1v1", 150)], sheets), |one| {
        one.rules(TET);
    })
}

fn two_sections() -> AnswerKey {
    let sections =
        json!([{"name": "A", "items": [1, 2], "minimum": "1"}, {"name": "B", "items": [3, 4, 5, 6]}]);
    with(plain_key("1v1", 6), |key| {
        key.sections = serde_json::from_value(sections).unwrap();
    })
}

fn statuses(exam: &Exam) -> Vec<Status> {
    exam.results().rows.iter().map(|row| row.status).collect()
}

/// 0 stands for none.
fn ranks(exam: &Exam) -> Vec<u32> {
    exam.results()
        .rows
        .iter()
        .map(|row| row.rank.unwrap_or_default())
        .collect()
}

fn summary(exam: &Exam) -> Summary {
    Summary::new(&exam.table(), &exam.results(), &exam.inputs, &BTreeMap::new())
}

#[test]
fn two_sittings_of_one_paper_are_ranked_together() {
    let key = plain_key("1v1", 150);
    let exam = Exam::closed(
        &[&key, &key],
        vec![
            scoring(1, 1, 106),
            scoring(2, 1, 60),
            scoring(3, 2, 118),
            scoring(4, 2, 140),
        ],
    );
    assert_eq!(ranks(&exam), [3, 4, 2, 1]);
    assert_eq!(statuses(&exam), [Scored; 4]);
    assert!(summary(&exam).blockers.is_empty());
}

#[test]
fn a_removed_impersonator_counts_in_nobodys_rank_or_percentile() {
    let exam = tet(vec![
        scoring(1, 1, 140),
        with(scoring(2, 1, 130), |one| one.removed = true),
        scoring(3, 1, 100),
    ]);
    assert_eq!(
        (statuses(&exam), ranks(&exam)),
        (vec![Qualified, Disqualified, Qualified], vec![1, 0, 2])
    );
    assert_eq!(
        exam.results().percentile(&exam.row(3)).unwrap().text(),
        "50.0000000"
    );
    assert_says(
        &summary(&exam).warnings,
        "candidate 2 sat the exam but had been taken out",
    );
}

#[test]
fn absentees_are_in_the_list_and_each_section_has_its_marks() {
    let exam = Exam::closed(&[&two_sections()], vec![sheet(1, 1, "12111"), absentee(2, 1)]);
    let leaves = exam.draft().leaves;
    assert!(
        leaves[0].contains(r#""sections":{"A":"1","B":"3"}"#),
        "{leaves:?}"
    );
    assert!(leaves[1].ends_with(r#""status":"absent"}"#), "{leaves:?}");
    assert_eq!(summary(&exam).sections, ["A", "B"]);
}

#[test]
fn orders_and_removals_have_their_precedence() {
    use Hold::{Disqualify, Reinstate, Withhold};
    let removed = |one: Sheet| with(one, |one| one.removed = true);
    let sheets = vec![
        scoring(1, 1, 100),
        removed(scoring(2, 1, 100)),
        absentee(3, 1),
        removed(absentee(4, 1)),
    ];
    for (orders, expected) in [
        (&[][..], [Qualified, Disqualified, Absent, Absent]),
        (&[Withhold], [Withheld, Disqualified, Withheld, Withheld]),
        (&[Withhold, Reinstate], [Qualified, Qualified, Absent, Absent]),
        (&[Reinstate, Withhold], [Withheld; 4]),
        (&[Withhold, Disqualify], [Disqualified; 4]),
        (&[Disqualify, Withhold], [Disqualified; 4]),
        (&[Disqualify, Reinstate], [Qualified, Qualified, Absent, Absent]),
    ] {
        let mut exam = tet(sheets.clone());
        for kind in orders {
            exam.order(*kind, &[1, 2, 3, 4]);
        }
        assert_eq!(statuses(&exam), expected, "{orders:?}");
    }
}

#[test]
fn the_withheld_keep_their_place_and_nothing_of_it_is_declared() {
    let exam = with(tet(vec![scoring(1, 1, 140), scoring(2, 1, 100)]), |one| {
        one.order(Hold::Withhold, &[1]);
    });
    assert_eq!(ranks(&exam), [1, 2]);
    assert!(exam.draft().leaves[0].ends_with(r#""status":"withheld"}"#));
}

#[test]
fn a_cancelled_sitting_counts_for_nobody_until_a_resit_follows() {
    let flooded = |one: Sheet| with(one, |one| one.district = DistrictId(2));
    let sheets = [
        scoring(2, 1, 140),
        scoring(3, 1, 140),
        scoring(4, 1, 140),
        absentee(5, 1),
    ]
    .map(flooded);
    let mut exam = with(tet([&[scoring(1, 1, 100)], &sheets[..]].concat()), |one| {
        one.cancel(1, 2);
    });
    assert_eq!(
        statuses(&exam),
        [Qualified, Cancelled, Cancelled, Cancelled, Cancelled]
    );
    exam.resit(&plain_key("1v1", 150), &[1, 2, 3], vec![(2, attempt(2, "111"))]);
    assert_eq!(
        statuses(&exam),
        [Qualified, NotQualified, Absent, Cancelled, Cancelled]
    );
    exam.cancel(2, 2);
    assert_eq!(
        statuses(&exam),
        [Qualified, Cancelled, Cancelled, Cancelled, Cancelled]
    );
}

#[test]
fn a_reserve_replaces_its_sitting_and_a_resit_replaces_both() {
    let key = plain_key("1v1", 150);
    let sat = |number, sittings: &[u32]| {
        with(absentee(number, 1), |one| {
            one.attempts = sittings.iter().map(|id| attempt(*id, "1")).collect();
        })
    };
    let mut exam = Exam::closed(
        &[&key, &key, &key],
        vec![sat(1, &[1, 3]), sat(2, &[1, 2, 3]), sat(3, &[1])],
    );
    exam.sitting(3).reserve_of = Some(SittingId(1));
    assert_eq!(
        [1, 2, 3].map(|number| exam.row(number).score.unwrap().sitting.0),
        [3, 2, 1]
    );
}

#[test]
fn the_lowest_rule_that_names_somebody_applies() {
    let of = |number, right, category: &str, disability| {
        with(scoring(number, 1, right), |one| {
            (one.category, one.disability) = (category.into(), disability);
        })
    };
    let mut exam = tet(vec![
        of(1, 82, " sc ", false),
        of(2, 81, "SC", false),
        of(3, 82, "OPEN", true),
        of(4, 89, "EWS", false),
        of(5, 75, "ST", true),
    ]);
    exam.rules(&format!(
        "{TET}[[relaxed]]\ncategories = [\"ST\"]\npass = \"50%\""
    ));
    assert_eq!(
        statuses(&exam),
        [Qualified, NotQualified, Qualified, NotQualified, Qualified]
    );
    let summary = summary(&exam);
    assert_says(&summary.warnings, "never mention the category EWS");
    assert_says(&summary.warnings, "nobody has the category OBC");
    let groups: Vec<_> = summary
        .pass_marks
        .iter()
        .map(|one| format!("{}: {} of {}", one.needed, one.reached, one.candidates))
        .collect();
    assert_eq!(groups, ["90: 0 of 1", "82: 2 of 3", "75: 1 of 1"]);
}

#[test]
fn a_missed_section_minimum_fails_and_nobody_passes_with_nothing_to_answer() {
    let void = with(sheet(3, 1, "1"), |one| one.medium = "kn".into());
    let mut exam = with(
        Exam::closed(
            &[&two_sections()],
            vec![sheet(1, 1, "221111"), sheet(2, 1, "121112"), void],
        ),
        |one| one.rules(TET),
    );
    exam.correct("1v1", |set| {
        drop_in(set, "kn", 1..=6);
        set.mediums.get_mut("kn").unwrap().sections[0].minimum = None;
    });
    assert_eq!(
        (statuses(&exam), ranks(&exam)),
        (vec![NotQualified, Qualified, NotQualified], vec![1, 1, 3])
    );
}

#[test]
fn ranks_go_by_the_share_of_ones_own_maximum() {
    let urdu = |one: Sheet| with(one, |one| one.medium = "ur".into());
    let mut exam = tet(vec![
        scoring(1, 1, 100),
        urdu(scoring(2, 1, 95)),
        scoring(3, 1, 75),
        urdu(scoring(4, 1, 71)),
        scoring(5, 1, 74),
    ]);
    exam.correct("1v1", |set| drop_in(set, "ur", 143..=150));
    assert_eq!(ranks(&exam), [2, 1, 3, 3, 5]);
}

#[test]
fn ties_are_broken_in_the_boards_order_and_keep_one_percentile() {
    let born =
        |number, choices, date: &str| with(sheet(number, 1, choices), |one| one.date_of_birth = date.into());
    let sheets = vec![
        born(1, "111", "1980-12-31"),
        born(2, "1-11", "1990-01-01"),
        born(3, "1-11", "1981-01-01"),
        born(4, "1-11", ""),
    ];
    let mut exam = Exam::closed(&[&two_sections()], sheets);
    for (steps, expected) in [
        ("[]", [1, 1, 1, 1]),
        (r#"["older"]"#, [1, 3, 2, 4]),
        (r#"["younger"]"#, [3, 1, 2, 4]),
        (r#"["section:b"]"#, [4, 1, 1, 1]),
        (r#"["section:B", "older"]"#, [4, 2, 1, 3]),
    ] {
        exam.rules(&format!("tie_breaks = {steps}"));
        assert_eq!(ranks(&exam), expected, "{steps}");
        let results = exam.results();
        assert!(
            results
                .rows
                .iter()
                .all(|row| results.percentile(row).unwrap().text() == "100.0000000")
        );
    }
    exam.rules("tie_breaks = [\"section:C\"]");
    assert_says(&summary(&exam).blockers, "write one of: A, B");
}

#[test]
fn an_undecided_answer_blocks_the_result_unless_its_candidate_is_disqualified() {
    let mut exam = with(Exam::small(), |one| one.mark((700_101, 9), None, Some("3.5")));
    assert_eq!(exam.row(700_101).status, Pending);
    assert_says(&summary(&exam).blockers, "candidate 700101 wait for a person");
    exam.order(Hold::Disqualify, &[700_101]);
    assert!(summary(&exam).blockers.is_empty());
}

/// Paper 2 is harder by 10 marks.
fn shifts(on_first: u32, on_second: u32) -> Exam {
    let first = (0..on_first).map(|place| scoring(1 + place, 1, 60 + place as usize % 50));
    let second = (0..on_second).map(|place| scoring(10_000 + place, 2, 50 + place as usize % 50));
    with(
        Exam::closed(
            &[&plain_key("1v1", 150), &plain_key("2v1", 150)],
            first.chain(second).collect(),
        ),
        |one| one.rules(TET),
    )
}

#[test]
fn the_pass_mark_applies_to_the_equated_marks() {
    let exam = shifts(2_000, CANDIDATES_MIN);
    let (passed, failed) = (exam.row(10_030), exam.row(10_029));
    assert_eq!(
        [passed.score.as_ref().unwrap().marks, passed.equated.unwrap()].map(|one| one.to_string()),
        ["80 of 150", "90 of 150"]
    );
    assert_eq!((passed.status, failed.status), (Qualified, NotQualified));
    assert_eq!((exam.row(31).rank, exam.row(31).equated), (passed.rank, None));
}

#[test]
fn a_group_that_is_too_small_to_equate_needs_a_decision() {
    assert_says(
        &summary(&shifts(2_000, CANDIDATES_MIN - 1)).blockers,
        "1499 sat paper 2v1",
    );
    let mut exam = shifts(50, 1);
    assert_eq!((exam.row(10_000).status, exam.row(10_000).rank), (Pending, None));
    assert_says(&summary(&exam).blockers, "1 sat paper 2v1");
    for (decision, marks) in [("as-scored", "50 of 150"), ("equate", "84.5 of 150")] {
        exam.rules(&format!("{TET}[papers]\n2v1 = \"{decision}\""));
        assert_eq!(exam.row(10_000).marks().unwrap().to_string(), marks);
        assert!(summary(&exam).blockers.is_empty());
    }
}

#[test]
fn a_restored_centre_continues_what_it_has_published() {
    let published = Exam::small().inputs;
    let mut restored = with(published.clone(), |one| {
        one.rules.clear();
        one.keys.pop();
        one.decisions.orders.truncate(1);
        one.decisions
            .sittings
            .values_mut()
            .for_each(|facts| facts.cancelled.clear());
    });
    restored.continue_from(&published);
    assert_eq!(restored, published);
}

#[test]
fn equating_small_groups_is_warned_of_and_names_who_crosses_the_pass_mark() {
    let base = [0, 10, 20, 30, 40, 50, 60, 70, 80, 100, 140, 150].map(|right| (1, right));
    let resit = [95, 96, 97, 98, 99, 100, 101].map(|right| (2, right));
    let sheets = (1..)
        .zip(base.into_iter().chain(resit))
        .map(|(number, (sitting, right))| scoring(number, sitting, right));
    let mut exam = Exam::closed(
        &[&plain_key("1v1", 150), &plain_key("2v1", 150)],
        sheets.collect(),
    );
    let mut under = |papers: &str| {
        exam.rules(&format!("{TET}\n[papers]\n{papers}"));
        summary(&exam)
    };
    let numbers = |all: &[protocol::ids::CandidateId]| all.iter().map(|id| id.0).collect::<Vec<_>>();
    let equated = under("2v1 = \"equate\"");
    assert_says(&equated.warnings, "7 count on it and 12 make the scale");
    assert_says(&equated.warnings, "turns 95 of 150 into 0.3571 of 150");
    let effect = &equated.equating[0];
    assert_eq!(
        [effect.largest_gain, effect.largest_loss].map(|one| one.unwrap().by.to_string()),
        ["48.6429", "94.6429"]
    );
    assert_eq!(
        (numbers(&effect.lifted), numbers(&effect.lowered)),
        (vec![], (13..=17).collect())
    );
    assert_eq!(
        numbers(&under("1v1 = \"equate\"").equating[0].lifted),
        (1..=9).collect::<Vec<_>>()
    );
    let as_scored = under("2v1 = \"as-scored\"");
    assert!(
        as_scored.equating.is_empty() && as_scored.warnings.iter().all(|one| !one.contains("normalised"))
    );
}
