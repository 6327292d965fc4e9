//! Times the results of the state's larger paper, without the half hour that the whole state's test takes.

use std::{collections::BTreeMap, time::Instant};

use protocol::{
    hash::Hash,
    ids::{ItemNo, SittingId},
};

use super::{
    exam::{Exam, TET},
    samples::sheet,
};
use crate::{
    Status, Table, compute,
    report::{Builder, Group, Listing, Matching, Member, PaperFacts, Report},
    summary::Summary,
};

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

/// Reports on 30 topics in 36 districts.
fn report(table: &Table, exam: &Exam) -> Report {
    let topic = |no: u16| (ItemNo(no), [("topic".into(), (no % 30).to_string())].into());
    let facts = PaperFacts {
        tags: (1..=150).map(topic).collect(),
        ..PaperFacts::default()
    };
    let papers = exam
        .inputs
        .keys
        .iter()
        .map(|key| (key.paper.clone(), facts.clone()))
        .collect();
    let (districts, batch): (Vec<_>, _) = (
        (0..36).map(|number| number.to_string()).collect(),
        Group::default(),
    );
    let members = table.entries().iter().enumerate().map(|(place, entry)| {
        let listing = Listing {
            candidate: entry.candidate,
            district: &districts[place % 36],
            id: "",
            name: "Asha Patil",
            roll: "1",
        };
        (
            place,
            Member {
                listing,
                batch: (SittingId(1), &batch),
                columns: &[],
                round: None,
            },
        )
    });
    let (mut builder, results) = (
        Builder::new("topic", Matching::ByNumberOrId),
        compute(table, &exam.inputs).unwrap(),
    );
    builder
        .add((table, &exam.inputs, &results), &papers, members)
        .unwrap();
    builder.shares(None).unwrap()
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
    let began = Instant::now();
    let found = report(&table, &exam);
    println!("results and report: {:.2?}", began.elapsed());
    assert_eq!((found.topics.len(), found.groups.len()), (30, 36));
    exam.rules(&format!("tie_breaks = [\"fewer-wrong\", \"number\"]\n{TET}"));
    exam.annul(1, &(40..=200_000).step_by(40).collect::<Vec<_>>());
    exam.award(&(220_000..230_000).map(|number| (number, "1")).collect::<Vec<_>>());
    assert_eq!(timed("with orders and tie-breaks", &exam), (Some(5_000), 10_000));
}
