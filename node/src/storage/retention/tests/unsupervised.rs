//! A node must remember who has sat an unsupervised test for as long as it is open.

use protocol::{
    exam::{ExamId, batch_of},
    feed::{Document, FeedEntry, TestNotice},
    ids::Revision,
    sitting::Sitting,
};

use super::*;

#[tokio::test]
async fn a_log_stays_while_its_unsupervised_test_is_open() {
    let place = Surroundings::new();
    let run = place.start(0xa);
    let (first, opens) = (run.log.id(), run.time.now());
    run.record(1, started(opens)).await;
    run.record(1, submitted()).await;
    run.stop().await;

    place.clock.advance(DAY * 2);
    let mut run = place.start(0xb);
    run.sweeper.settings.days = 0;
    let sitting = Sitting {
        id: SittingId(1),
        title: String::new(),
        paper: "1v1".parse().unwrap(),
        opens,
        closes: opens.plus_ms(14 * DAY.as_millis() as i64),
        duration_ms: 60_000,
        districts: Vec::new(),
        batch: batch_of("test-a"),
        order_secret: Hash::ZERO,
    };
    let notice = TestNotice::new(true, true, None).unsupervised();
    let documents = [
        Document::Test(ExamId::of("test-a"), notice),
        Document::Sitting(sitting),
    ];
    let entries = (100..).zip(documents).map(|(number, document)| FeedEntry {
        revision: Revision(number),
        document,
    });
    run.sweeper.deps.feed.store(entries.collect()).unwrap();
    place.deliver(&run, first);
    run.copied_by_peer(first);
    assert_eq!(run.sweeper.look().removed_logs, 0);
    place.clock.advance(DAY * 13);
    assert_eq!(run.sweeper.look().removed_logs, 1);
    run.stop().await;
}
