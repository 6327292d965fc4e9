use protocol::{
    epoch::Epoch,
    frame::{EncodedRecord, FrameBuilder},
    ids::{CandidateId, DeviceTag, Incarnation, ItemNo, OptionId, ResponseSeq, SittingId},
    response::Response,
    time::When,
};

use super::*;

/// The log's next frame, with so many responses.
fn frame(incarnation: u64, head: Watermark, responses: u32) -> Frame {
    let log = LogId {
        node: NodeId(1),
        incarnation: Incarnation(incarnation),
    };
    let mut builder = FrameBuilder::new(log, head.sequence.next(), head.hash);
    for seq in 0..responses {
        let record = Record {
            when: When {
                at: Instant(1),
                elapsed_ms: 1,
                error_ms: 1,
            },
            attempt: AttemptKey {
                sitting: SittingId(1),
                candidate: CandidateId(1),
            },
            event: Event::Answered {
                item: ItemNo(1),
                epoch: Epoch::first(DeviceTag(1)),
                seq: ResponseSeq(seq),
                response: Some(Response::Choice(OptionId(1))),
                marked: false,
                late: false,
            },
        };
        builder.push(&EncodedRecord::new(&record).unwrap());
    }
    builder.finish().unwrap()
}

#[test]
fn what_the_centre_holds_is_counted_for_each_life_of_the_log() {
    let table = AttemptTable::new(NodeId(1));
    let yesterday = frame(7, Watermark::default(), 100);
    let today = frame(3, Watermark::default(), 2);
    let later = frame(3, Watermark::after(&today), 5);
    for frame in [&yesterday, &today, &later] {
        table.absorb_own(frame);
    }
    assert_eq!(table.counts().acknowledged, 107);
    let up_to = |of_yesterday: u64, of_today: u64| {
        table.acknowledged_up_to(|log| {
            let is_yesterdays = *log == yesterday.log();
            Sequence(if is_yesterdays { of_yesterday } else { of_today })
        })
    };
    assert_eq!(up_to(0, 2), 2, "today's do not wait for yesterday's");
    assert_eq!(up_to(100, 2), 102);
    assert_eq!(up_to(100, 7), 107);
    assert_eq!(up_to(0, 0), 107, "it never goes back");
}

#[test]
fn an_attempt_that_another_node_serves_is_not_open_here() {
    let log = LogId {
        node: NodeId(1),
        incarnation: Incarnation(1),
    };
    let record = Record {
        when: When {
            at: Instant(1),
            elapsed_ms: 1,
            error_ms: 1,
        },
        attempt: AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(1),
        },
        event: Event::Started {
            epoch: Epoch::first(DeviceTag(1)),
            paper: "1v1".parse().unwrap(),
            deadline: Instant(60_000),
        },
    };
    let mut builder = FrameBuilder::new(log, Sequence(1), Watermark::default().hash);
    builder.push(&EncodedRecord::new(&record).unwrap());
    let frame = builder.finish().unwrap();
    let (serving, replacement) = (AttemptTable::new(NodeId(1)), AttemptTable::new(NodeId(2)));
    serving.absorb_own(&frame);
    replacement.absorb(&frame);
    let open = |table: &AttemptTable| (table.is_any_open(Instant(2)), table.is_any_open_here(Instant(2)));
    assert_eq!(
        (open(&serving), open(&replacement)),
        ((true, true), (true, false))
    );
}
