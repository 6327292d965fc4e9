//! The simulation in CI: many short seeds, the same history twice, and rules broken on purpose, which must be noticed.

use simulation::{BrokenRule, Run, simulate};

/// Events of each seed.
const STEPS: u64 = 3_000;

/// `PARIKSHA_SIMULATION_SEEDS`, or else the number for this kind of run.
fn seeds() -> u64 {
    let usual = if fixtures::is_full() { 2_000 } else { 200 };
    let asked = std::env::var("PARIKSHA_SIMULATION_SEEDS").ok();
    asked.and_then(|text| text.parse().ok()).unwrap_or(usual)
}

fn assert_good(seed: u64, run: &Run) {
    if let Some(failed) = &run.failed {
        panic!("seed {seed} (simulate --seed {seed} --steps {STEPS}): {failed}");
    }
}

#[test]
fn short_seeds_lose_nothing_and_agree() {
    let (mut events, mut acknowledged, mut board_grants) = (0, 0, 0);
    for seed in 0..seeds() {
        let run = simulate(seed, STEPS, None);
        assert_good(seed, &run);
        events += run.tally.events;
        acknowledged += run.tally.acknowledged;
        board_grants += run.tally.board_grants;
    }
    assert!(board_grants > 0, "the board's changes reach running attempts");
    println!(
        "simulation: seeds {}, events {events}, acknowledged {acknowledged}, grants of the board {board_grants}, lost 0, twice 0",
        seeds()
    );
}

#[test]
fn the_same_seed_gives_the_same_history_and_another_seed_another() {
    let digest = |seed| simulate(seed, 20_000, None).digest;
    let first = digest(7);
    println!("history digest: {first}");
    assert_eq!(first, digest(7));
    assert_ne!(first, digest(8));
}

/// How many of the first seeds it takes until a broken rule is noticed.
fn noticed(broken: BrokenRule) -> Option<(u64, String)> {
    (0..30).find_map(|seed| {
        let run = simulate(seed, 10_000, Some(broken));
        let what = run.failed?.wrong.first()?.clone();
        Some((seed, what))
    })
}

#[test]
fn an_acknowledgement_before_the_sync_is_noticed_as_a_loss() {
    let broken = BrokenRule::AcknowledgeBeforeSync;
    let (seed, what) = noticed(broken).expect("the simulation cannot see a loss");
    println!("seed {seed}: {what}");
    assert!(what.starts_with("LOST"), "{what}");
}

#[test]
fn a_log_that_is_continued_although_a_peer_may_have_more_is_noticed() {
    let broken = BrokenRule::ReuseIncarnation;
    let (seed, what) = noticed(broken).expect("the simulation cannot see a second history");
    println!("seed {seed}: {what}");
    assert!(what.contains("another history"), "{what}");
}

#[test]
fn a_coordinator_that_notes_too_early_what_it_applied_is_noticed() {
    let broken = BrokenRule::AppliedApart;
    let (seed, what) = noticed(broken).expect("the simulation cannot see a torn store");
    println!("seed {seed}: {what}");
}

#[test]
fn an_answer_that_counts_though_it_came_after_the_hand_in_is_noticed() {
    let broken = BrokenRule::HandInUnnoted;
    let (seed, what) = noticed(broken).expect("the simulation cannot see a changed hand-in");
    println!("seed {seed}: {what}");
    assert!(what.starts_with("CHANGED"), "{what}");
}

#[test]
fn the_boards_minutes_in_a_deadline_are_noticed_as_given_twice() {
    let (seed, what) =
        noticed(BrokenRule::BoardTimeInDeadline).expect("the simulation cannot see time that is given twice");
    println!("seed {seed}: {what}");
    assert!(what.contains("beside its extra time"), "{what}");
}
