use ed25519_dalek::SigningKey;

use super::*;
use crate::{
    cluster::{ClusterKeys, Endorsement},
    feed::{Directory, Document, NodeEntry, Release},
    ids::{PaperId, PaperRef, PaperVersion},
};

const PUNE: DistrictId = DistrictId(1);
const PAPER_KEY: [u8; 32] = [0xab; 32];
const PAPER: &[u8] = b"the sealed bytes of a paper";

fn key(seed: u8) -> SigningKey {
    SigningKey::from_bytes(&[seed; 32])
}

fn cluster(seed: u8) -> ClusterKeys {
    ClusterKeys {
        signing: key(seed).verifying_key().to_bytes(),
        sealing: [seed; 32],
    }
}

/// Node `n` has the key of seed `n`.
fn node(number: u8, district: DistrictId) -> NodeEntry {
    NodeEntry {
        id: NodeId(number.into()),
        name: format!("node-{number}"),
        district,
        link_address: String::new(),
        candidate_url: String::new(),
        signing_key: key(number).verifying_key().to_bytes(),
    }
}

fn snapshot() -> Snapshot {
    let directory = Directory {
        nodes: vec![node(1, PUNE), node(2, PUNE), node(3, DistrictId(2))],
        coordinators: Vec::new(),
    };
    let paper = PaperRef {
        paper: PaperId(1),
        version: PaperVersion(1),
    };
    let documents = [
        Document::Directory(directory),
        Document::Release(Release {
            paper,
            key: PAPER_KEY,
        }),
    ];
    let entry = |(revision, document)| FeedEntry {
        revision: Revision(revision),
        document,
    };
    Snapshot {
        district: PUNE,
        district_name: "pune".into(),
        made: Instant(1_000),
        revision: Revision(9),
        entries: (1..).zip(documents).map(entry).collect(),
        papers: vec![Bytes::from_static(PAPER)],
    }
}

/// The head and each piece.
fn written(snapshot: Snapshot, file_key: u8) -> Result<Vec<Vec<u8>>, BundleError> {
    let secrets = Secrets {
        signing: key(100),
        file_key: [file_key; 32],
        ephemeral: [8; 32],
    };
    Ok(write(snapshot, &cluster(100), secrets)?.collect())
}

fn file() -> Vec<u8> {
    written(snapshot(), 7).unwrap().concat()
}

fn read_as(file: &[u8], node: &NodeEntry, secret: &SigningKey) -> Result<Vec<Part>, BundleError> {
    let mut reader = BundleReader::open(file, &cluster(100))?;
    let endorsement = Endorsement {
        cluster: cluster(100).id(),
        node: node.id,
        district: node.district,
        signing_key: node.signing_key,
    };
    let key = reader.head().key_for(&endorsement, secret)?;
    let mut parts = Vec::new();
    while let Some(piece) = reader.next_piece()? {
        parts.push(piece.decrypt(&key)?);
    }
    Ok(parts)
}

fn read(file: &[u8]) -> Result<Vec<Part>, BundleError> {
    read_as(file, &node(1, PUNE), &key(1))
}

#[test]
fn each_node_of_the_district_reads_what_was_written() {
    let file = file();
    let documents = snapshot().entries.into_iter().map(Box::new).map(Part::Document);
    let expected: Vec<Part> = documents.chain([Part::Paper(PAPER.into())]).collect();
    for number in [1, 2] {
        assert_eq!(
            read_as(&file, &node(number, PUNE), &key(number)).unwrap(),
            expected
        );
    }
    let head = Head::parse(&file, &cluster(100)).unwrap();
    assert_eq!(head.file_bytes(), file.len() as u64);
    assert_eq!(head.header.recipient_names(), ["node-1", "node-2"]);
    assert_eq!(
        head.header.contents.to_string(),
        "candidates 0, sittings 0, papers 1 (released 1, withdrawn 0)"
    );
}

#[test]
fn format_1_is_read_with_and_without_the_mark_of_a_test() {
    let written = |encode| -> Vec<u8> {
        let secrets = Secrets {
            signing: key(100),
            file_key: [7; 32],
            ephemeral: [8; 32],
        };
        writer::write_as(1, snapshot(), &cluster(100), secrets, encode)
            .unwrap()
            .flatten()
            .collect()
    };
    let plain = written(|entry| Ok([&[0, 1][..], &crate::codec::encode(entry)?].concat()));
    let marked = written(|entry| Ok([&[0, 16, 0xff][..], &crate::codec::encode(entry)?].concat()));
    assert_eq!(
        Hash::blake3(&plain).to_string(),
        "603bafce097335069885c28ec15cf0bc77842e178b2d730acfc86f9d2a578b42",
        "these are the bytes that 0.8.0 writes"
    );
    for old in [plain, marked] {
        assert_eq!(read(&old).unwrap(), read(&file()).unwrap());
    }
}

#[test]
fn nobody_else_reads_it() {
    let file = file();
    for secret in [&PAPER_KEY[..], PAPER, &[7; 32]] {
        assert!(!file.windows(secret.len()).any(|window| window == secret));
    }
    let elsewhere = read_as(&file, &node(3, DistrictId(2)), &key(3));
    assert!(matches!(elsewhere, Err(BundleError::OtherDistrict(name)) if name == "pune"));
    let joined_later = read_as(&file, &node(4, PUNE), &key(4));
    assert!(matches!(joined_later, Err(BundleError::NotARecipient(_))));
    let same_number = read_as(&file, &node(1, PUNE), &key(4));
    assert!(matches!(same_number, Err(BundleError::NotARecipient(_))));
    assert!(matches!(
        Head::parse(&file, &cluster(101)),
        Err(BundleError::OtherCluster)
    ));
}

#[test]
fn every_altered_byte_and_every_cut_is_found() {
    let file = file();
    let is_whole = |file: &[u8]| -> Result<(), BundleError> {
        let mut reader = BundleReader::open(file, &cluster(100))?;
        while reader.next_piece()?.is_some() {}
        Ok(())
    };
    is_whole(&file).unwrap();
    for at in 0..file.len() {
        let mut altered = file.clone();
        altered[at] ^= 1 << (at % 8);
        assert!(is_whole(&altered).is_err(), "byte {at}");
        assert!(matches!(is_whole(&file[..at]), Err(BundleError::CutOff(bytes)) if bytes == at as u64));
    }
    assert!(matches!(
        read(&[&file[..], b"x"].concat()),
        Err(BundleError::Damaged(_))
    ));
    assert!(matches!(read(b"number,name"), Err(BundleError::NotABundle)));
    assert!(matches!(read(b"PKB\x03"), Err(BundleError::Version(3))));
}

#[test]
fn a_piece_counts_only_at_its_place_in_its_own_bundle() {
    let mut swapped = written(snapshot(), 7).unwrap();
    swapped.swap(1, 2);
    assert!(matches!(read(&swapped.concat()), Err(BundleError::Damaged(_))));
    let later = Snapshot {
        made: Instant(2_000),
        ..snapshot()
    };
    let mut mixed = written(later, 7).unwrap();
    mixed[2] = written(snapshot(), 7).unwrap().swap_remove(2);
    assert!(matches!(read(&mixed.concat()), Err(BundleError::Damaged(_))));
}

#[test]
fn no_bundle_is_made_that_nobody_could_read_or_take() {
    let empty = Snapshot {
        district: DistrictId(3),
        ..snapshot()
    };
    assert!(matches!(written(empty, 7), Err(BundleError::NoRecipients)));
    let huge = Snapshot {
        papers: vec![Bytes::from(vec![0; 1024 * 1024]); 1024],
        ..snapshot()
    };
    assert!(matches!(written(huge, 7), Err(BundleError::TooLarge)));
}

/// Files lie on sticks: the same input gives the same bytes until the format has another version.
#[test]
fn the_format_does_not_change() {
    assert_eq!(
        Hash::blake3(&file()).to_string(),
        "32ed902b812452c1876646c8132f92ff2a0bd7cd0a4017441b4aa4e5245b2980"
    );
}
