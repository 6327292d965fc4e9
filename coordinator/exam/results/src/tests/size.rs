//! Times the results of the state's larger paper, without the half hour that the whole state's test takes.

use std::{collections::BTreeMap, time::Instant};

use protocol::hash::Hash;

use super::{
    exam::{Exam, TET},
    samples::sheet,
};
use crate::{Status, Table, compute, summary::Summary};

const CANDIDATES: u32 = 272_335;

/// A sheet with 150 answers, of which about three in five are right.
fn line(number: u32) -> Vec<u8> {
    let draws = (0..5).flat_map(|part| Hash::blake3(&(number * 5 + part).to_be_bytes()).0);
    let choices: String = draws
        .take(150)
        .map(|draw| char::from(b"11123"[usize::from(draw % 5)]))
        .collect();
    serde_json::to_vec(&sheet(number, 1 + number % 40, &choices)).unwrap()
}

#[test]
#[ignore = "prints times, and judges none"]
#[expect(clippy::disallowed_methods, reason = "a measurement")]
fn the_states_results_are_timed() {
    let lines: Vec<_> = (1..=CANDIDATES).map(line).collect();
    let began = Instant::now();
    let table = Table::from_lines(lines.iter().map(Vec::as_slice)).unwrap();
    println!("parsing: {:.2?}", began.elapsed());
    let timed = |what: &str, exam: &Exam| {
        let began = Instant::now();
        let results = compute(&table, &exam.inputs).unwrap();
        println!("results {what}: {:.2?}", began.elapsed());
        let summary = Summary::new(&table, &results, &exam.inputs, &BTreeMap::new());
        println!("results and summary {what}: {:.2?}", began.elapsed());
        (results.counts().get(&Status::Cancelled).copied(), summary.awarded)
    };
    let mut exam = Exam::in_shifts(40, Vec::new());
    assert_eq!(timed("without orders", &exam), (None, 0));
    exam.rules(&format!("tie_breaks = [\"fewer-wrong\", \"number\"]\n{TET}"));
    exam.annul(1, &(40..=200_000).step_by(40).collect::<Vec<_>>());
    exam.award(&(220_000..230_000).map(|number| (number, "1")).collect::<Vec<_>>());
    assert_eq!(timed("with orders and tie-breaks", &exam), (Some(5_000), 10_000));
}
