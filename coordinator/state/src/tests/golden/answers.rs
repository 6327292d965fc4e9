//! What became of a command, as coordinators send it to the one that was asked.

use protocol::{
    codec::golden::check_variants,
    hash::Hash,
    ids::{
        CandidateId, CoordinatorId, DistrictId, ItemNo, KeyVersion, NodeId, PaperId, PaperRef, PaperVersion,
        SittingId,
    },
    watermark::Watermark,
    wire::join::Newcomer,
};

use super::super::log;
use crate::{AlarmKind, Decision, Delivery, Outcome, Rejection, ScriptId};

/// Its bytes, and a rejection.
type Golden = (&'static str, Rejection);

const DISTRICT: DistrictId = DistrictId(1);
const PAPER: PaperRef = PaperRef {
    paper: PaperId(4),
    version: PaperVersion(1),
};

#[test]
fn outcomes() {
    let newcomer = Newcomer::Node(NodeId(1));
    let delivery = Delivery {
        log: log(1),
        result: Ok(Watermark::default()),
    };
    let waits = Decision::Waits {
        what: "x".into(),
        first: "Asha".into(),
    };
    check_variants(&[
        ("00", Outcome::Done),
        ("0101", Outcome::District(DISTRICT)),
        ("020001", Outcome::Join(newcomer)),
        (
            "0300010670756e652d3101",
            Outcome::Joined {
                newcomer,
                name: "pune-1".into(),
                district: DISTRICT,
            },
        ),
        (
            "04010203",
            Outcome::Candidates {
                added: 1,
                changed: 2,
                unchanged: 3,
            },
        ),
        (
            "05fc7011010001",
            Outcome::Blob {
                received: 70_000,
                complete: true,
            },
        ),
        ("060401", Outcome::Paper(PAPER)),
        ("0702", Outcome::Key(KeyVersion(2))),
        ("0803", Outcome::Sitting(SittingId(3))),
        (
            "0901014d 00x34 010178",
            Outcome::Delivered {
                logs: vec![delivery],
                damaged: vec!["x".into()],
            },
        ),
        ("0a04", Outcome::Scores { recorded: 4 }),
        (
            "0b0506",
            Outcome::Marks {
                taken: 5,
                unchanged: 6,
            },
        ),
        ("0c0101780441736861", Outcome::Decided(waits.clone())),
        // Since then
        (
            "0d01410201",
            Outcome::MarksWithdrawn {
                marker: "A".into(),
                withdrawn: 2,
                moderations: 1,
            },
        ),
        ("0e04", Outcome::Numbers(CandidateId(4))),
    ]);
    check_variants(&[
        ("000178", Decision::Done { what: "x".into() }),
        ("0101780441736861", waits),
    ]);
}

#[test]
fn kinds_of_alarms() {
    check_variants(&[
        ("00", AlarmKind::Fork),
        ("01", AlarmKind::Damaged),
        ("02", AlarmKind::Unreadable),
        ("03", AlarmKind::UnknownNode),
        ("04", AlarmKind::HeadWentBack),
        // Since then
        ("05", AlarmKind::AfterRemoval),
    ]);
}

#[test]
fn rejections() {
    let all = [
        about_the_world(),
        about_papers(),
        about_sittings_and_marks(),
        about_officers(),
        since(),
    ];
    check_variants(&all.concat());
}

fn about_the_world() -> Vec<Golden> {
    vec![
        ("00", Rejection::NotInitialised),
        ("010178", Rejection::AlreadyInitialised { name: "x".into() }),
        ("020178", Rejection::Empty { what: "x".into() }),
        ("030178", Rejection::ControlCharacter { what: "x".into() }),
        (
            "040178fb2c01fb2c01",
            Rejection::TooLong {
                what: "x".into(),
                bytes: 300,
                max: 300,
            },
        ),
        (
            "050178fb2c01fb2c01",
            Rejection::TooMany {
                what: "x".into(),
                count: 300,
                max: 300,
            },
        ),
        ("0601", Rejection::UnknownDistrict(DISTRICT)),
        ("070178", Rejection::DistrictNameTaken("x".into())),
        ("080178", Rejection::NodeNameTaken("x".into())),
        (
            "09017801",
            Rejection::NodeElsewhere {
                name: "x".into(),
                district: DISTRICT,
            },
        ),
        ("0a", Rejection::JoinUnknown),
        ("0b", Rejection::JoinExpired),
        ("0c", Rejection::JoinUsed),
        ("0d02", Rejection::CoordinatorRemoved(CoordinatorId(2))),
        ("0e02", Rejection::UnknownCoordinator(CoordinatorId(2))),
        ("0f03", Rejection::CandidateTwice(CandidateId(3))),
    ]
}

fn about_papers() -> Vec<Golden> {
    vec![
        (
            "10fc70110100fc70110100",
            Rejection::BlobOffset {
                expected: 70_000,
                given: 70_000,
            },
        ),
        (
            "11fc70110100fc70110100fc70110100",
            Rejection::BlobLength {
                offset: 70_000,
                bytes: 70_000,
                total: 70_000,
            },
        ),
        ("12 01x32", Rejection::BlobHash(Hash([1; 32]))),
        ("13 01x32", Rejection::BlobMissing(Hash([1; 32]))),
        (
            "14fc70110100fc70110100",
            Rejection::PaperLength {
                held: 70_000,
                given: 70_000,
            },
        ),
        ("1504", Rejection::UnknownPaper(PaperId(4))),
        ("160401", Rejection::UnknownPaperVersion(PAPER)),
        (
            "1704010401",
            Rejection::PaperRef {
                expected: PAPER,
                given: PAPER,
            },
        ),
        ("180178", Rejection::Outline("x".into())),
        ("190401", Rejection::ReleasedOtherwise(PAPER)),
    ]
}

fn about_sittings_and_marks() -> Vec<Golden> {
    vec![
        ("1a", Rejection::SittingWindow),
        ("1bfc70110100", Rejection::SittingDuration(70_000)),
        ("1c", Rejection::SittingDistricts),
        ("1d05", Rejection::UnknownSitting(SittingId(5))),
        (
            "1e040106",
            Rejection::UnknownKey {
                paper: PAPER,
                version: KeyVersion(6),
            },
        ),
        ("1f", Rejection::Misrouted),
        (
            "200507",
            Rejection::UnknownItem {
                sitting: SittingId(5),
                item: ItemNo(7),
            },
        ),
        ("2108", Rejection::ScriptTwice(ScriptId(8))),
        (
            "22080178",
            Rejection::ThirdMarker {
                script: ScriptId(8),
                marker: "x".into(),
            },
        ),
        ("2308", Rejection::Moderated(ScriptId(8))),
        ("2408", Rejection::NotMarkedTwice(ScriptId(8))),
        (
            "25080178",
            Rejection::OwnModerator {
                script: ScriptId(8),
                marker: "x".into(),
            },
        ),
    ]
}

fn about_officers() -> Vec<Golden> {
    vec![
        ("26", Rejection::OfficerNeeded),
        ("270178", Rejection::UnknownOfficer("x".into())),
        ("280178", Rejection::OfficerNameTaken("x".into())),
        ("290178", Rejection::SameOfficer("x".into())),
        ("2a0401", Rejection::TwoNeeded(PAPER)),
        ("2b0401", Rejection::Withdrawn(PAPER)),
        ("2c0401", Rejection::ReleasedAlready(PAPER)),
        ("2d", Rejection::ScheduleTime),
        ("2e0401", Rejection::NotScheduled(PAPER)),
        ("2f0178", Rejection::Version("x".into())),
        (
            "300301780178",
            Rejection::TwoAtOnce {
                candidate: CandidateId(3),
                first: "x".into(),
                second: "x".into(),
            },
        ),
    ]
}

fn since() -> Vec<Golden> {
    vec![
        // Since then
        (
            "3101780178",
            Rejection::BadHost {
                host: "x".into(),
                flaw: "x".into(),
            },
        ),
        (
            "32017802",
            Rejection::HostOfCoordinator {
                host: "x".into(),
                coordinator: CoordinatorId(2),
            },
        ),
        (
            "33017801780178",
            Rejection::HostOfNode {
                host: "x".into(),
                node: "x".into(),
                district: "x".into(),
            },
        ),
        ("340178", Rejection::OfficerSecretTaken("x".into())),
        ("35", Rejection::OperatorsToken),
        ("360178", Rejection::TwoOfficersStay("x".into())),
        ("3709", Rejection::UnknownNode(NodeId(9))),
        ("3809", Rejection::NodeLeft(NodeId(9))),
        ("39", Rejection::AuthoritiesChanged),
        ("3a0178", Rejection::UnknownRequest("x".into())),
        ("3b09", Rejection::UnknownCandidate(CandidateId(9))),
        ("3c0178", Rejection::Invalid("x".into())),
        ("3d0178", Rejection::NotPossible("x".into())),
        ("3e0178", Rejection::UnknownAccount("x".into())),
        ("3f0178", Rejection::UnknownToken("x".into())),
        ("400178", Rejection::NotFound("x".into())),
    ]
}
