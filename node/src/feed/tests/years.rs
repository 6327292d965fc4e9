//! A feed that has grown for years.

use protocol::{
    codec,
    feed::{Document, DocumentKey, FeedEntry, HeldDocument, RosterPage},
    hall::{Hall, Seat, SeatsPage},
    ids::{CandidateId, Revision, SittingId},
    limits::ROSTER_PAGE_MAX,
    roster::Candidate,
    wire::centre::Open,
};

use super::candidate;
use crate::feed::Feed;

fn roster(revision: u64, page: u32, ids: &[u32]) -> FeedEntry {
    let one = |id: &u32| Candidate {
        batch: format!("year {page}"),
        ..candidate(*id, "Asha")
    };
    let candidates = ids.iter().map(one).collect();
    FeedEntry {
        revision: Revision(revision),
        document: Document::Roster(RosterPage { page, candidates }),
    }
}

fn hall() -> Hall {
    Hall {
        centre: "School".into(),
        name: "Lab".into(),
    }
}

fn seats(revision: u64, page: u32, ids: &[u32]) -> FeedEntry {
    let seat = |id: &u32| {
        (
            CandidateId(*id),
            Seat {
                hall: hall(),
                label: id.to_string(),
            },
        )
    };
    let candidates = ids.iter().map(seat).collect();
    FeedEntry {
        revision: Revision(revision),
        document: Document::Seats(SeatsPage { page, candidates }),
    }
}

fn batch(feed: &Feed, name: &str) -> Vec<u32> {
    feed.catalogue()
        .candidates
        .of_batch(name)
        .map(|one| one.id.0)
        .collect()
}

#[test]
fn earlier_years_stay_encoded_and_other_documents_rebuild_no_index() {
    let directory = tempfile::tempdir().unwrap();
    let earlier = vec![roster(1, 0, &[9, 1]), seats(2, 0, &[9])];
    Feed::open(directory.path()).unwrap().store(earlier).unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store(vec![roster(3, 1, &[5]), seats(4, 1, &[5])]).unwrap();
    let before = feed.catalogue();
    assert_eq!(batch(&feed, "year 1"), [5]);
    assert_eq!(
        before.listed(None, CandidateId(5)).unwrap().seat.unwrap().label,
        "5"
    );
    assert_eq!(before.members(hall().id(), SittingId(1)), [5, 9].map(CandidateId));
    assert_eq!(
        before.members(Hall::default().id(), SittingId(1)),
        [CandidateId(1)]
    );
    assert_eq!((feed.held().len(), feed.lost_changes().len()), (4, 0));

    let document = Document::Reopenings(Vec::new());
    feed.store(vec![FeedEntry {
        revision: Revision(5),
        document,
    }])
    .unwrap();
    assert!(std::ptr::eq(before.halls(), feed.catalogue().halls()));
    for key in [DocumentKey::Roster(0), DocumentKey::Seats(0)] {
        assert!(!feed.disk().documents[&key].is_decoded(), "{key:?}");
    }
}

#[test]
fn somebody_on_two_pages_counts_once_and_keeps_the_hall_after_leaving() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store(vec![roster(1, 0, &[1, 2]), roster(2, 1, &[2]), seats(3, 1, &[2])])
        .unwrap();
    assert_eq!((batch(&feed, "year 0"), batch(&feed, "")), (vec![1], vec![1, 2]));
    feed.store(vec![roster(4, 0, &[1])]).unwrap();
    assert!(feed.catalogue().former_candidates.is_empty());
    feed.store(vec![roster(5, 1, &[]), seats(6, 1, &[])]).unwrap();
    feed.store(vec![roster(7, 2, &[3])]).unwrap();
    assert_eq!(
        feed.catalogue().former_candidates[&CandidateId(2)].batch,
        "year 1"
    );
    assert_eq!(
        feed.catalogue().members(hall().id(), SittingId(1)),
        [CandidateId(2)]
    );
}

#[test]
fn one_message_names_the_pages_of_four_million_candidates() {
    let page = HeldDocument {
        key: DocumentKey::Choices(u32::MAX),
        revision: Revision(u64::MAX),
        hash: [0xff; 8],
    };
    let kinds = 4;
    let bytes = codec::encode(&Open::Follow(vec![page; kinds * 4_000_000 / ROSTER_PAGE_MAX])).unwrap();
    assert!(bytes.len() <= protocol::limits::MESSAGE_BYTES_MAX);
    codec::decode::<Open>(&bytes).unwrap();
}
