//! Golden tests: what coordinators say to each other, as bytes that must never change. They follow from the declarations of 13700c9.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Debug,
};

use openraft::{
    BasicNode, EntryPayload,
    raft::{AppendEntriesRequest, VoteResponse},
};
use protocol::{
    codec::golden::check_variants,
    ids::{CoordinatorId, Incarnation, LogId, NodeId, Sequence},
    time::Instant,
    wire::centre::Counts,
};
use serde::{Deserialize, Serialize};
use state::{Command, Outcome, Rejection, Stamped};
use store::disk::{Space, SpaceState};

use crate::{
    clock::ClockReading,
    raft::{
        message::{
            Appended, Candidacy, Change, Heartbeat, HeartbeatReply, PeerRequest, PeerResponse, SnapshotOffer,
        },
        types::{Entry, EntryId, Membership, SnapshotMeta, TypeConfig, Vote},
    },
    sessions::{NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession},
};

/// A message that is compared as it is printed: not all of openraft's can be compared otherwise.
#[derive(Debug, Serialize, Deserialize)]
struct Printed<T>(T);

impl<T: Debug> PartialEq for Printed<T> {
    fn eq(&self, other: &Self) -> bool {
        format!("{self:?}") == format!("{other:?}")
    }
}

fn vote() -> Vote {
    Vote::new_committed(7, 2)
}

fn id(index: u64) -> EntryId {
    crate::raft::types::entry_id(6, 3, index)
}

fn command() -> Command {
    Command::AddDistrict { name: "Pune".into() }
}

fn members() -> openraft::Membership<u64, BasicNode> {
    let nodes = BTreeMap::from([(2_u64, BasicNode::new("a:1"))]);
    openraft::Membership::new(vec![BTreeSet::from([2])], nodes).unwrap()
}

fn append() -> AppendEntriesRequest<TypeConfig> {
    let stamped = Stamped {
        at: Instant(7),
        by: "x".into(),
        command: command(),
    };
    let entry = |index, payload| Entry {
        log_id: id(index),
        payload,
    };
    AppendEntriesRequest {
        vote: vote(),
        prev_log_id: Some(id(9)),
        entries: vec![
            entry(10, EntryPayload::Blank),
            entry(11, EntryPayload::Normal(stamped)),
            entry(12, EntryPayload::Membership(members())),
        ],
        leader_commit: Some(id(8)),
    }
}

fn offer() -> SnapshotOffer {
    let meta = SnapshotMeta {
        last_log_id: Some(id(9)),
        last_membership: Membership::new(Some(id(8)), members()),
    };
    SnapshotOffer {
        vote: vote(),
        meta,
        bytes: 300,
    }
}

#[test]
fn an_offer_is_read_with_the_id_that_released_versions_give_their_snapshots() {
    let bytes = hex::decode("0702010106030901060308010102010203613a310178fb2c01").unwrap();
    let read: SnapshotOffer = protocol::codec::decode(&bytes).unwrap();
    assert_eq!(Printed(read), Printed(offer()));
}

fn heartbeat() -> Heartbeat {
    let space = Space {
        free_bytes: 4,
        high_water: 3,
        ballast: 2,
        state: SpaceState::Full,
    };
    Heartbeat {
        life: 5,
        link_address: "a:1".into(),
        applied: Some(id(9)),
        vote: vote(),
        space: Some(space),
    }
}

fn health() -> NodeHealth {
    NodeHealth {
        node: NodeId(5),
        told: Instant(7),
        since: Instant(3),
        health: Some(protocol::wire::centre::Health::default()),
    }
}

fn preparation() -> NodePreparation {
    NodePreparation {
        node: NodeId(5),
        told: Instant(7),
        preparation: Some(protocol::wire::preparation::Preparation::default()),
    }
}

fn checkup() -> NodeCheckup {
    NodeCheckup {
        node: NodeId(5),
        told: Instant(7),
        checkup: Some(protocol::wire::checkup::Checkup::default()),
    }
}

fn session() -> NodeSession {
    let counts = Counts {
        signed_in: 1,
        open: 2,
        submitted: 3,
        acknowledged: 4,
    };
    NodeSession {
        node: NodeId(5),
        links: 2,
        last_heard: Instant(7),
        checkpoint: None,
        lag_ms: 300,
        counts,
        version: "x".into(),
    }
}

#[test]
fn every_question() {
    let log = LogId {
        node: NodeId(5),
        incarnation: Incarnation(6),
    };
    let from = Sequence(8);
    let propose = PeerRequest::Propose {
        by: "x".into(),
        command: command(),
    };
    let admit = PeerRequest::Admit {
        link_address: "a:1".into(),
        log_is_empty: true,
    };
    let propose_all = PeerRequest::ProposeAll {
        by: "x".into(),
        commands: vec![command()],
    };
    let table = [
        (
            "00 070201 01060309",
            PeerRequest::Vote(Candidacy {
                vote: vote(),
                last: Some(id(9)),
            }),
        ),
        (
            "01 070201 01060309 03 06030a00 06030b010e0178010450756e65 06030c02010102010203613a31 01060308",
            PeerRequest::Append(append()),
        ),
        (
            "02 070201 01060309 01060308 010102010203613a31 00 fb2c01",
            PeerRequest::Snapshot(offer()),
        ),
        ("03 0178 010450756e65", propose),
        ("04 0506 08", PeerRequest::Frames { log, from }),
        ("05", PeerRequest::Sessions),
        ("06 03613a31 01", admit),
        ("07 02", PeerRequest::Change(Change::Finish)),
        ("08", PeerRequest::Clock),
        ("09 0178 01 010450756e65", propose_all),
        ("0a", PeerRequest::NotReady),
        // Since then
        (
            "0b 05 03613a31 01060309 070201 0104030201",
            PeerRequest::Here(heartbeat()),
        ),
        ("0c", PeerRequest::ReadFrom),
        ("0d", PeerRequest::Places),
        ("0e", PeerRequest::Health),
        ("0f", PeerRequest::Preparations),
        ("10", PeerRequest::Checkups),
        ("11", PeerRequest::Storage),
        (EVIDENCE, PeerRequest::Evidence(evidence(), 3)),
        ("13", PeerRequest::StorageReport),
        ("14 03", PeerRequest::Loss(3)),
        (
            "15 0506 07",
            PeerRequest::Runs {
                log,
                after: Sequence(7),
            },
        ),
        ("16", PeerRequest::Upgrade),
    ];
    check_variants(&table.map(|(bytes, ask)| (bytes, Printed(ask))));
}

#[test]
fn every_change_of_the_members() {
    let id = CoordinatorId(4);
    let add = |link_address| Change::Add { id, link_address };
    let moved = |link_address| Change::Move { id, link_address };
    check_variants(&[
        ("00 04 03613a31", add("a:1".into())),
        ("01 04", Change::Remove { id }),
        ("02", Change::Finish),
        // Since then
        ("03 04 03613a31", moved("a:1".into())),
    ]);
}

#[test]
fn every_answer() {
    let voted = VoteResponse {
        vote: vote(),
        vote_granted: false,
        last_log_id: Some(id(9)),
    };
    let clock = ClockReading {
        wall: Instant(7),
        time: Instant(8),
    };
    let reasons = NodeReasons {
        node: NodeId(5),
        told: Instant(7),
        reasons: vec!["x".into()],
    };
    let word = HeartbeatReply {
        own: heartbeat(),
        had: Some(id(10)),
        elsewhere: Some("x".into()),
        copy: None,
    };
    let partly = Appended::UpTo(Some(id(9)));
    let outcomes = vec![Ok(Outcome::Done), Err(Rejection::NotInitialised)];
    let table = [
        ("00 070201 00 01060309", PeerResponse::Vote(voted)),
        ("01 00", PeerResponse::Append(Appended::All)),
        ("01 01 01060309", PeerResponse::Append(partly)),
        ("01 02", PeerResponse::Append(Appended::Conflict)),
        ("01 03 070201", PeerResponse::Append(Appended::HigherVote(vote()))),
        ("02", PeerResponse::Working),
        ("03 070201", PeerResponse::Snapshot(vote())),
        ("04 0000", PeerResponse::Proposed(Ok(Outcome::Done))),
        ("05 0104", PeerResponse::NotLeader(Some(CoordinatorId(4)))),
        ("06 0178", PeerResponse::Uncertain("x".into())),
        ("07 01 0178", PeerResponse::Frames(vec!["x".into()])),
        (
            "08 01 05020e00 fb2c01 01020304 0178",
            PeerResponse::Sessions(vec![session()]),
        ),
        ("09", PeerResponse::Done),
        ("0a 0178", PeerResponse::Refused("x".into())),
        ("0b 0178", PeerResponse::Failed("x".into())),
        ("0c 0e10", PeerResponse::Clock(clock)),
        ("0d 02 0000 0100", PeerResponse::ProposedAll(outcomes)),
        ("0e 01 050e 010178", PeerResponse::NotReady(vec![reasons])),
        // Since then
        (
            "0f 05 03613a31 01060309 070201 0104030201 0106030a 010178 00",
            PeerResponse::Here(word),
        ),
        ("10 09", PeerResponse::ReadFrom(9)),
        (
            "11 01 04 03613a31",
            PeerResponse::Places(vec![(CoordinatorId(4), "a:1".into())]),
        ),
        ("12 01 050e 06 01 000000", PeerResponse::Health(vec![health()])),
        (
            "13 01 050e 01 00000000",
            PeerResponse::Preparations(vec![preparation()]),
        ),
        ("14 01 050e 01 0000", PeerResponse::Checkups(vec![checkup()])),
    ];
    let upgrade = (
        "19 04 0178",
        PeerResponse::Upgrade(crate::raft::UpgradeStep::BackupFailed("x".into())),
    );
    let all = table.into_iter().chain(answers_on_storage()).chain([upgrade]);
    let printed: Vec<_> = all.map(|(bytes, answer)| (bytes, Printed(answer))).collect();
    check_variants(&printed);
}

const EVIDENCE: &str = "12 01 02 0000000000000000000000000000000000000000000000000000000000000000 03";

fn evidence() -> crate::evidence_files::EvidenceId {
    crate::evidence_files::EvidenceId {
        exam: protocol::exam::ExamId(1),
        candidate: protocol::ids::CandidateId(2),
        hash: protocol::hash::Hash::ZERO,
    }
}

fn answers_on_storage() -> [(&'static str, PeerResponse); 4] {
    let report = crate::raft::StorageReport {
        backup: Some(ops_api::machines::backups::BackupStatus {
            folder: "x".into(),
            current_at: Some(7),
            checked_at: None,
            problem: None,
            checked_by: Some(ops_api::machines::backups::BackupCheck::Reading),
            missing_sittings: Some(vec![4]),
        }),
        missing_evidence: Some("y".into()),
        damaged_archive: Some(vec![3]),
        repaired_at: Some(Instant(7)),
    };
    [
        (
            "15 01 0178 010e 00 00 010179 010103",
            PeerResponse::Storage(report.clone().into()),
        ),
        ("16 0178", PeerResponse::Evidence("x".into())),
        (
            "17 01 0178 010e 00 00 0101 010104 010179 010103 010e",
            PeerResponse::StorageReport(report),
        ),
        ("18 0178", PeerResponse::Loss("x".into())),
    ]
}
