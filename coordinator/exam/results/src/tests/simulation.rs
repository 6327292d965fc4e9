//! Shifts of known difficulty, so that each decision can be compared with a fair one.
//!
//! Abilities are normal, and answers follow the Rasch model. Each candidate has one random draw for each question. Their fair total is
//! what the same draws bring on a paper of the mean difficulty. That removes most of their luck, but no method can be right for everybody.

use exams::sheet::Sheet;
use protocol::hash::Hash;

use super::{
    exam::Exam,
    examples::recompute,
    samples::{scoring, with},
};
use crate::Status;

const PASS_MARK: usize = 90;

/// The hardest and the easiest paper are this far from the mean, in logits. That is about 6 of 150 marks.
const SPREAD: f64 = 0.2;

/// Numbers from 0 to 1 that depend only on the seed.
fn draws(seed: u32) -> impl Iterator<Item = f64> {
    (0_u32..).flat_map(move |part| {
        let bytes = Hash::blake3([seed.to_be_bytes(), part.to_be_bytes()].as_flattened()).0;
        (0..16).map(move |index| {
            f64::from(u16::from_be_bytes([bytes[2 * index], bytes[2 * index + 1]])) / 65_536.0
        })
    })
}

fn total(seed: u32, difficulty: f64) -> usize {
    let mut draws = draws(seed);
    let ability = 0.6 * (draws.by_ref().take(12).sum::<f64>() - 6.0);
    let chance =
        |question: u32| 1.0 / (1.0 + (difficulty + f64::from(question) / 50.0 - 1.4 - ability).exp());
    (0..150)
        .zip(draws)
        .filter(|(question, draw)| *draw < chance(*question))
        .count()
}

/// Candidates from number 1 on, dealt in turn to shifts whose papers get ever harder.
pub(super) fn sheets(shifts: u32, candidates: u32) -> Vec<Sheet> {
    let sheet = |number: u32| {
        let index = (number - 1) % shifts;
        let difficulty = SPREAD * (2.0 * f64::from(index) / f64::from(shifts - 1) - 1.0);
        scoring(number, index + 1, total(number, difficulty))
    };
    (1..=candidates).map(sheet).collect()
}

#[test]
fn the_mean_of_forty_papers_decides_better_than_the_largest() {
    let candidates = if fixtures::is_full() { 272_320 } else { 60_000 };
    let exam = Exam::in_shifts(40, sheets(40, candidates));
    let (table, fair): (_, Vec<_>) = (
        exam.table(),
        (1..=candidates)
            .map(|number| total(number, 0.0) >= PASS_MARK)
            .collect(),
    );
    let wrong = |base: Option<u32>| {
        let inputs = with(exam.inputs.clone(), |one| {
            one.rules[0]
                .rules
                .papers
                .extend(base.map(|paper| (format!("{paper}v1"), crate::rules::Treatment::Base)));
        });
        let results = crate::compute(&table, &inputs).unwrap();
        assert_eq!(results.scale.len(), if base.is_some() { 1 } else { 40 });
        results
            .rows
            .iter()
            .zip(&fair)
            .filter(|(row, passes)| (row.status == Status::Qualified) != **passes)
            .count()
    };

    // Absentees choose the largest shift, so each paper is equally likely to be it.
    let by_base: Vec<_> = (1..=40)
        .step_by(if fixtures::is_full() { 1 } else { 13 })
        .map(|paper| wrong(Some(paper)))
        .collect();
    let (by_mean, by_largest) = (wrong(None), by_base.iter().sum::<usize>() / by_base.len());
    let passes = fair.iter().filter(|passes| **passes).count();
    println!(
        "{passes} of {candidates} should pass. Wrong by the mean: {by_mean}; by the largest: {by_largest} on average, of {by_base:?}"
    );
    assert!(by_mean * 2 < by_largest);
}

#[test]
fn the_independent_program_agrees_on_forty_papers() {
    let mut exam = Exam::in_shifts(40, sheets(40, if fixtures::is_full() { 60_000 } else { 1_200 }));
    if !fixtures::is_full() {
        exam.normalise_all();
    }
    exam.correct("7v1", |set| super::samples::drop_in(set, "mr", [3]));
    let (code, printed) = recompute(exam.publish());
    assert_eq!(code, Some(0), "{printed}");
}
