//! Golden bytes of the messages for joining, and of those between the nodes of one site.

use bytes::Bytes;

use super::{DISTRICT, LOG, MARK};
use crate::{
    cluster::{ClusterKeys, Credentials, Endorsement, SignedEndorsement},
    codec::golden::{check, check_variants},
    hash::Hash,
    ids::{CoordinatorId, DeviceTag, NodeId, Sequence, SittingId},
    time::Instant,
    wire::{join, peer, probe, renewal, whereabouts::Whereabouts},
};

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
    // Added after commit 13700c9.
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

pub(super) fn word() -> SignedEndorsement {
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

// Added after commit 13700c9.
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
        // The variants below were added after commit 13700c9.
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
