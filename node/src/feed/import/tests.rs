use protocol::{
    exam::batch_of,
    feed::{Document, FeedEntry, Withdrawal},
    ids::{DistrictId, SittingId},
    sitting::Sitting,
};

use super::*;
use crate::feed::tests::{PAPER, candidate, name_of, page};

const MINUTE: i64 = 60_000;
const NOW: Instant = Instant(1_000 * MINUTE);

fn list(revision: u64, name: &str) -> FeedEntry {
    page(revision, vec![candidate(1, name)])
}

fn sitting(revision: u64) -> FeedEntry {
    let sitting = Sitting {
        id: SittingId(1),
        title: "Exam".into(),
        paper: PAPER,
        opens: Instant(0),
        closes: Instant(1),
        duration_ms: 1,
        districts: vec![DistrictId(1)],
        batch: batch_of("tet"),
        order_secret: Hash::ZERO,
    };
    FeedEntry {
        revision: Revision(revision),
        document: Document::Sitting(sitting),
    }
}

fn withdrawal(revision: u64) -> FeedEntry {
    let reason = "leaked".into();
    FeedEntry {
        revision: Revision(revision),
        document: Document::Withdrawal(Withdrawal { paper: PAPER, reason }),
    }
}

/// A node's feed that is opened anew for each step, so that only what is on its disk counts.
struct Node(tempfile::TempDir);

impl Node {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn feed(&self) -> Feed {
        Feed::open(self.0.path()).unwrap()
    }

    fn imports(&self, minute: i64, entries: &[FeedEntry]) -> (Age, usize) {
        let origin = Origin {
            made: Instant(minute * MINUTE),
            revision: entries.iter().map(|entry| entry.revision).max().unwrap(),
        };
        self.feed().import(origin, entries.to_vec(), NOW).unwrap()
    }

    /// The line brings these, takes those away, and says that this is all.
    fn follows(&self, minute: i64, entries: &[FeedEntry], gone: &[DocumentKey]) {
        let feed = self.feed();
        feed.reconcile(entries.to_vec(), gone).unwrap();
        feed.complete_at(Instant(minute * MINUTE));
    }

    fn name(&self) -> String {
        name_of(&self.feed(), 1)
    }

    fn has_withdrawal(&self) -> bool {
        self.feed().catalogue().withdrawn.contains_key(&PAPER)
    }

    fn has_lapsed_sitting(&self) -> bool {
        self.feed().catalogue().lapsed.contains(&SittingId(1))
    }
}

#[test]
fn a_newer_bundle_is_taken_once_and_an_older_one_undoes_nothing() {
    let (old, new) = ([list(1, "Asha")], [list(2, "Aasha"), withdrawal(3)]);
    // Minutes apart, and in the same instant.
    for (then, age) in [(20, Age::Outdated), (10, Age::Overlapping)] {
        let node = Node::new();
        assert_eq!(node.imports(10, &old), (Age::Latest, 1));
        assert_eq!(node.imports(then, &new), (Age::Latest, 2));
        assert_eq!(node.imports(then, &new), (Age::Latest, 0));
        assert_eq!(node.imports(10, &old), (age, 0));
        assert_eq!((node.name().as_str(), node.has_withdrawal()), ("Aasha", true));
    }
}

#[test]
fn an_older_bundle_does_not_undo_what_came_by_the_line() {
    let node = Node::new();
    node.follows(20, &[list(2, "Aasha"), withdrawal(3)], &[]);
    assert_eq!(node.imports(10, &[list(1, "Asha")]), (Age::Outdated, 0));
    assert_eq!((node.name().as_str(), node.has_withdrawal()), ("Aasha", true));
}

#[test]
fn a_bundle_fills_the_gaps_that_a_broken_line_left_and_keeps_what_is_newer() {
    let node = Node::new();
    node.follows(5, &[list(1, "Asha")], &[]);
    // No word followed that this is all.
    node.feed().store(vec![withdrawal(9)]).unwrap();
    assert_eq!(
        node.imports(10, &[list(2, "Aasha"), sitting(3)]),
        (Age::Overlapping, 2)
    );
    assert_eq!((node.name().as_str(), node.has_withdrawal()), ("Aasha", true));
}

#[test]
fn the_bundle_of_a_restored_centre_counts_although_its_revisions_are_lower() {
    let node = Node::new();
    let lost = [list(7, "Aasha"), sitting(8)];
    node.imports(10, &lost);
    assert_eq!(
        node.imports(20, &[list(1, "Asha"), withdrawal(2)]),
        (Age::Latest, 3)
    );
    assert_eq!(node.imports(10, &lost), (Age::Outdated, 0));
    assert_eq!(node.name(), "Asha");
    assert!(node.has_withdrawal() && node.has_lapsed_sitting());
    // The centre has taken the sitting back.
    node.imports(30, &[list(1, "Asha"), withdrawal(2), sitting(3)]);
    assert!(!node.has_lapsed_sitting());
}

#[test]
fn a_bundle_from_before_a_restore_does_not_bring_back_what_the_line_took_away() {
    let node = Node::new();
    let lost = [list(7, "Aasha"), sitting(8)];
    node.follows(5, &lost, &[]);
    node.follows(20, &[list(1, "Asha")], &[DocumentKey::Sitting(SittingId(1))]);
    assert_eq!(node.imports(10, &lost), (Age::Outdated, 0));
    assert!(node.name() == "Asha" && node.has_lapsed_sitting());
}

#[test]
fn a_bundle_from_a_clock_that_was_years_ahead_neither_bars_nor_undoes_later_ones() {
    let (node, years_ahead) = (Node::new(), 5_000_000);
    node.imports(years_ahead, &[list(1, "Asha")]);
    assert_eq!(node.imports(20, &[list(2, "Aasha")]), (Age::Latest, 1));
    assert_eq!(
        node.imports(years_ahead, &[list(1, "Asha")]),
        (Age::Overlapping, 0)
    );
}

#[test]
fn an_import_that_the_disk_refuses_changes_nothing_and_can_be_repeated() {
    let node = Node::new();
    let feed = node.feed();
    let origin = Origin {
        made: Instant(MINUTE),
        revision: Revision(1),
    };
    let in_the_way = node.0.path().join("feed/documents.new");
    std::fs::create_dir(&in_the_way).unwrap();
    assert!(feed.import(origin, vec![list(1, "Asha")], NOW).is_err());
    assert_eq!(feed.catalogue().people_count(), 0);
    std::fs::remove_dir(&in_the_way).unwrap();
    assert_eq!(
        feed.import(origin, vec![list(1, "Asha")], NOW).unwrap(),
        (Age::Latest, 1)
    );
    assert_eq!(node.name(), "Asha");
}
