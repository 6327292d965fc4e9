//! What happens in the halls of a [`Board`], as the records that its nodes would write.

use protocol::{
    epoch::Epoch,
    frame::{EncodedRecord, Frame, FrameBuilder},
    hash::Hash,
    ids::{AttemptKey, CandidateId, DeviceTag, GrantId, ItemNo, OptionId, ResponseSeq, SittingId},
    record::{Event, Record, Submission, SubmittedBy},
    response::Response,
    time::{Instant, When},
    watermark::Watermark,
};
use state::Command;

use super::board::Board;

pub(super) fn answers(given: [u8; 3], from: u32, late: bool) -> Vec<Event> {
    let answer = |(item, option)| {
        answered(
            item,
            from + u32::from(item),
            Response::Choice(OptionId(option)),
            late,
        )
    };
    (1..).zip(given).map(answer).collect()
}

pub(super) fn answered(item: u16, seq: u32, response: Response, late: bool) -> Event {
    Event::Answered {
        item: ItemNo(item),
        epoch: Epoch::first(DeviceTag(9)),
        seq: ResponseSeq(seq),
        response: Some(response),
        marked: false,
        late,
    }
}

pub(super) fn submitted() -> Event {
    Event::Submitted(Submission {
        id: rand::random(),
        by: SubmittedBy::Candidate,
        digest: Hash::ZERO,
        answered: 3,
    })
}

impl Board {
    /// The next frame of Mumbai's log (0) or Pune's (1), dated now.
    pub(super) async fn frame(&self, node: usize, attempt: (u32, u32), events: Vec<Event>) -> Frame {
        self.frame_from((node, None), attempt, events).await
    }

    /// Dated then, but never before the log's last record.
    pub(super) async fn frame_from(
        &self,
        (node, then): (usize, Option<i64>),
        (sitting, candidate): (u32, u32),
        events: Vec<Event>,
    ) -> Frame {
        // What happened before and after it must differ in time.
        let pause = || tokio::time::sleep(std::time::Duration::from_millis(2));
        pause().await;
        let frame = {
            let (log, end, last) = &mut self.logs.lock().unwrap()[node];
            *last = then.unwrap_or_else(Self::now).max(*last + 1);
            let mut builder = FrameBuilder::new(*log, end.sequence.next(), end.hash);
            for event in events {
                let when = When {
                    at: Instant(*last),
                    elapsed_ms: 0,
                    error_ms: 1,
                };
                let attempt = AttemptKey {
                    sitting: SittingId(sitting),
                    candidate: CandidateId(candidate),
                };
                builder.push(&EncodedRecord::new(&Record { when, attempt, event }).unwrap());
            }
            let frame = builder.finish().unwrap();
            *end = Watermark::after(&frame);
            frame
        };
        pause().await;
        frame
    }

    pub(super) async fn deliver(&self, frame: Frame) {
        self.propose(Command::Frames {
            frames: vec![frame.bytes().clone()],
        })
        .await;
    }

    pub(super) async fn record(&self, node: usize, attempt: (u32, u32), events: Vec<Event>) {
        self.deliver(self.frame(node, attempt, events).await).await;
    }

    pub(super) fn started(&self, sitting: u32) -> Event {
        let (paper, deadline) = self.read(|state| {
            state
                .sitting(SittingId(sitting))
                .map(|one| (one.paper, one.closes))
                .unwrap()
        });
        Event::Started {
            epoch: Epoch::first(DeviceTag(9)),
            paper,
            deadline,
        }
    }

    /// From the start to the hand-in.
    pub(super) fn whole_attempt(&self, sitting: u32, given: [u8; 3]) -> Vec<Event> {
        [
            vec![self.started(sitting)],
            answers(given, 0, false),
            vec![submitted()],
        ]
        .concat()
    }

    pub(super) async fn begin(&self, node: usize, sitting: u32, id: u32, given: [u8; 3]) {
        self.record(
            node,
            (sitting, id),
            [vec![self.started(sitting)], answers(given, 0, false)].concat(),
        )
        .await;
    }

    pub(super) async fn sit(&self, sitting: u32, id: u32, given: [u8; 3]) {
        self.record(0, (sitting, id), self.whole_attempt(sitting, given))
            .await;
    }

    pub(super) async fn write_essay(&self, id: u32) {
        let essay = answered(1, 1, Response::Text("A weak essay.".into()), false);
        self.record(0, (1, id), vec![self.started(1), essay, submitted()])
            .await;
    }

    /// A hall reopens the attempt, and somebody answers it anew.
    pub(super) async fn answer_again(&self, sitting: u32, id: u32, given: [u8; 3]) {
        self.record(
            0,
            (sitting, id),
            vec![Event::Reopened {
                id: GrantId(rand::random()),
            }],
        )
        .await;
        self.record(
            0,
            (sitting, id),
            [answers(given, 100, false), vec![submitted()]].concat(),
        )
        .await;
    }

    pub(super) async fn answer_late(&self, sitting: u32, id: u32, given: [u8; 3]) {
        self.record(0, (sitting, id), answers(given, 200, true)).await;
    }
}
