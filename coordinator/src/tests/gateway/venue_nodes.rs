//! What a venue's node gets beside its feed: its own bundle, and the places of those who come to it by mistake. And what a node gets of
//! past sittings.

use link::Connection;
use protocol::{
    bundle::{BundleReader, Part},
    feed::{Document, DocumentKey, FeedEntry, HeldDocument},
    hash::Hash,
    ids::{CandidateId, DistrictId, Revision, SittingId},
    wire::{
        centre::{BlobAnswer, FeedMessage, Open},
        whereabouts::Whereabouts,
    },
};
use state::{Command, SubjectCommand, retirement::RetirementCommand};

use super::steps::{self, Linked, PAPER, open, receive};
use crate::harness::{Cluster, Node};

const PUNE: DistrictId = DistrictId(1);

/// Two candidates of an exam, in two venues of Pune that have one seat each. Gives the district's node, and that of Modern College.
async fn seated(cluster: &Cluster) -> (Node, Node) {
    let applicants = cluster.file("list.csv", "number,name,district\n1,Asha,Pune\n2,Meera,Pune\n");
    let venues = "district,venue,address,hall,seats\nPune,Modern College,Shivajinagar,Lab,1\nPune,Other School,Kothrud,Lab,1\n";
    let (venues, paper) = (
        cluster.file("venues.csv", venues),
        cluster.file("paper.csv", PAPER),
    );
    let codes = cluster.path("codes.csv").display().to_string();
    for command in [
        "district add Pune".to_owned(),
        "exam create tet --title TET".to_owned(),
        format!("paper import {paper} --title Sample"),
        "sitting create --exam tet --paper 1v1 --title Morning --opens +48h --closes +2h --duration 60m"
            .to_owned(),
        format!("candidate import {applicants} --exam tet --codes {codes}"),
        format!("venue import {venues}"),
        "exam allot tet --seed 7 --spare 0".to_owned(),
    ] {
        assert_eq!(
            cluster.ctl(&command.split(' ').collect::<Vec<_>>()).await,
            0,
            "{command}"
        );
    }
    cluster.until(|state| state.has_site_keys().then_some(())).await;
    let own = cluster.node_token("pune-1", "Pune").await;
    let venues = cluster.venue_token("modern-1", "Pune", "Modern College").await;
    (
        cluster.join_node(&own).await.unwrap(),
        cluster.join_node(&venues).await.unwrap(),
    )
}

/// The recipients of a bundle, and the documents that this node reads in it.
async fn bundle(cluster: &Cluster, flags: &[&str], node: &Node) -> (Vec<String>, Vec<Document>) {
    let out = cluster.path("out.bundle").display().to_string();
    assert_eq!(
        cluster
            .ctl(&[&["district", "bundle", "Pune", "--out", &out], flags].concat())
            .await,
        0
    );
    let credentials = node.joined.credentials.as_ref().unwrap();
    let mut reader = BundleReader::open(std::fs::File::open(out).unwrap(), &credentials.cluster).unwrap();
    let head = reader.head().clone();
    let key = head
        .key_for(&credentials.endorsement.endorsement, &node.signing)
        .unwrap();
    let mut documents = Vec::new();
    while let Some(piece) = reader.next_piece().unwrap() {
        if let Part::Document(entry) = piece.decrypt(&key).unwrap() {
            documents.push(entry.document);
        }
    }
    (
        head.header.recipients.into_iter().map(|one| one.name).collect(),
        documents,
    )
}

/// The one candidate among these documents, and their venue.
fn only_entrant(documents: &[Document]) -> (CandidateId, String) {
    let entrants = documents.iter().flat_map(|document| match document {
        Document::Entrants(page) => page.entrants.as_slice(),
        _ => &[],
    });
    let [one] = entrants.collect::<Vec<_>>()[..] else {
        panic!("not one candidate in {documents:?}")
    };
    (one.candidate.id, one.seat.hall.centre.clone())
}

async fn ask(link: &Connection, candidate: CandidateId, code_hash: Hash) -> Option<Whereabouts> {
    receive(&mut open(link, Open::Whereabouts { candidate, code_hash }).await).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_leads_only_to_a_public_address_of_a_districts_own_node() {
    let cluster = Cluster::start().await;
    let (district, venue) = seated(&cluster).await;
    let centre = cluster.running.centre();
    let move_to = async |node: &Node, host: &str| {
        let place = protocol::wire::centre::NewPlace {
            link_address: format!("{host}:7411"),
            public_url: format!("https://{host}"),
            https_names: Vec::new(),
            https_csr: None,
        };
        let link = cluster.link(&node.identity).await.unwrap();
        let _: protocol::wire::centre::MoveAnswer =
            receive(&mut open(&link, Open::Move(Box::new(place))).await).await;
    };
    let urls_told_at = async |node: &Node| {
        let (link, mut urls) = (cluster.link(&node.identity).await.unwrap(), Vec::new());
        for candidate in [1, 2].map(CandidateId) {
            let code_hash = centre.read(|state| state.code_hash(candidate)).unwrap();
            let mut stream = open(&link, Open::Whereabouts { candidate, code_hash }).await;
            if receive::<Option<Whereabouts>>(&mut stream).await.is_some() {
                urls.push(receive::<Option<String>>(&mut stream).await);
            }
        }
        urls
    };
    move_to(&venue, "modern.example.org").await;
    move_to(&district, "192.168.1.11").await;
    assert_eq!(urls_told_at(&district).await, [None]);
    assert_eq!(urls_told_at(&venue).await, [None]);
    assert!(centre.read(state::State::listed_exam_servers).is_empty());
    move_to(&district, "pune.example.org").await;
    assert_eq!(urls_told_at(&venue).await, [None], "nobody has approved it");
    let approve = ["portal", "links", "--approve", "https://pune.example.org"];
    assert_eq!(cluster.ctl(&approve).await, 0);
    assert_eq!(
        urls_told_at(&venue).await,
        [Some("https://pune.example.org".to_owned())]
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_venue_gets_its_own_bundle_and_learns_another_seat_only_from_the_right_code() {
    let cluster = Cluster::start().await;
    let (district, venue) = seated(&cluster).await;
    let (readers, documents) = bundle(&cluster, &["--venue", "modern college"], &venue).await;
    let (own, at) = only_entrant(&documents);
    assert_eq!(
        (readers, at.as_str()),
        (vec!["modern-1".to_owned()], "Modern College")
    );
    assert!(
        documents
            .iter()
            .any(|one| one.key() == DocumentKey::Gate(SittingId(1)))
    );
    let (readers, documents) = bundle(&cluster, &[], &district).await;
    let (other, at) = only_entrant(&documents);
    assert_eq!(
        (readers, at.as_str()),
        (vec!["pune-1".to_owned()], "Other School")
    );
    assert!(!format!("{documents:?}").contains("modern-1"));
    let out = cluster.path("refused.bundle").display().to_string();
    for name in ["Other School", "Nowhere"] {
        assert_ne!(
            cluster
                .ctl(&["district", "bundle", "Pune", "--venue", name, "--out", &out])
                .await,
            0
        );
    }

    let link = cluster.link(&venue.identity).await.unwrap();
    let code_of = |id| {
        cluster
            .running
            .centre()
            .read(|state| state.code_hash(id))
            .unwrap()
    };
    let told = ask(&link, other, code_of(other)).await.unwrap();
    let told = [told.district, told.venue, told.address, told.hall, told.seat];
    assert_eq!(told, ["Pune", "Other School", "Kothrud", "Lab", "1"]);
    for (id, hash) in [
        (other, code_of(own)),
        (own, code_of(own)),
        (CandidateId(99), Hash::ZERO),
    ] {
        assert_eq!(ask(&link, id, hash).await, None);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_retired_sitting_is_not_called_lost_and_leaves_bundles() {
    let Linked { cluster, node, link } = Linked::start().await;
    let centre = cluster.running.centre().clone();
    steps::plan(&cluster, "past", PAPER, 3 * 365 * 24).await;
    cluster.run_all(&["paper release 2v1", "exam close past"]).await;
    let past = DocumentKey::Sitting(SittingId(2));
    cluster.until(|state| state.has_site_keys().then_some(())).await;
    let held = centre.read(|state| state.feed(PUNE, Revision(0), usize::MAX));
    let review = SubjectCommand::Retirement(RetirementCommand::Review(PUNE));
    centre.propose("test", Command::Subject(review)).await.unwrap();

    let mut stream = open(&link, Open::Follow(held.iter().map(HeldDocument::of).collect())).await;
    let mut came: Vec<FeedEntry> = Vec::new();
    loop {
        match receive(&mut stream).await {
            FeedMessage::Instead(entry) | FeedMessage::Entry(entry) => came.push(*entry),
            FeedMessage::Gone(keys) => panic!("{keys:?} are called lost"),
            FeedMessage::AsOf(_) | FeedMessage::UpToDate(_) => break,
        }
    }
    let retires = |entry: &FeedEntry| matches!(&entry.document, Document::Retired(list) if list.covers(past));
    assert!(came.iter().any(retires));

    let (_, carried) = bundle(&cluster, &[], &node).await;
    assert!(carried.iter().all(|one| one.key() != past));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_fetches_its_own_sites_bundle_without_papers_and_not_without_end() {
    let cluster = Cluster::start().await;
    let (_, node) = seated(&cluster).await;
    // It is made only once the sitting's gates are there.
    let carried = bundle(&cluster, &["--venue", "Modern College"], &node).await.1;
    let link = cluster.link(&node.identity).await.unwrap();
    let fetch = async || {
        let (mut stream, mut file) = (open(&link, Open::Bundle).await, Vec::new());
        loop {
            match receive(&mut stream).await {
                BlobAnswer::Chunk(chunk) => file.extend_from_slice(&chunk),
                BlobAnswer::End => return Some(file),
                BlobAnswer::Unknown => return None,
            }
        }
    };
    let file = fetch().await.unwrap();
    let keys = &node.joined.credentials.as_ref().unwrap().cluster;
    let mut reader = BundleReader::open(&file[..], keys).unwrap();
    while reader.next_piece().unwrap().is_some() {}
    let header = &reader.head().header;
    assert_eq!(header.recipient_names(), ["modern-1"]);
    assert_eq!((header.contents.candidates, header.contents.papers), (1, 0));
    assert_eq!(header.documents as usize, carried.len());
    let mut given = 1;
    while fetch().await.is_some() {
        given += 1;
        assert!(given < 100, "there is no limit");
    }
    cluster.stop().await;
}
