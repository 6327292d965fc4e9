//! Signed editions of answer sheets: what they close, and that they outlast a restored centre.

use protocol::exam::{EditionNotice, ExamId, SignedEdition};

use super::*;

const SITTING: SittingId = SittingId(7);

fn sitting(order_secret: Hash) -> Sitting {
    Sitting {
        id: SITTING,
        title: "Morning".into(),
        paper: PAPER,
        opens: Instant(0),
        closes: Instant(10),
        duration_ms: 10,
        districts: vec![DistrictId(1)],
        batch: String::new(),
        order_secret,
    }
}

fn entry(revision: u64, document: Document) -> FeedEntry {
    let revision = Revision(revision);
    FeedEntry { revision, document }
}

fn closing(revision: u64) -> FeedEntry {
    let edition = SignedEdition::new(ExamId(1), 1, Hash([5; 32]));
    let notice = EditionNotice::new(edition, [&sitting(Hash::ZERO)]);
    entry(revision, Document::Edition(notice))
}

fn closed(directory: &Path) -> Feed {
    let feed = Feed::open(directory).unwrap();
    feed.store(vec![entry(40, Document::Sitting(sitting(Hash::ZERO)))])
        .unwrap();
    assert!(!feed.catalogue().is_closed(SITTING));
    feed.store(vec![closing(41)]).unwrap();
    assert!(feed.catalogue().is_closed(SITTING));
    feed
}

#[test]
fn a_closing_that_the_centre_lost_is_kept_and_named_until_it_is_taken_back() {
    let directory = tempfile::tempdir().unwrap();
    let key = closing(41).document.key();
    // A bundle of the restored centre lacks the sitting too.
    let origin = Origin {
        made: Instant(20_000),
        revision: Revision(50),
    };
    let bundle = vec![page(30, vec![candidate(1, "Asha")])];
    closed(directory.path())
        .import(origin, bundle, origin.made)
        .unwrap();

    let feed = Feed::open(directory.path()).unwrap();
    let named = || feed.held().into_iter().find(|one| one.key == key).unwrap();
    assert!(feed.catalogue().lapsed.contains(&SITTING) && feed.catalogue().is_closed(SITTING));
    assert_eq!(
        (named().revision, feed.catalogue().revision),
        (Revision(0), Revision(30))
    );
    let before = feed.catalogue().cache_key();
    feed.reconcile(Vec::new(), &[key]).unwrap();
    assert_eq!(feed.catalogue().cache_key(), before, "that is no second restore");

    feed.store(vec![closing(33)]).unwrap();
    assert_eq!(named(), HeldDocument::of(&closing(33)));
    assert!(feed.catalogue().is_closed(SITTING));
}

#[test]
fn another_sitting_under_a_closed_ones_number_is_open() {
    let directory = tempfile::tempdir().unwrap();
    let feed = closed(directory.path());
    let another = entry(31, Document::Sitting(sitting(Hash([1; 32]))));
    feed.reconcile(vec![another], &[closing(41).document.key()])
        .unwrap();
    assert!(!feed.catalogue().is_closed(SITTING));
}
