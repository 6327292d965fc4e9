//! The roster that earlier releases sent, in a stored feed, in a bundle and on the line.

use std::cell::RefCell;

use protocol::{
    choices::ChoicesPage,
    feed::{NeedsPage, RosterPage},
    hall::SeatsPage,
    needs::Need,
};

use super::*;

/// The four kinds of page, with the revisions 1 to 4. Candidate 1 is on the roster alone, and 2 in the exam too.
fn roster() -> Vec<FeedEntry> {
    let (page, id) = (0, CandidateId(1));
    let seat = Seat {
        label: "Window seat".into(),
        ..Seat::default()
    };
    let all = [
        Document::Roster(RosterPage {
            page,
            candidates: vec![candidate(1, "Asha Kale"), candidate(2, "Vikram")],
        }),
        Document::Needs(NeedsPage {
            page,
            candidates: vec![(id, [Need::Scribe].into())],
        }),
        Document::Seats(SeatsPage {
            page,
            candidates: vec![(id, seat)],
        }),
        Document::Choices(ChoicesPage {
            page,
            candidates: vec![(id, Choices::default())],
        }),
    ];
    let entry = |(document, revision)| FeedEntry {
        revision: Revision(revision),
        document,
    };
    all.into_iter().zip(1..).map(entry).collect()
}

fn later() -> Vec<FeedEntry> {
    let key = FeedEntry {
        revision: Revision(7),
        document: Document::Release(Release {
            paper: PAPER,
            key: [9; 32],
        }),
    };
    let list = page(5, vec![candidate(2, "Vikram")]);
    vec![list, announce(6, &Bytes::from_static(b"sealed")), key]
}

fn assert_has_only_the_later_documents(feed: &Feed) {
    let catalogue = feed.catalogue();
    assert_eq!(catalogue.releases[&PAPER], [9; 32]);
    assert_eq!([1, 2].map(|id| catalogue.knows(CandidateId(id))), [false, true]);
    let mut listed = feed.held();
    listed.sort_by_key(|one| one.revision);
    assert_eq!(listed, later().iter().map(HeldDocument::of).collect::<Vec<_>>());
}

fn assert_no_trace(data: &Path) {
    for file in std::fs::read_dir(data.join("feed")).unwrap() {
        let path = file.unwrap().path();
        let bytes = std::fs::read(&path).unwrap();
        let text = String::from_utf8_lossy(&bytes);
        assert!(
            !text.contains("Asha Kale") && !text.contains("Window seat"),
            "{path:?}"
        );
    }
}

#[test]
fn a_stored_roster_is_erased_with_its_photos_and_every_later_document_stays() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path();
    let stored = [roster(), later()].concat().into_iter().map(Stored::from);
    let (mut file, _) = DocumentFile::open(&data.join("feed")).unwrap();
    file.write_anew(&stored.map(|one| (one.key(), one)).collect())
        .unwrap();
    let peeked = Feed::peek(data).unwrap();
    assert!(peeked.releases.contains_key(&PAPER) && !peeked.knows(CandidateId(1)));

    assert_has_only_the_later_documents(&Feed::open(data).unwrap());
    assert_eq!(DocumentFile::open(&data.join("feed")).unwrap().1.len(), 3);
    let (feed, photos) = (Feed::open(data).unwrap(), RefCell::new(Vec::new()));
    let erase_photo = |id| {
        photos.borrow_mut().push(id);
        Ok(())
    };
    feed.erase_former_candidates(|_, _, _| false, erase_photo)
        .unwrap();
    assert_eq!(photos.into_inner(), [CandidateId(1)]);
    assert_no_trace(data);
    assert_has_only_the_later_documents(&Feed::open(data).unwrap());
}

#[test]
fn a_roster_in_a_bundle_or_on_the_line_is_not_stored() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    let origin = Origin {
        made: Instant(9),
        revision: Revision(9),
    };
    for changed in [3, 0] {
        let imported = feed.import(origin, [roster(), later()].concat(), origin.made);
        assert_eq!(imported.unwrap(), (Age::Latest, changed));
    }
    feed.store(roster()).unwrap();
    feed.reconcile([roster(), later()].concat(), &[]).unwrap();
    assert_has_only_the_later_documents(&feed);
    assert_no_trace(directory.path());
}
