//! What nodes get once sittings by batch are long over. `tests::editions` has a closed exam.

use protocol::roster::Candidate;

use super::*;
use crate::{
    Command, NewSitting, Stamped, SubjectCommand,
    tests::{MUMBAI, PAPER, SITTING, World, candidate, sitting},
};

/// The sitting of [`World::ready`] is retired from then on.
const LATE: Instant = Instant(10_000 + RETIRED_AFTER_MS);

fn review(world: &mut World, at: Instant) {
    let command = Command::Subject(SubjectCommand::Retirement(RetirementCommand::Review(MUMBAI)));
    let by = "test".into();
    world.state.apply(&Stamped { at, by, command }).outcome.unwrap();
}

/// The keys of the documents after a revision, and the roster's people who are stored as retired.
fn news(world: &World, audience: impl Into<Audience>, after: Revision) -> (BTreeSet<DocumentKey>, Vec<u32>) {
    let entries = world.state.feed(audience, after, 1000);
    let row = world.state.retirement(MUMBAI.into()).unwrap();
    let keys = entries.iter().map(|entry| entry.document.key());
    (keys.collect(), row.past.people.iter().collect())
}

fn retired_world() -> World {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 9 });
    assert!(!world.state.is_retirement_due(MUMBAI, LATE.plus_ms(-1)));
    assert!(world.state.is_retirement_due(MUMBAI, LATE));
    review(&mut world, LATE);
    assert!(!world.state.is_retirement_due(MUMBAI, LATE));
    world
}

#[test]
fn a_past_sitting_leaves_with_its_paper_and_people() {
    let world = retired_world();
    let just_before = Revision(world.state.revision().0 - 1);
    let changed = [DocumentKey::Retired];
    assert_eq!(news(&world, MUMBAI, just_before), (changed.into(), vec![1, 2]));
    let past = BTreeSet::from([DocumentKey::Sitting(SITTING), DocumentKey::Paper(PAPER)]);
    assert!(news(&world, MUMBAI, Revision(0)).0.is_disjoint(&past));
}

#[test]
fn a_new_sitting_brings_back_its_batch_and_its_paper_and_newcomers_never_left() {
    let mut world = retired_world();
    let newcomer = Candidate {
        batch: "next".into(),
        ..candidate(7, MUMBAI)
    };
    world.apply(Command::ImportCandidates {
        candidates: vec![newcomer],
    });
    review(&mut world, LATE);
    assert_eq!(news(&world, MUMBAI, Revision(0)).1, [1, 2]);

    world.apply(Command::CreateSitting(NewSitting {
        opens: LATE,
        closes: LATE.plus_ms(10_000),
        ..sitting(vec![MUMBAI])
    }));
    assert!(world.state.lacks_retired(MUMBAI, LATE));
    let before = world.state.revision();
    review(&mut world, LATE);
    assert!(!world.state.lacks_retired(MUMBAI, LATE));
    let back = [DocumentKey::Paper(PAPER), DocumentKey::Retired];
    assert_eq!(news(&world, MUMBAI, before), (back.into(), vec![]));
    assert!(
        !news(&world, MUMBAI, Revision(0))
            .0
            .contains(&DocumentKey::Sitting(SITTING))
    );
}

#[test]
fn the_row_has_its_golden_bytes() {
    let mut row = RetirementRow {
        revision: Revision(9),
        sittings: [(SITTING, Revision(8))].into(),
        papers: [(PAPER, Revision(7))].into(),
        exams: [(ExamId(5), Revision(6))].into(),
        pages: [(2, Revision(4))].into(),
        ..RetirementRow::default()
    };
    row.past.listed.sittings.insert(SITTING);
    row.past.exams.insert(ExamId(5));
    row.past.people.insert(3);
    let golden = "0101 00 0105 12 3a300000 01000000 00000000 10000000 0300 09 010108 01010107 010506 010204";
    assert_eq!(
        protocol::codec::encode(&row).unwrap(),
        protocol::codec::golden::bytes(golden)
    );
}
