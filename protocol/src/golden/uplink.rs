//! Golden bytes of the messages between a node and the centre.

use bytes::Bytes;

use super::{DISTRICT, LOG, MARK, feed::sitting, links::word};
use crate::{
    checkpoint::{Checkpoint, SignedCheckpoint},
    codec::golden::check_variants,
    feed::{Document, DocumentKey, FeedEntry, HeldDocument, NodeEntry, RosterPage},
    frame::{EncodedRecord, FrameBuilder},
    hash::Hash,
    ids::{CandidateId, DeviceTag, NodeId, Revision, Sequence, SittingId},
    record::{Event, Record},
    time::{Instant, When},
    wire::{
        centre,
        chain::Chain,
        checkup::Checkup,
        preparation::{DrillOutcome, Preparation},
        renewal,
    },
};

fn certificates() -> renewal::CertificatesInUse {
    renewal::CertificatesInUse {
        link_ends: Instant(1),
        https_ends: Instant(2),
        link_issuer: Hash([3; 32]),
        https_issuer: None,
    }
}

fn entry() -> Box<FeedEntry> {
    let document = Document::Roster(RosterPage {
        page: 0,
        candidates: vec![],
    });
    let revision = Revision(300);
    Box::new(FeedEntry { revision, document })
}

/// The district's name was added in link version 17.
fn introduction() -> centre::Introduction {
    centre::Introduction {
        entry: NodeEntry {
            id: NodeId(5),
            name: "pune-1".into(),
            district: DISTRICT,
            link_address: "127.0.0.1:7411".into(),
            candidate_url: "https://127.0.0.1:8443".into(),
            signing_key: [2; 32],
        },
        word: word(),
        district_name: "Pune".into(),
    }
}

fn of_sites() -> Vec<(&'static str, centre::Open)> {
    vec![
        (
            "0c050670756e652d31060e3132372e302e302e313a373431311668747470733a2f2f3132372e302e302e313a383434 \
             33 02x32 01x32 0506 02x32 40 03x64 0450756e65 010105 0176 03x32",
            centre::Open::IntroduceAt(Box::new((introduction(), super::feed::site()))),
        ),
        (
            "0d07 01x32",
            centre::Open::Whereabouts {
                candidate: CandidateId(7),
                code_hash: Hash([1; 32]),
            },
        ),
        ("0e", centre::Open::Bundle),
        ("0f00", centre::Open::Totals(Vec::new())),
    ]
}

fn preparation() -> (&'static str, centre::Up) {
    let preparation = Preparation {
        rosters: vec![(SittingId(7), Hash([9; 32]))],
        web_certificate_ends: Some(Instant(1)),
        has_right_time: true,
        drill: Some(DrillOutcome::new(Instant(2), vec![NodeId(5)], Some("x"), false)),
    };
    (
        "06 0107 09x32 0102 01 01 04 0105 010178 00",
        centre::Up::Preparation(preparation),
    )
}

fn peer_log_ends() -> (&'static str, centre::Up) {
    let (node, incarnation) = (NodeId(3), crate::ids::Incarnation(4));
    let logs = vec![(crate::ids::LogId { node, incarnation }, Sequence(5))];
    let ends = centre::LogEnds::new(node, Instant(2), logs);
    ("08 03 04 01 0304 05", centre::Up::PeerLogEnds(ends))
}

fn checkup() -> (&'static str, centre::Up) {
    let checkup = Checkup {
        faults: vec!["x".into()],
        drill: Some((Instant(2), Hash([9; 32]))),
    };
    ("07 010178 01 04 09x32", centre::Up::Checkup(checkup))
}

#[test]
fn streams_to_the_centre() {
    let held = HeldDocument {
        key: DocumentKey::Directory,
        revision: Revision(300),
        hash: [1; 8],
    };
    let place = centre::NewPlace {
        link_address: "a:12".into(),
        public_url: "l:3".into(),
        https_names: vec![],
        https_csr: Some("csr".into()),
    };
    let first = vec![
        ("00", centre::Open::Ship),
        ("01", centre::Open::Unused),
        (
            "02 01x32 fc70110100",
            centre::Open::Blob {
                hash: Hash([1; 32]),
                offset: 70_000,
            },
        ),
        (
            "0305fd887766554433221108",
            centre::Open::Frames {
                log: LOG,
                from: Sequence(8),
            },
        ),
        ("04", centre::Open::Logs),
        // The variants below were added after commit 13700c9.
        ("050101fb2c 01x9", centre::Open::Follow(vec![held])),
        (
            "06050670756e652d31060e3132372e302e302e313a373431311668747470733a2f2f3132372e302e302e313a383434 \
             33 02x32 01x32 0506 02x32 40 03x64 0450756e65",
            centre::Open::Introduce(Box::new(introduction())),
        ),
        (
            "0704613a3132036c3a33000103637372",
            centre::Open::Move(Box::new(place)),
        ),
        (
            "080104074d6f726e696e670301fd00d0ca9f17030000fd40ddcd9f17030000fb60ea01060141 03x32",
            centre::Open::Lost(vec![sitting()]),
        ),
        ("090204 03x32 00", centre::Open::Certificates(certificates())),
        ("0a03637372", centre::Open::WebRequest("csr".into())),
        lost_change(),
    ];
    check_variants(&[first, of_sites()].concat());
    let moved = centre::MoveAnswer::Moved {
        https_certificate: None,
        ca_certificate: "ca".into(),
    };
    check_variants(&[
        ("0000026361", moved),
        ("01026e6f", centre::MoveAnswer::Refused("no".into())),
    ]);
}

#[test]
fn what_goes_up() {
    let report = centre::Report {
        checkpoint: SignedCheckpoint {
            checkpoint: Checkpoint {
                log: LOG,
                head: MARK,
                at: Instant(9_000),
            },
            signature: vec![3; 64],
        },
        lag_ms: 1_500,
        asked_ms: 70_000,
        counts: centre::Counts {
            signed_in: 4,
            open: 3,
            submitted: 1,
            acknowledged: 99,
        },
        version: "0.1.0".into(),
    };
    let frames = vec![Bytes::from_static(b"one"), Bytes::from_static(b"two")];
    check_variants(&[
        ("000105fd8877665544332211", centre::Up::Logs(vec![LOG])),
        (
            "0105fd887766554433221102036f6e650374776f",
            centre::Up::Frames { log: LOG, frames },
        ),
        (
            "0205fd8877665544332211fb2c01 09x32 fb504640 03x64 fbdc05fc701101000403016305302e312e30",
            centre::Up::Report(report),
        ),
        (
            "0305fd887766554433221108 01x32 a36641d22773ac988979801afe47ce3f989e750b9dc03f13a7ac78ea4c140b \
             6901010c0bfbd007070104fb79690007",
            centre::Up::Chain(chain()),
        ),
        (
            "0401086e6f207061706572",
            centre::Up::NotReady(vec!["no paper".into()]),
        ),
        (
            "05 01 01 07 09x32 01 40 0109",
            centre::Up::Health(centre::Health {
                is_replicated: true,
                sittings: vec![(SittingId(7), Hash([9; 32]))],
                slow_line: Some(centre::SlowLine {
                    rate_kbit: 64,
                    seconds_left: Some(9),
                }),
            }),
        ),
        preparation(),
        checkup(),
        peer_log_ends(),
    ]);
}

fn chain() -> Chain {
    let record = Record {
        when: When {
            at: Instant(1_000),
            elapsed_ms: 7,
            error_ms: 1,
        },
        attempt: super::ATTEMPT,
        event: Event::SignedIn { device: DeviceTag(7) },
    };
    let mut frame = FrameBuilder::new(LOG, Sequence(8), Hash([1; 32]));
    frame.push(&EncodedRecord::new(&record).unwrap());
    Chain::of(&[frame.finish().unwrap()]).unwrap()
}

#[test]
fn what_comes_down() {
    let reason = centre::Refusal::Gap(Sequence(8));
    check_variants(&[
        (
            "000105fd8877665544332211fb2c01 09x32",
            centre::Down::Watermarks(vec![(LOG, MARK)]),
        ),
        (
            "0105fd8877665544332211fb2c01 09x32",
            centre::Down::Delivered {
                log: LOG,
                watermark: MARK,
            },
        ),
        (
            "0205fd88776655443322110108",
            centre::Down::Refused { log: LOG, reason },
        ),
        (
            "03fc70110100fb5046",
            centre::Down::Time {
                asked_ms: 70_000,
                now: Instant(9_000),
            },
        ),
    ]);
    check_variants(&[
        (
            "00096e6f206c6561646572",
            centre::Refusal::Busy("no leader".into()),
        ),
        ("0108", centre::Refusal::Gap(Sequence(8))),
        ("0208", centre::Refusal::Fork(Sequence(8))),
        ("030468617368", centre::Refusal::Damaged("hash".into())),
        (
            "0409616e6f746865722773",
            centre::Refusal::NotYours("another's".into()),
        ),
    ]);
}

#[test]
fn the_feed_blobs_and_frames() {
    check_variants(&[
        ("00fb2c01020000", centre::FeedMessage::Entry(entry())),
        ("01fb2c01", centre::FeedMessage::UpToDate(Revision(300))),
        // The variants below were added after commit 13700c9.
        ("02fb2c01020000", centre::FeedMessage::Instead(entry())),
        (
            "03010201",
            centre::FeedMessage::Gone(vec![DocumentKey::Roster(1)]),
        ),
        ("0402", centre::FeedMessage::AsOf(Instant(1))),
    ]);
    check_variants(&[
        (
            "00057069656365",
            centre::BlobAnswer::Chunk(Bytes::from_static(b"piece")),
        ),
        ("01", centre::BlobAnswer::End),
        ("02", centre::BlobAnswer::Unknown),
    ]);
    check_variants(&[
        (
            "0001056672616d65",
            centre::FramesAnswer::Frames(vec![Bytes::from_static(b"frame")]),
        ),
        ("01fb2c01 09x32", centre::FramesAnswer::End(MARK)),
    ]);
}

fn lost_change() -> (&'static str, centre::Open) {
    (
        "0b0004 07x32 010203 04 0506 0107 010178 01040179 01 06 0103010e 017a 01026d720177",
        centre::Open::LostChange(Box::new(crate::amendment::LostChange::Amendment(
            super::feed::amendment(),
        ))),
    )
}
