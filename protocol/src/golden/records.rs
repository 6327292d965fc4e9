//! Golden bytes of the records that nodes write to their logs.

use super::{ATTEMPT, EPOCH, PAPER};
use crate::{
    codec::golden::{check, check_variants},
    hash::Hash,
    ids::{DeviceTag, GrantId, ItemNo, OptionId, PartNo, ResponseSeq},
    outline::{KindOf, ResponseKind},
    record::{Event, HandedInAnswer, HandedInPart, Record, Submission, SubmittedBy},
    response::{PartResponse, Response},
    time::{Instant, When},
};

#[test]
fn a_record() {
    let record = Record {
        when: When {
            at: Instant(1_700_000_000_000),
            elapsed_ms: 70_000,
            error_ms: 5,
        },
        attempt: ATTEMPT,
        event: Event::SignedIn { device: DeviceTag(7) },
    };
    check(&[("fd00d0ca9f17030000fc701101000504fb79690007", record)]);
}

#[test]
fn events() {
    let submission = Submission {
        id: [5; 16],
        by: SubmittedBy::Deadline,
        digest: Hash([1; 32]),
        answered: 30,
    };
    check_variants(&[
        ("0007", Event::SignedIn { device: DeviceTag(7) }),
        (
            "0102fc701101000301fb4f46",
            Event::Started {
                epoch: EPOCH,
                paper: PAPER,
                deadline: Instant(-9_000),
            },
        ),
        (
            "02fb2c0102fc70110100080100020100",
            Event::Answered {
                item: ItemNo(300),
                epoch: EPOCH,
                seq: ResponseSeq(8),
                response: Some(Response::Choice(OptionId(2))),
                marked: true,
                late: false,
            },
        ),
        ("03 05x16 01x33 1e", Event::Submitted(submission)),
        (
            "0401fb60ea",
            Event::Extended {
                id: GrantId(1),
                extra_ms: 60_000,
            },
        ),
        ("0502", Event::Paused { id: GrantId(2) }),
        ("0602", Event::Resumed { id: GrantId(2) }),
        ("0703", Event::Reopened { id: GrantId(3) }),
        ("0802fc70110100", Event::Moved { epoch: EPOCH }),
        (
            "09040d612063686169722062726f6b65",
            Event::Incident {
                id: GrantId(4),
                note: "a chair broke".into(),
            },
        ),
        // The variants below were added after commit 13700c9.
        (
            "0a 05x16 01x32 fb803e010703010102fc7011010001000001",
            Event::HandedIn(HandedInPart {
                submission: [5; 16],
                digest: Hash([1; 32]),
                at: Instant(8_000),
                heard: vec![(DeviceTag(7), ResponseSeq(3))],
                answers: vec![HandedInAnswer {
                    item: ItemNo(1),
                    epoch: EPOCH,
                    seq: ResponseSeq(1),
                    response: None,
                    marked: false,
                    late: true,
                }],
            }),
        ),
    ]);
}

#[test]
fn who_submitted() {
    check_variants(&[
        ("00", SubmittedBy::Candidate),
        ("01", SubmittedBy::Deadline),
        ("02", SubmittedBy::Invigilator),
    ]);
}

#[test]
fn responses() {
    let part = PartResponse::Choice(OptionId(2));
    check_variants(&[
        ("0002", Response::Choice(OptionId(2))),
        ("01020103", Response::Choices([OptionId(1), OptionId(3)].into())),
        ("02052d322e3530", Response::Number("-2.50".into())),
        (
            "0313e0a4a6e0a58b20e0a4b6e0a4ace0a58de0a4a6",
            Response::Text("दो शब्द".into()),
        ),
        ("04020301", Response::Order(vec![OptionId(3), OptionId(1)])),
        ("05010102", Response::Pairs([(OptionId(1), OptionId(2))].into())),
        ("0601010002", Response::Parts([(PartNo(1), part)].into())),
    ]);
}

#[test]
fn kinds_of_items() {
    check_variants(&[
        ("0004", ResponseKind::Choice { options: 4 }),
        ("0105", ResponseKind::Choices { options: 5 }),
        ("02", ResponseKind::Number),
        ("030502", ResponseKind::Select { options: 5, max: 2 }),
        ("04fbd007", ResponseKind::Text { chars_max: 2_000 }),
        ("050603", ResponseKind::Order { options: 6, max: 3 }),
        (
            "06030402",
            ResponseKind::Pairs {
                from: 3,
                to: 4,
                max: 2,
            },
        ),
        ("070102", ResponseKind::Parts(vec![KindOf::Number])),
    ]);
}
