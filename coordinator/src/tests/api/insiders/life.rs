//! A generated test of an exam's whole life, for faults that appear only where two features meet.
//!
//! [`steps`] draws what a board and its halls do. [`world`] runs that against a real coordinator and the portal's code, and keeps a small
//! [`model`] of what was acknowledged and approved. [`rules`] compares the two after each step.
//!
//! To add an act, give it a [`Step`], a place in `steps::generate`, and an arm in `World::apply`.
//! `PARIKSHA_LIFE_SEEDS=100..200` chooses the sequences.

mod bank;
mod board_acts;
mod class_acts;
mod examples;
mod findings;
mod hall_acts;
mod model;
mod releases;
mod rules;
mod scale;
mod shift_acts;
mod steps;
mod world;

use std::{collections::BTreeMap, ops::Range};

use futures::{StreamExt as _, stream};

use self::{
    findings::{Breach, Case},
    steps::Step,
    world::World,
};
use super::shrinking;

/// Most of a sequence's time is waiting, for Raft and for the writer of the answer sheets.
const SEQUENCES_AT_ONCE: usize = 6;

/// What came of one sequence.
#[derive(Default)]
struct Life {
    /// The steps that were neither refused nor out of place.
    accepted: Vec<Step>,
    /// The first breach of each kind, with its details and the number of steps that were accepted until then.
    breaches: BTreeMap<Breach, (String, usize)>,
    cases: Vec<Case>,
}

async fn live(steps: &[Step]) -> Life {
    let (mut world, mut life) = (World::new().await, Life::default());
    for step in steps {
        if Box::pin(world.apply(*step)).await.is_some() {
            life.accepted.push(*step);
            world.check().await;
        }
        for (breach, details) in world.breaches.drain(..) {
            life.breaches
                .entry(breach)
                .or_insert((details, life.accepted.len()));
        }
    }
    life.cases = std::mem::take(&mut world.cases);
    world.board.stop().await;
    life
}

async fn shrunk_story(steps: Vec<Step>, breach: Breach, details: String) -> String {
    let find = async |fewer: &[Step]| Some(live(fewer).await.breaches.remove(&breach)?.0);
    shrinking::story(steps, (breach, details), find).await
}

fn seeds() -> Range<u64> {
    shrinking::seeds(
        "PARIKSHA_LIFE_SEEDS",
        if fixtures::is_full() { 2_000 } else { 45 },
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_rule_holds_through_generated_lives() {
    let generated = seeds().map(|seed| (format!("seed {seed}"), steps::generate(seed)));
    let sequences = generated.chain([("the untouched lot".into(), steps::untouched_lot())]);
    let lives = stream::iter(sequences).map(async |(name, steps)| (name, live(&steps).await));
    let mut lives = lives.buffer_unordered(SEQUENCES_AT_ONCE);
    let (mut counts, mut failures) = (BTreeMap::<String, u64>::new(), BTreeMap::new());
    let mut cases = BTreeMap::<Case, u64>::new();
    while let Some((name, life)) = lives.next().await {
        for case in life.cases {
            *cases.entry(case).or_default() += 1;
        }
        for step in &life.accepted {
            *counts.entry(step.kind()).or_default() += 1;
        }
        for (breach, (details, length)) in life.breaches {
            println!("{name}: {breach:?}: {details}");
            failures
                .entry(breach)
                .or_insert((life.accepted[..length].to_vec(), details));
        }
    }
    println!(
        "seeds {:?}: {} steps were accepted: {counts:?}",
        seeds(),
        counts.values().sum::<u64>()
    );
    println!("the rules met these cases: {cases:?}");
    let stories = failures
        .into_iter()
        .map(|(breach, (steps, details))| shrunk_story(steps, breach, details));
    let stories = futures::future::join_all(stories).await;
    assert!(stories.is_empty(), "\n{}", stories.join("\n"));
    if seeds().count() >= 45 {
        let untested = seeds()
            .flat_map(steps::generate)
            .find(|step| !counts.contains_key(&step.kind()));
        assert_eq!(untested, None, "every step of this kind was refused");
        let missed = Case::all().find(|case| !cases.contains_key(case));
        assert_eq!(missed, None, "no sequence reached this case of a rule");
    }
}
