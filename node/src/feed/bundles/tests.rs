mod many_tests;

use bytes::Bytes;
use futures::stream;
use protocol::{
    bundle::{self, Secrets, Snapshot},
    cluster::{ClusterKeys, Endorsement},
    feed::{Document, FeedEntry, PaperNotice},
    hash::Hash,
    ids::{DistrictId, NodeId, PaperId, PaperRef, PaperVersion, Revision},
    outline::Outline,
    wire::peer::BundleAnswer,
};
use store::disk::Reserve;

use super::*;
use crate::testbed::{district, local};

/// Longer than a head, so that a file comes in several chunks.
static PAPER: [u8; 300_000] = [5; 300_000];

fn key(seed: u8) -> SigningKey {
    SigningKey::from_bytes(&[seed; 32])
}

fn cluster() -> ClusterKeys {
    ClusterKeys {
        signing: key(100).verifying_key().to_bytes(),
        sealing: [0; 32],
    }
}

/// Nodes 1 and 2, and a paper.
fn documents() -> Vec<FeedEntry> {
    let mut entries = district(&[(1, local(1)), (2, local(2))]);
    if let Document::Directory(directory) = &mut entries[1].document {
        for node in &mut directory.nodes {
            node.signing_key = key(node.id.0 as u8).verifying_key().to_bytes();
        }
    }
    let paper = PaperRef {
        paper: PaperId(1),
        version: PaperVersion(1),
    };
    let items = std::collections::BTreeMap::new();
    let document = Document::Paper(PaperNotice {
        paper,
        blob: Hash::blake3(&PAPER),
        bytes: PAPER.len() as u32,
        outline: Outline { paper, items },
    });
    let revision = Revision(3);
    entries.push(FeedEntry { revision, document });
    entries
}

fn bundle_of(made: Instant) -> Vec<u8> {
    bundle_for("Pune", documents(), made)
}

fn bundle_for(name: &str, entries: Vec<FeedEntry>, made: Instant) -> Vec<u8> {
    let snapshot = Snapshot {
        district: DistrictId(1),
        district_name: name.into(),
        made,
        revision: entries.iter().map(|one| one.revision).max().unwrap(),
        entries,
        papers: vec![Bytes::from_static(&PAPER)],
    };
    let secrets = Secrets {
        signing: key(100),
        file_key: rand::random(),
        ephemeral: rand::random(),
    };
    bundle::write(snapshot, &cluster(), secrets)
        .unwrap()
        .flatten()
        .collect()
}

/// Node 1, which keeps `high_water` bytes of its disk for answers.
fn node(data: &std::path::Path, high_water: u64) -> Bundles {
    let endorsement = Endorsement {
        cluster: cluster().id(),
        node: NodeId(1),
        district: DistrictId(1),
        signing_key: key(1).verifying_key().to_bytes(),
    };
    let reserve = Reserve {
        high_water,
        ballast: 0,
        part_of_disk: 1,
        refused: "answers",
    };
    Bundles::open(Deps {
        data: data.to_owned(),
        credentials: Some(Credentials {
            cluster: cluster(),
            endorsement: endorsement.sign(&key(100)),
        }),
        signing_key: key(1),
        feed: Feed::open(data).unwrap(),
        time: DistrictTime::open(&data.join("time"), Arc::new(daemon::SystemClock)).unwrap(),
        disk: Disk::open(data, reserve),
    })
}

async fn import(bundles: &Bundles, file: &[u8]) -> Result<Imported, ImportError> {
    let chunks = file.chunks(10_000).map(|chunk| Ok(Bytes::copy_from_slice(chunk)));
    bundles.import(stream::iter(chunks)).await
}

fn files(data: &std::path::Path) -> Vec<(PathBuf, u64)> {
    let entries = ["feed", "blobs"].map(|name| std::fs::read_dir(data.join(name)).unwrap());
    let entries = entries.into_iter().flatten().map(Result::unwrap);
    entries
        .map(|entry| (entry.path(), entry.metadata().unwrap().len()))
        .collect()
}

#[tokio::test]
async fn a_file_that_is_refused_leaves_nothing_behind() {
    let (data, file) = (tempfile::tempdir().unwrap(), bundle_of(Instant(1)));
    let bundles = node(data.path(), 0);
    let before = files(data.path());
    let mut damaged = file.clone();
    *damaged.last_mut().unwrap() ^= 1;
    for (bytes, words) in [
        (&damaged[..], "damaged"),
        (&file[..file.len() - 1], "cut off"),
        (&[&file[..], &PAPER].concat(), "damaged"),
        (&PAPER, "not a bundle"),
    ] {
        let error = import(&bundles, bytes).await.unwrap_err().to_string();
        assert!(error.contains(words), "{error}");
    }
    let full = import(&node(data.path(), u64::MAX), &file).await;
    assert!(matches!(full, Err(ImportError::NoRoom(_))));
    assert_eq!(files(data.path()), before);
    assert!(!bundles.shared.deps.time.is_in_question());

    let imported = import(&bundles, &file).await.unwrap();
    assert_eq!((imported.documents_changed, imported.papers_added), (3, 1));
    bundles.shared.deps.feed.leave().unwrap();
    assert!(matches!(import(&bundles, &file).await, Err(ImportError::Removed)));
}

#[tokio::test]
async fn an_older_bundle_still_brings_a_paper_that_was_only_announced() {
    let (data, file) = (tempfile::tempdir().unwrap(), bundle_of(Instant(1)));
    let bundles = node(data.path(), 0);
    let feed = &bundles.shared.deps.feed;
    let later = Origin {
        made: Instant(1_000_000),
        revision: Revision(3),
    };
    feed.import(later, documents(), bundles.now()).unwrap();
    assert_eq!(bundles.consider(NodeId(2), &file), BundleAnswer::Wanted);
    let imported = import(&bundles, &file).await.unwrap();
    assert_eq!(
        (imported.older, imported.documents_changed, imported.papers_added),
        (true, 0, 1)
    );
    assert_eq!(feed.blob(Hash::blake3(&PAPER)).unwrap(), &PAPER[..]);
}

#[tokio::test]
async fn a_bundle_is_wanted_once_and_only_from_a_node_that_it_is_for() {
    let (data, file) = (tempfile::tempdir().unwrap(), bundle_of(Instant(1_000_000)));
    let bundles = node(data.path(), 0);
    assert!(matches!(
        bundles.consider(NodeId(8), &file),
        BundleAnswer::Refused(_)
    ));
    assert_eq!(bundles.consider(NodeId(2), &file), BundleAnswer::Wanted);
    import(&bundles, &file).await.unwrap();

    let restarted = node(data.path(), 0);
    assert_eq!(restarted.consider(NodeId(2), &file), BundleAnswer::Held);
    assert_eq!(
        restarted.consider(NodeId(2), &bundle_of(Instant(1))),
        BundleAnswer::Held
    );
    assert_eq!(
        restarted.consider(NodeId(2), &bundle_of(Instant(2_000_000))),
        BundleAnswer::Wanted
    );
}

#[tokio::test]
async fn a_node_that_never_had_the_time_asks_for_it_and_takes_none_before_its_bundle() {
    for (ahead_ms, is_confirmed) in [(-3_600_000, true), (3_600_000, false)] {
        let data = tempfile::tempdir().unwrap();
        let bundles = node(data.path(), 0);
        import(&bundles, &bundle_of(bundles.now().plus_ms(ahead_ms)))
            .await
            .unwrap();
        for bundles in [bundles, node(data.path(), 0)] {
            let time = &bundles.shared.deps.time;
            assert!(time.is_in_question());
            assert_eq!(time.confirm().is_ok(), is_confirmed);
        }
    }
}

#[tokio::test]
async fn the_bundle_of_a_venue_in_the_same_district_is_refused_by_name() {
    let data = tempfile::tempdir().unwrap();
    let (bundles, mut theirs) = (node(data.path(), 0), documents());
    if let Document::Directory(directory) = &mut theirs[1].document {
        directory.nodes.remove(0);
    }
    let file = bundle_for("Modern College (Pune)", theirs, Instant(1));
    let refusal = async || import(&bundles, &file).await.unwrap_err().to_string();
    assert!(
        refusal()
            .await
            .contains("for Modern College (Pune): only pune-2 can read it")
    );
    import(&bundles, &bundle_of(Instant(1))).await.unwrap();
    assert!(
        refusal()
            .await
            .contains("for Modern College (Pune), and this exam server serves Pune")
    );
}

#[tokio::test]
async fn the_kept_bundle_is_discarded_only_once_newer_documents_have_come() {
    let data = tempfile::tempdir().unwrap();
    let bundles = node(data.path(), 0);
    import(&bundles, &bundle_of(Instant(1))).await.unwrap();
    bundles.discard_outdated().unwrap();
    assert!(bundles.kept_path().exists());
    let emptied = crate::feed::tests::page(4, Vec::new());
    bundles.shared.deps.feed.store(vec![emptied]).unwrap();
    bundles.discard_outdated().unwrap();
    assert!(!bundles.kept_path().exists());
}
