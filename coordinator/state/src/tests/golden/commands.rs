//! Commands as they stand in Raft's log, in an order in which a centre takes them all.

use bytes::Bytes;
use protocol::{
    codec::golden::{bytes, check_variants},
    feed::{CoordinatorEntry, KeyCheck, NodeEntry, Reopening},
    hash::Hash,
    ids::{AttemptKey, CandidateId, CoordinatorId, GrantId, NodeId, SittingId},
    needs::Need,
    roster::Candidate,
    time::Instant,
    wire::{join::Newcomer, renewal::CertificatesInUse},
};

use super::samples::{
    ITEM, NASHIK, PUNE, SITTING, candidate, decide, frames, gate, head, keys, node, officer, paper,
    publication, schedule, scores, sitting, token_for, versions, withdrawal,
};
use crate::{Act, Command, MarkerRole, NewMark, NewNewcomer, ScriptId, SubjectCommand};

/// Its bytes, and a command.
type Golden = (&'static str, Command);

#[test]
fn every_command() {
    let of_subject = (
        "42 00 00 0107",
        Command::Subject(SubjectCommand::see_incidents(&[7])),
    );
    check_variants(&[commands(), vec![of_subject]].concat());
}

/// The first number that came after 13700c9.
pub(super) const SINCE: u8 = 23;

pub(super) fn commands() -> Vec<Golden> {
    [
        world(),
        papers(),
        results(),
        officers(),
        since(),
        machines(),
        of_level_two(),
        sharing_private_addresses(),
        super::level_five::commands(),
        super::level_six::commands(),
        super::level_seven::commands(),
        super::level_eight::commands(),
    ]
    .concat()
}

fn candidates(ids: &[u32]) -> Vec<Candidate> {
    ids.iter().copied().map(candidate).collect()
}

fn world() -> Vec<Golden> {
    let link_address = "127.0.0.1:7411".into();
    let public_url = "https://127.0.0.1:8443".into();
    vec![
        (
            "0004546573740263610101 02x32 03x32 04x32",
            Command::InitCluster {
                name: "Test".into(),
                ca_certificate: "ca".into(),
                wrapped_ca_key: vec![1],
                token_key: Hash([2; 32]),
                code_key: Hash([3; 32]),
                ops_token_hash: Hash([4; 32]),
            },
        ),
        ("010450756e65", Command::AddDistrict { name: "Pune".into() }),
        (
            "01064e617368696b",
            Command::AddDistrict {
                name: "Nashik".into(),
            },
        ),
        ("02000670756e652d3101 05x32 fbd007", node("pune-1", PUNE)),
        ("0200086e617368696b2d3102 05x32 fbd007", node("nashik-1", NASHIK)),
        ("0201 05x32 fbd007", token_for(NewNewcomer::NewCoordinator)),
        (
            "030001 05x32 0e3132372e302e302e313a373431311668747470733a2f2f3132372e302e302e313a38343433 \
             06x32 0e",
            Command::UseJoin {
                newcomer: Newcomer::Node(NodeId(1)),
                secret_hash: Hash([5; 32]),
                link_address,
                public_url,
                signing_key: [6; 32],
                at: Instant(7),
            },
        ),
    ]
}

fn papers() -> Vec<Golden> {
    vec![
        (
            "040201010b43616e6469646174652031000141fb4e01 02x33 010b43616e6469646174652032000141fb4e01 02x32",
            Command::ImportCandidates {
                candidates: candidates(&[1, 2]),
            },
        ),
        (
            "050d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e23694630006067365616c6564",
            Command::PutBlob {
                hash: Hash::blake3(b"sealed"),
                offset: 0,
                total: 6,
                bytes: Bytes::from_static(b"sealed"),
            },
        ),
        (
            "06000653616d706c650d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e2369463060101010101 \
             000401070108",
            publication(1),
        ),
        (
            "06000653616d706c650d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e2369463060201010101 \
             000401070108",
            publication(2),
        ),
        (
            "06000653616d706c650d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e2369463060301010101 \
             000401070108",
            publication(3),
        ),
        (
            "0701010109",
            Command::CorrectKey {
                paper: paper(1),
                wrapped_answer_key: vec![9],
            },
        ),
        (
            "08074d6f726e696e67010100fbd007fb60ea01010141 03x32",
            Command::CreateSitting(sitting(0)),
        ),
        (
            "090101 08x32",
            Command::Release {
                paper: paper(1),
                key: [8; 32],
            },
        ),
    ]
}

fn results() -> Vec<Golden> {
    vec![
        (
            "0a016a504b460100000001 00x7 4d 00x7 0100000001 00x32 \
             0d02000101010101090101fb102715475a24165f6e8beb30a4c8a2f0e1bf360cc11b3c281d0e7593aa3f59c8a8f5",
            frames(1),
        ),
        // Another history of the same log.
        (
            "0a016a504b460100000001 00x7 4d 00x7 0100000001 00x32 \
             0d02000101020101090101fb1027397cbe9359233660ddc9061319f848b08ad393f57ba19a2317f25b17e03b2e37",
            frames(2),
        ),
        ("0b010201010103322e350134 09x32 03020100056974656d7301", scores()),
        (
            "0c010e3132372e302e302e313a37343030",
            Command::SetCoordinator {
                entry: CoordinatorEntry {
                    id: CoordinatorId(1),
                    link_address: "127.0.0.1:7400".into(),
                },
            },
        ),
        ("0d01", Command::RemoveCoordinator { id: CoordinatorId(1) }),
        ("0e 04x32 05x32 01060107", Command::SetEvidenceKeys(keys())),
        ("0f014d09 01x32 fb504640 03x64", Command::NoteHead(head())),
        (
            "10010101410001ab03322e35",
            Command::AssignMarks {
                sitting: SITTING,
                item: ITEM,
                marker: "A".into(),
                role: MarkerRole::Marker,
                marks: vec![NewMark {
                    script: ScriptId(0xab),
                    marks: "2.5".into(),
                }],
            },
        ),
        (
            "11010103302e35",
            Command::SetTolerance {
                sitting: SITTING,
                item: ITEM,
                tolerance: "0.5".into(),
            },
        ),
    ]
}

fn officers() -> Vec<Golden> {
    vec![
        ("12050441736861 01x32 00", decide(officer("Asha", 1), None)),
        ("12050442616c75 02x32 00", decide(officer("Balu", 2), None)),
        (
            "12000201010441736861",
            decide(Act::Release(paper(2)), Some("Asha")),
        ),
        (
            "12000201010442616c75",
            decide(Act::Release(paper(2)), Some("Balu")),
        ),
        (
            "12010201fd00d0ca9f17030000010441736861",
            decide(schedule(), Some("Asha")),
        ),
        (
            "12010201fd00d0ca9f17030000010442616c75",
            decide(schedule(), Some("Balu")),
        ),
        (
            "120303010b697420776173207365656e010441736861",
            decide(withdrawal(), Some("Asha")),
        ),
        (
            "120303010b697420776173207365656e010442616c75",
            decide(withdrawal(), Some("Balu")),
        ),
        ("12040101010441736861", decide(Act::Deal(paper(1)), Some("Asha"))),
        (
            "130101 09x32",
            Command::SetCheck(KeyCheck {
                paper: paper(1),
                commitment: Hash([9; 32]),
            }),
        ),
        (
            "140101 05x32 06x32 07x32 05302e312e3000",
            Command::SetGate {
                district: PUNE,
                gate: gate(),
            },
        ),
        (
            "15074d6f726e696e670101fba00ffb7017fb60ea01010141 03x32 05302e312e3000",
            Command::PlanSitting {
                sitting: sitting(2_000),
                versions: versions(),
            },
        ),
        (
            "160103010b43616e6469646174652033000141fb4e01 02x32",
            Command::Enrol {
                candidates: candidates(&[3]),
            },
        ),
    ]
}

fn since() -> Vec<Golden> {
    vec![
        // Since then
        (
            "170002 05x32 0e3132372e302e302e313a373431321668747470733a2f2f3132372e302e302e313a38343434 \
             07x32 10010e6e617368696b2e6578616d706c65",
            Command::Admit {
                newcomer: Newcomer::Node(NodeId(2)),
                secret_hash: Hash([5; 32]),
                link_address: "127.0.0.1:7412".into(),
                public_url: "https://127.0.0.1:8444".into(),
                signing_key: [7; 32],
                at: Instant(8),
                https_names: vec!["nashik.example".into()],
            },
        ),
        (
            "1801010b6f70732e6578616d706c65",
            Command::NoteHosts {
                coordinator: CoordinatorId(1),
                names: vec!["ops.example".into()],
            },
        ),
        (
            "19010102",
            Command::MoveLater {
                moves: vec![(CandidateId(1), NASHIK)],
            },
        ),
        (
            "1a074d6f726e696e670101fb401ffb1027fb60ea01010141 03x32 05302e312e3000",
            Command::PlanPastWithdrawn {
                sitting: sitting(4_000),
                versions: versions(),
            },
        ),
        (
            "1b0104010b43616e6469646174652034000141fb4e01 02x32",
            Command::EnrolPastWithdrawn {
                candidates: candidates(&[4]),
            },
        ),
        (
            "1c090670756e652d32010e3132372e302e302e313a373431331668747470733a2f2f3132372e302e302e313a383434 \
             35 09x32",
            Command::TakeBack {
                entry: NodeEntry {
                    id: NodeId(9),
                    name: "pune-2".into(),
                    district: PUNE,
                    link_address: "127.0.0.1:7413".into(),
                    candidate_url: "https://127.0.0.1:8445".into(),
                    signing_key: [9; 32],
                },
            },
        ),
    ]
}

fn machines() -> Vec<Golden> {
    vec![
        ("1d01", Command::FinishUpgrade { level: 1 }),
        (
            "1e09 0ax32",
            Command::RemoveNode {
                node: NodeId(9),
                token_key: Hash([10; 32]),
            },
        ),
        (
            "1f010e3132372e302e302e313a373431341668747470733a2f2f3132372e302e302e313a3834343601076e65772e6f6c64",
            Command::MoveNode {
                node: NodeId(1),
                link_address: "127.0.0.1:7414".into(),
                public_url: "https://127.0.0.1:8446".into(),
                https_names: vec!["new.old".into()],
            },
        ),
        (
            "20023c074d6f726e696e670101fc00710200fcd0780200fb60ea01010141 03x32 \
             3d074d6f726e696e670101fc20bf0200fcf0c60200fb60ea01010141 03x32",
            Command::NoteLost {
                sittings: vec![
                    sitting(80_000).numbered(SittingId(60)),
                    sitting(90_000).numbered(SittingId(61)),
                ],
            },
        ),
        (
            "213c",
            Command::TakeBackSitting {
                sitting: SittingId(60),
            },
        ),
    ]
}

fn of_level_two() -> Vec<Golden> {
    let used = CertificatesInUse {
        link_ends: Instant(1),
        https_ends: Instant(2),
        link_issuer: Hash([3; 32]),
        https_issuer: None,
    };
    let order = Reopening {
        id: GrantId(7),
        attempt: AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(1),
        },
        submitted: Instant(1),
        left_ms: 3,
        lapses: Instant(2),
        why: "x".into(),
    };
    vec![
        (
            "2200010204 03x32 00",
            Command::NoteCertificates {
                machine: Newcomer::Node(NodeId(1)),
                used,
            },
        ),
        (
            "230263610263620102",
            Command::SetAuthorities {
                before: "ca".into(),
                ca_certificate: "cb".into(),
                wrapped_ca_key: vec![2],
            },
        ),
        (
            "24010701010203040178",
            Command::Reopen {
                district: PUNE,
                order,
            },
        ),
        (
            "25010178",
            Command::NoteOpsUrl {
                coordinator: CoordinatorId(1),
                url: "x".into(),
            },
        ),
        (
            "260101020103",
            Command::SetNeeds {
                candidates: vec![(CandidateId(1), [Need::Scribe, Need::Contrast].into())],
            },
        ),
        ("270107", Command::SeeIncidents { ids: vec![7] }),
        (
            "28010178",
            Command::NoteWebRequest {
                node: NodeId(1),
                request: "x".into(),
            },
        ),
        (
            "29010178",
            Command::SetWebCertificate {
                node: NodeId(1),
                chain: "x".into(),
            },
        ),
    ]
}

fn sharing_private_addresses() -> Vec<Golden> {
    vec![
        (
            "2a0002 05x32 0e3132372e302e302e313a373431321668747470733a2f2f3132372e302e302e313a38343434 \
             07x32 10010e6e617368696b2e6578616d706c65",
            Command::AdmitSharingPrivate {
                newcomer: Newcomer::Node(NodeId(2)),
                secret_hash: Hash([5; 32]),
                link_address: "127.0.0.1:7412".into(),
                public_url: "https://127.0.0.1:8444".into(),
                signing_key: [7; 32],
                at: Instant(8),
                https_names: vec!["nashik.example".into()],
            },
        ),
        (
            "2b010e3132372e302e302e313a373431341668747470733a2f2f3132372e302e302e313a3834343601076e65772e6f6c64",
            Command::MoveSharingPrivate {
                node: NodeId(1),
                link_address: "127.0.0.1:7414".into(),
                public_url: "https://127.0.0.1:8446".into(),
                https_names: vec!["new.old".into()],
            },
        ),
    ]
}

/// Commands are numbered in the order in which they came, so a new one with an old level shows here.
#[test]
fn each_command_has_the_level_of_the_version_that_brought_it() {
    for (text, command) in commands() {
        let level = match bytes(text)[0] {
            ..SINCE | 29 => 0,
            SINCE..=33 => 1,
            34..=39 => 2,
            40..=41 => 3,
            42..=43 => 4,
            44..=47 => 5,
            48..=52 => 6,
            53..=61 => 7,
            62..=65 => 8,
            _ => panic!("say here which level {command:?} has; a released level takes no more commands"),
        };
        assert_eq!(command.spec().level, level, "{command:?}");
        assert!(level <= crate::LEVEL);
    }
}
