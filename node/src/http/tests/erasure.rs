//! When a node erases somebody who has left its lists.

use protocol::{
    exam::{EntrantsPage, ExamId},
    feed::Document,
    ids::SittingId,
    sitting::Sitting,
    time::Instant,
};

use super::node::{EXAM, KEY, Node};
use crate::{
    attempts::eligibility::{self, OVERRUN_MS},
    feed::Feed,
};

#[tokio::test]
async fn a_sitting_that_was_planned_after_somebody_left_does_not_postpone_their_erasure() {
    let directory = tempfile::tempdir().unwrap();
    let node = Node::open(&directory).await;
    let erase = |feed: &Feed, now: Instant| {
        let table = node.attempts.table();
        feed.erase_former_candidates(
            |catalogue, former, last| eligibility::is_needed(catalogue, table, former, last, now),
            |_| Ok(()),
        )
        .unwrap()
    };
    let first = node.feed.catalogue().sittings[&KEY.sitting].clone();
    node.receive(Document::Entrants(EntrantsPage::new(
        ExamId::of(EXAM),
        0,
        Vec::new(),
    )));
    assert_eq!(erase(&node.feed, first.opens), 0);

    let later = first.closes.plus_ms(OVERRUN_MS);
    node.receive(Document::Sitting(Sitting {
        id: SittingId(first.id.0 + 1),
        opens: later,
        closes: later.plus_ms(1),
        ..first
    }));
    let restarted = Feed::open(directory.path()).unwrap();
    assert!(
        restarted
            .catalogue()
            .former_candidates
            .contains_key(&KEY.candidate)
    );
    erase(&restarted, later);
    assert!(restarted.catalogue().former_candidates.is_empty());
    node.stop().await;
}
