//! Messages on the links.

use bytes::Bytes;

use super::{DISTRICT, LOG, MARK, feed::sitting};
use crate::{
    checkpoint::{Checkpoint, SignedCheckpoint},
    cluster::{ClusterKeys, Credentials, Endorsement, SignedEndorsement},
    codec::golden::{check, check_variants},
    feed::{Document, DocumentKey, FeedEntry, HeldDocument, NodeEntry, RosterPage},
    frame::{EncodedRecord, FrameBuilder},
    hash::Hash,
    ids::{CandidateId, CoordinatorId, DeviceTag, NodeId, Revision, Sequence, SittingId},
    record::{Event, Record},
    time::{Instant, When},
    wire::{
        centre,
        chain::Chain,
        join, peer,
        preparation::{DrillOutcome, Preparation},
        probe, renewal,
        whereabouts::Whereabouts,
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

fn drill() -> peer::Drill {
    peer::Drill {
        sitting: SittingId(4),
        opens: Instant(1),
        secret: Hash([3; 32]),
        stage: peer::DrillStage::LineCut,
    }
}

#[test]
fn probes() {
    // Since then
    let token = Some((join::Newcomer::Node(NodeId(5)), Hash([3; 32])));
    check(&[("010005 03x32", probe::Probe { token })]);
    let answer = probe::ProbeAnswer {
        now: Instant(1),
        version: "1".into(),
        token: Some(Ok(probe::GoodToken {
            whose: "x".into(),
            key_check: None,
        })),
    };
    check(&[("0201310100017800", answer)]);
}

fn word() -> SignedEndorsement {
    SignedEndorsement {
        endorsement: Endorsement {
            cluster: Hash([1; 32]),
            node: NodeId(5),
            district: DISTRICT,
            signing_key: [2; 32],
        },
        signature: vec![3; 64],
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

#[test]
fn what_a_newcomer_asks() {
    let request = join::JoinRequest {
        newcomer: join::Newcomer::Node(NodeId(5)),
        secret: [1; 16],
        link_csr: vec![2, 3],
        https_csr: vec![4, 5],
        https_names: vec!["pune.example".into()],
        link_address: "127.0.0.1:7411".into(),
        public_url: "https://127.0.0.1:8443".into(),
        signing_key: [6; 32],
    };
    check(&[(
        "0005 01x16 020203020405010c70756e652e6578616d706c650e3132372e302e302e313a373431311668747470733a2f \
         2f3132372e302e302e313a38343433 06x32",
        request,
    )]);
    check_variants(&[
        ("0005", join::Newcomer::Node(NodeId(5))),
        ("0102", join::Newcomer::Coordinator(CoordinatorId(2))),
    ]);
}

#[test]
fn what_a_newcomer_gets() {
    let joined = join::Joined {
        newcomer: join::Newcomer::Node(NodeId(5)),
        name: "pune-1".into(),
        district: DISTRICT,
        link_certificate: "link".into(),
        https_certificate: "https".into(),
        ca_certificate: "ca".into(),
        coordinators: vec![(CoordinatorId(1), "127.0.0.1:7400".into())],
        credentials: Some(Credentials {
            cluster: ClusterKeys {
                signing: [7; 32],
                sealing: [8; 32],
            },
            endorsement: word(),
        }),
    };
    check_variants(&[
        (
            "0000050670756e652d3106046c696e6b05687474707302636101010e3132372e302e302e313a3734303001 07x32 \
             08x32 01x32 0506 02x32 40 03x64",
            join::JoinAnswer::Joined(Box::new(joined)),
        ),
        ("01026e6f", join::JoinAnswer::Refused("no".into())),
    ]);
}

// Since then.
#[test]
fn what_a_member_asks_and_gets_whose_certificate_ends() {
    let held = |certificate: &str| renewal::HeldCertificate {
        certificate: certificate.into(),
        signing_request: "csr".into(),
    };
    let (link, https) = (held("link"), Some(held("https")));
    let request = renewal::RenewalRequest { link, https };
    check(&[("046c696e6b03637372010568747470730363 7372", request)]);
    let renewed = renewal::Renewed {
        link_certificate: "link".into(),
        https_certificate: None,
        ca_certificate: "ca".into(),
    };
    check_variants(&[
        ("00046c696e6b00026361", renewal::RenewalAnswer::Renewed(renewed)),
        ("01026e6f", renewal::RenewalAnswer::Refused("no".into())),
    ]);
}

#[test]
fn nodes_of_a_district() {
    check_variants(&[
        (
            "0005fd8877665544332211fb2c01 09x32",
            peer::Open::Copy { log: LOG, head: MARK },
        ),
        ("01", peer::Open::Logs),
        (
            "0205fd887766554433221108",
            peer::Open::Frames {
                log: LOG,
                from: Sequence(8),
            },
        ),
        // Since then
        ("03", peer::Open::Look),
        ("040402 03x32 01", peer::Open::Drill(drill())),
        ("0503504b42", peer::Open::Bundle(Bytes::from_static(b"PKB"))),
        (
            "060104",
            peer::Open::Presence {
                since: Some(Instant(2)),
            },
        ),
        (
            "07 01x32 09",
            peer::Open::Paper {
                hash: Hash([1; 32]),
                offset: 9,
            },
        ),
    ]);
    check_variants(&[
        ("00", peer::BundleAnswer::Wanted),
        ("01", peer::BundleAnswer::Held),
        ("02026e6f", peer::BundleAnswer::Refused("no".into())),
    ]);
    check_variants(&[
        ("00", peer::DrillStage::Sitting),
        ("01", peer::DrillStage::LineCut),
        ("02", peer::DrillStage::Over),
    ]);
    check(&[(
        "0131010178",
        peer::Seen {
            version: "1".into(),
            page_trouble: Some("x".into()),
        },
    )]);
    check(&[(
        "056672616d65",
        peer::CopyFrame {
            frame: Bytes::from_static(b"frame"),
        },
    )]);
    check(&[("fb2c01 09x32", peer::Copied { watermark: MARK })]);
    check(&[(
        "0105fd8877665544332211fb2c01 09x32",
        peer::Logs {
            logs: vec![(LOG, MARK)],
        },
    )]);
}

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
    }
}

fn of_sites() -> Vec<(&'static str, centre::Open)> {
    vec![
        (
            "0c050670756e652d31060e3132372e302e302e313a373431311668747470733a2f2f3132372e302e302e313a383434 \
             33 02x32 01x32 0506 02x32 40 03x64 010105 0176 03x32",
            centre::Open::IntroduceAt(Box::new((introduction(), super::feed::site()))),
        ),
        (
            "0d07 01x32",
            centre::Open::Whereabouts {
                candidate: CandidateId(7),
                code_hash: Hash([1; 32]),
            },
        ),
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

#[test]
fn papers_on_the_lan_and_whereabouts() {
    check_variants(&[
        ("000178", peer::PaperAnswer::Chunk(Bytes::from_static(b"x"))),
        ("01", peer::PaperAnswer::End),
        ("02", peer::PaperAnswer::Coming),
        ("03", peer::PaperAnswer::Lacking),
    ]);
    let [district, venue, address, hall, seat] = ["a", "b", "c", "d", "e"].map(String::from);
    let whereabouts = Whereabouts {
        district,
        venue,
        address,
        hall,
        seat,
    };
    check(&[("01 0161 0162 0163 0164 0165", Some(whereabouts))]);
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
        ("01fb2c01", centre::Open::Feed { after: Revision(300) }),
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
        // Since then
        ("050101fb2c 01x9", centre::Open::Follow(vec![held])),
        (
            "06050670756e652d31060e3132372e302e302e313a373431311668747470733a2f2f3132372e302e302e313a383434 \
             33 02x32 01x32 0506 02x32 40 03x64",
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
        // Since then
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

#[test]
fn a_report_of_presence_is_as_it_was() {
    let sighting = peer::Sighting {
        heard: Some(Instant(1)),
        unsent: Some(4),
        waiting: vec![(DeviceTag(7), Instant(3))],
    };
    let report = peer::PresenceReport {
        at: Instant(2),
        logs: Vec::new(),
        sightings: vec![(crate::ids::AttemptKey::OF_NO_CANDIDATE, sighting)],
    };
    assert_eq!(
        hex::encode(crate::codec::encode(&report).unwrap()),
        "040001000001020104010706"
    );
}
