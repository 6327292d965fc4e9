//! Tests that retire by the rule of [`RetiredTests`], without being named.

use bytes::Bytes;
use protocol::{
    exam::{EntrantsPage, ExamId, batch_of},
    feed::{Document, DocumentKey, FeedEntry, RetiredTests, TestNotice},
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperId, Revision, SittingId},
    sitting::Sitting,
    time::Instant,
};

use super::{PAPER, announce, candidate, entrant};
use crate::feed::{Feed, Origin};

const SEALED: Bytes = Bytes::from_static(b"sealed");

fn exam(number: u32) -> ExamId {
    ExamId::of(&format!("test-{number}"))
}

/// The documents of a test whose sitting closes at the time `number`. Its notice has the revision `10 * number`.
pub(in crate::feed) fn documents(number: u32) -> Vec<FeedEntry> {
    let sitting = Sitting {
        id: SittingId(number),
        title: "Morning".into(),
        paper: PAPER,
        opens: Instant(0),
        closes: Instant(number.into()),
        duration_ms: 1,
        districts: vec![DistrictId(1)],
        batch: batch_of(&format!("test-{number}")),
        order_secret: Hash::ZERO,
    };
    let entrant = entrant(candidate(number, "Asha"));
    let all = [
        Document::Test(exam(number), TestNotice::new(true, false, None)),
        Document::ExamTitle(exam(number), "Quiz".into()),
        Document::Entrants(EntrantsPage::new(exam(number), 0, vec![entrant])),
        Document::Sitting(sitting),
    ];
    let entry = |(document, revision)| FeedEntry {
        revision: Revision(revision),
        document,
    };
    let mut entries: Vec<_> = all.into_iter().zip(10 * u64::from(number)..).map(entry).collect();
    entries.push(announce(10 * u64::from(number) + 4, &SEALED));
    entries
}

pub(in crate::feed) fn retired(revision: u64, before: i64, current: &[u32]) -> FeedEntry {
    let current = current.iter().copied().map(exam).collect();
    FeedEntry {
        revision: Revision(revision),
        document: Document::RetiredTests(RetiredTests::new(Instant(before), current)),
    }
}

#[test]
fn a_retired_test_is_unlisted_at_once_and_leaves_the_disk_after_its_logs() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store(documents(1)).unwrap();
    feed.import_paper(&SEALED).unwrap();
    assert!(feed.catalogue().knows(CandidateId(1)));
    feed.store(vec![retired(19, 2, &[])]).unwrap();
    let listed: Vec<_> = feed.held().iter().map(|one| one.key).collect();
    assert_eq!(listed, [DocumentKey::RetiredTests]);
    assert!(!feed.catalogue().knows(CandidateId(1)));

    assert_eq!(feed.forget_retired(|_| true).unwrap(), 1);
    assert!(feed.catalogue().test(exam(1)).is_some() && feed.catalogue().sittings.len() == 1);
    assert_eq!(feed.forget_retired(|_| false).unwrap(), 4);
    assert_eq!(
        feed.erase_former_candidates(|_, _, _| false, |_| Ok(())).unwrap(),
        1
    );
    let reopened = Feed::open(directory.path()).unwrap();
    assert_eq!(reopened.disk().documents.len(), 1);
    assert!(!reopened.has_blob(Hash::blake3(&SEALED)));
}

#[test]
fn a_bundle_tells_a_retired_test_from_one_that_a_restored_centre_has_lost() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store([documents(1), documents(2), documents(7)].concat())
        .unwrap();
    let origin = Origin {
        made: Instant(9),
        revision: Revision(99),
    };
    let bundle = [documents(2), vec![retired(99, 5, &[2])]].concat();
    feed.import(origin, bundle, origin.made).unwrap();
    feed.forget_retired(|_| false).unwrap();
    let catalogue = feed.catalogue();
    assert_eq!(catalogue.lapsed, [SittingId(7)].into());
    assert_eq!(
        [1, 2, 7].map(|number| catalogue.test(exam(number)).is_some()),
        [false, true, true]
    );
    assert!(catalogue.papers.contains_key(&PAPER));
}

#[test]
fn the_boards_paper_is_fetched_before_a_tests() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    let own = Bytes::from_static(b"the board's");
    let mut later = announce(20, &own);
    if let Document::Paper(notice) = &mut later.document {
        notice.paper.paper = PaperId(2);
    }
    feed.store([documents(1), vec![later]].concat()).unwrap();
    assert_eq!(feed.missing_blobs(), [Hash::blake3(&own), Hash::blake3(&SEALED)]);
}

#[test]
fn what_a_node_lists_does_not_grow_even_while_it_keeps_every_log() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    for last in [50_u32, 100, 150, 200] {
        feed.store((last - 49..=last).flat_map(documents).collect())
            .unwrap();
        let list = retired(10 * u64::from(last) + 9, last.into(), &[last]);
        feed.store(vec![list]).unwrap();
        assert_eq!(feed.held().len(), documents(last).len() + 1);
    }
}
