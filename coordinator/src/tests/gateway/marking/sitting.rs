//! A second exam, `essay`, with a text that people mark.

use protocol::{
    epoch::Epoch,
    ids::{
        AttemptKey, CandidateId, DeviceTag, ItemNo, OptionId, PaperId, PaperRef, PaperVersion, ResponseSeq,
        SittingId,
    },
    record::Event,
    response::Response,
    time::Instant,
};

use super::super::steps::{Linked, plan, register};

const PAPER: &str = "kind,key,stem,a,b,c,marks,penalty\n\
    choice,B,Capital of Maharashtra?,Pune,Mumbai,Nashik,2,0.5\n\
    long,,Describe a river.,,,,5,0\n";

/// Candidate, option chosen, text written.
const GIVEN: [(u32, u8, &str); 4] = [
    (27_002, 2, "The Godavari rises at Trimbak,\nand flows east."),
    (27_003, 1, "=HYPERLINK(\"http://elsewhere\")"),
    (27_004, 2, "The Krishna."),
    (27_005, 3, ""),
];

fn paper() -> PaperRef {
    PaperRef {
        paper: PaperId(2),
        version: PaperVersion(1),
    }
}

pub(super) fn events(candidate: u32, option: u8, text: &str) -> Vec<(AttemptKey, Event)> {
    let epoch = Epoch::first(DeviceTag(5));
    let answered = |item, response| Event::Answered {
        item: ItemNo(item),
        epoch,
        seq: ResponseSeq(u32::from(item)),
        response: Some(response),
        marked: false,
        late: false,
    };
    let mut events = vec![
        Event::Started {
            epoch,
            paper: paper(),
            deadline: Instant(3_600_000),
        },
        answered(1, Response::Choice(OptionId(option))),
    ];
    if !text.is_empty() {
        events.push(answered(2, Response::Text(text.into())));
    }
    let attempt = AttemptKey {
        sitting: SittingId(2),
        candidate: CandidateId(candidate),
    };
    events.into_iter().map(|event| (attempt, event)).collect()
}

/// Four candidates have given [`GIVEN`] in sitting 2, and its exam is closed.
pub(super) async fn sat() -> Linked {
    closed_after(GIVEN.map(|(candidate, option, text)| events(candidate, option, text))).await
}

/// Plans sitting 2 for four candidates, delivers `records`, and closes its exam. The paper is not released, as if key
/// shares had opened it at the node.
pub(super) async fn closed_after(records: impl IntoIterator<Item = Vec<(AttemptKey, Event)>>) -> Linked {
    let mut linked = Linked::start().await;
    plan(&linked.cluster, "essay", PAPER, 5).await;
    let people = [
        (27_002, "Meera"),
        (27_003, "Ravi"),
        (27_004, "Sana"),
        (27_005, "Om"),
    ];
    register(&linked.cluster, "essay", &people).await;
    linked.deliver(records).await;
    assert_eq!(linked.cluster.run("exam close essay").await, 0);
    linked
}
