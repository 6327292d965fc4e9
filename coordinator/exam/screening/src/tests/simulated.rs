//! How many are found, and how often an honest exam names somebody. The seeds are fixed.

use std::collections::BTreeSet;

use super::simulation::{Exam, HALL_SEATS};
use crate::{CANDIDATES_MIN, FALSE_LEADS_DEFAULT, Findings, GROUP_MAX, Script, screen};

fn findings(exam: Exam) -> Findings {
    screen(&[exam.sitting], FALSE_LEADS_DEFAULT).sittings.remove(0)
}

fn named(findings: &Findings) -> BTreeSet<usize> {
    let clusters = findings.clusters.iter();
    clusters.flat_map(|one| one.scripts.iter().copied()).collect()
}

#[test]
fn most_of_those_who_copy_three_answers_in_five_are_found() {
    let shares: &[f64] = if fixtures::is_full() {
        &[0.6, 0.4, 0.2]
    } else {
        &[0.6]
    };
    for share in shares {
        let mut exam = Exam::honest(1, 40_000, 1);
        let copiers: BTreeSet<_> = (0..400).map(|hall| 3 * hall * HALL_SEATS).collect();
        for copier in &copiers {
            exam.copy(*copier, copier + 1, *share);
        }
        let named = named(&findings(exam));
        let found = copiers.intersection(&named).count();
        let is_involved = |one: &&usize| copiers.contains(one) || copiers.contains(&(**one - 1));
        let others = named.iter().filter(|one| !is_involved(one)).count();
        println!("copying {share}: {found} of 400 found, {others} others named");
        assert!(*share < 0.6 || found >= 340, "{found} of 400");
        assert_eq!(others, 0);
    }
}

#[test]
fn honest_exams_name_nobody_in_19_of_20_cases() {
    let short = [(40_000, 1, 2), (3_000, 10, 10), (CANDIDATES_MIN, 10, 20)];
    let long = [
        (40_000, 1, 100),
        (3_000, 10, 200),
        (400, 10, 200),
        (CANDIDATES_MIN, 10, 200),
    ];
    for (candidates, halls_per_venue, exams) in if fixtures::is_full() { &long[..] } else { &short } {
        let (mut pairs, mut fast) = (0, 0);
        for seed in 0..*exams {
            let found = findings(Exam::honest(100 + seed, *candidates, *halls_per_venue));
            pairs += u64::from(!found.clusters.is_empty());
            fast += u64::from(!found.fast.is_empty());
        }
        println!("{exams} honest exams of {candidates}: {pairs} name a pair, {fast} somebody as fast");
        assert!(pairs + fast <= exams / 20);
    }
}

#[test]
fn a_hall_that_was_dictated_to_is_one_lead() {
    let mut exam = Exam::honest(2, 3_000, 10);
    (1..HALL_SEATS).for_each(|copier| exam.copy(copier, 0, 0.9));
    let found = findings(exam);
    assert_eq!(found.clusters.len(), 1);
    assert_eq!(found.clusters[0].scripts, (0..HALL_SEATS).collect::<Vec<_>>());
    assert!(found.clusters[0].pairs.len() < HALL_SEATS);
}

#[test]
fn a_pair_is_found_across_halls_and_not_across_venues() {
    let mut exam = Exam::honest(3, 3_000, 10);
    exam.copy(0, HALL_SEATS, 0.9);
    exam.copy(1, 10 * HALL_SEATS, 0.9);
    let found = findings(exam);
    assert_eq!(named(&found), [0, HALL_SEATS].into());
    let pair = found.clusters[0].pairs[0];
    assert!(
        pair.equal <= pair.compared && pair.expected + 25.0 < pair.equal as f64,
        "{pair:?}"
    );
}

#[test]
fn only_somebody_who_scores_well_is_too_fast() {
    let mut exam = Exam::honest(4, 3_000, 10);
    let scripts = &mut exam.sitting.scripts;
    for (index, score, seconds) in [(0, 0.9, Some(900)), (1, 0.25, Some(900)), (2, 0.9, None)] {
        (scripts[index].medium, scripts[index].score) = (0, score);
        scripts[index].working_seconds = seconds;
    }
    let fast = findings(exam).fast;
    assert_eq!(fast.iter().map(|one| one.script).collect::<Vec<_>>(), [0]);
}

#[test]
fn leaving_early_is_no_lead_where_all_others_stay_to_the_end() {
    let mut exam = Exam::honest(5, 3_000, 10);
    for (index, script) in exam.sitting.scripts.iter_mut().enumerate() {
        script.working_seconds = Some(if index < 20 { 6_000 } else { 9_000 });
    }
    assert_eq!(findings(exam).fast, []);
}

#[test]
fn blank_sheets_and_unanimous_answers_are_no_leads() {
    for choice in [Script::NO_CHOICE, 0, 3] {
        let mut exam = Exam::honest(6, 200, 10);
        for script in &mut exam.sitting.scripts {
            script.choices.fill(choice);
            script.score = 0.0;
        }
        assert_eq!(findings(exam).clusters, [], "{choice}");
    }
}

#[test]
fn what_is_too_small_or_too_large_to_compare_is_counted() {
    let mut few = Exam::honest(7, CANDIDATES_MIN - 1, 10);
    few.copy(0, 1, 1.0);
    let found = findings(few);
    assert_eq!((found.left_out, found.clusters.len()), (CANDIDATES_MIN - 1, 0));

    let mut unseated = Exam::honest(8, GROUP_MAX + 2 * HALL_SEATS, usize::MAX);
    unseated.copy(0, 1, 0.9);
    for script in &mut unseated.sitting.scripts[HALL_SEATS..] {
        script.hall = u32::MAX;
    }
    let found = findings(unseated);
    assert_eq!(
        (found.left_out, named(&found)),
        (GROUP_MAX + HALL_SEATS, [0, 1].into())
    );
}

#[test]
#[ignore = "prints a time, and judges none"]
fn the_states_test_is_screened() {
    let mut exam = Exam::honest(9, 272_335, 11);
    exam.copy(0, 1, 0.9);
    #[expect(clippy::disallowed_methods, reason = "a measurement")]
    let began = std::time::Instant::now();
    let found = screen(&[exam.sitting], FALSE_LEADS_DEFAULT);
    println!(
        "{} tests in {:.1?}",
        found.hall.tests + found.venue.tests,
        began.elapsed()
    );
    assert_eq!(named(&found.sittings[0]), [0, 1].into());
}
