//! A feed that has grown for years.

use protocol::{
    codec,
    exam::{ENTRANTS_PAGE_MAX, Entrant, EntrantsPage, ExamId},
    feed::{Document, DocumentKey, FeedEntry, HeldDocument},
    hall::{Hall, Seat},
    ids::{CandidateId, Revision},
    wire::centre::Open,
};

use super::{candidate, entrant};
use crate::feed::Feed;

fn hall() -> Hall {
    Hall {
        centre: "School".into(),
        name: "Lab".into(),
    }
}

/// Everybody but candidate 1 has a seat. Each person's name is the number of their page.
fn list(revision: u64, (exam, page): (u64, u32), ids: &[u32]) -> FeedEntry {
    let one = |&id: &u32| {
        let (hall, label) = (hall(), id.to_string());
        Entrant {
            seat: if id == 1 {
                Seat::default()
            } else {
                Seat { hall, label }
            },
            ..entrant(candidate(id, &page.to_string()))
        }
    };
    FeedEntry {
        revision: Revision(revision),
        document: Document::Entrants(EntrantsPage::new(
            ExamId(exam),
            page,
            ids.iter().map(one).collect(),
        )),
    }
}

fn members(feed: &Feed, hall: &Hall, exam: u64) -> Vec<u32> {
    let catalogue = feed.catalogue();
    let ids = &catalogue.halls()[&hall.id()].1[&ExamId(exam)];
    ids.iter().map(|id| id.0).collect()
}

#[test]
fn earlier_years_stay_encoded_and_other_documents_rebuild_no_index() {
    let directory = tempfile::tempdir().unwrap();
    let earlier = vec![list(1, (1, 0), &[9, 1, 7])];
    Feed::open(directory.path()).unwrap().store(earlier).unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store(vec![list(2, (2, 0), &[5])]).unwrap();
    let before = feed.catalogue();
    assert_eq!(before.entrant(ExamId(2), CandidateId(5)).unwrap().seat.label, "5");
    assert_eq!(members(&feed, &hall(), 2), [5]);
    assert_eq!(members(&feed, &hall(), 1), [7, 9]);
    assert_eq!(members(&feed, &Hall::default(), 1), [1]);
    assert_eq!((feed.held().len(), feed.lost_changes().len()), (2, 0));

    let document = Document::Reopenings(Vec::new());
    feed.store(vec![FeedEntry {
        revision: Revision(5),
        document,
    }])
    .unwrap();
    assert!(std::ptr::eq(before.halls(), feed.catalogue().halls()));
    assert!(!feed.disk().documents[&DocumentKey::Entrants(ExamId(1), 0)].is_decoded());
}

#[test]
fn somebody_on_two_pages_counts_once_and_keeps_the_hall_after_leaving() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store(vec![list(1, (1, 0), &[1, 2]), list(2, (1, 1), &[2])])
        .unwrap();
    assert_eq!(
        (feed.catalogue().people_count(), members(&feed, &hall(), 1)),
        (2, vec![2])
    );
    feed.store(vec![list(4, (1, 0), &[1])]).unwrap();
    assert!(feed.catalogue().former_candidates.is_empty());
    feed.store(vec![list(5, (1, 1), &[])]).unwrap();
    feed.store(vec![list(7, (1, 2), &[3])]).unwrap();
    assert_eq!(feed.catalogue().former_candidates[&CandidateId(2)].name, "1");
    assert_eq!(members(&feed, &hall(), 1), [2, 3]);
}

#[test]
fn one_message_names_the_pages_of_four_million_candidates() {
    let page = HeldDocument {
        key: DocumentKey::Entrants(ExamId(u64::MAX), u32::MAX),
        revision: Revision(u64::MAX),
        hash: [0xff; 8],
    };
    let bytes = codec::encode(&Open::Follow(vec![page; 4_000_000 / ENTRANTS_PAGE_MAX])).unwrap();
    assert!(bytes.len() <= protocol::limits::MESSAGE_BYTES_MAX);
    codec::decode::<Open>(&bytes).unwrap();
}
