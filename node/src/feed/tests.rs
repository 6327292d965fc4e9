//! The feed against a coordinator that speaks the protocol.

mod editions;
mod old_roster;
pub(super) mod retired_tests;
mod shared_line;
mod years;

use std::{sync::Arc, time::Duration};

use daemon::Tasks;
use link::PeerName;
use protocol::{
    choices::Choices,
    exam::{Entrant, EntrantsPage, ExamId, batch_of},
    feed::{Document, PaperNotice, Release},
    hall::Seat,
    ids::{CandidateId, DistrictId, PaperId, PaperRef, PaperVersion, SittingId},
    limits::BLOB_CHUNK_BYTES,
    needs::Needs,
    outline::Outline,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use super::*;
use crate::testbed::{Cluster, Coordinator, district, local, tasks, until, uplink_to};

pub(super) const PAPER: PaperRef = PaperRef {
    paper: PaperId(1),
    version: PaperVersion(1),
};

pub(super) fn candidate(number: u32, name: &str) -> Candidate {
    Candidate {
        id: CandidateId(number),
        district: DistrictId(1),
        name: name.to_owned(),
        roll: format!("R{number}"),
        batch: String::new(),
        extra_permille: 0,
        code_hash: Hash::ZERO,
    }
}

pub(super) fn exam() -> ExamId {
    ExamId::of("tet")
}

pub(crate) fn entrant(candidate: Candidate) -> Entrant {
    Entrant::new(
        candidate,
        None,
        Seat::default(),
        Choices::default(),
        Needs::default(),
    )
}

pub(super) fn name_of(feed: &Feed, number: u32) -> String {
    feed.catalogue().person(CandidateId(number)).unwrap().name.clone()
}

pub(super) fn page(revision: u64, candidates: Vec<Candidate>) -> FeedEntry {
    let entrants = candidates.into_iter().map(entrant).collect();
    FeedEntry {
        revision: Revision(revision),
        document: Document::Entrants(EntrantsPage::new(exam(), 0, entrants)),
    }
}

pub(super) fn announce(revision: u64, blob: &Bytes) -> FeedEntry {
    let notice = PaperNotice {
        paper: PAPER,
        blob: Hash::blake3(blob),
        bytes: blob.len() as u32,
        outline: Outline {
            paper: PAPER,
            items: std::collections::BTreeMap::new(),
        },
    };
    FeedEntry {
        revision: Revision(revision),
        document: Document::Paper(notice),
    }
}

fn follow(cluster: &Cluster, feed: &Feed, coordinator: &Coordinator) -> Tasks {
    let tasks = tasks();
    let endpoint = cluster.endpoint(PeerName::Node(1), 0);
    let uplink = uplink_to(&[coordinator.address], endpoint, &tasks);
    let papers = PeerPapers::new(protocol::ids::NodeId(1), feed.clone(), uplink, Arc::new(Vec::new));
    start(&Settings { retry_ms: 10 }, papers, &tasks);
    tasks
}

#[tokio::test(flavor = "multi_thread")]
async fn what_came_is_served_after_a_restart_with_the_wan_cut() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    let blob = Bytes::from(vec![5; 2 * BLOB_CHUNK_BYTES + 999]);
    coordinator.held(|held| {
        held.documents = district(&[(1, local(1))]);
        held.documents
            .push(page(3, vec![candidate(1, "Asha"), candidate(2, "Vikram")]));
        held.documents.push(announce(4, &blob));
        held.blobs.insert(Hash::blake3(&blob), blob.clone());
        // Every stream ends after one chunk.
        held.chunks_max = Some(1);
    });
    let feed = Feed::open(directory.path()).unwrap();
    assert!(feed.catalogue().district.is_none());
    let tasks = follow(&cluster, &feed, &coordinator);
    let hash = Hash::blake3(&blob);
    until("two chunks came", || {
        coordinator.held(|held| held.blob_offsets.len() > 2)
    })
    .await;
    coordinator.held(|held| held.chunks_max = None);
    until("the paper is here", || feed.blob(hash).is_some()).await;
    let chunk = BLOB_CHUNK_BYTES as u64;
    coordinator.held(|held| {
        assert!(
            held.blob_offsets.starts_with(&[0, chunk, 2 * chunk]),
            "{:?}",
            held.blob_offsets
        );
    });
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
    drop((feed, coordinator));

    let again = Feed::open(directory.path()).unwrap();
    let catalogue = again.catalogue();
    assert_eq!(catalogue.revision, Revision(4));
    assert_eq!(name_of(&again, 2), "Vikram");
    assert_eq!(catalogue.papers[&PAPER].blob, hash);
    assert_eq!(again.blob(hash), Some(blob));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_replaces_what_it_changes_and_readers_are_told() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    coordinator
        .held(|held| held.documents = vec![page(1, vec![candidate(1, "Asha"), candidate(2, "Vikram")])]);
    let feed = Feed::open(directory.path()).unwrap();
    let mut changes = feed.changes();
    let tasks = follow(&cluster, &feed, &coordinator);
    changes
        .wait_for(|revision| *revision == Revision(1))
        .await
        .unwrap();
    let before = feed.catalogue();

    let release = Document::Release(Release {
        paper: PAPER,
        key: [9; 32],
    });
    coordinator.held(|held| {
        held.documents.push(FeedEntry {
            revision: Revision(2),
            document: release,
        });
    });
    changes
        .wait_for(|revision| *revision == Revision(2))
        .await
        .unwrap();
    assert_eq!(feed.catalogue().releases[&PAPER], [9; 32]);
    assert!(before.shares_lists(&feed.catalogue()), "the list did not change");

    coordinator.held(|held| held.documents.push(page(3, vec![candidate(2, "Vikram K.")])));
    changes
        .wait_for(|revision| *revision == Revision(3))
        .await
        .unwrap();
    assert_eq!(feed.catalogue().people_count(), 1);
    assert_eq!(name_of(&feed, 2), "Vikram K.");
    assert_eq!(
        before.people_count(),
        2,
        "who holds an old catalogue keeps it whole"
    );
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_feed_goes_on_from_its_revision_at_a_coordinator_that_was_restarted() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    coordinator.held(|held| held.documents = vec![page(1, vec![candidate(1, "Asha")])]);
    let feed = Feed::open(directory.path()).unwrap();
    let mut changes = feed.changes();
    let tasks = follow(&cluster, &feed, &coordinator);
    changes
        .wait_for(|revision| *revision == Revision(1))
        .await
        .unwrap();
    let (held, port) = (Arc::clone(&coordinator.held), coordinator.address.port());
    drop(coordinator);
    held.lock().unwrap().documents = vec![page(2, vec![candidate(1, "Asha"), candidate(5, "Meera")])];
    let _coordinator = Coordinator::start(&cluster, port, held);
    changes
        .wait_for(|revision| *revision == Revision(2))
        .await
        .unwrap();
    assert_eq!(feed.catalogue().people_count(), 2);
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_node_gets_ahead_on_a_line_that_breaks_off_again_and_again() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    coordinator.held(|held| {
        held.documents = district(&[(1, local(1))]);
        held.documents.push(page(3, vec![candidate(1, "Asha")]));
        held.documents.push(announce(4, &Bytes::from_static(b"paper")));
        held.differences_max = Some(1);
    });
    let feed = Feed::open(directory.path()).unwrap();
    let tasks = follow(&cluster, &feed, &coordinator);
    until("all came, one by one", || {
        feed.catalogue().revision == Revision(4)
    })
    .await;
    assert_eq!(feed.catalogue().people_count(), 1);
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}

#[test]
fn a_document_that_is_older_than_what_is_held_changes_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store(vec![page(5, vec![candidate(1, "new")])]).unwrap();
    feed.store(vec![page(4, vec![candidate(1, "old")])]).unwrap();
    assert_eq!(name_of(&feed, 1), "new");
    assert_eq!(feed.catalogue().revision, Revision(5));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_centre_that_was_put_back_is_followed_and_the_sitting_that_it_lost_is_begun_by_nobody() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    let sitting = |id: u32, revision: u64| FeedEntry {
        revision: Revision(revision),
        document: Document::Sitting(Sitting {
            id: SittingId(id),
            title: format!("Sitting {id}"),
            paper: PAPER,
            opens: Instant(0),
            closes: Instant(10),
            duration_ms: 10,
            districts: vec![DistrictId(1)],
            batch: batch_of("tet"),
            order_secret: Hash::ZERO,
        }),
    };
    coordinator.held(|held| {
        held.documents = district(&[(1, local(1))]);
        held.documents
            .push(page(40, vec![candidate(1, "Asha"), candidate(2, "Vikram")]));
        held.documents.push(sitting(7, 41));
    });
    let feed = Feed::open(directory.path()).unwrap();
    let tasks = follow(&cluster, &feed, &coordinator);
    until("all came", || feed.catalogue().revision == Revision(41)).await;
    let (held, port) = (Arc::clone(&coordinator.held), coordinator.address.port());
    drop(coordinator);
    held.lock().unwrap().documents = [
        district(&[(1, local(1))]),
        vec![page(30, vec![candidate(1, "Asha K.")])],
    ]
    .concat();
    let coordinator = Coordinator::start(&cluster, port, held);
    until("what the centre says counts", || name_of(&feed, 1) == "Asha K.").await;
    coordinator.held(|held| held.documents.push(page(31, vec![candidate(1, "Asha Kulkarni")])));
    until("changes are followed", || name_of(&feed, 1) == "Asha Kulkarni").await;
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
    for feed in [&feed, &Feed::open(directory.path()).unwrap()] {
        let catalogue = feed.catalogue();
        assert_eq!(catalogue.revision, Revision(31));
        assert!(!catalogue.knows(CandidateId(2)));
        assert!(
            catalogue.former_candidates.contains_key(&CandidateId(2)),
            "they may sit already"
        );
        assert!(catalogue.sittings.contains_key(&SittingId(7)), "and end it");
        assert!(catalogue.lapsed.contains(&SittingId(7)), "nobody begins");
    }
    // Another is planned, which gets the same number.
    feed.store(vec![sitting(7, 32)]).unwrap();
    assert!(feed.catalogue().lapsed.is_empty());
    assert_eq!(feed.catalogue().revision, Revision(32));
}

#[test]
fn what_somebody_deleted_is_written_anew() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    let blob = Bytes::from_static(b"a sealed paper");
    feed.store(vec![page(5, vec![candidate(1, "Asha")]), announce(6, &blob)])
        .unwrap();
    let hash = Hash::blake3(&blob);
    feed.shared.blobs.append(hash, &blob).unwrap();
    feed.shared.blobs.complete(hash).unwrap();
    for folder in ["feed", "blobs"] {
        std::fs::remove_dir_all(directory.path().join(folder)).unwrap();
    }
    feed.put_back().unwrap();
    let again = Feed::open(directory.path()).unwrap();
    assert_eq!(again.catalogue().people_count(), 1);
    assert_eq!(again.blob(hash), Some(blob));
}

#[test]
fn a_document_that_arrives_after_a_newer_one_changes_the_cache_key() {
    let directory = tempfile::tempdir().unwrap();
    let feed = Feed::open(directory.path()).unwrap();
    feed.store(vec![page(9, vec![candidate(1, "Asha")])]).unwrap();
    let before = feed.catalogue();
    let late = FeedEntry {
        revision: Revision(4),
        document: Document::ExamTitle(ExamId(1), "TET".into()),
    };
    feed.reconcile(vec![late], &[]).unwrap();
    assert_eq!(feed.catalogue().revision, before.revision);
    assert_ne!(feed.catalogue().cache_key(), before.cache_key());
}
