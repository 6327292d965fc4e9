use protocol::{feed::DocumentKey, ids::Revision};

use super::*;

fn keys(world: &World, district: DistrictId, after: Revision) -> Vec<DocumentKey> {
    world
        .state
        .feed(district, after, 1000)
        .iter()
        .map(|entry| entry.document.key())
        .collect()
}

#[test]
fn papers_sittings_and_keys_go_only_where_they_are_needed() {
    let mut world = World::ready();
    world.apply(Command::Release {
        paper: PAPER,
        key: [3; 32],
    });
    let everything = [
        DocumentKey::District,
        DocumentKey::Paper(PAPER),
        DocumentKey::Sitting(SITTING),
        DocumentKey::Release(PAPER),
    ];
    assert_eq!(keys(&world, MUMBAI, Revision(0)), everything);
    assert_eq!(keys(&world, PUNE, Revision(0)), [DocumentKey::District]);
    assert_eq!(keys(&world, DistrictId(99), Revision(0)), []);
}

#[test]
fn a_district_that_gets_an_old_released_paper_learns_it_as_new() {
    let mut world = World::ready();
    world.apply(Command::Release {
        paper: PAPER,
        key: [3; 32],
    });
    let before = world.state.revision();
    world.apply(Command::CreateSitting(sitting(vec![PUNE, MUMBAI])));
    let expected = [
        DocumentKey::Paper(PAPER),
        DocumentKey::Release(PAPER),
        DocumentKey::Sitting(SittingId(2)),
    ];
    assert_eq!(keys(&world, PUNE, before), expected);
    assert_eq!(keys(&world, MUMBAI, before), [DocumentKey::Sitting(SittingId(2))]);
}

#[test]
fn a_feed_that_is_cut_after_each_document_misses_none() {
    let mut world = World::ready();
    world.apply(Command::Release {
        paper: PAPER,
        key: [3; 32],
    });
    world.apply(coordinator(1, "127.0.0.1:1"));
    let whole = world.state.feed(MUMBAI, Revision(0), 1000);
    let mut pieces = Vec::new();
    let mut after = Revision(0);
    while let [entry] = world.state.feed(MUMBAI, after, 1).as_slice() {
        after = entry.revision;
        pieces.push(entry.clone());
    }
    assert_eq!(pieces, whole);
    assert_eq!(after, world.state.revision());
}

#[test]
fn a_paper_of_more_than_500_items_waits_for_level_eight() {
    for (level, items, is_taken) in [
        (7, 500, true),
        (7, 501, false),
        (8, 1_000, true),
        (8, 1_001, false),
    ] {
        let mut world = World::ready();
        world.apply(Command::FinishUpgrade { level });
        world.apply(piece(b"long", 0, b"long"));
        let mut command = publication(world.state.next_paper(None).unwrap(), None, b"long");
        if let Command::PublishPaper { outline, .. } = &mut command {
            outline.items = (1..=items)
                .map(ItemNo)
                .map(|no| {
                    (
                        no,
                        ItemOutline {
                            no,
                            kind: ResponseKind::Number,
                        },
                    )
                })
                .collect();
        }
        let applied = world.state.apply(&Stamped {
            at: Instant(1),
            by: "ops".into(),
            command,
        });
        assert_eq!(
            applied.outcome.is_ok(),
            is_taken,
            "{items} items at level {level}"
        );
    }
}
